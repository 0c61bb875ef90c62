package io.kringle.entities.protocol;

import io.kringle.common.Alarm;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Invariant;
import io.kringle.common.Scheduler;
import io.kringle.entities.EntitiesConfig;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The active entities of this node, and the limits that they share. It passivates idle entities,
 * least recently used first.
 *
 * <p>Invariants: an entity has at most one activation, until that has stopped. At most {@code
 * max-active} are not stopping. {@code states} has the sum of their cached bytes.
 */
final class ActivationTable {
  private static final int MAX_MESSAGES = 32_768;
  private static final int MAX_STOPPING = 4_096;

  /** The number of busy entities after which the search for an idle one ends. */
  private static final int MAX_SKIPPED = 64;

  /** The number of entities that one step examines for their idle timeout. */
  private static final int SWEEP_BATCH = 256;

  final FairShare mailboxes;
  private final Scheduler scheduler;
  private final EntitiesConfig config;
  private final Alarm sweep;

  /** In the order of their last use. */
  private final Map<EntityId, Activation> active = new LinkedHashMap<>(16, 0.75f, true);

  private final Map<EntityId, Activation> stopping = new LinkedHashMap<>();
  private final long maxCachedBytes;

  /** The cached bytes, by type. */
  private final FairShare states;

  private Runnable onEmpty = () -> {};

  ActivationTable(World world, EntitiesConfig config) {
    mailboxes = new FairShare(MAX_MESSAGES, HeapShares.ENTITY_MAILBOXES.of(world.maxHeapBytes()));
    maxCachedBytes = HeapShares.ENTITY_STATES.of(world.maxHeapBytes());
    states = FairShare.ofStored(Long.MAX_VALUE, maxCachedBytes);
    this.scheduler = world;
    this.config = config;
    sweep = new Alarm(scheduler, this::passivateIdle);
  }

  /** Returns the activation of an entity unless it is stopping, and counts that as a use. */
  @Nullable Activation use(EntityId entity) {
    Activation found = active.get(entity);
    if (found != null) {
      found.usedAt = scheduler.now();
    }
    return found;
  }

  /** Makes room for an activation of an entity that has none, or returns why there is none. */
  Optional<Rejected> makeRoom(EntityId entity) {
    if (stopping.containsKey(entity)) {
      return Optional.of(new Rejected(Failure.Kind.UNAVAILABLE, "it is still stopping"));
    }
    return stopping.size() < MAX_STOPPING && evictWhile(() -> active.size() >= config.maxActive())
        ? Optional.empty()
        : Optional.of(
            new Rejected(
                Failure.Kind.OVERLOADED,
                "the node has " + active.size() + " busy entities (kringle.entities.max-active)"));
  }

  void add(Activation activation) {
    activation.usedAt = scheduler.now();
    active.put(activation.entity, activation);
    if (!sweep.isSet()) {
      sweep.within(config.idleTimeout());
    }
  }

  /**
   * Records the size of a busy entity's state, and returns whether it fits. Idle entities make room
   * for any type. If busy ones fill the cache, a type still gets its share.
   */
  boolean resize(Activation activation, long bytes) {
    String type = activation.entity.type();
    states.add(type, 0, bytes - activation.cachedBytes);
    activation.cachedBytes = bytes;
    return evictWhile(() -> states.bytes() > maxCachedBytes) || states.admits(type);
  }

  private boolean evictWhile(BooleanSupplier isFull) {
    int skipped = 0;
    while (isFull.getAsBoolean()) {
      if (active.isEmpty() || (!passivateEldest() && ++skipped >= MAX_SKIPPED)) {
        return false;
      }
    }
    return true;
  }

  private Activation eldest() {
    return active.values().iterator().next();
  }

  private boolean passivateEldest() {
    Activation eldest = eldest();
    if (eldest.isIdle()) {
      stop(eldest);
      return true;
    }
    use(eldest.entity);
    return false;
  }

  private void passivateIdle() {
    for (int i = 0; i < SWEEP_BATCH && !active.isEmpty() && untilIdle().isZero(); i++) {
      passivateEldest();
    }
    if (!active.isEmpty()) {
      sweep.within(untilIdle().plusMillis(1));
    }
  }

  private Duration untilIdle() {
    long unused = scheduler.now() - eldest().usedAt;
    return Duration.ofNanos(Math.max(0, config.idleTimeout().toNanos() - unused));
  }

  void stopIf(Predicate<Activation> isUnwanted) {
    active.values().stream().filter(isUnwanted).toList().forEach(this::stop);
  }

  void stopIf(EntityId entity, Predicate<Activation> isUnwanted) {
    Activation found = use(entity);
    if (found != null && isUnwanted.test(found)) {
      stop(found);
    }
  }

  /** Stops all activations, and runs a task when the last one is gone. */
  void stopAll(Runnable then) {
    stopIf(any -> true);
    if (stopping.isEmpty()) {
      then.run();
    } else {
      onEmpty = then;
    }
  }

  private void stop(Activation activation) {
    active.remove(activation.entity);
    stopping.put(activation.entity, activation);
    activation.isStopping = true;
    activation.stop();
  }

  /** Forgets an activation that has ended. Call it once. */
  void remove(Activation activation) {
    (activation.isStopping ? stopping : active).remove(activation.entity);
    states.add(activation.entity.type(), 0, -activation.cachedBytes);
    if (stopping.isEmpty()) {
      Runnable then = onEmpty;
      onEmpty = () -> {};
      then.run();
    }
  }

  void forEach(Consumer<Activation> action) {
    active.values().forEach(action);
    stopping.values().forEach(action);
  }

  void checkInvariants() {
    Invariant.holds(active.size() <= config.maxActive(), "too many entities are active");
    Invariant.holds(
        !active.isEmpty() || !stopping.isEmpty() || states.bytes() == 0,
        "states are counted although no entity is active");
  }
}
