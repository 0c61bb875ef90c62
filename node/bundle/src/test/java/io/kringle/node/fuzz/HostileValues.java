package io.kringle.node.fuzz;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.ring.Id;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Draws the values at which code tends to fail, for each basic type of the wire format. */
record HostileValues(RandomGenerator random) {
  private static final List<Long> NUMBERS =
      List.of(
          0L,
          0L,
          1L,
          -1L,
          2L,
          100L,
          1_000L,
          86_400_000L,
          Ranges.MAX_MILLIS,
          1L << 32,
          1L << 48,
          Ranges.MAX_NUMBER - 1,
          Ranges.MAX_NUMBER,
          Ranges.MAX_NUMBER + 1,
          -Ranges.MAX_NUMBER,
          Long.MAX_VALUE - 1,
          Long.MAX_VALUE,
          Long.MAX_VALUE,
          Long.MIN_VALUE);
  private static final List<Integer> COUNTS =
      List.of(
          0,
          0,
          1,
          -1,
          2,
          3,
          32,
          64,
          100,
          512,
          1_000,
          100_000,
          1 << 24,
          Integer.MAX_VALUE - 1,
          Integer.MAX_VALUE,
          Integer.MAX_VALUE,
          Integer.MIN_VALUE);
  private static final List<Double> FRACTIONS =
      List.of(0.0, 1.0, -1.0, 1_000.0, Double.MIN_VALUE, Double.MAX_VALUE, Double.NaN);
  private static final List<String> TEXTS =
      List.of(
          "",
          "",
          "\0",
          "\uffff",
          "\uffff\uffff",
          "\uD83D\uDE00",
          "%s%n\"\\\r\n",
          "/",
          "0",
          " ",
          Names.RESERVED,
          Names.INTERNAL,
          "f".repeat(29),
          "0".repeat(64),
          "x".repeat(255),
          "x".repeat(Names.MAX_BYTES),
          "x".repeat(Names.MAX_BYTES + 1),
          "x".repeat(70_000));
  private static final List<Integer> SIZES = List.of(0, 0, 1, 7, 8, 40, 40, 70_000, 300_000);

  /** Returns a hostile value, which may be derived from the original. */
  Object hostile(Class<?> type, Optional<Object> original) {
    Optional<Object> near = original.filter(any -> random.nextInt(3) == 0);
    if (type == Long.class) {
      return near.map(value -> (Long) value + random.nextInt(-2, 3)).orElseGet(() -> pick(NUMBERS));
    } else if (type == Integer.class) {
      return near.map(value -> (Integer) value + random.nextInt(-2, 3))
          .orElseGet(() -> pick(COUNTS));
    } else if (type == Double.class) {
      return pick(FRACTIONS);
    } else if (type == String.class) {
      return near.map(value -> changed((String) value)).orElseGet(() -> pick(TEXTS));
    } else if (type == Duration.class) {
      return random.nextBoolean()
          ? Duration.ofSeconds(pick(NUMBERS))
          : Duration.ofNanos(pick(NUMBERS));
    } else if (type == Id.class) {
      return pick(List.of(Id.ZERO, Id.MAX, Id.random(random)));
    } else if (type == Bytes.class) {
      return Bytes.of(
          original
              .filter(any -> random.nextBoolean())
              .map(value -> changed((Bytes) value))
              .orElseGet(this::noise));
    }
    return plain(type);
  }

  /** Returns a value that most fields accept. */
  Object plain(Class<?> type) {
    if (type == Long.class) {
      return pick(List.of(0L, 1L, 2L, 1_000L));
    } else if (type == Integer.class) {
      return random.nextInt(1, 4);
    } else if (type == Double.class) {
      return 1.0;
    } else if (type == Boolean.class) {
      return random.nextBoolean();
    } else if (type == String.class) {
      return pick(List.of("a", "a".repeat(64)));
    } else if (type == Duration.class) {
      return Duration.ofSeconds(1);
    } else if (type == Id.class) {
      return Id.ofKey("a");
    } else if (type == Bytes.class) {
      return Bytes.utf8("a");
    } else if (type.isEnum()) {
      return pick(Arrays.asList(type.getEnumConstants()));
    }
    throw new AssertionError("the fuzzer cannot generate a value of " + type);
  }

  String changed(String text) {
    return random.nextBoolean()
        ? text.substring(0, random.nextInt(text.length() + 1))
        : text + pick(TEXTS);
  }

  /** Payloads of Kringle's own ledgers have fixed layouts, so a number in them is overwritten. */
  private byte[] changed(Bytes bytes) {
    if (bytes.size() < Long.BYTES || random.nextInt(4) == 0) {
      return Arrays.copyOf(bytes.array(), random.nextInt(bytes.size() + 2));
    }
    int at = random.nextInt(Math.min(24, bytes.size() - Long.BYTES + 1));
    return ByteBuffer.wrap(bytes.array().clone()).putLong(at, pick(NUMBERS)).array();
  }

  private byte[] noise() {
    byte[] noise = new byte[pick(SIZES)];
    Arrays.fill(noise, (byte) random.nextInt());
    return noise;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
