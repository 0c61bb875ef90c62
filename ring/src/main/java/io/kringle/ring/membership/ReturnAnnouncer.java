package io.kringle.ring.membership;

import io.kringle.ring.Peer;
import io.kringle.ring.Timer;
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
 * Announces this node to its former leaves after either side may have wrongly declared the other
 * dead: when its event loop stalled for as long as a probe lasts, or when it lost all leaves within
 * a short time. Probes each of those leaves once a second, until the leaf responds or no longer
 * remembers this node as dead. The leaves never probe a node that they have found dead.
 *
 * <p>Invariants: {@code recentLosses} holds at most one leaf set's worth of peers, and {@code
 * unannounced} two; a timer runs while {@code unannounced} is not empty.
 */
final class ReturnAnnouncer {
  private static final Duration AGAIN = Duration.ofSeconds(1);
  private static final Duration GLANCE = Duration.ofSeconds(1);
  private static final long CONCURRENCY = Duration.ofSeconds(30).toNanos();

  private final World world;
  private final RingConfig config;
  private final LeafTraffic traffic;
  private final LiveLeafSet leafSet;
  private final Supplier<RingMessage.Probe> sign;

  /** Latest last. */
  private final Deque<Loss> lately = new ArrayDeque<>();

  /** The peers that must hear from this node, with the time of the first attempt. */
  private final Map<Peer, Long> untold = new LinkedHashMap<>();

  private Optional<Timer> watch = Optional.empty();
  private Optional<Timer> telling = Optional.empty();
  private long due;

  private record Loss(Peer peer, long at) {}

  ReturnAnnouncer(
      World world,
      RingConfig config,
      LeafTraffic traffic,
      LiveLeafSet leafSet,
      Supplier<RingMessage.Probe> sign) {
    this.world = world;
    this.config = config;
    this.traffic = traffic;
    this.leafSet = leafSet;
    this.sign = sign;
  }

  /** Starts watching the event loop for stalls. */
  void start() {
    due = world.now() + GLANCE.toNanos();
    watch = Optional.of(world.after(GLANCE, this::look));
  }

  void stop() {
    watch.ifPresent(Timer::cancel);
    telling.ifPresent(Timer::cancel);
    watch = Optional.empty();
    telling = Optional.empty();
    untold.clear();
    lately.clear();
  }

  private void look() {
    long late = world.now() - due;
    if (late >= config.standstill().toNanos()) {
      tell(leafSet.leaves().peers());
    }
    start();
  }

  /** Records a dead leaf. If it was the last of several, this node was probably disconnected. */
  void lost(Peer leaf) {
    lately.addLast(new Loss(leaf, world.now()));
    while (lately.size() > config.leafSetSize()
        || world.now() - lately.getFirst().at() > CONCURRENCY) {
      lately.removeFirst();
    }
    if (leafSet.leaves().peers().isEmpty() && watch.isPresent()) {
      tell(lately.stream().map(Loss::peer).toList());
    }
  }

  /** Stops announcing to a peer that has responded. */
  void heard(Peer peer) {
    untold.remove(peer);
    if (!lately.isEmpty()) {
      lately.removeIf(loss -> loss.peer().equals(peer));
    }
  }

  private void tell(List<Peer> peers) {
    for (Peer peer : peers) {
      if (untold.size() < 2 * config.leafSetSize()) {
        untold.putIfAbsent(peer, world.now());
      }
    }
    telling.ifPresent(Timer::cancel);
    tellAll();
  }

  private void tellAll() {
    long longest = config.probe().rememberDead().toNanos();
    untold.values().removeIf(since -> world.now() - since > longest);
    new ArrayList<>(untold.keySet()).forEach(peer -> traffic.send(peer, sign.get()));
    telling = untold.isEmpty() ? Optional.empty() : Optional.of(world.after(AGAIN, this::tellAll));
  }
}
