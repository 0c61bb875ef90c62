package io.kringle.routing;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Codec;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.Acks;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.InProgress;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Nack;
import io.kringle.routing.messages.RoutingMessage.Ping;
import io.kringle.routing.messages.RoutingMessage.Referral;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Relayed;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.routing.messages.RoutingMessage.Stuck;
import io.kringle.routing.messages.RoutingMessage.Undeliverable;
import io.kringle.routing.secure.OwnerSearches;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.routing.secure.Trust;
import io.kringle.routing.table.RoutingContext;
import io.kringle.routing.table.TableMaintenance;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Routes messages over a ring, with prefix routing tables, acknowledged hops and cached replies.
 * Each node has one. Not thread-safe.
 *
 * <p>Handlers, hooks and callbacks always run in a later step, never within {@link #route} or
 * {@link #ask}. {@code route} drops an oversized message, and counts it as lost. A request reaches
 * only one handler while that handler's node lives: a retry joins the first attempt, even after
 * ownership has moved, if the origin has learned of the first attempt in time. If the owner has
 * handled a request but evicted its reply, a retry fails with {@code OUTCOME_UNKNOWN}.
 */
public final class Router implements Routing {
  private final Peer self;
  private final RingView ring;
  private final RoutingContext node;
  private final RouterConfig config;
  private final RouterCounters counters = new RouterCounters();
  private final TableMaintenance maintenance;
  private final Acknowledgements acknowledgements;
  private final UnacknowledgedHops unacknowledged;
  private final Upcalls upcalls;
  private final PendingRequests pending;
  private final LocalDelivery localDelivery;
  private final OriginRetransmitter retransmitter;
  private final Forwarder forwarder;
  private final MessageRelay relay;
  private final Trust trust;
  private final OwnerSearches searches;

  /** The sender of the latest reply, and its time. */
  private @Nullable Peer replier;

  private long repliedAt;

  /**
   * Creates a router that trusts all nodes. It sends nothing until it is used or the ring is
   * joined.
   *
   * @param codec must write a message's number first, as a varint, low bits first
   */
  public Router(World world, Codec codec, RingView ring, RouterConfig config) {
    this(world, codec, ring, config, SecureRoutingConfig.NONE);
  }

  /** Creates a router with the given defences against hostile nodes. */
  public Router(
      World network,
      Codec codec,
      RingView ring,
      RouterConfig config,
      SecureRoutingConfig security) {
    // The messages of the layers above the ring pass through the relay.
    World world =
        new ForwardingWorld(network) {
          @Override
          public boolean send(Peer to, Message message) {
            return relay.send(to, message);
          }
        };
    this.self = ring.self();
    this.ring = ring;
    this.config = config;
    this.trust = security.trust();
    node = new RoutingContext(world, codec, ring, RouterConfig.ACK_DELAY);
    maintenance = new TableMaintenance(node, RouterConfig.TABLE_SILENCE);
    acknowledgements = new Acknowledgements(world, RouterConfig.ACK_DELAY);
    relay = new MessageRelay(network, node, acknowledgements, counters);
    unacknowledged =
        new UnacknowledgedHops(node, 2 * config.maxInFlight(), relay::isIndirect, this::silent);
    upcalls = new Upcalls(codec);
    pending = new PendingRequests(node, config.maxInFlight());
    localDelivery = new LocalDelivery(node, config, upcalls, acknowledgements, counters, pending);
    retransmitter = new OriginRetransmitter(world, self, this::send);
    forwarder =
        new Forwarder(
            node,
            upcalls,
            localDelivery,
            acknowledgements,
            unacknowledged,
            retransmitter,
            counters,
            config);
    ring.listen(forwarder);
    searches = new OwnerSearches(node, security);
    if (!self.isClient()) {
      ring.listen(maintenance);
    }
    ring.listen(localDelivery);
  }

  /**
   * Makes this node relay messages between members that have no connection. With secure routing it
   * does not, because a member on the route could forge them.
   *
   * @return the world for the higher layers, whose {@link World#send} uses the relays
   */
  public World enableRelay(RelayListener listener) {
    if (trust == Trust.EVERY_NODE) {
      relay.enable(listener);
    }
    return node.world;
  }

  @Override
  public void route(Id key, Message message) {
    oneWay(Kind.ROUTE, key, message).ifPresent(this::send);
  }

  @Override
  public void tell(Peer peer, SentOnce message) {
    oneWay(Kind.DIRECT, peer.id(), message)
        .ifPresent(routed -> {
          routed.needsAck = false;
          forwarder.begin(routed, peer);
        });
  }

  private Optional<RoutedMessage> oneWay(Kind kind, Id key, Message message) {
    counters.routed++;
    Bytes body = Bytes.of(node.codec.encode(message));
    if (body.size() > config.maxBodyBytes()) {
      counters.lost++;
      return Optional.empty();
    }
    return Optional.of(RoutedMessage.begin(kind, key, self, node.sequences.next(), body, message));
  }

  @Override
  public void ask(Id key, Message request, AskOptions options, Consumer<Result<Message>> done) {
    begin(Kind.ASK, key, request, options, this::send, done);
  }

  @Override
  public void ask(Peer peer, Message request, AskOptions options, Consumer<Result<Message>> done) {
    Consumer<RoutedMessage> send =
        routed -> {
          routed.needsAck = !options.isLongPoll() || !hasJustReplied(peer);
          send(routed, peer);
        };
    begin(Kind.DIRECT, peer.id(), request, options, send, done);
  }

  /** An acknowledgement would only prove again that the peer lives. */
  private boolean hasJustReplied(Peer peer) {
    return peer.equals(replier) && node.world.now() - repliedAt <= RouterConfig.ACK_DELAY.toNanos();
  }

  private void begin(
      Kind kind,
      Id key,
      Message request,
      AskOptions options,
      Consumer<RoutedMessage> send,
      Consumer<Result<Message>> done) {
    counters.routed++;
    Bytes body = Bytes.of(node.codec.encode(request));
    if (body.size() > config.maxBodyBytes()) {
      String text = "the request has " + body.size() + " bytes, more than " + config.maxBodyBytes();
      fail(Failure.of(Failure.Kind.TOO_LARGE, text), done);
    } else if (pending.isFull()) {
      String text = config.maxInFlight() + " requests are already in flight; retry later";
      fail(Failure.of(Failure.Kind.OVERLOADED, text), done);
    } else {
      RoutedMessage routed =
          RoutedMessage.begin(kind, key, self, node.sequences.next(), body, request);
      pending.begin(routed, options, send, done);
    }
  }

  private void fail(Failure failure, Consumer<Result<Message>> done) {
    node.deferred.add(() -> done.accept(Result.failed(failure)));
  }

  /** With secure routing, first searches for the owner. */
  private void send(RoutedMessage routed) {
    if (trust == Trust.NO_NODE && isSearchedFor(routed)) {
      routed.answeredByNone();
      searches.find(routed.key(), owner -> send(routed, owner));
    } else {
      forwarder.begin(routed);
    }
  }

  /** A hook must see its messages in transit, and a request in progress stays at its handler. */
  private boolean isSearchedFor(RoutedMessage routed) {
    return ring.isActive() && routed.holder().isEmpty() && upcalls.hookOf(routed).isEmpty();
  }

  /** With secure routing, accepts a reply only from the node that received the request. */
  private void send(RoutedMessage routed, Peer to) {
    if (trust == Trust.NO_NODE) {
      routed.answeredBy(to);
    }
    if (!routed.isOver()) {
      forwarder.begin(routed, to);
    }
  }

  @Override
  public OptionalLong roundTripNanos(Id peer) {
    return node.trips.to(peer);
  }

  @Override
  public List<Peer> contacts() {
    return node.table.peersFrom(0);
  }

  @Override
  public <M extends Message> void onDeliver(Class<M> type, DeliveryHandler<M> handler) {
    upcalls.onDeliver(type, handler);
  }

  @Override
  public <M extends Message> void onForward(Class<M> type, ForwardHook<M> hook) {
    upcalls.onForward(type, hook);
  }

  /** Returns the next hop for {@code key}; empty if this node is the closest that it knows. */
  public Optional<Peer> nextHop(Id key) {
    return node.nextHop.towards(key, List.of());
  }

  /**
   * Returns the next hop of a join request: from the table, or else from the leaves. Implements
   * {@link io.kringle.ring.membership.NextHopFinder}.
   */
  public Optional<Peer> towards(Id target, Predicate<Peer> usable) {
    return nextHop(target).filter(usable).or(() -> ring.leafSet().closerLeaf(target, usable));
  }

  /** Handles a message of the routing layer, as one step. */
  public void received(Peer from, RoutingMessage message) {
    boolean isBetweenMembers = ring.isBetweenMembers(from);
    if (isBetweenMembers) {
      maintenance.heard(from);
      searches.heard(from);
    }
    if (message instanceof Hop hop) {
      maintenance.heardOf(hop.origin());
      forwarder.received(from, hop);
    } else if (message instanceof Reply reply) {
      replier = from;
      repliedAt = node.world.now();
      pending.replied(from, reply.request());
      acknowledged(from, reply.acked());
      answered(from, reply.request(), Result.ok(reply.body()));
    } else if (message instanceof Acks acks) {
      acks.sequences().forEach(sequence -> acknowledged(from, sequence));
    } else if (message instanceof Nack nack) {
      relay.hops.refused(from, nack.sequence());
      unacknowledged
          .refused(from, nack.sequence())
          .ifPresent(routed -> forwarder.refused(routed, from));
    } else if (message instanceof Referral referral) {
      referred(from, referral);
    } else if (message instanceof Stuck stuck) {
      retransmitter.returned(stuck);
    } else if (message instanceof InProgress inProgress) {
      if (isBelieved(from, inProgress.request())) {
        pending.inProgress(inProgress.request(), from);
      }
    } else if (message instanceof Refusal refusal) {
      acknowledged(from, refusal.acked());
      answered(from, refusal.request(), Result.failed(refusal.kind(), refusal.text()));
    } else if (message instanceof Ping ping) {
      acknowledgements.owe(from, ping.sequence());
    } else if (isBetweenMembers && message instanceof Relayed relayed) {
      relay.received(from, relayed);
    } else if (isBetweenMembers && message instanceof Undeliverable report) {
      relay.undeliverable(from, report);
    } else if (isBetweenMembers
        && !maintenance.received(from, message)
        && !searches.received(from, message)) {
      throw new IllegalStateException("unexpected message type: " + message);
    }
  }

  private void referred(Peer from, Referral referral) {
    if (self.isClient()) {
      unacknowledged
          .refused(from, referral.sequence())
          .ifPresent(routed -> {
            ring.discovered(referral.members());
            forwarder.referred(routed, from);
          });
    }
  }

  private void answered(Peer from, long request, Result<Bytes> answer) {
    if (isBelieved(from, request)) {
      pending.answered(request, answer);
    }
  }

  private boolean isBelieved(Peer from, long request) {
    return (trust == Trust.EVERY_NODE && !from.isClient()) || pending.isAnsweredBy(from, request);
  }

  /** Reroutes the unacknowledged messages of a peer whose connection was lost. */
  public void unreachable(Peer peer, String reason) {
    maintenance.drop(peer);
    List<RoutedMessage> back = unacknowledged.lost(peer.id());
    if (!back.isEmpty()) {
      ring.suspect(peer);
    }
    back.forEach(routed -> forwarder.silent(routed, peer));
    pending.unreachable(peer, reason);
    relay.unreachable(peer, reason);
  }

  private void acknowledged(Peer from, long sequence) {
    if (!unacknowledged.acknowledged(from, sequence) && !relay.hops.acknowledged(from, sequence)) {
      node.trips.acknowledgedLate(from.id(), sequence);
      maintenance.acknowledged(from, sequence);
    }
  }

  private void silent(Peer peer, RoutedMessage routed) {
    if (relay.admitProbe(peer)) {
      ring.suspect(peer);
    }
    maintenance.doubt(peer);
    forwarder.silent(routed, peer);
  }

  public RouterStats stats() {
    return new RouterStats(
        counters.routed,
        counters.delivered,
        counters.forwarded,
        counters.relayed,
        counters.rerouted,
        counters.lost,
        counters.repliesFromCache,
        pending.size(),
        node.table.size());
  }

  /** Throws an {@link IllegalStateException} if an invariant is violated. Holds between steps. */
  public void checkInvariants() {
    node.deadlines.checkInvariants();
    node.table.checkInvariants();
    acknowledgements.checkInvariants();
    unacknowledged.checkInvariants();
    pending.checkInvariants();
    forwarder.checkInvariants();
    relay.hops.checkInvariants();
    maintenance.checkInvariants();
    searches.checkInvariants();
    localDelivery.replies.checkInvariants();
  }
}
