package io.kringle.ring.membership;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Holds the seed addresses through which a node joins, and what their host names resolve to. A name
 * keeps its last addresses while its lookups fail, so that an outage of the name service hides no
 * node.
 *
 * <p>Invariant: at most one lookup per name is in flight.
 */
final class Seeds {
  private final World world;
  private final Endpoint self;
  private final Map<Endpoint, Name> names = new LinkedHashMap<>();
  private List<Endpoint> configured = List.of();
  private Runnable listener = () -> {};

  private static final class Name {
    private List<Endpoint> addresses = List.of();
    private String problem = "the lookup of the name has not ended";
    private boolean isInFlight;
  }

  /** Creates an empty list. The name {@code self} stands for this node, and is not looked up. */
  Seeds(World world, Endpoint self) {
    this.world = world;
    this.self = self;
  }

  void set(List<Endpoint> seeds) {
    configured = List.copyOf(seeds);
    names.keySet().retainAll(configured);
    for (Endpoint seed : configured) {
      if (!seed.equals(self) && world.resolver().isName(seed)) {
        names.putIfAbsent(seed, new Name());
      }
    }
  }

  List<Endpoint> configured() {
    return configured;
  }

  /** Returns the seeds that are looked up. */
  Set<Endpoint> names() {
    return new LinkedHashSet<>(names.keySet());
  }

  /** Looks up the wanted names. From now on, {@code answered} runs at the end of each lookup. */
  void refresh(Predicate<Endpoint> isWanted, Runnable answered) {
    listener = answered;
    names.forEach((seed, name) -> {
      if (!name.isInFlight && isWanted.test(seed)) {
        name.isInFlight = true;
        world.resolver().resolve(seed, answer -> onAnswer(name, answer));
      }
    });
  }

  private void onAnswer(Name name, Result<List<Endpoint>> answer) {
    name.isInFlight = false;
    name.addresses = answer.fold(List::copyOf, failure -> name.addresses);
    name.problem = answer.fold(addresses -> "", failure -> failure.message());
    listener.run();
  }

  boolean isLookingUp() {
    return names.values().stream().anyMatch(name -> name.isInFlight);
  }

  /** Returns the addresses of all seeds. */
  List<Endpoint> addresses() {
    return addresses(any -> false);
  }

  /** Returns the addresses of all seeds, but a name itself if it is known to be one node's. */
  List<Endpoint> addresses(Predicate<Endpoint> isAdvertised) {
    return configured.stream()
        .flatMap(seed -> {
          Name name = names.get(seed);
          return name == null || isAdvertised.test(seed)
              ? Stream.of(seed)
              : name.addresses.stream();
        })
        .distinct()
        .toList();
  }

  /** Whether the endpoint is a seed, or an address of one. */
  boolean contains(Endpoint endpoint) {
    return configured.contains(endpoint) || !namesOf(endpoint).isEmpty();
  }

  /** Returns the seed names that stand for an address. */
  List<Endpoint> namesOf(Endpoint address) {
    return names.entrySet().stream()
        .filter(each -> each.getValue().addresses.contains(address))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Describes each name whose latest lookup has given no address. */
  List<String> problems() {
    List<String> lines = new ArrayList<>();
    names.forEach((seed, name) -> {
      if (!name.problem.isEmpty()) {
        lines.add(seed + ": " + name.problem);
      }
    });
    return lines;
  }
}
