package io.kringle.calls.runtime;

import io.kringle.ring.BoundedMap;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * Keeps overload from feeding itself: first tries earn the further ones. Used in steps of the node.
 *
 * <p>Invariant: the further tries of a service are at most a tenth of its first tries, and ten to
 * begin with.
 */
final class RetryBudget {
  /** What a further try costs; a first one earns 1. */
  private static final int PRICE = 10;

  private static final int AT_FIRST = 10 * PRICE;

  /** A long quiet time must not pay for a storm. */
  private static final int MAX_SAVED = 100 * PRICE;

  private static final int MAX_SERVICES = 1_000;

  private final BoundedMap<String, Integer> saved = new BoundedMap<>(MAX_SERVICES);
  private final Counter first;
  private final Counter further;

  RetryBudget(MeterRegistry registry) {
    first = registry.counter("kringle.service.first.tries");
    further = registry.counter("kringle.service.retries");
  }

  /** Notes a first try. */
  void earn(String service) {
    saved.putNewest(service, Math.min(MAX_SAVED, saved.find(service).orElse(AT_FIRST) + 1));
    first.increment();
  }

  /** Pays for a further try; false if too little is saved. */
  boolean spend(String service) {
    int left = saved.find(service).orElse(0) - PRICE;
    if (left < 0) {
      return false;
    }
    saved.putNewest(service, left);
    further.increment();
    return true;
  }
}
