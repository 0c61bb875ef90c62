package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.World;
import java.util.Optional;

/**
 * Checks that the host name which a node advertises resolves to an address. A node that starts to
 * serve alone gets no dial-back, which would show otherwise that nobody can reach it.
 */
final class OwnName {
  private final World world;
  private final Endpoint advertised;
  private Optional<String> problem;
  private boolean isInFlight;

  OwnName(World world, Endpoint advertised) {
    this.world = world;
    this.advertised = advertised;
    problem = Optional.of("the lookup of the name has not ended").filter(any -> isName());
  }

  boolean isName() {
    return world.resolver().isName(advertised);
  }

  /** Looks the name up, unless it has had an address. */
  void refresh() {
    if (problem.isPresent() && !isInFlight) {
      isInFlight = true;
      world
          .resolver()
          .resolve(
              advertised,
              answer -> {
                isInFlight = false;
                problem = answer.fold(any -> Optional.empty(), why -> Optional.of(why.message()));
              });
    }
  }

  /** Returns why the name has had no address so far. */
  Optional<String> problem() {
    return problem.map(
        why -> "cannot resolve the host of kringle.advertise, " + advertised + ": " + why);
  }
}
