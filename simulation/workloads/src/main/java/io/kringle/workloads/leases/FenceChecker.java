package io.kringle.workloads.leases;

import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks in a simulation that no key accepts a write with an older fencing token after one with a
 * newer token. The key's versions give the order in which its writes were applied, so the check
 * depends on no clock. Responses reveal that order, and reads reveal the puts whose responses were
 * lost.
 */
final class FenceChecker {

  static final Figure GUARDED = Figure.total("guarded_writes", "guarded writes that were accepted");
  static final Figure FENCED = Figure.total("fenced", "guarded writes that were rejected");

  private final RunContext context;
  private final Map<String, Set<Acceptance>> accepted = new HashMap<>();
  private final Map<String, Long> newestSent = new HashMap<>();

  /**
   * A write that passed the fence, and either created a version or found it and changed nothing.
   */
  private record Acceptance(long token, long version, boolean isWritten) {
    boolean contradicts(Acceptance later) {
      boolean isEarlier =
          version < later.version || (version == later.version && isWritten && !later.isWritten);
      return isEarlier && token > later.token;
    }

    @Override
    public String toString() {
      return "token " + token + (isWritten ? " wrote" : " found") + " version " + version;
    }
  }

  FenceChecker(RunContext context) {
    this.context = context;
  }

  /** Forgets the writes to a ring that is replaced by a backup, which uses their versions again. */
  void ringDestroyed() {
    accepted.clear();
  }

  void sent(String key, long token) {
    newestSent.merge(key, token, Math::max);
  }

  void accepted(String key, long token, long version, boolean isWritten) {
    Acceptance next = new Acceptance(token, version, isWritten);
    Set<Acceptance> known = accepted.computeIfAbsent(key, any -> new LinkedHashSet<>());
    if (known.add(next)) {
      context.count(GUARDED);
      for (Acceptance other : known) {
        checkOrder(key, other, next);
        checkOrder(key, next, other);
      }
    }
  }

  private void checkOrder(String key, Acceptance first, Acceptance second) {
    if (first.contradicts(second)) {
      context.fail(
          "a write to '%s' with an old fencing token follows a newer one: %s, and then %s"
              .formatted(key, first, second));
    }
  }

  void fenced(String key, long token) {
    context.count(FENCED);
    if (token >= newestSent.getOrDefault(key, 0L)) {
      context.fail(
          "a write to '%s' with fencing token %d was rejected, although no newer token was sent"
              .formatted(key, token));
    }
  }
}
