package io.kringle.ring.membership;

import io.kringle.common.Failure;
import io.kringle.ring.Endpoint;
import io.kringle.ring.HostResolver;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The addresses at which a member looks for its ring. They never include its own. */
final class ContactPoints {
  final Seeds seeds;
  private final Endpoint self;
  private final RememberedPeers remembered;

  /** The other addresses at which this node has reached itself. */
  private final Set<Endpoint> aliases = new LinkedHashSet<>();

  ContactPoints(Endpoint self, Seeds seeds, RememberedPeers remembered) {
    this.self = self;
    this.seeds = seeds;
    this.remembered = remembered;
  }

  void addAlias(Endpoint address) {
    if (aliases.size() < HostResolver.MAX_ADDRESSES) {
      aliases.add(address);
    }
  }

  boolean isSelf(Endpoint endpoint) {
    return endpoint.equals(self) || aliases.contains(endpoint);
  }

  List<Endpoint> otherSeeds() {
    return others(seeds.addresses().stream());
  }

  /** Whether every seed is this node, and no lookup can change that. */
  boolean isOnlySeed() {
    return otherSeeds().isEmpty() && seeds.names().isEmpty();
  }

  /** Returns the seeds, then the remembered peers. */
  List<Endpoint> all() {
    return others(
        Stream.concat(
            seeds.addresses().stream(),
            remembered.snapshot().stream().map(known -> known.peer().endpoint())));
  }

  List<Endpoint> others(Stream<Endpoint> endpoints) {
    return endpoints.filter(endpoint -> !isSelf(endpoint)).distinct().toList();
  }

  /** Returns the failure of a join without another seed. */
  Failure onlyItself() {
    return Failure.of(
        Failure.Kind.INVALID,
        "the node has no seed but itself, "
            + seeds.configured()
            + ": add another seed, or start without seeds to create a ring");
  }
}
