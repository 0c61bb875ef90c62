package io.kringle.node.formats;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Headers;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.node.config.Release;
import io.kringle.node.spi.Envelope;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.protocol.support.ChunkManifest;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.LedgerName;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Table;
import io.kringle.testkit.Checkout;
import io.kringle.testkit.SampleRecords;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Fails if stored bytes change while the number of the format does not. Every registered type
 * counts as stored unless {@code sent-types.txt} lists it. The description of a format is written
 * once, by the first run with {@code -Dkringle.golden=write}, and never again.
 */
final class StoredFormatTest {
  private static final Path GOLDEN = Checkout.root().resolve("node/bundle/src/test/golden");
  private static final Map<Integer, Class<? extends Record>> TYPES = Schemas.all().types();
  private static final Id ID = Id.ofKey("sample");

  private final Codec codec = new KryoCodec(Schemas.all());

  /** The types that stored types contain, and their fields or constants. */
  private final Map<String, String> shapes = new TreeMap<>();

  private final Set<Integer> storedInside = new TreeSet<>();

  @Test
  void storedBytesAreThoseOfTheCurrentFormat() throws IOException {
    Path file = GOLDEN.resolve("format-" + Release.FORMAT + ".txt");
    List<String> lines = describe();
    if (Files.notExists(file) && "write".equals(System.getProperty("kringle.golden"))) {
      Files.write(file, lines);
    }

    assertThat(lines)
        .as(
            "What is stored has changed: raise Release.FORMAT, as docs/internals/formats.md"
                + " explains. List a new type that is never stored in sent-types.txt instead")
        .containsExactlyElementsOf(Files.readAllLines(file));
  }

  @Test
  void noStoredTypeContainsOneThatIsListedAsSent() throws IOException {
    describe();

    assertThat(storedInside).doesNotContainAnyElementsOf(sent());
  }

  private static List<Integer> sent() throws IOException {
    return Files.readAllLines(GOLDEN.resolve("sent-types.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .flatMap(line -> Stream.of(line.split(" ")))
        .map(Integer::valueOf)
        .toList();
  }

  private List<String> describe() throws IOException {
    List<Integer> sent = sent();
    List<String> lines = new ArrayList<>(layouts());
    TYPES.forEach((number, type) -> {
      if (!sent.contains(number)) {
        String sample =
            new SampleRecords(0).of(type) instanceof Message message
                ? " " + hex(codec.encode(message))
                : "";
        lines.add(number + " " + name(type) + sample);
      }
    });
    shapes.forEach((name, shape) -> lines.add(name + ": " + shape));
    return lines;
  }

  /** Returns the name of a type, and notes its shape. */
  private String name(Type type) {
    if (type instanceof ParameterizedType generic) {
      return ((Class<?>) generic.getRawType()).getSimpleName()
          + "<"
          + name(generic.getActualTypeArguments()[0])
          + ">";
    }
    Class<?> plain = (Class<?>) type;
    if (!plain.isRecord() && !plain.isEnum() && !(plain.isInterface() && plain.isSealed())) {
      return plain.getSimpleName();
    }
    String name = plain.getName().substring(plain.getPackageName().length() + 1);
    String key = plain.getPackageName().replaceFirst("io\\.kringle\\.?(\\w*).*", "$1") + "/" + name;
    if (shapes.putIfAbsent(key, "") == null) {
      TYPES.forEach((number, known) -> {
        if (known == plain) {
          storedInside.add(number);
        }
      });
      shapes.put(key, shape(plain));
    }
    return name;
  }

  private String shape(Class<?> type) {
    if (type.isEnum()) {
      return Stream.of(type.getEnumConstants())
          .map(it -> ((Enum<?>) it).name())
          .collect(joining(", "));
    }
    return type.isRecord()
        ? Stream.of(type.getRecordComponents()).map(this::field).collect(joining(", ", "(", ")"))
        : Stream.of(type.getPermittedSubclasses()).map(this::name).sorted().collect(joining(" | "));
  }

  private String field(RecordComponent component) {
    Added added = component.getAnnotation(Added.class);
    String mark = added == null ? "" : added.omitZero() ? "omitted if zero " : "added ";
    return mark + name(component.getGenericType()) + " " + component.getName();
  }

  /** Samples of what is encoded or derived by hand. */
  private List<String> layouts() {
    Configuration arc = Configuration.first(Arc.CIRCLE, new Peer(ID, new Endpoint("host", 1), 1));
    return List.of(
        "tables " + List.of(Table.values()),
        "key " + ID,
        "ledger " + LedgerName.of("topic").id() + " " + LedgerName.of("", "topic").id(),
        "collection " + new CollectionKind(20).collection("name"),
        "group " + new GroupName("topic", "group").id(),
        "meta key " + hex(Keys.meta(7).array()),
        "log key " + hex(Keys.log(7, 8).array()),
        "record key " + hex(Keys.record(ID, "snow \u2603").array()),
        "ledger key " + hex(StorageKeys.ofLedger(ID)),
        "item key " + hex(StorageKeys.ofItem(ID, 7)),
        "holds key " + hex(StorageKeys.ofHolds(ID)),
        "receipt key " + hex(StorageKeys.ofReceipt(ID, OpId.named(ID, "key"), false)),
        "chunk key " + hex(StorageKeys.ofChunk(ID, 7, 8)),
        "value key " + hex(StorageKeys.ofValue(ID, 7)),
        "collection key " + hex(StorageKeys.ofCollectionItem(ID, "key")),
        "outdated key " + hex(StorageKeys.ofOutdatedItem(ID, "key")),
        "row " + hex(RecordChecksum.close(codec, new Stored.Value(7, Bytes.utf8("value"))).array()),
        "split arc " + new PastSplit(7, 1, arc.splitOff(ID)).numberOfHalf(1),
        "merged arc " + PastMerge.by(1, 7, new Entry.CommitMerge(1, 2, 3, 1, ID, 9), arc).number(),
        "manifest " + hex(new ChunkManifest(7, 8, 9).encode().array()),
        "manifest of items " + hex(new ChunkManifest(7, 8, 0, List.of(9L)).encode().array()),
        "envelope "
            + hex(Envelope.seal(Headers.of("name", "value"), Bytes.utf8("payload")).array()));
  }

  private static String hex(String text) {
    return hex(Bytes.utf8(text).array());
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
