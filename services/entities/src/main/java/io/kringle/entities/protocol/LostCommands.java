package io.kringle.entities.protocol;

import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.LostWork;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.protocol.HostedType.Transition;
import io.kringle.node.spi.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Keeps a command that ends its process from ending every host in turn. A command whose host was
 * lost is evaluated alone. Once it is a {@linkplain LostWork suspect}, it fails without reaching a
 * host for a time that doubles with each further loss. Timers and messages are retried as after any
 * failure, and are reported as stuck.
 *
 * <p>Used in steps of the node, at the owner of the entities.
 */
final class LostCommands {
  /** Separates the commands of different entities that have shared a host. */
  static final Duration MAX_SPREAD = Duration.ofMillis(500);

  private static final int MAX_ENTITIES = 4_096;
  private static final int MAX_COMMANDS = 16;
  private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final int MAX_DOUBLINGS = 6;

  private static final Failure REFUSAL =
      Failure.of(
          Failure.Kind.REFUSED,
          "the command has lost two hosts while they handled it, and may be what ends them; it had"
              + " no effect");

  private final Scheduler clock;

  /** By entity, and then by a hash of the command. */
  private final BoundedMap<EntityId, Map<Long, Losses>> entities = new BoundedMap<>(MAX_ENTITIES);

  private record Losses(int count, long pausedUntil) {}

  LostCommands(Scheduler clock) {
    this.clock = clock;
  }

  /** Begins to track one batch of an entity. */
  Batch begin(EntityId entity) {
    return new Batch(entity);
  }

  /** A retry has other trace headers. */
  private static long hash(Bytes command) {
    CRC32C crc = new CRC32C();
    byte[] payload = Envelope.open(command).payload();
    crc.update(payload);
    return (long) payload.length << Integer.SIZE | crc.getValue();
  }

  /** The evaluations of one batch, which may be on other threads. */
  final class Batch {
    private final EntityId entity;
    private final Map<Long, Losses> known;
    private final long now = clock.now();

    /** The commands that the latest evaluation has passed on. */
    private volatile List<Bytes> passed = List.of();

    private Batch(EntityId entity) {
      this.entity = entity;
      known = entities.getOrDefault(entity, Collections.emptyMap());
    }

    /** Returns an evaluator for one run of the batch. */
    Evaluator guard(Evaluator handler) {
      List<Bytes> commands = Collections.synchronizedList(new ArrayList<>());
      passed = commands;
      return new Guard(handler, commands);
    }

    /** Notes that the host was lost. */
    void lost() {
      Map<Long, Losses> next = new LinkedHashMap<>(known);
      List.copyOf(passed).stream()
          .map(LostCommands::hash)
          .distinct()
          .limit(MAX_COMMANDS)
          .forEach(command -> {
            int count = Optional.ofNullable(next.remove(command)).map(Losses::count).orElse(0) + 1;
            int doublings = Math.min(MAX_DOUBLINGS, Math.max(0, count - LostWork.SUSPECT_AFTER));
            next.put(command, new Losses(count, clock.now() + (FIRST_PAUSE_NANOS << doublings)));
          });
      next.keySet().stream()
          .limit(Math.max(0, next.size() - MAX_COMMANDS))
          .toList()
          .forEach(next::remove);
      entities.putNewest(entity, next);
    }

    /** Clears the commands that a host has survived. */
    void evaluated() {
      if (!known.isEmpty()) {
        Map<Long, Losses> next = new LinkedHashMap<>(known);
        List.copyOf(passed).forEach(command -> next.remove(hash(command)));
        if (next.isEmpty()) {
          entities.remove(entity);
        } else {
          entities.putNewest(entity, next);
        }
      }
    }

    private final class Guard implements Evaluator {
      private final Evaluator handler;
      private final List<Bytes> commands;

      Guard(Evaluator handler, List<Bytes> commands) {
        this.handler = handler;
        this.commands = commands;
      }

      private boolean isPaused(Bytes command) {
        Losses losses = known.isEmpty() ? null : known.get(hash(command));
        return losses != null
            && LostWork.isSuspect(losses.count())
            && now - losses.pausedUntil() < 0;
      }

      @Override
      public boolean isReady(Optional<Bytes> state, Bytes command) {
        boolean mustWait =
            !known.isEmpty()
                && !commands.isEmpty()
                && (known.containsKey(hash(command)) || known.containsKey(hash(commands.get(0))));
        return isPaused(command) || (!mustWait && handler.isReady(state, command));
      }

      @Override
      public Result<Transition> handle(Optional<Bytes> state, Bytes command) {
        if (isPaused(command)) {
          return Result.failed(REFUSAL);
        }
        commands.add(command);
        return handler.handle(state, command);
      }

      @Override
      public long nanos() {
        return handler.nanos();
      }

      @Override
      public long decisionNanos() {
        return handler.decisionNanos();
      }
    }
  }
}
