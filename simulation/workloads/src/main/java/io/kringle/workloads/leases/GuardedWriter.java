package io.kringle.workloads.leases;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Edit;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Simulates a lease holder that writes to the store with its fencing token. The writer never checks
 * its lease, and goes on long after losing it, like a thread that was paused after each check. Each
 * value is the token that wrote it.
 *
 * @param isStopped true once arcs may be recovered, which can lose acknowledged writes and their
 *     fences
 */
record GuardedWriter(
    StackNode node, SeededRandom random, FenceChecker checker, BooleanSupplier isStopped) {

  private static final int KEYS = 2;
  private static final int WRITES = 12;
  private static final Duration MEAN_PAUSE = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Schedules the writes of one lease. */
  void start(String resource, long token) {
    Duration delay = Duration.ZERO;
    for (int i = 0; i < WRITES; i++) {
      String key = resource + "/" + random.between(1, KEYS);
      node.after(delay, () -> readAndWrite(key, token));
      delay = delay.plus(random.about(MEAN_PAUSE));
    }
  }

  private void readAndWrite(String key, long token) {
    node.records()
        .read(
            key,
            TIMEOUT,
            result -> {
              if (!isStopped.getAsBoolean()) {
                Versioned found = result.fold(record -> record, failure -> Versioned.NEVER);
                found
                    .value()
                    .map(value -> Long.parseLong(value.toUtf8()))
                    .filter(writer -> writer > 0)
                    .ifPresent(writer -> checker.accepted(key, writer, found.version(), true));
                send(draw(key, random.chance(0.1) ? 0 : token, found.version()));
              }
            });
  }

  private Write draw(String key, long token, long version) {
    Optional<Bytes> value = Optional.of(Bytes.utf8(Long.toString(token)));
    Write write =
        switch (random.between(1, 8)) {
          case 1, 2 -> new Write(key, WriteCondition.PRESENT, Optional.empty());
          case 3 -> new Write(key, WriteCondition.NONE, value, Optional.of(Duration.ofMillis(500)));
          case 4 -> new Write(key, WriteCondition.version(version), value);
          case 5 -> new Write(key, WriteCondition.ABSENT, value);
          case 6 -> Write.of(key, new Edit.RaiseFence());
          default -> new Write(key, WriteCondition.NONE, value);
        };
    return write.guardedBy(token);
  }

  private void send(Write write) {
    checker.sent(write.key(), write.token());
    node.records()
        .write(
            write,
            TIMEOUT,
            result -> {
              if (!isStopped.getAsBoolean()) {
                report(write.key(), write.token(), result);
              }
            });
  }

  private void report(String key, long token, Result<WriteOutcome> result) {
    if (result instanceof Result.Ok<WriteOutcome> ok && token > 0) {
      if (ok.value() instanceof WriteOutcome.Written written) {
        checker.accepted(key, token, written.version(), true);
      } else if (ok.value() instanceof WriteOutcome.Conflict conflict) {
        checker.accepted(key, token, conflict.version(), false);
      }
    } else if (result instanceof Result.Failed<WriteOutcome> failed
        && failed.failure().kind() == Failure.Kind.FENCED) {
      checker.fenced(key, token);
    }
  }
}
