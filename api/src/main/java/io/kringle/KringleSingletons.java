package io.kringle;

import java.util.List;

/**
 * Keeps a fixed number of instances of a background job running in the ring. Thread-safe.
 *
 * <pre>{@code
 * node.singletons().run("imap-poller", 1, slot -> {
 *   System.out.println("polling with fencing token " + slot.token());
 *   return () -> System.out.println("stopped");
 * });
 * }</pre>
 *
 * <p>Every node that may run the job calls {@link #run}. Each instance occupies one {@linkplain
 * SingletonSlot slot} under a {@link Lease}. A free slot goes to the node that runs the fewest
 * instances of the singleton. A running instance is never moved to a node that joins.
 *
 * <p>An instance is closed before its successor starts, unless its process is paused, or its {@code
 * close} outlasts the lease. A node that cannot renew the lease calls {@code close} a third of the
 * time to live before the lease ends. Otherwise the node keeps the lease until {@code close}
 * returns; a stopping node waits for half of {@code kringle.stop-timeout}.
 */
public interface KringleSingletons {

  /** The maximum number of instances of one singleton. */
  int MAX_COUNT = 100;

  /** The maximum number of singletons in one page of a listing. */
  int MAX_PAGE = 100;

  /** Runs a singleton with {@link SingletonOptions#DEFAULT}. */
  default Registration run(String name, int count, SingletonFactory factory) {
    return run(name, count, SingletonOptions.DEFAULT, factory);
  }

  /**
   * Offers this node to run instances of a singleton. Returns at once, and may be called before the
   * node has joined its ring.
   *
   * @param name 1 to {@link KringleLeases#MAX_NAME_BYTES} bytes of UTF-8; unrelated to the names of
   *     leases and pools
   * @param count the number of instances in the whole ring, 1 to {@link #MAX_COUNT}. If nodes
   *     disagree, each takes only slots below its own count, so the largest count applies
   * @return a handle that withdraws the offer, closes this node's instances, and then passes their
   *     slots on
   * @throws IllegalArgumentException if the name or the count is invalid
   * @throws IllegalStateException if this node already offers to run the singleton
   */
  Registration run(String name, int count, SingletonOptions options, SingletonFactory factory);

  /**
   * Returns one page of the singletons that any node offers to run, ordered by name. Fails like
   * {@link KringleLeases#list}.
   *
   * @param prefix selects names; empty for all
   * @param after the last name of the previous page; empty for the first page
   * @param limit 1 to {@link #MAX_PAGE}; a shorter page is the last
   */
  KringleFuture<List<SingletonStatus>> list(String prefix, String after, int limit);
}
