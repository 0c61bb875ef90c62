package io.kringle.grpc.mesh;

import io.kringle.common.BackOff;
import io.kringle.common.access.Grant;
import io.kringle.grpc.GrpcSettings;
import io.kringle.grpc.mesh.MeshWorld.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * One neighbour in the flooding mesh: its health, and the messages that wait for it. Each neighbour
 * has its own queue and calls, so a silent neighbour delays no other.
 */
final class MeshNeighbour {
  private static final int MAX_MISSES = 3;
  private static final int MAX_IN_FLIGHT = 512;

  /**
   * The unanswered floods that may be sent within {@link #PATIENCE}. A peer that responds at once
   * sets the pace; a peer that responds after seconds still gets 160 floods a second.
   */
  private static final int WINDOW = 16;

  private static final Duration PATIENCE = Duration.ofMillis(100);
  private static final int MAX_ATTEMPTS = 20;
  private static final Duration BUSY_PAUSE = Duration.ofMillis(250);
  private static final Duration MAX_BACK_OFF = Duration.ofMinutes(1);
  private static final Duration FORGET_AFTER = Duration.ofDays(1);

  private record Outgoing(KeyedFlood item, int attempts) {}

  final MeshAddress address;
  final boolean isSeed;

  /** The token with which the neighbour last connected, if this node requires one. */
  Optional<Grant> grant = Optional.empty();

  private final MeshWorld world;
  private final GrpcSettings settings;
  private final Consumer<MeshCounter> counter;

  /** Empty while the neighbour is dropped. */
  private final Queue<Outgoing> queue = new ArrayDeque<>();

  /** The size of the queued floods and of those in flight; at most {@code max-queue}. */
  private long bytes;

  /** When the unanswered floods of the last {@link #PATIENCE} were sent, oldest first. */
  private final Queue<Long> window = new ArrayDeque<>();

  private int inFlight;
  private int misses;

  /** False until a connect succeeds, and after a failure: a restarted peer has forgotten us. */
  private boolean isConnected;

  private boolean isProbing;
  private boolean isRemoved;
  private BackOff backOff;
  private long nextProbeNanos;
  private long pausedUntilNanos;
  private long lastHeardNanos;

  MeshNeighbour(
      MeshAddress address,
      boolean isSeed,
      MeshWorld world,
      GrpcSettings settings,
      Consumer<MeshCounter> counter) {
    this.address = address;
    this.isSeed = isSeed;
    this.world = world;
    this.settings = settings;
    this.counter = counter;
    backOff = newBackOff();
    nextProbeNanos = world.nanos();
    pausedUntilNanos = nextProbeNanos;
    lastHeardNanos = nextProbeNanos;
  }

  private BackOff newBackOff() {
    Duration first = BackOff.grow(GrpcSettings.HEALTH_INTERVAL, 2, MAX_BACK_OFF);
    return new BackOff(first, MAX_BACK_OFF, world.random());
  }

  boolean isConnected() {
    return isConnected;
  }

  boolean isDropped() {
    return misses >= MAX_MISSES;
  }

  boolean isForgotten() {
    return !isSeed && isDropped() && world.nanos() - lastHeardNanos > FORGET_AFTER.toNanos();
  }

  long queuedBytes() {
    return bytes;
  }

  /** Records that the neighbour is alive. Its own calls do not postpone the health checks. */
  void heard() {
    if (!isConnected) {
      world.report("neighbour " + address.name() + " is connected");
      backOff = newBackOff();
      scheduleProbe();
    }
    isConnected = true;
    misses = 0;
    lastHeardNanos = world.nanos();
  }

  private void scheduleProbe() {
    nextProbeNanos = world.nanos() + GrpcSettings.HEALTH_INTERVAL.toNanos();
  }

  void remove() {
    isRemoved = true;
    drop();
    world.disconnect(address);
  }

  void tick() {
    if (!isProbing && world.nanos() - nextProbeNanos >= 0) {
      isProbing = true;
      // A peer forgets this node when it restarts or a call fails, so each check introduces it.
      world.connect(address, this::probed);
    }
    flush();
  }

  private void probed(Reply reply) {
    isProbing = false;
    if (isRemoved) {
      return;
    }
    // A refusal, as by a rate limit, still shows that a connected neighbour is alive.
    if (reply == Reply.OK || (isConnected && reply != Reply.UNREACHABLE)) {
      heard();
      scheduleProbe();
      return;
    }
    isConnected = false;
    world.disconnect(address);
    if (!isDropped() && ++misses == MAX_MISSES) {
      world.report("neighbour " + address.name() + " is dropped after " + misses + " misses");
      drop();
    }
    Duration delay = isDropped() ? backOff.next() : GrpcSettings.HEALTH_INTERVAL;
    nextProbeNanos = world.nanos() + delay.toNanos();
  }

  private void drop() {
    misses = MAX_MISSES;
    isConnected = false;
    queue.forEach(outgoing -> finish(outgoing, MeshCounter.DROPPED));
    queue.clear();
  }

  void offer(KeyedFlood item) {
    if (isDropped()) {
      return;
    }
    if (bytes + item.bytes() > settings.maxQueueBytes()) {
      counter.accept(MeshCounter.DROPPED);
      return;
    }
    bytes += item.bytes();
    queue.add(new Outgoing(item, 1));
    flush();
  }

  private void flush() {
    long now = world.nanos();
    window.removeIf(sentAt -> now - sentAt >= PATIENCE.toNanos());
    while (isConnected
        && window.size() < WINDOW
        && inFlight < MAX_IN_FLIGHT
        && now - pausedUntilNanos >= 0
        && !queue.isEmpty()) {
      Outgoing next = queue.remove();
      if (next.item().flood().hasExpired(world.now())) {
        finish(next, MeshCounter.DROPPED);
      } else {
        inFlight++;
        window.add(now);
        world.send(address, next.item().flood(), reply -> sent(next, now, reply));
      }
    }
  }

  private void sent(Outgoing outgoing, long sentAt, Reply reply) {
    inFlight--;
    window.remove(sentAt);
    if (reply == Reply.BUSY) {
      pausedUntilNanos = world.nanos() + BUSY_PAUSE.toNanos();
    } else if (reply == Reply.UNREACHABLE) {
      isConnected = false;
    }
    if (reply == Reply.OK) {
      finish(outgoing, MeshCounter.FORWARDED);
    } else if (reply == Reply.REJECTED || isDropped() || outgoing.attempts() == MAX_ATTEMPTS) {
      finish(outgoing, MeshCounter.DROPPED);
    } else {
      // At the end, so that a flood that always fails does not block the others.
      queue.add(new Outgoing(outgoing.item(), outgoing.attempts() + 1));
    }
    flush();
  }

  private void finish(Outgoing outgoing, MeshCounter outcome) {
    bytes -= outgoing.item().bytes();
    counter.accept(outcome);
  }
}
