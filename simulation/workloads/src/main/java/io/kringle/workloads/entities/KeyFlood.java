package io.kringle.workloads.entities;

import io.kringle.EntityRef;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import io.kringle.workloads.entities.Journals.Command;
import io.kringle.workloads.entities.Journals.Tail;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends one entity new idempotency keys in a simulation, until it refuses them. Checks that it
 * refuses only at its quota, and that it has forgotten no key to make room.
 */
final class KeyFlood {
  static final Figure AT_QUOTA =
      Figure.total("at_quota", "commands that the quota of idempotency keys refused");

  /** The reference promises about 40 000 keys. */
  private static final int PROMISED_KEYS = 40_000;

  private static final int BURST = 500;

  private final RingContext context;
  private final List<Acknowledged> acknowledged = new ArrayList<>();
  private final Map<Application, Integer> waiting = new HashMap<>();
  private int sent;
  private boolean isFull;

  private record Acknowledged(int key, long sentNanos) {}

  KeyFlood(RingContext context) {
    this.context = context;
  }

  void act(Application node) {
    if (isFull) {
      // A command that waits behind a refused one is refused with it, whatever its key.
      if (waiting.getOrDefault(node, 0) == 0) {
        context.random().any(acknowledged).ifPresent(first -> reuse(node, first));
      }
      return;
    }
    waiting.merge(node, BURST, Integer::sum);
    for (int i = 0; i < BURST; i++) {
      Acknowledged command = new Acknowledged(sent++, context.now());
      context.onOutcome(
          send(node, new Journals.Read(), command.key()),
          _ -> {
            waiting.merge(node, -1, Integer::sum);
            acknowledged.add(command);
          },
          failure -> {
            waiting.merge(node, -1, Integer::sum);
            refused(failure);
          });
    }
  }

  private void refused(KringleException failure) {
    if (isAtQuota(failure)) {
      isFull = true;
      context.count(AT_QUOTA);
      if (sent < PROMISED_KEYS) {
        context.fail("an entity refused an idempotency key after only " + sent);
      }
    }
  }

  private static boolean isAtQuota(KringleException failure) {
    return String.valueOf(failure.getMessage()).contains("too many idempotency keys");
  }

  private void reuse(Application node, Acknowledged first) {
    if (context.now() - first.sentNanos() > RepeatedCommands.WINDOW.toNanos()) {
      return;
    }
    Runnable forgotten = () -> context.fail("a full entity forgot the key " + first.key());
    context.onOutcome(
        send(node, new Journals.Append(0, 0), first.key()),
        _ -> forgotten.run(),
        failure -> {
          // Only a new key is refused for lack of room.
          if (isAtQuota(failure)) {
            forgotten.run();
          }
        });
  }

  private static KringleFuture<Tail> send(Application node, Command command, int key) {
    return node.kringle()
        .entities()
        .of(Journals.TYPE)
        .ref("flooded")
        .ask(
            command,
            EntityRef.DEFAULT_OPTIONS
                .idempotencyKey("k" + key)
                .headers(DerivedHeaders.of(Journals.origin(command))));
  }
}
