package io.kringle.workloads.entities;

import io.kringle.EntityRef;
import io.kringle.KringleFuture;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import io.kringle.workloads.entities.Journals.Command;
import io.kringle.workloads.entities.Journals.Tail;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Uses the idempotency keys of acknowledged entity commands again in a simulation. The same command
 * must get the first reply, and another command must fail.
 */
final class RepeatedCommands {
  /** The promised ten minutes, less a timeout and the drift of the clocks. */
  static final Duration WINDOW = Duration.ofMinutes(9);

  private static final double REPEAT_CHANCE = 0.2;

  private final RingContext context;
  private final List<Answered> answered = new ArrayList<>();

  private record Answered(String entity, Command command, String key, long sentNanos, Tail reply) {}

  RepeatedCommands(RingContext context) {
    this.context = context;
  }

  /** Sends a command with a new key. */
  KringleFuture<Tail> ask(Application node, String entity, Command command, String key) {
    long now = context.now();
    KringleFuture<Tail> reply = send(node, entity, command, key);
    context.onSuccess(reply, tail -> answered.add(new Answered(entity, command, key, now, tail)));
    return reply;
  }

  void act(Application node) {
    answered.removeIf(each -> context.now() - each.sentNanos() > WINDOW.toNanos());
    if (context.random().chance(REPEAT_CHANCE)) {
      context.random().any(answered).ifPresent(first -> repeat(node, first));
    }
  }

  private void repeat(Application node, Answered first) {
    boolean isSame = context.random().chance(0.5);
    context.follow(
        node,
        "a repetition of " + first.key(),
        send(node, first.entity(), isSame ? first.command() : new Journals.Read(), first.key()),
        reply -> {
          if (!isSame) {
            context.fail("the idempotency key of " + first.key() + " was accepted for another");
          } else if (!reply.equals(first.reply())) {
            context.fail(first.key() + " got another reply when it was repeated");
          }
        });
  }

  private static KringleFuture<Tail> send(
      Application node, String entity, Command command, String key) {
    return node.kringle()
        .entities()
        .of(Journals.TYPE)
        .ref(entity)
        .ask(
            command,
            EntityRef.DEFAULT_OPTIONS
                .idempotencyKey(key)
                .headers(DerivedHeaders.of(Journals.origin(command))));
  }

  /** Forgets all keys, which a restored ring may lack. */
  void clear() {
    answered.clear();
  }
}
