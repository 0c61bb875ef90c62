package io.kringle.http.server;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Rechecks periodically that a long HTTP request is still authorized ({@link Permit}). Runs on the
 * connection's thread. Times are {@link System#nanoTime}.
 */
final class PermitWatch {
  /** With the timeout of a token's lookup and the TTL of its cache, this totals less than 10 s. */
  static final Duration INTERVAL = Duration.ofSeconds(2);

  /**
   * Outlasts the election of a new leader for the token, so that no stream ends because of that.
   */
  private static final Duration MAX_DOUBT = Duration.ofSeconds(30);

  /** What the latest check has found. */
  enum Status {
    VALID,
    INVALID,
    UNKNOWN,
    /** Unknown for {@link #MAX_DOUBT}. */
    UNVERIFIABLE
  }

  private Optional<Permit> permit = Optional.empty();
  private Optional<CompletableFuture<Status>> check = Optional.empty();
  private Status status = Status.VALID;
  private long checkedAt;
  private long validAt;
  private boolean isClosed;

  void begin(Permit granted, long now) {
    if (isClosed) {
      granted.release();
    } else {
      permit = Optional.of(granted);
      validAt = now;
      checkedAt = now;
    }
  }

  /** Returns the id of the permit's token; empty without a permit. */
  String tokenId() {
    return permit.map(Permit::tokenId).orElse("");
  }

  /** Starts a check if one is due. Returns the result of the latest check that has ended. */
  Status poll(long now) {
    if (permit.isPresent() && check.isEmpty() && now - checkedAt >= INTERVAL.toNanos()) {
      checkedAt = now;
      check = Optional.of(check(permit.get()));
    }
    Optional<Status> result = check.filter(CompletableFuture::isDone).map(CompletableFuture::join);
    if (result.isPresent()) {
      check = Optional.empty();
      status = result.get();
      validAt = status == Status.VALID ? now : validAt;
    }
    return status == Status.UNKNOWN && now - validAt >= MAX_DOUBT.toNanos()
        ? Status.UNVERIFIABLE
        : status;
  }

  private static CompletableFuture<Status> check(Permit permit) {
    return permit
        .isValid()
        .thenApply(isValid -> isValid ? Status.VALID : Status.INVALID)
        .exceptionally(failure -> Status.UNKNOWN)
        .toCompletableFuture();
  }

  /** Releases the permit, also one that is granted later. Idempotent. */
  void close() {
    isClosed = true;
    permit.ifPresent(Permit::release);
    permit = Optional.empty();
    check = Optional.empty();
  }
}
