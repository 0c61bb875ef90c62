package io.kringle.pubsub.protocol;

import io.kringle.BroadcastReach;
import io.kringle.KringleBroadcasts;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.MessageId;
import io.kringle.pubsub.messages.RingWideMessage;
import io.kringle.pubsub.messages.RingWideMessage.BroadcastRequest;
import io.kringle.pubsub.messages.RingWideMessage.BroadcastResponse;
import io.kringle.pubsub.messages.RingWideMessage.Flood;
import io.kringle.pubsub.protocol.broadcast.BroadcastRelay;
import io.kringle.pubsub.protocol.support.SeenMessages;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Sends messages to every node of the ring, independently of topics. Messages are not stored, so a
 * node that is disconnected or joins during a broadcast may miss it. A client receives nothing, and
 * hands its own messages to the owner of its id.
 *
 * <p>Invariant: the listener receives a message at most once. Its id is remembered for as long as a
 * copy is expected. While 65 536 ids are remembered, a new broadcast is forwarded but not
 * delivered. An even later copy is detected until 65 536 more messages have arrived.
 *
 * <p>Payloads that await responses take a share of the heap. A broadcast beyond that is rejected,
 * which makes its sender's count a lower bound. A token gets a {@link FairShare} of that memory,
 * and of the remembered ids.
 *
 * <p>Not thread-safe; called within steps of the node. Each callback runs once, in a later step.
 */
public final class Broadcasts {
  private static final Logger LOG = Logs.get(Broadcasts.class);

  private static final int MAX_SEEN_IDS = 65_536;

  /** The approximate memory of a message besides its payload. */
  private static final int OVERHEAD = 512;

  private static final Duration LATE_COPY_WINDOW = Duration.ofSeconds(30);

  private final World world;
  private final RingView ring;
  private final Routing routing;
  private final SeenMessages<String> known;
  private final Supplier<String> caller;
  private final FairShare ids = FairShare.ofStored(MAX_SEEN_IDS, Long.MAX_VALUE);
  private final FairShare waiting;
  private Optional<Consumer<Received>> listener = Optional.empty();
  private long numbers;
  private long received;
  private long forwarded;
  private long repeated;

  /** The messages that were not delivered because the table of seen ids was full. */
  private long dropped;

  /**
   * Creates the protocol and registers it with the router.
   *
   * @param caller returns the token for which this node's gateway is broadcasting
   */
  public Broadcasts(World world, RingView ring, Routing routing, Supplier<String> caller) {
    this.caller = caller;
    this.world = world;
    this.waiting = FairShare.ofStored(Long.MAX_VALUE, maxBytes());
    this.ring = ring;
    this.routing = routing;
    this.known = new SeenMessages<>(MAX_SEEN_IDS, world.now(), token -> ids.add(token, -1, 0));
    this.numbers = world.random().nextLong() >>> 2;
    routing.onDeliver(
        BroadcastRequest.class,
        (delivery, spread, responder) -> onRequest(delivery.origin(), spread, responder));
    routing.onDeliver(
        Flood.class, (delivery, flood, responder) -> onFlood(delivery.origin(), flood, responder));
  }

  /** Sets the single listener for the messages that this node receives. */
  public void listen(Consumer<Received> handler) {
    listener = Optional.of(handler);
  }

  /**
   * Sends a message to every node, including this one, along a tree that divides the id space. A
   * stable ring needs one message per node, and as many hops as routing does.
   *
   * @param timeout the maximum wait for delivery reports; positive, at most {@link
   *     KringleBroadcasts#MAX_TIMEOUT}
   * @param done receives the reach, or {@code TOO_LARGE}, {@code OVERLOADED} or {@code INVALID}
   */
  public void broadcast(Bytes payload, Duration timeout, Consumer<Result<BroadcastReach>> done) {
    if (timeout.toMillis() <= 0 || timeout.compareTo(KringleBroadcasts.MAX_TIMEOUT) > 0) {
      String violation = "the timeout of a broadcast must be between 1 ms and %s, was %s";
      fail(done, Failure.Kind.INVALID, violation.formatted(KringleBroadcasts.MAX_TIMEOUT, timeout));
    } else if (admits(payload, done)) {
      send(payload, timeout, done);
    }
  }

  private void send(Bytes payload, Duration timeout, Consumer<Result<BroadcastReach>> done) {
    Peer self = ring.self();
    long millis = timeout.toMillis();
    if (self.isClient()) {
      // A client leaves time for the response to come back.
      BroadcastRequest all = toAll(payload, millis - millis / 4);
      routing.ask(
          self.id(),
          all,
          AskOptions.within(timeout),
          result -> done.accept(unlessDenied(result, reach(result))));
    } else {
      BroadcastRequest all = toAll(payload, millis);
      later(() -> spread(all, reached -> done.accept(Result.ok(reach(Result.ok(reached))))));
    }
  }

  private BroadcastRequest toAll(Bytes payload, long millis) {
    Peer self = ring.self();
    return new BroadcastRequest(
        nextId(), self, self.id(), self.id(), 0, millis, payload, caller.get());
  }

  /** A member that denies or rejects a client's broadcast has delivered it to nobody. */
  private static <T> Result<T> unlessDenied(Result<Message> response, T value) {
    boolean isDenied = response.hasFailed(Failure.Kind.OVERLOADED) || response.denial().isPresent();
    return isDenied ? response.map(any -> value) : Result.ok(value);
  }

  /** Without a response, any number of nodes may have received the message. */
  private static BroadcastReach reach(Result<Message> result) {
    return result instanceof Result.Ok<Message> ok
            && ok.value() instanceof BroadcastResponse reached
        ? new BroadcastReach(reached.nodes(), reached.exact(), reached.depth())
        : new BroadcastReach(0, false, 0);
  }

  /**
   * Floods a message, which also works in a damaged ring: each node forwards a new message to all
   * its neighbours. This costs one message per neighbour of each node, and receivers are not
   * counted.
   *
   * @param hops the maximum number of hops; 1 to {@link KringleBroadcasts#MAX_HOPS}
   * @param done receives the number of neighbours sent to, or a failure as for {@link #broadcast}
   */
  public void flood(Bytes payload, int hops, Consumer<Result<Integer>> done) {
    if (hops < 1 || hops > KringleBroadcasts.MAX_HOPS) {
      String violation = "the hop limit of a broadcast must be between 1 and %d, was %d";
      fail(done, Failure.Kind.INVALID, violation.formatted(KringleBroadcasts.MAX_HOPS, hops));
    } else if (admits(payload, done)) {
      startFlood(payload, hops, done);
    }
  }

  private void startFlood(Bytes payload, int hops, Consumer<Result<Integer>> done) {
    Peer self = ring.self();
    if (self.isClient()) {
      Flood flood = new Flood(nextId(), self, hops - 1, payload, caller.get());
      // A request, unlike a one-way message, tells the caller of a denial.
      routing.ask(
          self.id(),
          flood,
          AskOptions.DEFAULT,
          result -> done.accept(unlessDenied(result, result.isOk() ? 1 : 0)));
    } else {
      Flood flood = new Flood(nextId(), self, hops, payload, caller.get());
      later(() -> done.accept(Result.ok(forward(flood, self))));
    }
  }

  /** Returns whether there is room for a message, and fails the operation if there is not. */
  private <T> boolean admits(Bytes payload, Consumer<Result<T>> done) {
    int max = TopicsConfig.MAX_PAYLOAD_BYTES;
    if (payload.size() > max) {
      String violation = "the message has " + payload.size() + " bytes; the maximum is " + max;
      fail(done, Failure.Kind.TOO_LARGE, violation);
      return false;
    } else if (isFull(payload, caller.get())) {
      fail(done, Failure.Kind.OVERLOADED, overload());
      return false;
    }
    return true;
  }

  private <T> void fail(Consumer<Result<T>> done, Failure.Kind kind, String message) {
    later(() -> done.accept(Result.failed(kind, message)));
  }

  private boolean isFull(Bytes payload, String token) {
    long size = (long) payload.size() + OVERHEAD;
    if (waiting.bytes() + size > maxBytes() || hasHadItsIds(token)) {
      return true;
    }
    // A token's only broadcast is never too large for its share.
    long more = waiting.bytes(token) == 0 ? 0 : size;
    waiting.add(token, 0, more);
    boolean hasHadShare = !waiting.admits(token);
    waiting.add(token, 0, -more);
    return hasHadShare;
  }

  private boolean hasHadItsIds(String token) {
    return known.hasCapacity(world.now()) && !ids.admits(token);
  }

  private String overload() {
    return "%s has too many broadcasts in flight, or the token has had its share; retry later"
        .formatted(ring.self());
  }

  private String tokenOf(Peer sender, String claimed) {
    return sender.isClient() ? TopicsContext.tokenOf(world, sender) : claimed;
  }

  private long maxBytes() {
    return HeapShares.BROADCASTS.of(world.maxHeapBytes());
  }

  private MessageId nextId() {
    return new MessageId(ring.self().id(), ring.self().incarnation(), numbers++);
  }

  private void later(Runnable callback) {
    world.after(Duration.ZERO, callback);
  }

  private void onRequest(Peer sender, BroadcastRequest request, Responder responder) {
    BroadcastRequest spread = request.chargedTo(tokenOf(sender, request.token()));
    if (isFull(spread.payload(), spread.token())) {
      responder.fail(Failure.Kind.OVERLOADED, overload());
    } else {
      spread(spread, responder::reply);
    }
  }

  private void onFlood(Peer sender, Flood flood, Responder responder) {
    if (hasHadItsIds(tokenOf(sender, flood.token()))) {
      responder.fail(Failure.Kind.OVERLOADED, overload());
    } else {
      forward(flood, sender);
      responder.reply(new BroadcastResponse(1, false, 0));
    }
  }

  /** Delivers the message unless it is a duplicate, and forwards it in either case. */
  private void spread(BroadcastRequest spread, Consumer<BroadcastResponse> done) {
    Duration within = Duration.ofMillis(spread.timeoutMillis());
    boolean isNew =
        deliverOnce(
            spread.id(), spread.token(), within, new Received(spread.origin(), spread.payload()));
    int size = spread.payload().size() + OVERHEAD;
    waiting.add(spread.token(), 0, size);
    Consumer<BroadcastResponse> ended =
        reached -> {
          waiting.add(spread.token(), 0, -size);
          done.accept(reached);
        };
    forwarded += new BroadcastRelay(world, ring, routing, spread, isNew, ended).begin(neighbours());
  }

  public void received(Peer from, RingWideMessage message) {
    if (message instanceof Flood flooded) {
      forward(flooded, from);
    } else {
      throw new IllegalArgumentException(
          message.getClass()
              + " expects a response, so it must be sent as a request and not as a one-way"
              + " message");
    }
  }

  private int forward(Flood flooded, Peer from) {
    Received message = new Received(flooded.origin(), flooded.payload());
    String token = tokenOf(from, flooded.token());
    if (!deliverOnce(flooded.id(), token, Duration.ZERO, message) || flooded.hopsLeft() < 1) {
      return 0;
    }
    int hopsLeft = Math.min(KringleBroadcasts.MAX_HOPS, flooded.hopsLeft()) - 1;
    Flood next = new Flood(flooded.id(), flooded.origin(), hopsLeft, flooded.payload(), token);
    int sent = 0;
    for (Peer neighbour : neighbours()) {
      boolean isBack = neighbour.id().equals(from.id());
      if (!isBack && world.send(neighbour, next)) {
        sent++;
      }
    }
    forwarded += sent;
    return sent;
  }

  /** Returns whether the message is new and was delivered. */
  private boolean deliverOnce(MessageId id, String token, Duration within, Received message) {
    long now = world.now();
    if (known.find(id, now).isPresent() || known.isPast(id, now)) {
      repeated++;
      return false;
    } else if (!known.hasCapacity(now) || !ids.admits(token)) {
      dropped++;
      return false;
    }
    ids.add(token, 1, 0);
    known.add(id, token, within.plus(LATE_COPY_WINDOW), now);
    received++;
    listener.ifPresent(handler -> later(() -> notifyListener(handler, message)));
    return true;
  }

  private static void notifyListener(Consumer<Received> handler, Received message) {
    try {
      handler.accept(message);
    } catch (RuntimeException thrown) {
      LOG.warn("a broadcast listener threw an exception", thrown);
    }
  }

  private List<Peer> neighbours() {
    Map<Id, Peer> neighbours = new LinkedHashMap<>();
    ring.leafSet().peers().forEach(peer -> neighbours.put(peer.id(), peer));
    routing.contacts().forEach(peer -> neighbours.putIfAbsent(peer.id(), peer));
    neighbours.keySet().removeIf(ring::isFailed);
    return new ArrayList<>(neighbours.values());
  }

  public void metrics(MetricsSnapshot metrics) {
    metrics
        .counter("broadcast.received", received)
        .counter("broadcast.forwarded", forwarded)
        .counter("broadcast.repeated", repeated)
        .counter("broadcast.rejected", dropped);
  }

  /** Throws {@link IllegalStateException} if an invariant is violated. Called between steps. */
  public void checkInvariants() {
    known.checkInvariants();
    Invariant.holds(
        waiting.bytes() >= 0 && waiting.bytes() <= maxBytes(),
        "the byte count of pending broadcasts is out of bounds",
        waiting.bytes());
  }

  /** A received broadcast and the node that sent it. */
  public record Received(Peer origin, Bytes payload) {}
}
