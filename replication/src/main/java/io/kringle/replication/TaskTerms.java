package io.kringle.replication;

import io.kringle.Headers;
import io.kringle.RetryPolicy;
import io.kringle.TaskOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The {@link TaskOptions} of a task in an outbox, without its headers.
 *
 * @param start the delay, or the start time counted from 1970
 */
public record TaskTerms(
    Duration start,
    boolean isStartTime,
    Optional<String> unique,
    String tenant,
    int priority,
    int maxAttempts,
    Duration timeout,
    Optional<Duration> expireAfter,
    Optional<String> lane,
    Optional<RetryPolicy> retryPolicy) {
  private static final int NUMBER_BYTES = 144;
  private static final TaskTerms DEFAULT = copy(TaskOptions.DEFAULT);

  /** Checks the ranges, since no queue would ever take the task otherwise. */
  public TaskTerms {
    if (start.abs().compareTo(Duration.ofDays(Integer.MAX_VALUE)) > 0) {
      throw new IllegalArgumentException("the start time of a task is out of range");
    }
    var _ =
        new TaskOptions(
            isStartTime ? Duration.ZERO : start,
            isStartTime ? Optional.of(Instant.EPOCH.plus(start)) : Optional.empty(),
            unique,
            tenant,
            priority,
            maxAttempts,
            timeout,
            expireAfter,
            lane,
            retryPolicy,
            Headers.NONE);
  }

  /** Returns the terms of some options; empty for the default ones. */
  public static Optional<TaskTerms> of(TaskOptions options) {
    return Optional.of(copy(options)).filter(terms -> !terms.equals(DEFAULT));
  }

  private static TaskTerms copy(TaskOptions of) {
    return new TaskTerms(
        of.at().map(time -> Duration.between(Instant.EPOCH, time)).orElse(of.delay()),
        of.at().isPresent(),
        of.unique(),
        of.tenant(),
        of.priority(),
        of.maxAttempts(),
        of.timeout(),
        of.expireAfter(),
        of.lane(),
        of.retryPolicy());
  }

  /** Returns the options of a task with these terms, or with the default ones. */
  public static TaskOptions options(Optional<TaskTerms> terms, Headers headers) {
    TaskTerms it = terms.orElse(DEFAULT);
    return new TaskOptions(
        it.isStartTime ? Duration.ZERO : it.start,
        it.isStartTime ? Optional.of(Instant.EPOCH.plus(it.start)) : Optional.empty(),
        it.unique,
        it.tenant,
        it.priority,
        it.maxAttempts,
        it.timeout,
        it.expireAfter,
        it.lane,
        it.retryPolicy,
        headers);
  }

  /** Returns an upper bound of the encoded size. */
  public int bytes() {
    return NUMBER_BYTES
        + 3 * (unique.orElse("").length() + tenant.length() + lane.orElse("").length());
  }
}
