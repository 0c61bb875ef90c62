package io.kringle.testing;

import io.kringle.node.Platform;
import io.kringle.ring.Id;
import java.util.Optional;

/** Lets a simulated node change its id freely, because no certificate must prove the id. */
record SimulatedRelocation(SimulatedDirectory directory) implements Platform.Relocation {

  @Override
  public Optional<String> obstacle() {
    return Optional.empty();
  }

  @Override
  public Runnable prepare(Id current, Id target) {
    if (target.equals(current)) {
      throw new IllegalArgumentException("it already has this id");
    }
    return () -> directory.move(target);
  }
}
