package io.kringle.replication.arcs.transfer;

import io.kringle.common.Alarm;
import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Schedules this node's outgoing snapshots, within the configured concurrency and byte rate. Active
 * transfers send their chunks round-robin. The others wait in a queue, voters before learners. A
 * transfer without replies loses its slot to the next in the queue.
 */
public final class SnapshotTransfers {
  private static final long TIMEOUT = Duration.ofSeconds(2).toNanos();
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final double NANOS = 1e9;

  /** A timer that is late by up to this much does not lower the rate. */
  private static final long TIMER_SLACK = Duration.ofMillis(5).toNanos();

  private final World world;
  private final ReplicationConfig.Transfer limits;

  /** The active transfers. */
  private final Map<Sender, Slot> slots = new LinkedHashMap<>();

  private final List<Sender> waiting = new ArrayList<>();

  /** The active transfers that have a chunk to send. */
  private final Deque<Sender> ready = new ArrayDeque<>();

  /** The earliest time for the next chunk. */
  private long freeAt;

  private final Alarm nextTurn;
  private final Alarm nextPoll;

  interface Sender {
    /** Whether the receiver votes, so that the group may depend on it. */
    boolean isToVoter();

    /** Whether the receiver has not answered the offer yet. */
    boolean isOffering();

    /** Sends one message; returns its size in bytes. */
    int proceed();
  }

  public SnapshotTransfers(World world, ReplicationConfig.Transfer limits) {
    this.world = world;
    this.limits = limits;
    this.freeAt = world.now();
    this.nextTurn = new Alarm(world, this::turn);
    this.nextPoll = new Alarm(world, this::admit);
  }

  private static final class Slot {
    /** When the slot was granted, or last used for new data. */
    private long usedAt;

    private boolean repeats;

    Slot(long now) {
      usedAt = now;
    }
  }

  /** Schedules one {@link Sender#proceed}, in a later step. */
  void next(Sender transfer) {
    enter(transfer, false);
  }

  /** Schedules a retransmission, which does not extend the slot. */
  void again(Sender transfer) {
    enter(transfer, true);
  }

  private void enter(Sender transfer, boolean repeats) {
    Slot slot = slots.get(transfer);
    if (slot != null) {
      slot.repeats = repeats;
      makeReady(transfer);
    } else if (!waiting.contains(transfer)) {
      queue(transfer);
      admit();
    }
  }

  void end(Sender transfer) {
    boolean wasActive = slots.remove(transfer) != null;
    waiting.remove(transfer);
    ready.remove(transfer);
    if (wasActive) {
      // A receiver ignores an offer while an overlapping replica lacks a split, as this one may
      // have.
      List.copyOf(slots.keySet()).stream().filter(Sender::isOffering).forEach(this::again);
    }
    admit();
  }

  private void queue(Sender transfer) {
    int at = waiting.size();
    while (transfer.isToVoter() && at > 0 && !waiting.get(at - 1).isToVoter()) {
      at--;
    }
    waiting.add(at, transfer);
  }

  private void makeReady(Sender transfer) {
    if (!ready.contains(transfer)) {
      ready.add(transfer);
      schedule();
    }
  }

  private void admit() {
    while (!waiting.isEmpty() && (slots.size() < limits.concurrency() || revokeIdle())) {
      Sender next = waiting.remove(0);
      slots.put(next, new Slot(world.now()));
      makeReady(next);
    }
    if (!waiting.isEmpty()) {
      nextPoll.within(POLL_INTERVAL);
    }
  }

  /** Revokes the slot of a stalled transfer, which may queue again. */
  private boolean revokeIdle() {
    for (Map.Entry<Sender, Slot> slot : slots.entrySet()) {
      Sender transfer = slot.getKey();
      if (world.now() - slot.getValue().usedAt >= TIMEOUT && !ready.contains(transfer)) {
        slots.remove(transfer);
        return true;
      }
    }
    return false;
  }

  private void schedule() {
    nextTurn.within(Duration.ofNanos(Math.max(0, freeAt - world.now())));
  }

  private void turn() {
    // A sender that asks for its next turn within this one sets the alarm before its pause is
    // known.
    Sender next = world.now() - freeAt < 0 ? null : ready.poll();
    if (next != null) {
      Slot slot = slots.get(next);
      if (slot != null && !slot.repeats) {
        slot.usedAt = world.now();
      }
      long pause = (long) (next.proceed() * NANOS / limits.bytesPerSecond());
      freeAt = Math.max(freeAt, world.now() - TIMER_SLACK) + pause;
    }
    if (!ready.isEmpty()) {
      schedule();
    }
  }
}
