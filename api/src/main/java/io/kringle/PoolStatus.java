package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * Describes a pool of leasable resources, and lists one page of those resources.
 *
 * @param size the number of resources in the pool
 * @param free the number of resources without a holder
 * @param waiters the number of waiters
 * @param resources ordered by name; includes removed resources that are still held
 */
public record PoolStatus(String name, int size, int free, int waiters, List<Member> resources) {

  /** Copies the list. */
  public PoolStatus {
    resources = List.copyOf(resources);
  }

  /**
   * A resource of a pool.
   *
   * @param removed whether the resource was removed, and is listed only because it is still held
   * @param lease empty if the resource is free
   */
  public record Member(String resource, boolean removed, Optional<LeaseStatus> lease) {}
}
