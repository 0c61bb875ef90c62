package io.kringle.ring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts peers per subnet, up to a limit. Peers without a subnet are not counted.
 *
 * <p>Invariant: each count is between 1 and the limit.
 */
public final class SubnetCounter {
  /** The limit that disables counting. */
  public static final int UNLIMITED = Integer.MAX_VALUE;

  private final int max;
  private final Map<Subnet, Integer> counts = new LinkedHashMap<>();

  public SubnetCounter(int max) {
    this.max = max;
  }

  /** Counts a peer; returns false if its subnet is at the limit. */
  public boolean add(Peer peer) {
    Optional<Subnet> network = subnet(peer);
    int count = network.map(counts::get).orElse(0);
    if (count == max) {
      return false;
    }
    network.ifPresent(each -> counts.put(each, count + 1));
    return true;
  }

  /** Removes a peer that was counted. */
  public void remove(Peer peer) {
    subnet(peer)
        .ifPresent(each -> counts.computeIfPresent(each, (key, old) -> old == 1 ? null : old - 1));
  }

  private Optional<Subnet> subnet(Peer peer) {
    return max == UNLIMITED ? Optional.empty() : Subnet.of(peer.endpoint());
  }

  /** Whether any subnet is at the limit. */
  public boolean isAnyFull() {
    return counts.containsValue(max);
  }
}
