package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the probes by which a client node checks that the ring's nodes are alive. If the client
 * reaches a member through an entry address, silence and lost connections count against that member
 * only once the member in the middle has proved to be alive.
 *
 * <p>Invariant: each probe has a running timer.
 */
final class ClientProbes {
  /** Leaves the transport time to replace a tunnel that has fallen silent. */
  private static final int TRIES_IN_DOUBT = 3 * RingConfig.PROBE_TRIES;

  private final World world;
  private final Duration timeout;
  private final Listener listener;
  private final Map<Id, Probe> inFlight = new LinkedHashMap<>();

  /** Sends the probes, and receives their outcomes. */
  interface Listener {
    void send(Peer member);

    /** Asks for a probe of the member in the middle of a silent tunnel. */
    void check(Id entry);

    /** The member is silent, and its neighbours should know. Called at most once for a probe. */
    void suspected(Peer member);

    void dead(Peer member);

    /** No entry address leads to the member, which may well be alive. */
    void cutOff(Peer member);
  }

  private static final class Probe {
    private final Peer member;
    private Timer timer = Timer.NONE;
    private int tries;
    private boolean hasLostTunnel;
    private boolean isSuspected;

    /** The member that had accepted the connection when the last try was sent. */
    private Optional<Id> entry = Optional.empty();

    /** Whether that member has responded since the first try timed out. */
    private boolean isEntryAlive;

    Probe(Peer member) {
      this.member = member;
    }
  }

  ClientProbes(World world, Duration timeout, Listener listener) {
    this.world = world;
    this.timeout = timeout;
    this.listener = listener;
  }

  /** Probes a member, unless a probe is in flight. */
  void begin(Peer member) {
    if (!isInFlight(member)) {
      Probe probe = new Probe(member);
      inFlight.put(member.id(), probe);
      ask(probe);
    }
  }

  private void ask(Probe probe) {
    probe.tries++;
    probe.entry = world.links().entryMember(probe.member.id());
    probe.timer = world.after(timeout, () -> silent(probe));
    listener.send(probe.member);
  }

  private void silent(Probe probe) {
    Id id = probe.member.id();
    boolean isEvidence =
        world.links().entryAddress(id).isEmpty()
            || probe.isEntryAlive
            || probe.entry.filter(id::equals).isPresent();
    if (isEvidence && !probe.isSuspected) {
      // The tries that count begin here.
      probe.isSuspected = true;
      probe.tries = 1;
      listener.suspected(probe.member);
    }
    if (probe.tries < (probe.isSuspected ? RingConfig.PROBE_TRIES : TRIES_IN_DOUBT)) {
      probe.entry.filter(any -> !probe.isSuspected).ifPresent(listener::check);
      ask(probe);
    } else {
      giveUp(probe);
    }
  }

  private void giveUp(Probe probe) {
    end(probe.member);
    if (probe.isSuspected) {
      listener.dead(probe.member);
    } else {
      listener.cutOff(probe.member);
    }
  }

  /** Ends the probe of a member that has responded. */
  void answered(Peer member) {
    end(member);
    for (Probe other : inFlight.values()) {
      other.isEntryAlive |= other.tries > 1 && other.entry.equals(Optional.of(member.id()));
    }
  }

  /**
   * Starts a member's probe afresh when its tunnel fails, and ends it at the second failure.
   * Returns whether a probe was in flight.
   */
  boolean tunnelFailed(Peer member) {
    Probe probe = inFlight.get(member.id());
    if (probe == null) {
      return false;
    }
    if (probe.hasLostTunnel) {
      giveUp(probe);
    } else {
      probe.timer.cancel();
      probe.hasLostTunnel = true;
      probe.isEntryAlive = false;
      probe.isSuspected = false;
      probe.tries = 0;
      ask(probe);
    }
    return true;
  }

  void end(Peer member) {
    Optional.ofNullable(inFlight.remove(member.id())).ifPresent(probe -> probe.timer.cancel());
  }

  boolean isInFlight(Peer member) {
    return inFlight.containsKey(member.id());
  }

  int size() {
    return inFlight.size();
  }

  void clear() {
    inFlight.values().forEach(probe -> probe.timer.cancel());
    inFlight.clear();
  }
}
