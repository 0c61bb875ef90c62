package io.kringle.replication;

/**
 * Delays a service's work until the items that it reads are in memory, because reading an item from
 * disk blocks the node.
 */
@FunctionalInterface
public interface ItemLoader {
  /** The number of collections whose states one dry run may cover, as its loads are limited. */
  int MAX_STATES = 64;

  /**
   * Returns whether the activity may run now. If not, {@code retry} runs in a later step, unless
   * the retry of an earlier call is still due.
   *
   * @param dryRun reads what the activity will read, of any collection, and must change nothing. To
   *     it, an item that is not in memory is absent. It need not be called at all
   */
  boolean isLoaded(Runnable dryRun, Runnable retry);
}
