package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tells former neighbours (leaves) that this node is alive, when either side may wrongly think the
 * other dead. It runs after the event loop stalled for as long as a probe lasts, or all leaves were
 * lost in a short time. Probes each of those leaves once a second, until the leaf responds or no
 * longer remembers this node as dead. The leaves never probe a node that they have found dead.
 *
 * <p>Invariants: {@code recentLosses} holds at most one leaf set's worth of peers, and {@code
 * unannounced} two; a timer runs while {@code unannounced} is not empty.
 */
final class ReturnAnnouncer {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final long LOSS_WINDOW = Duration.ofSeconds(30).toNanos();

  private final World world;
  private final RingConfig config;
  private final LeafTraffic traffic;
  private final LiveLeafSet leafSet;
  private final Supplier<RingMessage.Probe> probe;

  /** Latest last. */
  private final Deque<Loss> recentLosses = new ArrayDeque<>();

  /** The peers that must hear from this node, with the time of the first attempt. */
  private final Map<Peer, Long> unannounced = new LinkedHashMap<>();

  private Optional<Timer> watch = Optional.empty();
  private Timer retry = Timer.NONE;
  private long due;

  private record Loss(Peer peer, long at) {}

  ReturnAnnouncer(
      World world,
      RingConfig config,
      LeafTraffic traffic,
      LiveLeafSet leafSet,
      Supplier<RingMessage.Probe> probe) {
    this.world = world;
    this.config = config;
    this.traffic = traffic;
    this.leafSet = leafSet;
    this.probe = probe;
  }

  /** Starts watching the event loop for stalls. */
  void start() {
    due = world.now() + CHECK_INTERVAL.toNanos();
    watch = Optional.of(world.after(CHECK_INTERVAL, this::checkForStall));
  }

  void stop() {
    watch.ifPresent(Timer::cancel);
    retry.cancel();
    watch = Optional.empty();
    unannounced.clear();
    recentLosses.clear();
  }

  private void checkForStall() {
    long late = world.now() - due;
    if (late >= config.standstill().toNanos()) {
      announceTo(leafSet.leaves().peers());
    }
    start();
  }

  /** Records a dead leaf. If it was the last of several, this node was probably disconnected. */
  void lost(Peer leaf) {
    recentLosses.addLast(new Loss(leaf, world.now()));
    while (recentLosses.size() > config.leafSetSize()
        || world.now() - recentLosses.getFirst().at() > LOSS_WINDOW) {
      recentLosses.removeFirst();
    }
    if (leafSet.leaves().peers().isEmpty() && watch.isPresent()) {
      announceTo(recentLosses.stream().map(Loss::peer).toList());
    }
  }

  /** Stops announcing to a peer that has responded. */
  void heard(Peer peer) {
    unannounced.remove(peer);
    if (!recentLosses.isEmpty()) {
      recentLosses.removeIf(loss -> loss.peer().equals(peer));
    }
  }

  private void announceTo(List<Peer> peers) {
    for (Peer peer : peers) {
      if (unannounced.size() < 2 * config.leafSetSize()) {
        unannounced.putIfAbsent(peer, world.now());
      }
    }
    retry.cancel();
    announce();
  }

  private void announce() {
    long longest = RingConfig.REMEMBER_DEAD.toNanos();
    unannounced.values().removeIf(since -> world.now() - since > longest);
    new ArrayList<>(unannounced.keySet()).forEach(peer -> traffic.send(peer, probe.get()));
    retry = unannounced.isEmpty() ? Timer.NONE : world.after(RETRY_INTERVAL, this::announce);
  }
}
