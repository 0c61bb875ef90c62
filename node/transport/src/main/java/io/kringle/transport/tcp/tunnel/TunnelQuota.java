package io.kringle.transport.tcp.tunnel;

import io.kringle.common.KeyedRateLimiter;
import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.Id;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Divides the connections that a node forwards, in number and rate, among client addresses; access
 * tokens pass through unseen. An address that is alone gets all of both, because it may be that of
 * a load balancer. Confined to the event loop.
 */
final class TunnelQuota {
  private final int maxTunnels;
  private final KeyedRateLimiter<Id> byMember;
  private final KeyedRateLimiter<Source> bySource;

  /** The open tunnels of each address, oldest first. No set is empty. */
  private final Map<ClientNetwork, Set<Tunnel>> open = new HashMap<>();

  private int size;

  private record Source(ClientNetwork client, Id member) {}

  /** An open tunnel, and the action that closes it. */
  record Tunnel(ClientNetwork client, Runnable close) {}

  TunnelQuota(TunnelServer.Limits limits) {
    maxTunnels = limits.maxTunnels();
    byMember = new KeyedRateLimiter<>(limits.perSecond(), limits.burst());
    bySource = new KeyedRateLimiter<>(limits.perSecond() / 2.0, limits.burst() / 2);
  }

  /** An address gets half of the rate to a member, and more only while others leave it unused. */
  boolean tryDial(ClientNetwork client, Id member, long now) {
    return (bySource.tryTake(new Source(client, member), 1, now)
            || byMember.hasHalfOfBurst(member, now))
        && byMember.tryTake(member, 1, now);
  }

  /**
   * Counts a tunnel. At the limit, it closes one of the address that has the most, if that keeps at
   * least as many as this one; otherwise it returns false.
   */
  boolean tryAdd(Tunnel tunnel) {
    if (size >= maxTunnels && !displace(tunnel.client())) {
      return false;
    }
    open.computeIfAbsent(tunnel.client(), first -> new LinkedHashSet<>()).add(tunnel);
    size++;
    return true;
  }

  private boolean displace(ClientNetwork client) {
    Set<Tunnel> most =
        open.isEmpty()
            ? Set.of()
            : Collections.max(open.values(), Comparator.comparingInt(Set::size));
    if (most.size() <= open.getOrDefault(client, Set.of()).size() + 1) {
      return false;
    }
    Tunnel oldest = most.iterator().next();
    remove(oldest);
    oldest.close().run();
    return true;
  }

  /** Frees the place of a tunnel, unless it has been displaced. */
  void remove(Tunnel tunnel) {
    Set<Tunnel> own = open.get(tunnel.client());
    if (own != null && own.remove(tunnel)) {
      size--;
      if (own.isEmpty()) {
        open.remove(tunnel.client());
      }
    }
  }

  int size() {
    return size;
  }
}
