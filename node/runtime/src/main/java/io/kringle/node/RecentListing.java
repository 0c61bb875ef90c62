package io.kringle.node;

import io.kringle.MemberList;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.common.Timer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the result of asking all members of a large ring for its {@linkplain
 * MemberList#pollInterval poll interval}, so that further pages and polling callers cause no
 * requests. A small ring is cheap to ask, and nothing is kept. Used in steps of the node.
 */
final class RecentListing<T> {
  private static final int MAX_SMALL_RING = 100;

  private final Scheduler scheduler;
  private Optional<T> latest = Optional.empty();
  private Timer expiry = Timer.NONE;

  RecentListing(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Passes the result to a callback, and returns false if none is kept. */
  boolean answers(Consumer<Result<T>> done) {
    Optional<T> kept = latest;
    kept.ifPresent(result -> done.accept(Result.ok(result)));
    return kept.isPresent();
  }

  /** Replaces the result with one from a ring of this many members. */
  void put(T result, int members) {
    expiry.cancel();
    latest = Optional.empty();
    if (members > MAX_SMALL_RING) {
      latest = Optional.of(result);
      expiry = scheduler.after(MemberList.pollInterval(members), () -> latest = Optional.empty());
    }
  }
}
