package io.kringle.beside.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.bench.measure.Load;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/**
 * Connects the Yahoo! Cloud Serving Benchmark (YCSB) to Kringle. A record is one value under the
 * key {@code TABLE/KEY}. An update of some fields is a conditional update of that value, and with
 * {@code writeallfields=true} a plain put.
 *
 * <p>Under YCSB's own client, all threads share one client node, whose settings are the properties
 * that start with {@code kringle.}, such as {@code kringle.seeds}. The comparison uses this class
 * for the other systems too, so that all store the same bytes.
 */
public final class YcsbBinding extends DB {
  private static Kringle sharedNode;
  private static int users;

  private Cluster cluster;
  private Consumer<RuntimeException> onFailure = System.err::println;

  /** Creates a binding that connects in {@link #init}. */
  public YcsbBinding() {}

  YcsbBinding(Cluster cluster, Properties properties) {
    this.cluster = cluster;
    setProperties(properties);
    // YCSB's workloads ignore the status.
    onFailure =
        failure -> {
          throw failure;
        };
  }

  @Override
  public void init() {
    synchronized (YcsbBinding.class) {
      if (sharedNode == null) {
        KringleBuilder builder = Kringle.builder().client();
        for (String name : getProperties().stringPropertyNames()) {
          String value = getProperties().getProperty(name);
          if (name.equals("kringle.seeds")) {
            builder.seeds(value.split(","));
          } else if (name.startsWith("kringle.")) {
            builder.set(name.substring("kringle.".length()), value);
          }
        }
        sharedNode = builder.startAndWait();
      }
      users++;
      cluster = new KringleCluster(sharedNode);
    }
  }

  @Override
  public void cleanup() {
    synchronized (YcsbBinding.class) {
      if (--users == 0) {
        sharedNode.close();
        sharedNode = null;
      }
    }
  }

  @Override
  public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> out) {
    return await(
        cluster.get(table + "/" + key),
        value -> out.putAll(decode(Objects.requireNonNull(value, "no record " + key), fields)));
  }

  @Override
  public Status scan(
      String table,
      String from,
      int count,
      Set<String> fields,
      Vector<HashMap<String, ByteIterator>> out) {
    return await(
        cluster.scan(table + "/", table + "/" + from, count),
        values -> values.forEach(value -> out.add(decode(value, fields))));
  }

  @Override
  public Status update(String table, String key, Map<String, ByteIterator> fields) {
    if (Boolean.parseBoolean(getProperties().getProperty("writeallfields"))) {
      return insert(table, key, fields);
    }
    // An iterator can be read only once, but the change may be repeated.
    byte[] changed = encode(fields);
    UnaryOperator<byte[]> change =
        old -> {
          Map<String, ByteIterator> merged = decode(old, null);
          merged.putAll(decode(changed, null));
          return encode(merged);
        };
    return await(cluster.update(table + "/" + key, change), done -> {});
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> fields) {
    return await(cluster.put(table + "/" + key, encode(fields)), done -> {});
  }

  /** Deletes through the client node, since none of the compared workloads deletes. */
  @Override
  public Status delete(String table, String key) {
    return await(sharedNode.store().delete(table + "/" + key), done -> {});
  }

  private <T> Status await(CompletionStage<T> operation, Consumer<T> then) {
    try {
      // The waiting thread is woken directly, as by await(), but failures look the same for all.
      then.accept(Load.onLoop(operation).toCompletableFuture().join());
      return Status.OK;
    } catch (RuntimeException failure) {
      onFailure.accept(failure);
      return Status.ERROR;
    }
  }

  /** Writes the name and the value of each field, each preceded by its length. */
  private static byte[] encode(Map<String, ByteIterator> fields) {
    List<byte[]> parts = new ArrayList<>();
    fields.forEach(
        (name, value) -> Collections.addAll(parts, name.getBytes(UTF_8), value.toArray()));
    ByteBuffer record =
        ByteBuffer.allocate(parts.stream().mapToInt(part -> Integer.BYTES + part.length).sum());
    parts.forEach(part -> record.putInt(part.length).put(part));
    return record.array();
  }

  /** Returns the wanted fields of a record, or all if {@code wanted} is null. */
  private static HashMap<String, ByteIterator> decode(byte[] value, Set<String> wanted) {
    HashMap<String, ByteIterator> fields = new HashMap<>();
    for (ByteBuffer record = ByteBuffer.wrap(value); record.hasRemaining(); ) {
      String name = new String(next(record), UTF_8);
      byte[] field = next(record);
      if (wanted == null || wanted.contains(name)) {
        fields.put(name, new ByteArrayByteIterator(field));
      }
    }
    return fields;
  }

  private static byte[] next(ByteBuffer record) {
    byte[] part = new byte[record.getInt()];
    record.get(part);
    return part;
  }
}
