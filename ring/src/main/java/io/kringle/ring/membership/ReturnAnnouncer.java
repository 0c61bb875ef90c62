package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

  private final MembershipContext node;

  /** Latest last. */
  private final Deque<Loss> recentLosses = new ArrayDeque<>();

  /** The peers that must hear from this node, with the time of the first attempt. */
  private final Map<Peer, Long> unannounced = new LinkedHashMap<>();

  private Optional<Timer> watch = Optional.empty();
  private Timer retry = Timer.NONE;
  private long due;

  private record Loss(Peer peer, long at) {}

  ReturnAnnouncer(MembershipContext node) {
    this.node = node;
  }

  /** Starts watching the event loop for stalls. */
  void start() {
    due = node.world.now() + CHECK_INTERVAL.toNanos();
    watch = Optional.of(node.world.after(CHECK_INTERVAL, this::checkForStall));
  }

  void stop() {
    watch.ifPresent(Timer::cancel);
    retry.cancel();
    watch = Optional.empty();
    unannounced.clear();
    recentLosses.clear();
  }

  private void checkForStall() {
    long late = node.world.now() - due;
    if (late >= node.config.standstill().toNanos()) {
      announceTo(node.leaves().peers());
    }
    start();
  }

  /** Records a dead leaf. If it was the last of several, this node was probably disconnected. */
  void lost(Peer leaf) {
    recentLosses.addLast(new Loss(leaf, node.world.now()));
    while (recentLosses.size() > node.config.leafSetSize()
        || node.world.now() - recentLosses.getFirst().at() > LOSS_WINDOW) {
      recentLosses.removeFirst();
    }
    if (node.leaves().peers().isEmpty() && watch.isPresent()) {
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
      if (unannounced.size() < 2 * node.config.leafSetSize()) {
        unannounced.putIfAbsent(peer, node.world.now());
      }
    }
    retry.cancel();
    announce();
  }

  private void announce() {
    long longest = RingConfig.REMEMBER_DEAD.toNanos();
    unannounced.values().removeIf(since -> node.world.now() - since > longest);
    new ArrayList<>(unannounced.keySet())
        .forEach(peer -> node.traffic.send(peer, node.probes.request()));
    retry = unannounced.isEmpty() ? Timer.NONE : node.world.after(RETRY_INTERVAL, this::announce);
  }
}
