package io.kringle.ring.membership;

import io.kringle.common.Failure;
import io.kringle.ring.Endpoint;
import java.util.List;
import java.util.stream.Stream;

/** The addresses at which a member looks for its ring. They never include its own. */
record ContactPoints(Endpoint self, List<Endpoint> seeds, RememberedPeers remembered) {

  ContactPoints withSeeds(List<Endpoint> given) {
    return new ContactPoints(self, List.copyOf(given), remembered);
  }

  List<Endpoint> otherSeeds() {
    return others(seeds.stream());
  }

  /** Returns the seeds, then the remembered peers. */
  List<Endpoint> all() {
    return others(
        Stream.concat(
            seeds.stream(), remembered.snapshot().stream().map(known -> known.peer().endpoint())));
  }

  private List<Endpoint> others(Stream<Endpoint> endpoints) {
    return endpoints.filter(endpoint -> !endpoint.equals(self)).distinct().toList();
  }

  /** Returns the failure of a join without another seed. */
  Failure onlyItself() {
    return Failure.of(
        Failure.Kind.INVALID,
        "the node has no seed but itself, "
            + seeds
            + ": add another seed, or start without seeds to create a ring");
  }
}
