package io.kringle.calls.runtime;

import io.kringle.DurationText;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.node.spi.admission.ResourcePool;
import java.time.Duration;
import java.util.List;

/**
 * On what terms a service handles requests.
 *
 * @param keep how long answers are remembered; zero: not at all
 * @param isIdempotent whether a request may be handled again if its node is lost
 * @param needs what a request takes while it is handled; needs of one resource are added up
 * @param isAnywhere whether another node may handle what this one has no room for
 */
record ServiceOptions(
    Duration keep, boolean isIdempotent, List<ResourceRequest> needs, boolean isAnywhere) {
  static final ServiceOptions USUAL = new ServiceOptions(Duration.ZERO, false, List.of(), false);

  ServiceOptions {
    needs = ResourcePool.sums(needs);
  }

  ServiceOptions keeping(Duration newKeep) {
    if (newKeep.compareTo(KringleService.MIN_DEDUPLICATION_WINDOW) < 0
        || newKeep.compareTo(KringleService.MAX_DEDUPLICATION_WINDOW) > 0) {
      throw new IllegalArgumentException(
          "answers are remembered for a second to 30 days, not " + DurationText.of(newKeep));
    }
    return new ServiceOptions(newKeep, isIdempotent, needs, isAnywhere);
  }

  ServiceOptions idempotent() {
    return new ServiceOptions(keep, true, needs, isAnywhere);
  }

  ServiceOptions needing(List<ResourceRequest> newNeeds) {
    return new ServiceOptions(keep, isIdempotent, newNeeds, isAnywhere);
  }

  ServiceOptions anywhere() {
    return new ServiceOptions(keep, isIdempotent, needs, true);
  }

  boolean remembers() {
    return !keep.isZero();
  }
}
