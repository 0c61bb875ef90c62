package io.kringle.transport.nat;

import io.kringle.common.BackOff;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NatMessage.Accepted;
import io.kringle.transport.nat.NatMessage.Connect;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One attempt to connect to a peer, in the manner of ICE (RFC 8445). Each round tries remembered
 * addresses, then looks the peer up, then tries its own addresses and asks it to dial this node,
 * and then opens a circuit. Each stage has a short head start and keeps running beside the next,
 * because a dial to a private address may get no response at all.
 */
final class PathSearch {
  private static final Duration HEAD_START = Duration.ofMillis(250);
  private static final Duration REVERSAL_HEAD_START = Duration.ofMillis(750);
  private static final Duration CIRCUIT_HEAD_START = Duration.ofMillis(1500);
  private static final Duration MAX_PAUSE = Duration.ofMillis(500);

  /** A peer that is changing its relays is unknown for a moment. */
  private static final int MAX_MISSES = 3;

  private final NatContext context;
  private final PublicAddress address;
  private final Peer peer;
  private final List<Endpoint> hints;
  private final Consumer<Failure> failed;
  private final BackOff pause;
  private final Set<Endpoint> dialling = new LinkedHashSet<>();
  private final Set<Endpoint> tried = new LinkedHashSet<>();
  private Optional<Id> lastRelay = Optional.empty();
  private String lastError = "no member responded";
  private Timer deadline = Timer.NONE;
  private Timer next = Timer.NONE;
  private int rounds;
  private int misses;
  private boolean ended;

  PathSearch(
      NatContext context,
      PublicAddress address,
      Peer peer,
      List<Endpoint> hints,
      Consumer<Failure> failed) {
    this.context = context;
    this.address = address;
    this.peer = peer;
    this.hints =
        Stream.concat(Stream.of(peer.endpoint()), hints.stream())
            .filter(Endpoint::isDialable)
            .distinct()
            .limit(2L * NatMessage.MAX_ADDRESSES)
            .toList();
    this.failed = failed;
    this.pause = new BackOff(HEAD_START, MAX_PAUSE, context.world.random());
  }

  void start() {
    deadline = context.world.after(context.config.connectTimeout(), this::giveUp);
    if (peer.endpoint().isDialable()) {
      hints.forEach(this::dial);
    } else {
      round();
    }
  }

  void stop() {
    ended = true;
    deadline.cancel();
    next.cancel();
  }

  private void giveUp() {
    failed.accept(Failure.of(Failure.Kind.UNAVAILABLE, "no path to the node: " + lastError));
  }

  private void then(Duration delay, Runnable stage) {
    next.cancel();
    if (!ended) {
      next = context.world.after(delay, stage);
    }
  }

  private void round() {
    hints.forEach(this::dial);
    then(
        ++rounds > 1 || hints.isEmpty() ? Duration.ZERO : HEAD_START,
        () -> new NodeSearch(context, peer.id(), lastRelay, this::located).advance());
  }

  private void dial(Endpoint to) {
    if (dialling.add(to)) {
      context.sockets().dial(peer.id(), to, reason -> dialFailed(to, reason));
    }
  }

  private void dialFailed(Endpoint to, String reason) {
    dialling.remove(to);
    if (!ended && peer.endpoint().isDialable() && dialling.isEmpty()) {
      failed.accept(Failure.of(Failure.Kind.UNAVAILABLE, reason));
    }
  }

  private void located(Result<NodeSearch.Location> result) {
    if (ended) {
      return;
    }
    if (result instanceof Result.Ok<NodeSearch.Location> ok) {
      tryDirectly(ok.value());
    } else if (result instanceof Result.Failed<NodeSearch.Location> error) {
      Failure failure = error.failure();
      if (context.path(peer.id()).isPresent()) {
        // The peer is called over its plain connection, and perhaps no other member knows it.
        misses = 0;
        retry("it did not answer a call over its connection");
      } else if (failure.kind() == Failure.Kind.NOT_FOUND
          && ++misses >= MAX_MISSES
          && hints.isEmpty()) {
        failed.accept(failure);
      } else {
        retry(failure.message());
      }
    }
  }

  private void tryDirectly(NodeSearch.Location location) {
    Peer relay = location.relay();
    lastRelay = Optional.of(relay.id());
    List<Endpoint> fresh = location.addresses().stream().filter(tried::add).toList();
    context.candidates.admit(peer.id(), fresh).forEach(this::dial);
    Duration headStart = fresh.isEmpty() ? Duration.ZERO : HEAD_START;
    if (context.self().endpoint().isDialable() || address.isReachable()) {
      headStart = REVERSAL_HEAD_START;
      // If this fails, so does the call for a circuit, which reports the reason.
      context.ask(
          relay,
          n -> new Connect(n, peer.id(), false, address.dialable()),
          Accepted.class,
          r -> {});
    }
    then(headStart, () -> openCircuit(relay));
  }

  private void openCircuit(Peer relay) {
    // The relay's connection to the peer may be dead without the relay knowing it yet.
    then(CIRCUIT_HEAD_START, this::round);
    int round = rounds;
    Consumer<String> circuitFailed =
        reason -> {
          if (rounds == round) {
            retry(reason);
          }
        };
    context.ask(
        relay,
        number -> new Connect(number, peer.id(), true, List.of()),
        Accepted.class,
        result -> {
          if (result instanceof Result.Failed<Accepted> error) {
            circuitFailed.accept(error.failure().message());
          } else if (result instanceof Result.Ok<Accepted> ok && !ended) {
            lastError = "it did not answer a call through " + relay;
            Optional<Id> ticket = ok.value().ticket();
            if (ticket.isPresent()) {
              context
                  .sockets()
                  .joinCircuit(peer.id(), relay.endpoint(), ticket.get(), circuitFailed);
            }
          }
        });
  }

  private void retry(String reason) {
    lastError = reason;
    then(pause.next(), this::round);
  }
}
