package io.kringle.beside.compare;

import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/** Loads, reads and overwrites a million records of 1 kB, with incompressible values. */
final class MillionRecords {
  private static final int RECORDS = 1_000_000;
  private static final int VALUE_BYTES = 1_000;
  private static final int BATCH = 16;
  private static final int BATCHES_IN_FLIGHT = 32;

  private final Cluster cluster;
  private final int batchesPerRound;
  private final Retries retries;

  /** The records with a lower number are stored. */
  private int loaded;

  MillionRecords(Cluster cluster, Retries retries, double scale) {
    this.cluster = cluster;
    this.retries = retries;
    batchesPerRound = (int) Math.ceil(RECORDS * Math.min(scale, 1) / Workload.ROUNDS / BATCH);
  }

  /** Stores one round's share of the records, and returns their number per second. */
  double loadShare() throws InterruptedException {
    int first = loaded;
    Measured batches =
        Load.preload(BATCHES_IN_FLIGHT, batchesPerRound, batch -> store(first + batch * BATCH));
    loaded += batchesPerRound * BATCH;
    return batches.rate() * BATCH;
  }

  private CompletionStage<?> store(int first) {
    Map<String, byte[]> records = new LinkedHashMap<>();
    for (int number = first; number < first + BATCH; number++) {
      records.put(key(number), value(number));
    }
    return retries.run(() -> cluster.putAll(records));
  }

  /** Reads a random record, and fails unless the value is one of that record. */
  CompletionStage<?> get() {
    int number = ThreadLocalRandom.current().nextInt(loaded);
    return Load.onLoop(cluster.get(key(number)))
        .thenAccept(value -> {
          if (value == null
              || value.length != VALUE_BYTES
              || ByteBuffer.wrap(value).getInt() != number) {
            throw new IllegalStateException(key(number) + " is missing or has a wrong value");
          }
        });
  }

  CompletionStage<?> put() {
    int number = ThreadLocalRandom.current().nextInt(loaded);
    return cluster.put(key(number), value(number));
  }

  CompletionStage<?> getOrPut() {
    return ThreadLocalRandom.current().nextBoolean() ? get() : put();
  }

  /** Scatters the keys, because loading them in order would favour a sorted store. */
  private static String key(int number) {
    return "record/" + Long.toHexString(number * 0x9E3779B97F4A7C15L | Long.MIN_VALUE);
  }

  private static byte[] value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    ThreadLocalRandom.current().nextBytes(value);
    return ByteBuffer.wrap(value).putInt(number).array();
  }
}
