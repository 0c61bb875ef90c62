package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.ResultLine;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/** The records that several benchmarks use: keys in no order, and incompressible values. */
final class RandomRecords {
  /** Few enough to stay in the cache. */
  private static final int KEYS = 10_000;

  private RandomRecords() {}

  /** Stores a value for each {@link #randomKey}. */
  static void preload(Kringle node) throws InterruptedException {
    Load.preload(KEYS, number -> node.store().put(key(number), Load.payload()));
  }

  static CompletionStage<?> put(Kringle node) {
    return node.store().put(randomKey(), value(Load.PAYLOAD));
  }

  static String randomKey() {
    return key(ThreadLocalRandom.current().nextInt(KEYS));
  }

  /** Returns keys of equal length. */
  static String key(int number) {
    return "user/" + Long.toHexString(number * 0x9E3779B97F4A7C15L | Long.MIN_VALUE);
  }

  static byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    ThreadLocalRandom.current().nextBytes(value);
    return value;
  }

  /** Prints the bytes that each replica has written to files, per byte of keys and values. */
  static void printAmplification(String what, long writtenBytes, long puts, int valueBytes) {
    double stored = (double) BenchRing.COPIES * puts * (key(0).length() + valueBytes);
    new ResultLine()
        .add("what=%s value-bytes=%d", what, valueBytes)
        .add("written-per-stored-byte=%.2f", writtenBytes / stored)
        .print();
  }
}
