package io.kringle;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * The options of a {@linkplain KringleSingletons background job} with a fixed instance count.
 *
 * @param ttl how long a slot stays empty after its node has crashed, {@link KringleLeases#MIN_TTL}
 *     to {@link KringleLeases#MAX_TTL}. An instance must be able to close in a third of this time,
 *     and is closed if its node is cut off for about half of it
 * @param tag the {@linkplain KringleBuilder#tags tag} that a node needs to run instances
 */
public record SingletonOptions(Duration ttl, Optional<String> tag) {

  /** A time to live of 10 s, on any node. */
  public static final SingletonOptions DEFAULT =
      new SingletonOptions(Duration.ofSeconds(10), Optional.empty());

  /** Rejects null. {@link KringleSingletons#run} checks the ranges. */
  public SingletonOptions {
    Objects.requireNonNull(ttl, "the ttl is null");
    Objects.requireNonNull(tag, "the tag is null");
  }

  /** Returns these options with another time to live. */
  public SingletonOptions withTtl(Duration newTtl) {
    return new SingletonOptions(newTtl, tag);
  }

  /** Returns these options, restricted to nodes that have the tag. */
  public SingletonOptions withTag(String newTag) {
    return new SingletonOptions(ttl, Optional.of(newTag));
  }
}
