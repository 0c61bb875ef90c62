package io.kringle.testkit;

import io.kringle.common.Bytes;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Generates random encoded messages for fuzzing. It writes the bytes directly, so it also produces
 * values that no constructor accepts. Numbers, strings and ids are boundary values, out of range,
 * or known to the ring under test.
 */
public final class HostileBytes {
  private static final int DEEPEST = 5;
  private static final int MAX_ELEMENTS = 4;
  private static final int NANOS = 1_000_000_000;
  private static final long[] BORDERS = {
    0,
    1,
    -1,
    2,
    63,
    64,
    127,
    128,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    1L << 32,
    1L << 60,
    (1L << 60) + 1,
    Long.MAX_VALUE - 1,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };

  private final Map<Class<?>, Integer> numbers;

  /** Caches slow reflection calls. */
  private final Map<Class<?>, RecordComponent[]> components = new HashMap<>();

  private final Map<Class<?>, List<Class<?>>> alternatives = new HashMap<>();
  private final List<Map.Entry<Integer, Class<? extends Record>>> messages;
  private final RandomGenerator random;
  private final Known known;

  /**
   * Values that the nodes under test know, which make messages plausible.
   *
   * @param numbers arc numbers, terms and similar values
   * @param texts keys and topics
   * @param ids node ids and key ids
   * @param peers encoded peers
   */
  public record Known(List<Long> numbers, List<String> texts, List<Id> ids, List<byte[]> peers) {}

  /** Creates a generator for the messages of a schema. */
  public HostileBytes(Schema schema, RandomGenerator random, Known known) {
    this.numbers =
        schema.types().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
    this.messages =
        schema.types().entrySet().stream()
            .filter(each -> Message.class.isAssignableFrom(each.getValue()))
            .toList();
    this.random = random;
    this.known = known;
  }

  /** Returns a random message of a random type. */
  public byte[] message() {
    return message(0);
  }

  private byte[] message(int depth) {
    Map.Entry<Integer, Class<? extends Record>> type = pick(messages);
    return message(type.getKey(), type.getValue(), depth);
  }

  /** Returns a random message of the given type. */
  public byte[] message(Class<?> type) {
    return message(Objects.requireNonNull(numbers.get(type)), type, 0);
  }

  private byte[] message(int number, Class<?> type, int depth) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    // Prefer valid values, because one value out of range hides all others in the message.
    int wild = random.nextInt(4) == 0 ? 3 : 200;
    number(out, number);
    record(out, type, wild, depth);
    return out.toByteArray();
  }

  /** Writes the components, the number of added components, and each added one with its length. */
  private void record(ByteArrayOutputStream out, Class<?> type, int wild, int depth) {
    if (type.getSimpleName().equals("Peer") && random.nextInt(8) > 0) {
      out.writeBytes(pick(known.peers()));
      return;
    }
    RecordComponent[] parts = components.computeIfAbsent(type, Class::getRecordComponents);
    int base = 0;
    while (base < parts.length && !parts[base].isAnnotationPresent(Added.class)) {
      value(out, parts[base++].getGenericType(), wild, depth + 1);
    }
    number(out, parts.length - base);
    for (int i = base; i < parts.length; i++) {
      ByteArrayOutputStream added = new ByteArrayOutputStream();
      value(added, parts[i].getGenericType(), wild, depth + 1);
      bytes(out, added.toByteArray());
    }
  }

  private void value(ByteArrayOutputStream out, Type type, int wild, int depth) {
    if (type instanceof ParameterizedType of) {
      Type element = of.getActualTypeArguments()[0];
      boolean isList = of.getRawType() == List.class;
      int size = depth > DEEPEST ? 0 : random.nextInt(isList ? MAX_ELEMENTS : 2);
      number(out, size);
      for (int i = 0; i < size; i++) {
        value(out, element, wild, depth + 1);
      }
    } else {
      value(out, (Class<?>) type, wild, depth);
    }
  }

  private int numberOf(Class<?> type) {
    Integer number = numbers.get(type);
    if (number == null) {
      throw new IllegalStateException("no wire schema has a type number for " + type);
    }
    return number;
  }

  private void value(ByteArrayOutputStream out, Class<?> type, int wild, int depth) {
    if (type.isEnum()) {
      number(out, random.nextInt(type.getEnumConstants().length));
    } else if (type.isSealed()) {
      Class<?> chosen = pick(alternatives.computeIfAbsent(type, SampleRecords::records));
      number(out, numberOf(chosen));
      record(out, chosen, wild, depth);
    } else if (type.isRecord()) {
      record(out, type, wild, depth);
    } else if (type == boolean.class) {
      out.write(random.nextInt(2));
    } else if (type == int.class || type == Integer.class) {
      zigZag(out, (int) number(wild));
    } else if (type == long.class || type == Long.class) {
      zigZag(out, number(wild));
    } else if (type == double.class) {
      for (int i = 0; i < Double.BYTES; i++) {
        out.write(random.nextInt());
      }
    } else if (type == String.class) {
      bytes(out, text(wild).getBytes(StandardCharsets.UTF_8));
    } else if (type == Id.class) {
      out.writeBytes(id().toBytes());
    } else if (type == Bytes.class || type == byte[].class) {
      bytes(out, content(depth));
    } else if (type == Duration.class) {
      zigZag(out, number(wild));
      number(out, random.nextInt(NANOS));
    } else {
      throw new IllegalStateException("cannot generate a malformed value of type " + type);
    }
  }

  private long number(int wild) {
    if (random.nextInt(wild) == 0) {
      return BORDERS[random.nextInt(BORDERS.length)];
    }
    return switch (random.nextInt(6)) {
      case 0, 1, 2 -> pick(known.numbers());
      case 3 -> random.nextInt(4);
      case 4 -> random.nextInt(1_000);
      default -> random.nextLong(1L << 40);
    };
  }

  private String text(int wild) {
    if (random.nextInt(wild) > 0) {
      return pick(known.texts());
    }
    return switch (random.nextInt(4)) {
      case 0 -> "";
      case 1 -> "\u0000\uD83D\uDE00\r\n";
      case 2 -> "x".repeat(random.nextInt(5_000));
      default -> "stranger " + random.nextInt();
    };
  }

  private Id id() {
    return switch (random.nextInt(8)) {
      case 0 -> Id.ZERO;
      case 1 -> Id.random(random);
      default -> pick(known.ids());
    };
  }

  /** Writes nothing, noise, or a nested message, as routing and logs carry them. */
  private byte[] content(int depth) {
    int kind = random.nextInt(6);
    if (kind > 1 && depth < DEEPEST) {
      return message(depth + 1);
    }
    byte[] noise = new byte[kind == 0 ? 0 : random.nextInt(100)];
    random.nextBytes(noise);
    return noise;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  // The wire format; see docs/internals/architecture.md.

  static void bytes(ByteArrayOutputStream out, byte[] bytes) {
    number(out, bytes.length);
    out.writeBytes(bytes);
  }

  /** Writes seven bits per byte, least significant first. */
  static void number(ByteArrayOutputStream out, long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      out.write((int) (rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    out.write((int) rest);
  }

  private static void zigZag(ByteArrayOutputStream out, int value) {
    number(out, Integer.toUnsignedLong((value << 1) ^ (value >> 31)));
  }

  private static void zigZag(ByteArrayOutputStream out, long value) {
    long rest = (value << 1) ^ (value >> 63);
    // The ninth byte of a long carries eight bits.
    for (int i = 0; i < 8 && (rest & ~0x7fL) != 0; i++) {
      out.write((int) (rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    out.write((int) rest);
  }

  /** Returns the encoding of a peer. */
  public static byte[] peer(Id id, String host, int port, long incarnation) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(id.toBytes());
    bytes(out, host.getBytes(StandardCharsets.UTF_8));
    zigZag(out, port);
    number(out, 0);
    zigZag(out, incarnation);
    number(out, 0);
    return out.toByteArray();
  }
}
