package io.kringle.bucket4j;

import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.Request;
import java.util.Optional;

/** One rate-limiting request. It may be evaluated many times, and one of the results counts. */
final class BucketRequest<T> {
  private final Request<T> request;
  private volatile Optional<CommandResult<T>> result = Optional.empty();
  private volatile boolean hasEnded;

  /**
   * @param changed the state after the request; empty if it is the same
   * @param confirm makes the result of this evaluation the result of the call
   */
  record Evaluation(Optional<byte[]> changed, Runnable confirm) {}

  BucketRequest(Request<T> request) {
    this.request = request;
  }

  /** Decodes a new copy of the state, because commands modify it, and verbose results keep it. */
  Evaluation evaluate(Optional<byte[]> state, long nowNanos) {
    BucketEntry entry = new BucketEntry(state, request.getBackwardCompatibilityVersion());
    CommandResult<T> found = request.getCommand().execute(entry, nowNanos);
    return new Evaluation(
        entry.isStateModified()
            ? Optional.of(entry.getStateBytes(request.getBackwardCompatibilityVersion()))
            : Optional.empty(),
        () -> result = Optional.of(found));
  }

  CommandResult<T> result() {
    return result.orElseThrow();
  }

  /** Notes that the caller no longer waits, so that no tokens are taken in vain. */
  void end() {
    hasEnded = true;
  }

  boolean hasEnded() {
    return hasEnded;
  }
}
