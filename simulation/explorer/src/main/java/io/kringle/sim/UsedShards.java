package io.kringle.sim;

import java.util.function.ToIntFunction;

/**
 * Chooses the names that a simulation uses, such as those of leases, so that they share shards. A
 * ring has hundreds of shards and a run has few names, so names that are chosen freely would hardly
 * ever share a shard.
 *
 * @param count the number of shards in use
 * @param stride the distance between them, which spreads them over the ring
 * @param offset the first of them
 */
public record UsedShards(int count, int stride, int offset) {

  /**
   * Draws one shard for a third of the seeds, and otherwise 2, 4, 16 or all, and logs the choice.
   *
   * @param total the feature's number of shards, a multiple of 16
   */
  public static UsedShards draw(RunContext context, String feature, int total) {
    int[] counts = {1, 1, 2, 4, 16, total};
    int count = counts[context.random().between(0, counts.length - 1)];
    context.log("%s use %d of %d shards".formatted(feature, count, total));
    return new UsedShards(count, total / count, context.random().between(0, total / count - 1));
  }

  /** Returns the stem, with the first suffix that puts it into a shard in use, if it needs one. */
  public String name(String stem, ToIntFunction<String> shardOf) {
    String name = stem;
    for (int suffix = 0; shardOf.applyAsInt(name) % stride != offset; suffix++) {
      name = stem + "." + suffix;
    }
    return name;
  }
}
