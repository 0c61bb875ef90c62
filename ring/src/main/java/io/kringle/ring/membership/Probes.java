package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tracks outstanding liveness probes. Each peer is probed repeatedly until it responds or its tries
 * are exhausted.
 *
 * <p>Invariants: at most one probe per peer, and {@link #CAPACITY} in total; each has a running
 * timer, and has used at most the configured number of tries.
 */
final class Probes {
  /** The maximum number of probes. A peer beyond it is probed when it is mentioned again. */
  static final int CAPACITY = 512;

  private final World world;
  private final RingConfig config;
  private final LeafTraffic traffic;
  private final Supplier<RingMessage.Probe> request;
  private final Verdict verdict;
  private final Map<Peer, Probe> inFlight = new LinkedHashMap<>();

  /** Receives the peers that answered no probe. */
  interface Verdict {
    /** {@code alive} is true if another message came from the peer meanwhile. */
    void unanswered(Peer peer, boolean alive, String reason);
  }

  /**
   * {@code triesLeft} excludes the current try; {@code refusals} counts lost connections, 0 or 1.
   */
  private record Probe(long startedAt, Timer timer, int triesLeft, int refusals) {}

  Probes(
      World world,
      RingConfig config,
      LeafTraffic traffic,
      Supplier<RingMessage.Probe> request,
      Verdict verdict) {
    this.world = world;
    this.config = config;
    this.traffic = traffic;
    this.request = request;
    this.verdict = verdict;
  }

  /** Probes a peer, unless a probe is outstanding. */
  void begin(Peer peer) {
    if (!inFlight.containsKey(peer) && inFlight.size() < CAPACITY) {
      ask(peer, world.now(), RingConfig.PROBE_TRIES - 1, 0);
    }
  }

  /** Confirms another node's verdict with fewer tries; one refused connection is conclusive. */
  void beginConfirming(Peer peer) {
    if (!inFlight.containsKey(peer) && inFlight.size() < CAPACITY) {
      ask(peer, world.now(), RingConfig.PROBE_TRIES_IN_DOUBT - 1, 1);
    }
  }

  /** Sends the current leaf set to a peer, as a probe. */
  void sendLeaves(Peer peer) {
    if (inFlight.containsKey(peer)) {
      traffic.send(peer, request.get());
    } else {
      begin(peer);
    }
  }

  /** Returns a probe with the current leaf set. */
  RingMessage.Probe request() {
    return request.get();
  }

  private void ask(Peer peer, long startedAt, int triesLeft, int refusals) {
    Timer timer = world.after(config.probeTimeout(), () -> timedOut(peer));
    inFlight.put(peer, new Probe(startedAt, timer, triesLeft, refusals));
    traffic.send(peer, request.get());
  }

  /** Ends all probes to the peer's endpoint, since only one process can listen there. */
  void answered(Peer peer) {
    for (Peer probed : List.copyOf(inFlight.keySet())) {
      if (probed.endpoint().equals(peer.endpoint())) {
        end(probed);
      }
    }
  }

  void end(Peer peer) {
    Probe probe = inFlight.remove(peer);
    if (probe != null) {
      probe.timer().cancel();
    }
  }

  private void timedOut(Peer peer) {
    Probe probe = inFlight.remove(peer);
    if (probe == null) {
      return;
    }
    if (probe.triesLeft() > 0) {
      ask(peer, probe.startedAt(), probe.triesLeft() - 1, probe.refusals());
    } else {
      long lasted = world.now() - probe.startedAt();
      boolean alive = traffic.silenceOf(peer) < lasted;
      String text =
          "the node did not respond to liveness probes within " + Duration.ofNanos(lasted);
      verdict.unanswered(peer, alive, text);
    }
  }

  /**
   * Handles a lost connection: the first loss causes a retry, the second means the peer is dead.
   */
  void unreachable(Peer peer, String reason) {
    Probe probe = inFlight.remove(peer);
    if (probe == null) {
      return;
    }
    probe.timer().cancel();
    if (probe.refusals() == 0) {
      ask(peer, probe.startedAt(), probe.triesLeft(), 1);
    } else {
      verdict.unanswered(peer, false, reason);
    }
  }

  boolean isInFlight(Peer peer) {
    return inFlight.containsKey(peer);
  }

  boolean isEmpty() {
    return inFlight.isEmpty();
  }

  int size() {
    return inFlight.size();
  }

  void clear() {
    inFlight.values().forEach(probe -> probe.timer().cancel());
    inFlight.clear();
  }

  void checkInvariants(Peer self) {
    if (inFlight.size() > CAPACITY
        || inFlight.keySet().stream().anyMatch(peer -> peer.id().equals(self.id()))) {
      throw new IllegalStateException(
          "the liveness probes in flight must be within their limit and exclude this node itself,"
              + " but their targets are "
              + inFlight.keySet());
    }
  }
}
