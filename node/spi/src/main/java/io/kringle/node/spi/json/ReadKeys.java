package io.kringle.node.spi.json;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.kringle.common.Bytes;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Remembers from which keys a node has read values with unknown fields, so that a modified copy
 * that is put back under its key keeps them. Thread-safe.
 *
 * <p>A read is remembered for as long as one of its {@link Parts} lives. A value that has only
 * numbers and constants leaves no such trace, and is recognized by the version that a put expects.
 */
public final class ReadKeys {
  /** Bounds the values that are remembered by their versions. The oldest are forgotten. */
  private static final int MAX_BYTES = 4 << 20;

  private static final int BYTES_PER_READ = 512;
  private static final int BYTES_PER_BYTE_OF_JSON = 8;

  private record Read(String key, long version, Class<?> type, ReadDocument document, int bytes) {}

  /** {@code name} is that of a field, or {@link #WHOLE}. */
  private record Place(Read read, Object name) {}

  private static final Object WHOLE = new Object();

  /** Marks a part that two reads have returned, such as a default. */
  private static final Place CONSTANT =
      new Place(new Read("", 0, Void.class, ReadDocument.EMPTY, 0), WHOLE);

  private final Map<Object, Place> byPart =
      Caffeine.newBuilder().weakKeys().executor(Runnable::run).<Object, Place>build().asMap();

  // Guarded by this.
  private final Map<String, Read> byKey = new LinkedHashMap<>();
  private int byKeyBytes;

  /** Spares a put all work until the first unknown field is met. */
  private volatile boolean isUsed;

  /** Remembers a value that has just been read, if it has unknown fields. */
  public void add(String key, long version, Original<?> original) {
    ReadDocument document = original.document;
    if (document == null) {
      return;
    }
    isUsed = true;
    Object value = Objects.requireNonNull(original.value());
    int bytes =
        BYTES_PER_READ + 2 * key.length() + BYTES_PER_BYTE_OF_JSON * original.bytes.array().length;
    Read read = new Read(key, version, value.getClass(), document, bytes);
    Map<Object, Object> parts = Parts.traceable(value);
    byPart.put(value, new Place(read, WHOLE));
    parts.forEach((name, part) -> byPart.merge(part, new Place(read, name), (a, b) -> CONSTANT));
    if (parts.isEmpty()) {
      addByKey(read);
    }
  }

  private synchronized void addByKey(Read read) {
    Read replaced = byKey.remove(read.key());
    byKey.put(read.key(), read);
    byKeyBytes += read.bytes() - (replaced == null ? 0 : replaced.bytes());
    for (Iterator<Read> oldest = byKey.values().iterator(); byKeyBytes > MAX_BYTES; ) {
      byKeyBytes -= oldest.next().bytes();
      oldest.remove();
    }
  }

  /** Returns the value that was read from a key and that {@code value} continues, if any. */
  public Optional<Original<?>> sourceOf(String key, OptionalLong expectedVersion, Object value) {
    if (!isUsed) {
      return Optional.empty();
    }
    return Stream.concat(
            Stream.of(Map.entry(WHOLE, value)), Parts.traceable(value).entrySet().stream())
        .flatMap(
            part ->
                Stream.ofNullable(byPart.get(part.getValue()))
                    .filter(place -> place.name().equals(part.getKey())))
        .map(Place::read)
        .filter(read -> read.key().equals(key) && read.type() != Void.class)
        .findFirst()
        .or(() -> byVersion(key, expectedVersion).filter(read -> read.type() == value.getClass()))
        .map(read -> new Original<>(value, Bytes.EMPTY, read.document()));
  }

  private synchronized Optional<Read> byVersion(String key, OptionalLong version) {
    return Optional.ofNullable(byKey.get(key))
        .filter(read -> version.equals(OptionalLong.of(read.version())));
  }
}
