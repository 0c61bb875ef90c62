package io.kringle.beside.compare;

import io.kringle.bench.measure.Load;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Three members of a measured system, which keep three copies of each record and acknowledge a
 * write when two have it. An operation may block its caller and return a completed stage.
 */
interface Cluster {
  int MEMBERS = 3;
  String TOPIC = "news";

  String version();

  /** Returns the value, or null if there is none. */
  CompletionStage<byte[]> get(String key);

  CompletionStage<?> put(String key, byte[] value);

  /** Stores several records in the fastest way, which need not be atomic. */
  default CompletionStage<?> putAll(Map<String, byte[]> records) {
    return CompletableFuture.allOf(
        records.entrySet().stream()
            .map(record -> Load.onLoop(put(record.getKey(), record.getValue())))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new));
  }

  /** Reads a value and writes it back changed, and repeats both if another write came between. */
  CompletionStage<?> update(String key, UnaryOperator<byte[]> change);

  /** Returns the values of the first keys with a prefix, in key order, starting at a key. */
  default CompletionStage<List<byte[]>> scan(String prefix, String from, int limit) {
    throw new UnsupportedOperationException(version() + " has no ordered scan");
  }

  /** Publishes to {@link #TOPIC}, to which each member has a subscriber. */
  default CompletionStage<?> publish(byte[] message) {
    throw new UnsupportedOperationException(version() + " has no topics");
  }
}
