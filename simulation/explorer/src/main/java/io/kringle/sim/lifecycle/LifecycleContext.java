package io.kringle.sim.lifecycle;

import io.kringle.KringleException;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Id;
import io.kringle.sim.RunContext;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The state that the activities and the operator of one lifecycle simulation share. */
public final class LifecycleContext extends RunContext {

  private static final double NEEDS_CUTS = 0.8;

  /** The number of members from each time on. */
  private final NavigableMap<Long, Integer> sizes = new TreeMap<>();

  private long faultEndNanos;
  private boolean isNetworkUnreliable;

  /** Drawn on first use. */
  private Optional<Boolean> mayNeedCuts = Optional.empty();

  LifecycleContext(RunContext run) {
    super(run.simulation(), run.codec(), run.filter());
    sizes.put(Long.MIN_VALUE, 0);
  }

  /**
   * Returns whether this run may use transactions and durable entities. The other runs cover the
   * backups that copy each arc on its own.
   */
  public boolean mayNeedCuts() {
    mayNeedCuts = mayNeedCuts.or(() -> Optional.of(random().chance(NEEDS_CUTS)));
    return mayNeedCuts.orElseThrow();
  }

  /** Returns whether two processes run, and the network connects them. */
  public boolean areConnected(Application one, Application other) {
    return one.isRunning()
        && other.isRunning()
        && simulation()
            .network()
            .passes(Id.ofHex(one.kringle().id()), Id.ofHex(other.kringle().id()));
  }

  /**
   * Returns the smallest size that the ring may have had since a time. A dead member counts, but
   * one that is joining or was told to leave does not.
   */
  public int fewestMembersSince(long nanos) {
    return sizes.tailMap(sizes.floorKey(nanos)).values().stream().min(Integer::compare).orElse(0);
  }

  /** Returns when the latest crash, pause, slow disk or cut of a node has ended, or will end. */
  public long faultEndNanos() {
    return faultEndNanos;
  }

  void faultBegins(Duration lasts) {
    faultEndNanos = now() + lasts.toNanos();
  }

  /** Returns whether the network loses or reorders messages even without a fault of a node. */
  public boolean isNetworkUnreliable() {
    return isNetworkUnreliable;
  }

  void networkBecomesUnreliable() {
    isNetworkUnreliable = true;
  }

  void resized(int members) {
    sizes.merge(now(), members, Math::min);
    sizes.put(now() + 1, members);
  }

  /** Passes on the result of an operation, and ignores a failure that the API documents. */
  public <T> void onSuccess(CompletionStage<T> operation, Consumer<T> next) {
    onOutcome(operation, next, failure -> {});
  }

  /**
   * Passes on the outcome of an operation. Any other exception, which a future would swallow, fails
   * the run.
   */
  public <T> void onOutcome(
      CompletionStage<T> operation, Consumer<T> next, Consumer<KringleException> failed) {
    var unused =
        operation
            .handle(
                (value, thrown) -> {
                  if (thrown == null) {
                    next.accept(value);
                  } else if (ApiFailures.cause(thrown) instanceof KringleException known) {
                    failed.accept(known);
                  } else {
                    fail("an operation failed with " + ApiFailures.cause(thrown));
                  }
                  return true;
                })
            .exceptionally(
                thrown -> {
                  fail("a callback threw " + ApiFailures.cause(thrown));
                  return false;
                });
  }
}
