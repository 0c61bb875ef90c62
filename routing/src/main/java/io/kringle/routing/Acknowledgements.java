package io.kringle.routing;

import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Acks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Acknowledges received routed messages, in one batch per peer. The acknowledgement of a request
 * that came directly from its origin is delayed, so that the reply can carry it.
 */
final class Acknowledgements {
  /** A batch of this size is sent immediately. */
  static final int BATCH = 64;

  private final World world;
  private final Duration delay;
  private final Map<Id, Owed> owed = new LinkedHashMap<>();
  private boolean flushing;
  private boolean waiting;

  Acknowledgements(World world, Duration delay) {
    this.world = world;
    this.delay = delay;
  }

  /** Acknowledges a hop after the messages that are already queued have been handled. */
  void owe(Peer peer, long sequence) {
    Owed to = add(peer, sequence);
    to.urgent = true;
    if (!flushing) {
      flushing = true;
      world.after(Duration.ZERO, this::flushUrgent);
    }
  }

  /** Acknowledges a hop within the delay, unless {@link #settle} is called first. */
  void oweUnlessAnswered(Peer peer, long sequence) {
    add(peer, sequence);
    if (!waiting) {
      waiting = true;
      world.after(delay, this::flushAll);
    }
  }

  /** Removes a hop that a reply will acknowledge; returns false if it was already acknowledged. */
  boolean settle(Peer peer, long sequence) {
    Owed to = owed.get(peer.id());
    return to != null && to.remove(sequence);
  }

  private Owed add(Peer peer, long sequence) {
    Owed to = owed.get(peer.id());
    if (to == null || !to.peer.equals(peer)) {
      to = new Owed(peer);
      owed.put(peer.id(), to);
    }
    to.sequences.add(sequence);
    if (to.sequences.size() == BATCH) {
      to.send();
    }
    return to;
  }

  private void flushUrgent() {
    flushing = false;
    for (Owed to : owed.values()) {
      if (to.urgent) {
        to.send();
      }
    }
    if (!waiting) {
      owed.clear();
    }
  }

  private void flushAll() {
    waiting = false;
    owed.values().forEach(Owed::send);
    owed.clear();
  }

  void checkInvariants() {
    for (Owed to : owed.values()) {
      Invariant.holds(
          to.sequences.size() < BATCH, "a full batch of acknowledgements has not been sent");
      Invariant.holds(
          to.sequences.isEmpty() || flushing || waiting,
          "acknowledgements are pending, but nothing is scheduled to send them");
    }
  }

  private final class Owed {
    private final Peer peer;
    private final List<Long> sequences = new ArrayList<>();
    private boolean urgent;

    Owed(Peer peer) {
      this.peer = peer;
    }

    /** Searches from the end, since a reply is usually for the latest request. */
    boolean remove(long sequence) {
      for (int i = sequences.size() - 1; i >= 0; i--) {
        if (sequences.get(i) == sequence) {
          sequences.remove(i);
          return true;
        }
      }
      return false;
    }

    /** Ignores a full queue: a lost acknowledgement only causes a retransmission. */
    void send() {
      urgent = false;
      if (!sequences.isEmpty()) {
        world.send(peer, new Acks(sequences));
        sequences.clear();
      }
    }
  }
}
