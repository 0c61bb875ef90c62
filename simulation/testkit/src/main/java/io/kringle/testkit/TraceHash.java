package io.kringle.testkit;

import io.kringle.ring.Id;

/**
 * Hashes the time, sender and receiver of each simulated message, so that two runs can be compared.
 * It depends on nothing that differs between JVMs, and on no class name, so that it can prove a
 * refactoring harmless.
 */
final class TraceHash {
  private static final long PRIME = 0x100000001b3L;

  private long value = 0xcbf29ce484222325L;

  void add(long at, Id from, Id to) {
    mix(at);
    mix(from.high());
    mix(to.high());
  }

  private void mix(long word) {
    value = (value ^ word) * PRIME;
    value ^= value >>> 29;
  }

  long value() {
    return value;
  }
}
