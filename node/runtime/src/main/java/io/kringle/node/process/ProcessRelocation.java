package io.kringle.node.process;

import io.kringle.node.Platform.Relocation;
import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.identity.PeerAuthenticator;
import java.util.Optional;

/** Decides whether a real node's settings and certificate allow it to change its id. */
record ProcessRelocation(NodeConfig config, ProcessNodeFactory instances) implements Relocation {

  @Override
  public Optional<String> obstacle() {
    PeerAuthenticator.Mode mode = instances.security().mode();
    if (mode == PeerAuthenticator.Mode.PUBLIC) {
      return Optional.of("ids cannot be chosen in a public ring");
    } else if (config.id().isPresent()) {
      return Optional.of("the setting kringle.id fixes its id: remove the setting");
    }
    return Optional.of("its id is the hash of its key: admit it with 'kringle ring-key admit'")
        .filter(any -> mode.requiresProof() && instances.security().certificateExpiry().isEmpty());
  }

  @Override
  public Runnable prepare(Id current, Id target) {
    require(obstacle().isEmpty(), obstacle().orElse(""));
    require(!target.equals(current), "it already has this id");
    require(
        EvenIds.haveSameKey(current, target),
        "its key or certificate would not prove the id " + target);
    return () -> instances.move(target);
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
