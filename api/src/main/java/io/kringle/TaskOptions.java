package io.kringle;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How a task of a {@link KringleQueue} is to be run.
 *
 * @param delay how long it waits before it may begin; up to {@link #MAX_DURATION}
 * @param at the time of day before which it does not begin, by the clock of the node that leads its
 *     part of the queue; not together with a delay
 * @param unique a key by which the queue has one task at the most: the task that was enqueued
 *     first. It counts for as long as the queue knows that task or what became of it, unless that
 *     is cancelled or dead. 1 to 256 characters
 * @param tenant on whose behalf it is; tenants take turns, however many tasks each has. Up to 256
 *     characters
 * @param priority 0 to 3; tasks of 0 are begun eight times as often as those of 3 while both wait,
 *     1 four times and 2 twice
 * @param maxAttempts after so many that failed the task is dead; 1 to {@link #MAX_ATTEMPTS}
 * @param timeout how long one attempt may take before it has failed; up to {@link #MAX_DURATION}
 * @param expireAfter after which the task has expired, unless an attempt has begun; it counts from
 *     when the task is due, which is after its delay. Empty: never
 * @param lane whose tasks run one after the other, in the order in which they were added; the next
 *     one begins when the one before has its outcome. A unique key is one of its lane then. 1 to
 *     256 characters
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
    Optional<String> lane) {
  /** The longest of all times. */
  public static final Duration MAX_DURATION = Duration.ofDays(3_650);

  /** The most {@link #maxAttempts}. */
  public static final int MAX_ATTEMPTS = 1_000;

  /** At once, up to ten attempts of five minutes. */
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
          Optional.empty());

  private static final Instant LATEST = Instant.parse("4000-01-01T00:00:00Z");

  private static final int MAX_NAME = 256;
  private static final int LOWEST_PRIORITY = 3;

  /** Checks the ranges. */
  public TaskOptions {
    check("delay", delay, Duration.ZERO);
    check("timeout", timeout, Duration.ofMillis(1));
    expireAfter.ifPresent(time -> check("expireAfter", time, Duration.ofMillis(1)));
    require(
        at.filter(time -> time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)).isEmpty(),
        "at is from 1970 to 4000");
    require(at.isEmpty() || delay.isZero(), "a task has a delay or a time, not both");
    checkKey("unique", unique);
    checkKey("lane", lane);
    require(tenant.length() <= MAX_NAME, "tenant has up to " + MAX_NAME + " characters");
    require(priority >= 0 && priority <= LOWEST_PRIORITY, "priority is 0 to 3, was " + priority);
    require(
        maxAttempts >= 1 && maxAttempts <= MAX_ATTEMPTS,
        "attempts is 1 to " + MAX_ATTEMPTS + ", was " + maxAttempts);
  }

  private static void checkKey(String name, Optional<String> given) {
    require(
        given.filter(key -> key.isEmpty() || key.length() > MAX_NAME).isEmpty(),
        name + " has 1 to " + MAX_NAME + " characters");
  }

  private static void check(String name, Duration time, Duration min) {
    require(
        time.compareTo(min) >= 0 && time.compareTo(MAX_DURATION) <= 0,
        name
            + " is "
            + DurationText.of(min)
            + " to "
            + DurationText.of(MAX_DURATION)
            + ", was "
            + DurationText.of(time));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Begins after such a time, such as {@code 5m}. */
  public static TaskOptions in(String delay) {
    return DEFAULT.after(time(delay));
  }

  private static Duration time(String text) {
    return DurationText.parse(text)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "a time is given " + DurationText.EXAMPLES + ", not '" + text + "'"));
  }

  /** Begins after this time. */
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
        lane);
  }

  /** Begins at this time of day, or later. */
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
        lane);
  }

  /** Is the only one with this key. */
  public TaskOptions unique(String key) {
    return new TaskOptions(
        delay, at, Optional.of(key), tenant, priority, maxAttempts, timeout, expireAfter, lane);
  }

  /** Is on behalf of this tenant. */
  public TaskOptions tenant(String newTenant) {
    return new TaskOptions(
        delay, at, unique, newTenant, priority, maxAttempts, timeout, expireAfter, lane);
  }

  /** Has this priority. */
  public TaskOptions priority(int newPriority) {
    return new TaskOptions(
        delay, at, unique, tenant, newPriority, maxAttempts, timeout, expireAfter, lane);
  }

  /** Is tried so often. */
  public TaskOptions maxAttempts(int newAttempts) {
    return new TaskOptions(
        delay, at, unique, tenant, priority, newAttempts, timeout, expireAfter, lane);
  }

  /** Gives each attempt so much time, such as {@code 30s}. */
  public TaskOptions timeout(String time) {
    return new TaskOptions(
        delay, at, unique, tenant, priority, maxAttempts, time(time), expireAfter, lane);
  }

  /** Expires unless it has begun so long after it was due. */
  public TaskOptions expireAfter(String time) {
    return new TaskOptions(
        delay, at, unique, tenant, priority, maxAttempts, timeout, Optional.of(time(time)), lane);
  }

  /** Runs after all tasks that were added to this lane before. */
  public TaskOptions lane(String name) {
    return new TaskOptions(
        delay, at, unique, tenant, priority, maxAttempts, timeout, expireAfter, Optional.of(name));
  }
}
