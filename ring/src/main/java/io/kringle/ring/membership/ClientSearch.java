package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RingMessage.LeavesRequest;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reconnects a client node to its ring, by trying its seed nodes and remembered peers. It also
 * collects the evidence that another ring has taken the place of the client's own.
 *
 * <p>Invariant: timers alone set the rate of requests. A request that answered each refusal would
 * bounce between the client and a joining member at the speed of the network.
 */
final class ClientSearch {
  /** Shuffled, so that many clients spread over the seeds. */
  private static final JoinSearch.Strategy STRATEGY =
      new JoinSearch.Strategy(true, 2, Duration.ofMillis(300));

  /** A client whose ring is optional starts without it after this time. */
  private static final Duration OPTIONAL_WAIT = Duration.ofSeconds(3);

  private final World world;
  private final RememberedPeers remembered;
  private final Seeds seeds;
  private final Set<Endpoint> refusing = new LinkedHashSet<>();
  private Optional<JoinSearch> running = Optional.empty();

  /** Present from the first failed attempt to find the ring until one of its members responds. */
  private Optional<RingReplacement> outage = Optional.empty();

  ClientSearch(World world, Endpoint self, RememberedPeers remembered) {
    seeds = new Seeds(world, self);
    this.world = world;
    this.remembered = remembered;
  }

  void setSeeds(List<Endpoint> given) {
    seeds.set(given);
  }

  /**
   * Notes a permanent refusal, and returns whether it is final. That of a name's address is only if
   * all addresses of the seeds have refused, because a stale address may belong to a stranger.
   */
  boolean isFinalRefusal(Endpoint endpoint) {
    refusing.add(endpoint);
    refusing.retainAll(seeds.addresses());
    return seeds.configured().contains(endpoint)
        || (seeds.contains(endpoint) && refusing.containsAll(seeds.addresses()));
  }

  List<Endpoint> contactPoints() {
    Stream<Endpoint> known = remembered.snapshot().stream().map(each -> each.peer().endpoint());
    return Stream.concat(seeds.addresses().stream(), known)
        .filter(Endpoint::isDialable)
        .distinct()
        .toList();
  }

  /** Starts the search. If it is running, sends nothing, so any failure may call this. */
  void start() {
    if (running.isEmpty() && !(contactPoints().isEmpty() && seeds.names().isEmpty())) {
      running =
          Optional.of(
              new JoinSearch(world, new LeavesRequest(0), STRATEGY, seeds, this::contactPoints));
      running.get().start();
      askSeed();
    }
  }

  /** Limits the time for which the start of a new client waits for this search. */
  Timer limit(RingConfig config, Runnable startWithoutRing, Consumer<String> giveUp) {
    if (!config.optional()) {
      return world.after(
          config.joinTimeout(), () -> giveUp.accept("cannot join a ring: " + reasons()));
    }
    return world.after(
        OPTIONAL_WAIT,
        () -> {
          String elapsed = OPTIONAL_WAIT.toSeconds() + "s";
          world.report(
              Event.of("join-pending").with("elapsed", elapsed).with("missing", reasons()));
          startWithoutRing.run();
        });
  }

  /** Starts the search, or asks a seed out of turn. Only a timer may call this. */
  void poll() {
    if (isRunning()) {
      askSeed();
    } else {
      start();
    }
  }

  /** The remembered addresses may all drop packets, and must not keep the seeds waiting. */
  private void askSeed() {
    List<Endpoint> all = seeds.addresses();
    if (!all.isEmpty() && contactPoints().size() > all.size() + STRATEGY.concurrency()) {
      world.contact(all.get(world.random().nextInt(all.size())), new LeavesRequest(0));
    }
  }

  void stop() {
    running.ifPresent(JoinSearch::stop);
    running = Optional.empty();
  }

  boolean isRunning() {
    return running.isPresent();
  }

  void refused(Endpoint endpoint, String reason) {
    running.ifPresent(search -> search.refused(endpoint, reason));
  }

  String reasons() {
    return running.map(JoinSearch::reasons).orElse("no response");
  }

  /** Returns the evidence of the current outage, which began with these members known. */
  RingReplacement outage(List<Peer> members) {
    if (outage.isEmpty()) {
      outage = Optional.of(new RingReplacement(world, seeds, members, remembered));
    }
    return outage.get();
  }

  void endOutage() {
    outage = Optional.empty();
  }
}
