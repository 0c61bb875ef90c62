package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps probing a seed node that was a neighbour and has departed, so that it can rejoin. The
 * founder of a ring has no seeds of its own, so if it returns without its data, only such a probe
 * tells it that its ring exists. {@link PartitionSearch} finds it too, but after it has founded
 * another ring.
 *
 * <p>Invariants: {@code missing} has at most one entry per seed; a timer runs while it has any.
 */
final class SeedWatch implements RingListener {
  /** Several probes fall into {@link FoundingQuorum#WAIT_FOR_MEMBERS}. */
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private static final long MAX_NANOS = Duration.ofMinutes(15).toNanos();

  private static final int MAX_PROBERS = 8;

  private final MembershipContext node;

  /** The seeds that are probed, with the time of their departure. */
  private final Map<Endpoint, Long> missing = new LinkedHashMap<>();

  private List<Endpoint> seeds = List.of();
  private Timer timer = Timer.NONE;

  SeedWatch(MembershipContext node) {
    this.node = node;
  }

  /** Starts watching, also the seeds that have departed while this node was down. */
  void start(List<Endpoint> given) {
    seeds = List.copyOf(given);
    if (node.leaves().isWholeRing()) {
      node.remembered.snapshot().forEach(known -> watch(known.peer().endpoint()));
    }
  }

  void stop() {
    seeds = List.of();
    missing.clear();
    timer.cancel();
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    // One prober is enough, and in a large ring many leaves would probe the same seed.
    if (inherited || node.leaves().peers().size() < MAX_PROBERS) {
      watch(peer.endpoint());
    }
  }

  private void watch(Endpoint address) {
    if (seeds.contains(address)
        && node.leaves().peers().stream().noneMatch(leaf -> leaf.endpoint().equals(address))) {
      if (missing.isEmpty()) {
        timer = node.world.after(INTERVAL, this::probeAll);
      }
      missing.put(address, node.world.now());
    }
  }

  @Override
  public void met(Peer peer) {
    answered(peer.endpoint());
  }

  /** Stops probing an address at which a member or a refusal has responded. */
  void answered(Endpoint address) {
    if (missing.remove(address) != null && missing.isEmpty()) {
      timer.cancel();
    }
  }

  boolean isProbing(Endpoint address) {
    return missing.containsKey(address);
  }

  private void probeAll() {
    missing.values().removeIf(since -> node.world.now() - since > MAX_NANOS);
    if (!missing.isEmpty()) {
      timer = node.world.after(INTERVAL, this::probeAll);
      List.copyOf(missing.keySet())
          .forEach(seed -> node.world.contact(seed, node.probes.request()));
    }
  }
}
