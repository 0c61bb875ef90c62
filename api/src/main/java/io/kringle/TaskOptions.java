package io.kringle;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Options for a task of a {@link KringleQueue}.
 *
 * @param delay the time to wait before the task may start; at most {@link #MAX_DURATION}
 * @param at the earliest start time, by the clock of the node that leads the task's partition;
 *     cannot be combined with a delay
 * @param unique a deduplication key of 1 to 256 characters. The queue keeps only the first task
 *     enqueued with this key. The key stays taken until {@code kringle.tasks.retention} after that
 *     task is done, unless it is cancelled, expired or dead. Meanwhile a task with the key and
 *     another body fails with {@code INVALID}
 * @param tenant the tenant that owns the task; at most 256 characters. Tenants are served
 *     round-robin, regardless of how many tasks each has
 * @param priority from 0 (highest) to 3. While all are waiting, tasks of priorities 0, 1, 2 and 3
 *     start in the ratio 8:4:2:1
 * @param maxAttempts the number of failed attempts after which the task is dead; 1 to {@link
 *     #MAX_ATTEMPTS}
 * @param timeout the maximum duration of one attempt, after which the attempt fails, counted from
 *     its start or its latest {@linkplain TaskContext#heartbeat heartbeat}; at most {@link
 *     #MAX_DURATION}
 * @param expireAfter the time after which the task expires if no attempt has started, counted from
 *     when the task is due, that is, after its delay; empty for no expiry. An attempt that a
 *     stopping worker gives back, or that a restore interrupts, does not count
 * @param lane the name of a lane, 1 to 256 characters. The tasks of a lane run one at a time in
 *     enqueue order: each starts when the previous task has an outcome. A unique key is then scoped
 *     to the lane
 * @param retryPolicy the delays between attempts; empty for the policy of the queue
 * @param headers the headers, which each attempt reads from its {@link TaskContext}
 */
public record TaskOptions(
    Duration delay,
    Optional<Instant> at,
    Optional<String> unique,
    String tenant,
    int priority,
    int maxAttempts,
    Duration timeout,
    Optional<Duration> expireAfter,
    Optional<String> lane,
    Optional<RetryPolicy> retryPolicy,
    Headers headers) {
  /** The upper bound of {@link #delay}, {@link #timeout} and {@link #expireAfter}. */
  public static final Duration MAX_DURATION = Duration.ofDays(3_650);

  /** The upper bound of {@link #maxAttempts}. */
  public static final int MAX_ATTEMPTS = 1_000;

  /**
   * The defaults: due immediately, priority 1, and up to ten attempts with a timeout of five
   * minutes each.
   */
  public static final TaskOptions DEFAULT =
      new TaskOptions(
          Duration.ZERO,
          Optional.empty(),
          Optional.empty(),
          "",
          1,
          10,
          Duration.ofMinutes(5),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Headers.NONE);

  private static final Instant LATEST = Instant.parse("4000-01-01T00:00:00Z");

  private static final int MAX_NAME = 256;
  private static final int LOWEST_PRIORITY = 3;

  /** Validates the arguments. */
  public TaskOptions {
    Objects.requireNonNull(headers, "the headers are null");
    check("delay", delay, Duration.ZERO);
    check("timeout", timeout, Duration.ofMillis(1));
    expireAfter.ifPresent(time -> check("expireAfter", time, Duration.ofMillis(1)));
    require(
        at.filter(time -> time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)).isEmpty(),
        "the start time (at) must be between the years 1970 and 4000");
    require(at.isEmpty() || delay.isZero(), "a task cannot have both a delay and a start time");
    checkKey("unique", unique);
    checkKey("lane", lane);
    Objects.requireNonNull(retryPolicy, "the retry policy is null");
    require(tenant.length() <= MAX_NAME, "tenant must have at most " + MAX_NAME + " characters");
    Names.checkEncodable("tenant", tenant);
    require(
        priority >= 0 && priority <= LOWEST_PRIORITY,
        "priority must be between 0 and 3, was " + priority);
    require(
        maxAttempts >= 1 && maxAttempts <= MAX_ATTEMPTS,
        "maxAttempts must be between 1 and " + MAX_ATTEMPTS + ", was " + maxAttempts);
  }

  private static void checkKey(String name, Optional<String> given) {
    require(
        given.filter(key -> key.isEmpty() || key.length() > MAX_NAME).isEmpty(),
        name + " must have 1 to " + MAX_NAME + " characters");
    given.ifPresent(key -> Names.checkEncodable(name, key));
  }

  static void check(String name, Duration time, Duration min) {
    require(
        time.compareTo(min) >= 0 && time.compareTo(MAX_DURATION) <= 0,
        name
            + " must be between "
            + DurationText.of(min)
            + " and "
            + DurationText.of(MAX_DURATION)
            + ", was "
            + DurationText.of(time));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Returns the default options with the given delay. */
  public static TaskOptions in(Duration delay) {
    return DEFAULT.after(delay);
  }

  /** Like {@link #in(Duration)}, for text such as {@code 5m}. */
  public static TaskOptions in(String delay) {
    return DEFAULT.after(time(delay));
  }

  private static Duration time(String text) {
    return DurationText.parse(text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "expected a duration " + DurationText.EXAMPLES + ", not '" + text + "'"));
  }

  /** Returns a copy with the given delay, replacing any start time. */
  public TaskOptions after(Duration newDelay) {
    return new TaskOptions(
        newDelay,
        Optional.empty(),
        unique,
        tenant,
        priority,
        maxAttempts,
        timeout,
        expireAfter,
        lane,
        retryPolicy,
        headers);
  }

  /** Returns a copy with the given earliest start time, replacing any delay. */
  public TaskOptions at(Instant time) {
    return new TaskOptions(
        Duration.ZERO,
        Optional.of(time),
        unique,
        tenant,
        priority,
        maxAttempts,
        timeout,
        expireAfter,
        lane,
        retryPolicy,
        headers);
  }

  /** Returns a copy with the given deduplication key. */
  public TaskOptions unique(String key) {
    return new TaskOptions(
        delay,
        at,
        Optional.of(key),
        tenant,
        priority,
        maxAttempts,
        timeout,
        expireAfter,
        lane,
        retryPolicy,
        headers);
  }

  /** Returns a copy with the given tenant. */
  public TaskOptions tenant(String newTenant) {
    return new TaskOptions(
        delay,
        at,
        unique,
        newTenant,
        priority,
        maxAttempts,
        timeout,
        expireAfter,
        lane,
        retryPolicy,
        headers);
  }

  /** Returns a copy with the given priority, from 0 (highest) to 3. Default: 1. */
  public TaskOptions priority(int newPriority) {
    return new TaskOptions(
        delay,
        at,
        unique,
        tenant,
        newPriority,
        maxAttempts,
        timeout,
        expireAfter,
        lane,
        retryPolicy,
        headers);
  }

  /** Returns a copy with the given maximum number of attempts. Default: 10. */
  public TaskOptions maxAttempts(int newAttempts) {
    return new TaskOptions(
        delay,
        at,
        unique,
        tenant,
        priority,
        newAttempts,
        timeout,
        expireAfter,
        lane,
        retryPolicy,
        headers);
  }

  /** Like {@link #timeout(Duration)}, for text such as {@code 30s}. */
  public TaskOptions timeout(String time) {
    return timeout(time(time));
  }

  /** Like {@link #expireAfter(Duration)}, for text such as {@code 1h}. */
  public TaskOptions expireAfter(String text) {
    return expireAfter(time(text));
  }

  /** Returns a copy with the given timeout per attempt. Default: 5 minutes. */
  public TaskOptions timeout(Duration time) {
    return new TaskOptions(
        delay,
        at,
        unique,
        tenant,
        priority,
        maxAttempts,
        time,
        expireAfter,
        lane,
        retryPolicy,
        headers);
  }

  /**
   * Returns a copy whose task expires if it has not started within the given time after it is due.
   */
  public TaskOptions expireAfter(Duration time) {
    return new TaskOptions(
        delay,
        at,
        unique,
        tenant,
        priority,
        maxAttempts,
        timeout,
        Optional.of(time),
        lane,
        retryPolicy,
        headers);
  }

  /** Returns a copy whose task runs after all tasks previously enqueued in the given lane. */
  public TaskOptions lane(String name) {
    return new TaskOptions(
        delay,
        at,
        unique,
        tenant,
        priority,
        maxAttempts,
        timeout,
        expireAfter,
        Optional.of(name),
        retryPolicy,
        headers);
  }

  /** Returns a copy with the given retry policy, which takes precedence over that of the queue. */
  public TaskOptions retryPolicy(RetryPolicy policy) {
    return new TaskOptions(
        delay,
        at,
        unique,
        tenant,
        priority,
        maxAttempts,
        timeout,
        expireAfter,
        lane,
        Optional.of(policy),
        headers);
  }

  /** Returns a copy with the given headers. */
  public TaskOptions headers(Headers newHeaders) {
    return new TaskOptions(
        delay,
        at,
        unique,
        tenant,
        priority,
        maxAttempts,
        timeout,
        expireAfter,
        lane,
        retryPolicy,
        newHeaders);
  }
}
