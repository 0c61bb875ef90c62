package io.kringle;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The options with which an application opens a {@link KringleCache}.
 *
 * @param ttl how long an entry stays after this handle has written it, from 1 ms to {@link
 *     #MAX_TTL}
 * @param maxBytes the maximum size of the cache in the whole ring, not counting replicas; positive.
 *     An entry counts with its key and about 256 bytes of overhead. Each range of the ring takes
 *     its share, so choose many times the largest value. The latest write that has a maximum sets
 *     it for all handles, until the cache is empty
 * @param loadTimeout how long a call waits for the load of another caller, and how long its own
 *     loader may run; from 1 ms to {@link #MAX_TTL}
 * @param nearCache the near cache, if any
 * @param codec replaces the node's codec
 */
public record CacheOptions(
    Duration ttl,
    OptionalLong maxBytes,
    Duration loadTimeout,
    Optional<Near> nearCache,
    Optional<KringleCodec> codec) {

  /** The maximum time to live: ten years. */
  public static final Duration MAX_TTL = Duration.ofDays(3_650);

  /** A time to live of 10 minutes, a load timeout of one minute, and no near cache. */
  public static final CacheOptions DEFAULT =
      new CacheOptions(
          Duration.ofMinutes(10),
          OptionalLong.empty(),
          Duration.ofMinutes(1),
          Optional.empty(),
          Optional.empty());

  /**
   * Keeps deserialized values in the handle. All callers share them, so they must not be modified.
   *
   * @param maxBytes the maximum total of their serialized sizes; positive
   * @param maxStaleness how long a value is served without asking the ring, from 1 ms to {@link
   *     #MAX_TTL}. A write on another node is seen after this time at the latest, and one on this
   *     node at once
   */
  public record Near(long maxBytes, Duration maxStaleness) {

    /** The default of {@code maxStaleness}. */
    public static final Duration DEFAULT_STALENESS = Duration.ofSeconds(1);

    /** Throws {@link IllegalArgumentException} if a value is out of range. */
    public Near {
      checkSize("the maximum size of a near cache", maxBytes);
      checkTime("the maximum staleness", maxStaleness);
    }
  }

  /** Throws {@link IllegalArgumentException} if a value is out of range. */
  public CacheOptions {
    checkTime("the time to live", ttl);
    maxBytes.ifPresent(bytes -> checkSize("the maximum size of a cache", bytes));
    checkTime("the load timeout", loadTimeout);
    Objects.requireNonNull(nearCache, "the near cache is null");
    Objects.requireNonNull(codec, "the codec is null");
  }

  private static void checkTime(String what, Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(MAX_TTL) > 0) {
      throw new IllegalArgumentException(what + " must be between 1 ms and 10 years, was " + time);
    }
  }

  private static void checkSize(String what, long bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException(what + " must be positive, was " + bytes);
    }
  }

  /** Returns these options with another time to live. */
  public CacheOptions withTtl(Duration newTtl) {
    return new CacheOptions(newTtl, maxBytes, loadTimeout, nearCache, codec);
  }

  /** Returns these options with a maximum size of the cache. */
  public CacheOptions withMaxBytes(long bytes) {
    return new CacheOptions(ttl, OptionalLong.of(bytes), loadTimeout, nearCache, codec);
  }

  /** Returns these options with another load timeout. */
  public CacheOptions withLoadTimeout(Duration timeout) {
    return new CacheOptions(ttl, maxBytes, timeout, nearCache, codec);
  }

  /** Returns these options with a near cache whose values are at most one second stale. */
  public CacheOptions withNearCache(long bytes) {
    return withNearCache(bytes, Near.DEFAULT_STALENESS);
  }

  /** Returns these options with a {@linkplain Near near cache}. */
  public CacheOptions withNearCache(long bytes, Duration maxStaleness) {
    return new CacheOptions(
        ttl, maxBytes, loadTimeout, Optional.of(new Near(bytes, maxStaleness)), codec);
  }

  /** Returns these options with a codec of their own. */
  public CacheOptions withCodec(KringleCodec newCodec) {
    return new CacheOptions(ttl, maxBytes, loadTimeout, nearCache, Optional.of(newCodec));
  }
}
