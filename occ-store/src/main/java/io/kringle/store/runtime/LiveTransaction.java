package io.kringle.store.runtime;

import io.kringle.Headers;
import io.kringle.KringleException;
import io.kringle.KringleMap;
import io.kringle.KringleQueue;
import io.kringle.KringleTopic;
import io.kringle.StoreEntry;
import io.kringle.TaskOptions;
import io.kringle.Transaction;
import io.kringle.TransactionalMap;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.replication.Edit;
import io.kringle.replication.Effect;
import io.kringle.replication.Write;
import io.kringle.store.protocol.KeyValues;
import io.kringle.store.protocol.TransactionBody;
import io.kringle.store.protocol.TransactionLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Implements {@link Transaction} for one run of a function, on that function's thread. */
final class LiveTransaction implements Transaction {
  private final Function<List<String>, List<KeyValues.Entry>> reader;
  private final long token;
  private final Thread owner = Thread.currentThread();
  private final Set<String> keys = new HashSet<>();
  private final Map<String, StoreEntry> reads = new HashMap<>();
  private final Map<String, Write> writes = new LinkedHashMap<>();

  private final List<Effect> effects = new ArrayList<>();

  /** The keys that the function has read, from the ring or from its own writes. */
  private final Set<String> seen = new HashSet<>();

  /** The oldest fencing token with which each key was written; a later write may build on that. */
  private final Map<String, Long> tokens = new HashMap<>();

  /** The first misuse or failed read, which the function cannot undo by catching it. */
  private volatile Optional<Failure> failure = Optional.empty();

  private volatile boolean hasEnded;

  /**
   * Creates the transaction on the thread of its function.
   *
   * @param reader blocks, and throws a {@link KringleException} if it fails
   */
  LiveTransaction(Function<List<String>, List<KeyValues.Entry>> reader, long token) {
    this.reader = reader;
    this.token = token;
  }

  @Override
  public List<StoreEntry> getAll(List<String> wanted) {
    checkOpen();
    wanted.forEach(this::use);
    seen.addAll(wanted);
    List<String> missing =
        wanted.stream()
            .filter(key -> !reads.containsKey(key) && !writes.containsKey(key))
            .distinct()
            .toList();
    if (!missing.isEmpty()) {
      fetch(missing).forEach(entry -> reads.put(entry.key(), entry.toStoreEntry()));
      checkBytes();
    }
    return wanted.stream().map(this::current).toList();
  }

  private List<KeyValues.Entry> fetch(List<String> missing) {
    try {
      return reader.apply(missing);
    } catch (KringleException unread) {
      String reason = "a read of the transaction failed: " + unread.getMessage();
      failure = Optional.of(Failure.of(Failure.Kind.UNAVAILABLE, reason));
      throw unread;
    }
  }

  /** Returns the entry that the function sees, without reading from the ring. */
  private StoreEntry current(String key) {
    StoreEntry read = reads.getOrDefault(key, new StoreEntry(key, 0, Optional.empty()));
    Write write = writes.get(key);
    return write == null
        ? read
        : new StoreEntry(
            key,
            read.version(),
            write.value().map(Bytes::array),
            write.contentType(),
            write.is(Edit.KeepExpiry.class) ? read.timeToLive() : write.timeToLive(),
            read.fence());
  }

  @Override
  public void put(String key, byte[] value) {
    write(key, Update.set(value.clone()).withoutExpiry().withContentType(Optional.empty()), token);
  }

  @Override
  public void put(String key, byte[] value, Duration timeToLive) {
    Update<byte[]> update = Update.set(value.clone()).withTimeToLive(timeToLive);
    write(key, update.withContentType(Optional.empty()), token);
  }

  @Override
  public void delete(String key) {
    write(key, Update.delete(), token);
  }

  @Override
  public void update(String key, Function<Optional<byte[]>, Update<byte[]>> change) {
    write(key, change.apply(get(key).value()).map(byte[]::clone), token);
  }

  @Override
  public <V> TransactionalMap<V> map(KringleMap<V> map) {
    checkOpen();
    if (!(map instanceof LiveMap<V> live)) {
      throw reject("the map must be one that KringleStore.map has returned");
    }
    return new LiveTransactionalMap<>(this, live, live.token() > 0 ? live.token() : token);
  }

  @Override
  public <M> void publish(KringleTopic<M> topic, M message, Headers headers) {
    send(topic, message, TaskOptions.DEFAULT.headers(headers));
  }

  @Override
  public <T> void enqueue(KringleQueue<T> queue, T task, TaskOptions options) {
    send(queue, task, options);
  }

  // Justification: a handle takes the values of its topic or queue.
  @SuppressWarnings("unchecked")
  private <T> void send(Object destination, T value, TaskOptions options) {
    checkOpen();
    if (!(destination instanceof OutboxReceivers.Handle<?> handle)) {
      throw reject(
          "the topic or queue must be one that KringleTopics.topic or KringleTasks.queue has"
              + " returned");
    }
    try {
      effects.add(((OutboxReceivers.Handle<T>) handle).effect(value, options));
    } catch (IllegalArgumentException | KringleException unwritable) {
      throw reject(String.valueOf(unwritable.getMessage()));
    }
    check(TransactionLimits.ofEffects(effects));
  }

  /** Returns the current value of a key; empty if it has none, or the function has not read it. */
  Optional<byte[]> valueIfSeen(String key) {
    return seen.contains(key) ? current(key).value() : Optional.empty();
  }

  /** Stages a write. An update that keeps anything must follow a read of its key. */
  void write(String key, Update<byte[]> update, long guard) {
    use(key);
    if (guard > 0 && update.writes()) {
      tokens.merge(key, guard, Math::min);
    }
    long fencingToken = tokens.getOrDefault(key, 0L);
    if (update.value().isEmpty() && update.writes() && !reads.containsKey(key)) {
      // Deleting a key without a value must not create a version.
      writes.remove(key);
      get(key);
    }
    if (update.value().isPresent()) {
      Write write = replacement(key, update).guardedBy(fencingToken);
      check(TransactionLimits.ofWrite(write));
      writes.put(key, write);
      checkBytes();
    } else if (update.writes()) {
      writes.remove(key);
      if (current(key).isPresent()) {
        writes.put(
            key, new Write(key, WriteCondition.NONE, Optional.empty()).guardedBy(fencingToken));
      }
    }
  }

  /** The leader keeps the expiry itself, because a resent time to live would postpone it. */
  private Write replacement(String key, Update<byte[]> update) {
    StoreEntry current = current(key);
    Write earlier = writes.get(key);
    boolean keepsStored =
        update.keepsExpiry() && (earlier == null || earlier.is(Edit.KeepExpiry.class));
    try {
      return new Write(
          key,
          WriteCondition.NONE,
          update.value().map(Bytes::of),
          update.keepsExpiry() && !keepsStored ? current.timeToLive() : update.timeToLive(),
          update.contentType(current.contentType()),
          keepsStored && current.timeToLive().isPresent()
              ? Optional.of(new Edit.KeepExpiry())
              : Optional.empty(),
          0);
    } catch (IllegalArgumentException malformed) {
      throw reject(String.valueOf(malformed.getMessage()));
    }
  }

  private void use(String key) {
    checkOpen();
    keys.add(Arguments.key(key));
    check(TransactionLimits.ofKey(key, keys.size()));
  }

  void checkOpen() {
    if (hasEnded || !Thread.currentThread().equals(owner)) {
      throw reject(
          "a transaction can be used only within its function, and on that function's thread");
    }
    check(failure);
  }

  private void checkBytes() {
    long read =
        reads.values().stream()
            .mapToLong(entry -> entry.value().map(value -> value.length).orElse(0))
            .sum();
    long written =
        writes.values().stream().mapToLong(write -> write.value().map(Bytes::size).orElse(0)).sum();
    check(TransactionLimits.ofBytes(read + written));
  }

  private void check(Optional<Failure> violation) {
    if (violation.isPresent()) {
      failure = violation;
      throw ApiFailures.of(violation.get());
    }
  }

  /** Dooms the transaction, and returns the exception to throw. */
  KringleException reject(String reason) {
    Failure invalid = TransactionLimits.invalid(reason);
    failure = Optional.of(invalid);
    return ApiFailures.of(invalid);
  }

  /** Ends the run, whose function has returned or thrown. */
  <T> TransactionBody.Decision<T> end(Result<T> result) {
    hasEnded = true;
    if (result.isOk() && failure.isEmpty() && keys.isEmpty() && effects.isEmpty()) {
      failure = Optional.of(TransactionLimits.NO_KEYS);
    }
    Result<T> checked = failure.<Result<T>>map(Result::failed).orElse(result);
    return checked.isOk()
        ? new TransactionBody.Decision<>(
            List.copyOf(writes.values()), List.copyOf(effects), checked)
        : new TransactionBody.Decision<>(List.of(), checked);
  }
}
