package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * Describes a {@linkplain KringleSingletons background job} and its running instances.
 *
 * @param candidates the number of nodes that are ready to start an instance
 * @param slots the lease of each slot, by index; empty where no instance runs
 */
public record SingletonStatus(String name, int candidates, List<Optional<LeaseStatus>> slots) {

  /** Copies the list. */
  public SingletonStatus {
    slots = List.copyOf(slots);
  }
}
