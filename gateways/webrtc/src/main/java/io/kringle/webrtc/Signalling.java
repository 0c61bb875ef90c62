package io.kringle.webrtc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.Names;
import io.kringle.http.route.ProblemException;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.spi.FrontendContext;
import io.kringle.webrtc.BrowserSession.DeliveryResult;
import io.kringle.webrtc.SessionAddress.Delivery;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Relays WebRTC offers, answers and ICE candidates between browsers on any nodes. Thread-safe.
 *
 * <p>Each signal is addressed by a fresh read of the {@link SessionDirectory}, so a superseded
 * session receives no later signal, even if its node has not heard of its successor.
 */
final class Signalling {
  static final String SERVICE = Names.INTERNAL + "webrtc";

  /** Also the time in which a browser must answer its challenge. */
  private static final Duration RENEWAL = SessionDirectory.LIFETIME.dividedBy(3);

  private final Kringle node;
  private final WebRtcConfig config;
  private final IceServers iceServers;
  private final Outcomes registrations;
  private final Outcomes signals;

  /** Both maps have one entry per open event stream, whose number the HTTP gateway limits. */
  private final Map<String, BrowserSession> bySecret = new ConcurrentHashMap<>();

  private final Map<String, BrowserSession> byMailbox = new ConcurrentHashMap<>();

  private record Outcomes(Counter ok, Counter failed) {
    Outcomes(Kringle node, String name) {
      this(
          node.meters().counter(name, "outcome", "ok"),
          node.meters().counter(name, "outcome", "failed"));
    }

    CompletionStage<Void> count(Supplier<CompletionStage<Void>> operation) {
      return CompletableFuture.completedFuture(operation)
          .thenCompose(Supplier::get)
          .whenComplete((done, failure) -> (failure == null ? ok : failed).increment());
    }
  }

  Signalling(Kringle node, WebRtcConfig config) {
    this.node = node;
    this.config = config;
    iceServers = new IceServers(config);
    registrations = new Outcomes(node, "kringle.webrtc.registrations");
    signals = new Outcomes(node, "kringle.webrtc.signals");
  }

  static Signalling of(FrontendContext context) {
    return context.shared(
        Signalling.class,
        () -> new Signalling(context.node(), context.settings(WebRtcConfig.class)));
  }

  /** Starts to receive deliveries, until the node stops. */
  void start() {
    try {
      node.services()
          .service(SERVICE)
          .handle(request -> receive(request).name().getBytes(US_ASCII));
    } catch (KringleException e) {
      // A client, which may share its settings with the members, starts and turns browsers away.
      if (e.kind() != KringleException.Kind.INVALID) {
        throw e;
      }
    }
  }

  private SessionDirectory directory() {
    return new SessionDirectory(node.store());
  }

  BrowserSession open(EventQueue events) {
    SignalOutbox outbox = new SignalOutbox(config.signalsPerSecond(), node.clock()::nanos);
    BrowserSession session = new BrowserSession(SessionAddress.random(node.id()), events, outbox);
    bySecret.put(session.secret, session);
    byMailbox.put(session.address.mailbox(), session);
    scheduleRenewal(session.secret);
    return session;
  }

  /** Ends a session and its stream. Idempotent. */
  void close(BrowserSession session) {
    session.events.end();
    byMailbox.remove(session.address.mailbox());
    if (bySecret.remove(session.secret) != null) {
      releaseIfClosed(session);
    }
  }

  /** Also follows each write to the directory, which may have overtaken the session's end. */
  private void releaseIfClosed(BrowserSession session) {
    if (!bySecret.containsKey(session.secret) && !session.isMoving) {
      session.peer.ifPresent(peer -> directory().release(peer, session.address));
    }
  }

  private BrowserSession session(String secret) {
    BrowserSession session = bySecret.get(secret);
    if (session == null) {
      throw new ProblemException(
          410, "the session has ended, or is at another node; open a new stream and register");
    }
    return session;
  }

  /** Registers the peer of a session. A failure ends the session. */
  CompletionStage<Void> register(WebRtcJson.Proof proof) {
    return registrations.count(() -> {
      BrowserSession session = session(proof.session());
      if (session.isChallengeUsed.getAndSet(true)) {
        throw new ProblemException(409, "this session's challenge has been answered already");
      }
      Optional<String> peer = PeerKeys.verify(proof, session.challenge);
      if (peer.isEmpty()) {
        close(session);
        throw new ProblemException(
            403, "the signature does not match this session's challenge and the P-256 key");
      }
      return claim(session, peer.get());
    });
  }

  private CompletionStage<Void> claim(BrowserSession session, String peer) {
    Delivery superseded = new Delivery(session.address.mailbox(), 0, Optional.empty());
    return directory()
        .claim(peer, session.address)
        .thenAccept(previous -> {
          session.peer = Optional.of(peer);
          confirm(session, peer);
          // If this notice is lost, the next renewal of the previous session ends it.
          previous.ifPresent(address -> deliver(address, superseded));
        })
        .whenComplete((done, failure) -> {
          if (failure != null) {
            close(session);
          }
          releaseIfClosed(session);
        });
  }

  private void confirm(BrowserSession session, String peer) {
    session.emit(
        "registered", new WebRtcJson.Registered(peer, iceServers.list(peer, node.clock().now())));
  }

  /** The timer holds only the secret, so that it retains little of a session that has ended. */
  private void scheduleRenewal(String secret) {
    node.clock()
        .after(RENEWAL, () -> Optional.ofNullable(bySecret.get(secret)).ifPresent(this::renew));
  }

  private void renew(BrowserSession session) {
    if (session.peer.isEmpty()) {
      close(session);
      return;
    }
    String peer = session.peer.get();
    scheduleRenewal(session.secret);
    directory()
        .renew(peer, session.address)
        .thenAccept(isCurrent -> {
          if (isCurrent) {
            confirm(session, peer);
            releaseIfClosed(session);
          } else {
            supersede(session);
          }
        });
  }

  private void supersede(BrowserSession session) {
    // A browser that missed this event would register again, and so supersede its successor.
    session
        .peer
        .map(peer -> QueuedEvent.json("superseded", new WebRtcJson.Superseded(peer)))
        .ifPresent(event -> session.events.endWith(QueuedEvent.of(event)));
    close(session);
  }

  /**
   * Completes when a signal is in the queue of the receiver's stream.
   *
   * @param thread encrypts the signal, which the node's event loop should not
   */
  CompletionStage<Void> send(WebRtcJson.Outgoing outgoing, Executor thread) {
    return signals.count(() -> {
      BrowserSession session = session(outgoing.session());
      String from =
          session.peer.orElseThrow(
              () -> new ProblemException(409, "register this session before sending signals"));
      var signal = Optional.of(new WebRtcJson.Signal(from, outgoing.data()));
      String sender = session.address.mailbox();
      return session.outbox.send(
          outgoing.to(),
          sequence -> forward(outgoing.to(), new Delivery(sender, sequence, signal), thread));
    });
  }

  private CompletionStage<Void> forward(String peer, Delivery delivery, Executor thread) {
    String unknown = "the peer " + peer + " is unknown: it has not registered, or has left";
    return directory()
        .find(peer)
        .thenComposeAsync(
            found -> deliver(found.orElseThrow(() -> new ProblemException(404, unknown)), delivery),
            thread)
        .thenAccept(receipt -> {
          if (receipt.equals(DeliveryResult.FULL.name())) {
            throw new ProblemException(
                429, "the peer " + peer + " does not read its signals; retry later");
          }
          if (!receipt.equals(DeliveryResult.QUEUED.name())) {
            throw new ProblemException(
                503, "the peer " + peer + " has lost its node, and may reconnect; retry later");
          }
        });
  }

  /** Returns the name of the receipt. If the node is gone, its neighbour gets the request. */
  private CompletionStage<String> deliver(SessionAddress to, Delivery delivery) {
    return node.services()
        .askId(to.node(), SERVICE, to.encrypt(delivery), config.deliveryTimeout())
        .thenApply(response -> new String(response, US_ASCII))
        .exceptionallyCompose(thrown ->
            ProblemException.unwrap(thrown) instanceof KringleException failure
                    && failure.kind() == KringleException.Kind.NO_SERVICE
                ? CompletableFuture.completedFuture(DeliveryResult.ABSENT.name())
                : CompletableFuture.failedFuture(thrown));
  }

  private DeliveryResult receive(byte[] request) {
    BrowserSession session = byMailbox.get(SessionAddress.mailboxOf(request));
    Delivery delivery = session == null ? null : session.address.decrypt(request).orElse(null);
    if (session == null || delivery == null) {
      return DeliveryResult.ABSENT;
    }
    if (delivery.signal().isEmpty()) {
      supersede(session);
      return DeliveryResult.QUEUED;
    }
    return session.receive(delivery.sender(), delivery.sequence(), delivery.signal().get());
  }
}
