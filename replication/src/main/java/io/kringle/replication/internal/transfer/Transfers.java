package io.kringle.replication.internal.transfer;

import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the transfers that this node sends. As many are under way at once as the configuration
 * allows. Their pieces take turns, with pauses, so that all together stay within the bytes a second
 * that it allows. The others wait in line, those to voters before those to learners. A transfer
 * that gets no answer for a while gives its place to the next in line.
 */
public final class Transfers {
  private static final long TIMEOUT = Duration.ofSeconds(2).toNanos();
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final double NANOS = 1e9;

  private final World world;
  private final ReplicationConfig.Transfer limits;

  /** The transfers under way. */
  private final Map<Sender, Slot> slots = new LinkedHashMap<>();

  private final List<Sender> waiting = new ArrayList<>();

  /** The transfers under way that have a piece to send. */
  private final Deque<Sender> ready = new ArrayDeque<>();

  /** When the next piece may go. */
  private long freeAt;

  private boolean scheduled;
  private boolean polling;

  /** One transfer. */
  interface Sender {
    /** Whether its receiver votes: then the group may depend on it. */
    boolean isToVoter();

    /**
     * It is its turn to send one message.
     *
     * @return how many bytes were sent
     */
    int proceed();
  }

  public Transfers(World world, ReplicationConfig.Transfer limits) {
    this.world = world;
    this.limits = limits;
    this.freeAt = world.now();
  }

  /** The right to send. */
  private static final class Slot {
    /** When it was given, or last something was sent that had not been sent before. */
    private long usedAt;

    private boolean repeats;

    Slot(long now) {
      usedAt = now;
    }
  }

  /** Has {@code transfer} {@link Sender#proceed proceed} once, in a later step. */
  void next(Sender transfer) {
    enter(transfer, false);
  }

  /** The same, for what was sent before: that earns it no longer stay. */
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

  /** A transfer is over, or given up. */
  void end(Sender transfer) {
    slots.remove(transfer);
    waiting.remove(transfer);
    ready.remove(transfer);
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
    if (!waiting.isEmpty() && !polling) {
      polling = true;
      world.after(
          POLL_INTERVAL,
          () -> {
            polling = false;
            admit();
          });
    }
  }

  /** Takes the place of one that comes to nothing; it may queue again. */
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
    if (!scheduled) {
      scheduled = true;
      world.after(Duration.ofNanos(Math.max(0, freeAt - world.now())), this::turn);
    }
  }

  private void used(@Nullable Slot slot) {
    if (slot != null && !slot.repeats) {
      slot.usedAt = world.now();
    }
  }

  private void turn() {
    scheduled = false;
    Sender next = ready.poll();
    if (next != null) {
      used(slots.get(next));
      long pause = (long) (next.proceed() * NANOS / limits.bytesPerSecond());
      freeAt = Math.max(freeAt, world.now()) + pause;
    }
    if (!ready.isEmpty()) {
      schedule();
    }
  }
}
