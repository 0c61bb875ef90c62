package io.kringle.calls.runtime;

import io.kringle.common.BoundedMap;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * Limits retries so that they do not amplify an overload. Used in steps of the node.
 *
 * <p>Invariant: the retries of a service are at most a tenth of its first attempts, plus an initial
 * ten.
 */
final class RetryBudget {
  /** The cost of a retry; a first attempt earns 1. */
  private static final int PRICE = 10;

  private static final int AT_FIRST = 10 * PRICE;

  /** A long quiet period must not pay for a retry storm. */
  private static final int MAX_SAVED = 100 * PRICE;

  private static final int MAX_SERVICES = 1_000;

  private final BoundedMap<String, Integer> saved = new BoundedMap<>(MAX_SERVICES);
  private final Counter first;
  private final Counter further;

  RetryBudget(MeterRegistry registry) {
    first = registry.counter("kringle.service.first.tries");
    further = registry.counter("kringle.service.retries");
  }

  void earn(String service) {
    saved.putNewest(service, Math.min(MAX_SAVED, saved.find(service).orElse(AT_FIRST) + 1));
    first.increment();
  }

  /** Pays for a retry, or returns false if the budget is exhausted. */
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
