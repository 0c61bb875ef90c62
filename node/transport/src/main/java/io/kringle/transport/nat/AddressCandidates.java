package io.kringle.transport.nat;

import io.kringle.common.KeyedRateLimiter;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.List;

/**
 * Selects which of a peer's claimed addresses this node dials, so that no peer can use it to scan a
 * network. Only IP addresses pass: 32 at once for each peer, and then one a second.
 */
final class AddressCandidates {
  private static final int BURST = 32;

  private final World world;
  private final KeyedRateLimiter<Id> limits = new KeyedRateLimiter<>(1, BURST);

  AddressCandidates(World world) {
    this.world = world;
  }

  static boolean isUsable(Endpoint address) {
    return address.isAddress() && address.unreachableReason().isEmpty();
  }

  List<Endpoint> admit(Id peer, List<Endpoint> claimed) {
    return claimed.stream().distinct().filter(each -> isUsable(each) && mayDial(peer)).toList();
  }

  /** Admits a member's advertised address, which may be a host name. */
  List<Endpoint> admitAdvertised(Peer member) {
    return mayDial(member.id()) ? List.of(member.endpoint()) : List.of();
  }

  private boolean mayDial(Id peer) {
    return limits.tryTake(peer, 1, world.now());
  }
}
