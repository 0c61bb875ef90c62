package io.kringle.calls.runtime;

import io.kringle.DurationText;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.node.spi.admission.ResourcePool;
import java.time.Duration;
import java.util.List;

/**
 * The options with which the handler of a service is registered.
 *
 * @param keep how long responses are stored for deduplication; zero disables it
 * @param isIdempotent whether a request may be handled again if its node is lost
 * @param needs the resources that a request holds while it is handled
 * @param isAnywhere whether another node may handle a request that this node rejects
 */
record ServiceOptions(
    Duration keep, boolean isIdempotent, List<ResourceRequest> needs, boolean isAnywhere) {
  static final ServiceOptions DEFAULT = new ServiceOptions(Duration.ZERO, false, List.of(), false);

  ServiceOptions {
    needs = ResourcePool.sums(needs);
  }

  ServiceOptions keeping(Duration newKeep) {
    if (newKeep.compareTo(KringleService.MIN_DEDUPLICATION_WINDOW) < 0
        || newKeep.compareTo(KringleService.MAX_DEDUPLICATION_WINDOW) > 0) {
      throw new IllegalArgumentException(
          "the deduplication window must be between 1 second and 30 days, was "
              + DurationText.of(newKeep));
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

  CallMessage.HostedOptions forOwners() {
    return new CallMessage.HostedOptions(keep.toMillis(), isIdempotent, isAnywhere);
  }
}
