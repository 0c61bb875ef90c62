package io.kringle.blobs.protocol;

import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Divides a node's disk space for blobs among the access tokens that have stored them. A put gets a
 * copy only if its token then holds less than three times what is left. Repairs are counted, but
 * never refused. Nothing is stored here: the catalog repeats its assignments after a restart.
 */
final class CopyShares {
  private final LocalStore store;

  /** The part of the room for blobs that caches need, and that tokens therefore leave. */
  private final LongSupplier keptBytes;

  private final Map<String, Long> held = new TreeMap<>();

  /** The total lengths of the downloads that have begun, and of those that have ended. */
  private long begunBytes;

  private long endedBytes;

  /** The sum of what was held and what was left at the latest measurement. */
  private long capacity = Long.MAX_VALUE;

  CopyShares(LocalStore store, LongSupplier keptBytes) {
    this.store = store;
    this.keptBytes = keptBytes;
  }

  /** The part of one copy in its token's share. */
  final class Charge {
    private final String token;
    private final long length;
    private boolean isCounted;
    private boolean isEnded;

    Charge(String token, long length) {
      this.token = token;
      this.length = length;
    }

    /** Counts the copy whatever the share. */
    void count() {
      if (!isCounted && !isEnded) {
        isCounted = true;
        add(length);
      }
    }

    private void uncount() {
      if (isCounted) {
        isCounted = false;
        add(-length);
      }
    }

    /** Stops counting for good, even if a download is about to begin. */
    void end() {
      uncount();
      isEnded = true;
    }

    private void add(long bytes) {
      held.merge(token, bytes, Long::sum);
      held.remove(token, 0L);
    }

    /** Runs a download. Fails with {@code NO_SPACE} if an uncounted copy exceeds the share. */
    Async<Boolean> admit(boolean isOnDisk, Async<Boolean> download) {
      if (token.equals(FairShare.ANONYMOUS) || isCounted) {
        count();
        return download;
      }
      long missing = isOnDisk ? 0 : length;
      return done -> {
        // A download that ends during the measurement may be missing from it.
        long endedBefore = endedBytes;
        store
            .room()
            .then(room -> run(room - (begunBytes - endedBefore) - missing, missing, download))
            .start(done);
      };
    }

    private Async<Boolean> run(long room, long missing, Async<Boolean> download) {
      count();
      measured(room);
      long own = held.getOrDefault(token, 0L);
      FairShare shares = shareOf(token, own);
      shares.add(FairShare.ANONYMOUS, 0, allHeld() - own);
      if (!shares.admits(token)) {
        uncount();
        String reason = "the token " + token + " has had its share of the disk";
        return done -> done.accept(Result.failed(Failure.Kind.NO_SPACE, reason));
      }
      begunBytes += missing;
      return done ->
          download.start(result -> {
            endedBytes += missing;
            done.accept(result);
          });
    }
  }

  private long allHeld() {
    return held.values().stream().mapToLong(Long::longValue).sum();
  }

  private void measured(long room) {
    capacity = Math.max(1, allHeld() + room - keptBytes.getAsLong());
  }

  /** Measures the disk again while there is a warning, so that it ends without a further put. */
  void recheckWarning() {
    if (warning().isPresent()) {
      long endedBefore = endedBytes;
      store
          .room()
          .start(result -> {
            if (result instanceof Result.Ok<Long> room) {
              measured(room.value() - (begunBytes - endedBefore));
            }
          });
    }
  }

  private FairShare shareOf(String token, long bytes) {
    FairShare shares = FairShare.ofStored(Long.MAX_VALUE, capacity);
    shares.add(token, 0, bytes);
    return shares;
  }

  /** Returns a warning for the operator that names the token that is near its share. */
  Optional<String> warning() {
    return held.entrySet().stream()
        .filter(each -> !each.getKey().equals(FairShare.ANONYMOUS))
        .max(Map.Entry.comparingByValue())
        .flatMap(most -> shareOf(most.getKey(), most.getValue()).largest())
        .filter(FairShare.Largest::isNearShare)
        .map(most ->
            ("the token %s holds the most of this node's space for blobs, %d %%, so its puts"
                    + " are rejected first: delete blobs, or add space")
                .formatted(most.user(), Math.min(100, most.percent())));
  }
}
