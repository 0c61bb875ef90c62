package io.kringle.bench;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A few nodes of a benchmark that share a key prefix, a topic, a queue and a lock. Tracks whether
 * what the ring has acknowledged reaches its receivers. Thread-safe.
 */
final class ScaleTeam {
  private final String name;
  private final Map<String, Integer> expected = new HashMap<>();
  private final Map<String, Set<String>> receivers = new HashMap<>();
  private final List<String> blobs = new ArrayList<>();
  private int size;

  ScaleTeam(String name) {
    this.name = name;
  }

  String name() {
    return name;
  }

  synchronized void join() {
    size++;
  }

  synchronized void expectAtAll(String item) {
    expected.put(item, size);
  }

  synchronized void expectAtOne(String item) {
    expected.put(item, 1);
  }

  synchronized void received(String node, String item) {
    receivers.computeIfAbsent(item, first -> new HashSet<>()).add(node);
  }

  /** Returns the number of acknowledged items that have not reached all their receivers. */
  synchronized long undelivered() {
    return expected.entrySet().stream()
        .filter(item -> receivers.getOrDefault(item.getKey(), Set.of()).size() < item.getValue())
        .count();
  }

  /** Notes a new blob, and returns the one before it, which another node has usually put. */
  synchronized String exchange(String blob) {
    blobs.add(blob);
    return blobs.get(Math.max(0, blobs.size() - 2));
  }
}
