package io.kringle.ring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts peers by their networks. Peers without one are not counted.
 *
 * <p>Invariant: no count is above the limit, or below one.
 */
public final class SubnetCounter {
  /** A limit that no network reaches. */
  public static final int ANY_NUMBER = Integer.MAX_VALUE;

  private final int max;
  private final Map<Subnet, Integer> counts = new LinkedHashMap<>();

  /**
   * No peer yet.
   *
   * @param max how many a network may have; {@link #ANY_NUMBER}: nothing is counted
   */
  public SubnetCounter(int max) {
    this.max = max;
  }

  /** Counts a peer, if its network has fewer than it may; false if not. */
  public boolean add(Peer peer) {
    Optional<Subnet> network = network(peer);
    int count = network.map(counts::get).orElse(0);
    if (count == max) {
      return false;
    }
    network.ifPresent(each -> counts.put(each, count + 1));
    return true;
  }

  /** Takes back a peer that was counted. */
  public void remove(Peer peer) {
    network(peer)
        .ifPresent(each -> counts.computeIfPresent(each, (key, old) -> old == 1 ? null : old - 1));
  }

  private Optional<Subnet> network(Peer peer) {
    return max == ANY_NUMBER ? Optional.empty() : Subnet.of(peer.endpoint());
  }

  /** Whether a network has as many as it may. */
  public boolean isAnyFull() {
    return counts.containsValue(max);
  }
}
