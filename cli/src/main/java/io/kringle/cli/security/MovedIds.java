package io.kringle.cli.security;

import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import java.util.Collection;
import picocli.CommandLine.Mixin;

/**
 * Records the new ids of rebalanced nodes in the list next to the ring's CA key, if there is one,
 * so that later nodes get ids in the right gaps. The ring key itself is not read.
 */
public final class MovedIds {

  @Mixin private final RingKeyFile file = new RingKeyFile();

  /** Records each of the members' ids that differs from the listed one. */
  public void record(Collection<String> memberIds) {
    for (RingKeyFile.Issued listed : file.members()) {
      if (!memberIds.contains(listed.id())) {
        memberIds.stream()
            .filter(id -> EvenIds.haveSameKey(Id.ofHex(id), Id.ofHex(listed.id())))
            .findFirst()
            .ifPresent(id -> file.record(listed.movedTo(id)));
      }
    }
  }
}
