package io.kringle.workloads.leases;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.WriteResult;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;

/**
 * Simulates a lease holder that writes to the store with its fencing token. The writer never checks
 * its lease, and goes on long after losing it, like a thread that was paused after each check. Each
 * value is the token that wrote it.
 *
 * <p>It stops when the faults end, because the recovery of an arc can lose writes and their fences.
 */
record GuardedWriter(RingContext context, Application node, FenceChecker checker) {
  private static final int KEYS = 2;
  private static final Duration MEAN_PAUSE = Duration.ofSeconds(2);
  private static final Duration TIME_TO_LIVE = Duration.ofMillis(500);

  /** Schedules the writes of one lease. */
  void start(String resource, long token, int writes) {
    Duration delay = Duration.ZERO;
    for (int i = 0; i < writes; i++) {
      String key = resource + "/" + context.random().between(1, KEYS);
      node.after(delay, () -> readAndWrite(key, token));
      delay = delay.plus(context.random().about(MEAN_PAUSE));
    }
  }

  private void readAndWrite(String key, long token) {
    if (context.haveFaultsEnded()) {
      return;
    }
    context.onOutcome(
        node.kringle().store().get(key),
        found -> {
          found
              .text()
              .map(Long::parseLong)
              .filter(writer -> writer > 0 && !context.haveFaultsEnded())
              .ifPresent(writer -> checker.accepted(key, writer, found.version(), true));
          write(key, context.random().chance(0.1) ? 0 : token, found.version());
        },
        failure -> write(key, token, 0));
  }

  private void write(String key, long token, long version) {
    KringleStore store =
        token == 0 ? node.kringle().store() : node.kringle().store().guardedBy(token);
    String value = Long.toString(token);
    checker.sent(key, token);
    switch (context.random().between(1, 8)) {
      case 1, 2 -> report(key, token, store.delete(key));
      case 3 -> report(key, token, store.put(key, value, TIME_TO_LIVE));
      case 4 -> report(key, token, store.putIfVersion(key, value, version));
      case 5 -> report(key, token, store.putIfAbsent(key, value));
      case 6 -> raiseFence(key, token);
      default -> report(key, token, store.put(key, value));
    }
  }

  private void raiseFence(String key, long token) {
    if (token > 0) {
      context.onOutcome(
          node.kringle().store().raiseFence(key, token),
          raised -> {},
          failure -> failed(key, token, failure));
    }
  }

  private void report(String key, long token, KringleFuture<WriteResult> write) {
    context.onOutcome(
        write,
        result -> {
          if (token > 0 && !context.haveFaultsEnded()) {
            checker.accepted(key, token, result.version(), result.written());
          }
        },
        failure -> failed(key, token, failure));
  }

  private void failed(String key, long token, KringleException failure) {
    if (failure.kind() == KringleException.Kind.FENCED && !context.haveFaultsEnded()) {
      checker.fenced(key, token);
    }
  }
}
