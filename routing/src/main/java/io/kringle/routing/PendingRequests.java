package io.kringle.routing;

import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Deadline;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.UnknownMessage;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.table.RoutingContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Tracks outgoing requests until the first reply, the timeout or, for a request to one peer, the
 * loss of the connection. Later replies are ignored.
 *
 * <p>Invariant: each request has a deadline for its next attempt or its timeout.
 */
final class PendingRequests {
  private static final int MAX_SLOW_PEERS = 64;

  private final RoutingContext node;
  private final int max;
  private final Map<Long, PendingRequest> requests = new LinkedHashMap<>();
  private final BoundedMap<Id, LateReply> lateReplies = new BoundedMap<>(MAX_SLOW_PEERS);

  /** {@code sentAt} is the start of the request; empty if it had timed out or was answered. */
  private record LateReply(long request, OptionalLong sentAt, long at) {}

  PendingRequests(RoutingContext node, int max) {
    this.node = node;
    this.max = max;
  }

  boolean isFull() {
    return requests.size() >= max;
  }

  int size() {
    return requests.size();
  }

  /** Starts a request. {@code send} is called now and for each retry. */
  void begin(
      RoutedMessage routed,
      AskOptions options,
      Consumer<RoutedMessage> send,
      Consumer<Result<Message>> done) {
    PendingRequest ask = new PendingRequest(routed, options, send, done);
    requests.put(routed.request, ask);
    ask.tryNow();
  }

  /** Notes a reply that came after its request's timeout, or in the second half of it. */
  void replied(Peer from, long request) {
    PendingRequest ask = requests.get(request);
    if (ask == null || ask.isLate()) {
      OptionalLong sentAt = ask == null ? OptionalLong.empty() : OptionalLong.of(ask.sentAt());
      lateReplies.putNewest(from.id(), new LateReply(request, sentAt, node.world.now()));
    }
  }

  /** Completes a request with its reply or remote failure. */
  void answered(long request, Result<Bytes> answer) {
    PendingRequest ask = requests.remove(request);
    if (ask == null) {
      return;
    }
    if (ask.routed.isFollowUp && answer instanceof Result.Failed<Bytes> failed) {
      // It may be the refusal of the follow-up, which says nothing about the first attempt.
      ask.end(Result.failed(Failure.Kind.UNAVAILABLE, failed.failure().message()));
    } else {
      ask.end(answer.then(this::decode));
    }
  }

  /** Whether this peer may answer the request. Other nodes can guess the sequential request ids. */
  boolean isAnsweredBy(Peer peer, long request) {
    PendingRequest ask = requests.get(request);
    return ask != null
        && ask.routed.mayBeAnsweredBy(peer)
        && (!peer.isClient() || ask.isOnlyFor(peer.id()));
  }

  /** Directs further attempts to the node whose handler has the request. */
  void inProgress(long request, Peer holder) {
    PendingRequest ask = requests.get(request);
    if (ask != null && ask.routed.kind == Kind.ASK) {
      ask.routed.hold(holder);
    }
  }

  private Result<Message> decode(Bytes body) {
    try {
      Message message = node.codec.decode(body.array());
      return message instanceof UnknownMessage unknown
          ? Result.failed(
              Failure.Kind.INVALID, "the response has the unknown message type " + unknown.number())
          : Result.ok(message);
    } catch (MalformedMessageException malformed) {
      return Result.failed(Failure.Kind.INVALID, LocalDelivery.text(malformed));
    }
  }

  /** Fails the requests to one peer. Requests to the owner of a key are rerouted instead. */
  void unreachable(Peer peer, String reason) {
    List<PendingRequest> failed =
        requests.values().stream().filter(ask -> ask.isOnlyFor(peer.id())).toList();
    Result<Message> failure = Result.failed(Failure.Kind.UNAVAILABLE, peer + ": " + reason);
    for (PendingRequest ask : failed) {
      if (requests.remove(ask.routed.request, ask)) {
        ask.end(failure);
      }
    }
  }

  void checkInvariants() {
    Invariant.holds(
        requests.size() <= max, "more requests are waiting for a response than the limit allows");
    for (PendingRequest ask : requests.values()) {
      Invariant.holds(
          ask.isSet(),
          "a pending request has neither a retry nor a timeout scheduled, so it could wait"
              + " forever");
    }
  }

  private final class PendingRequest extends Deadline {
    private final Consumer<RoutedMessage> send;
    private final Consumer<Result<Message>> done;
    private final AskOptions options;
    private final long end;
    private RoutedMessage routed;

    PendingRequest(
        RoutedMessage routed,
        AskOptions options,
        Consumer<RoutedMessage> send,
        Consumer<Result<Message>> done) {
      this.routed = routed;
      this.options = options;
      this.send = send;
      this.done = done;
      this.end = node.world.now() + options.timeout().toNanos();
    }

    void tryNow() {
      node.deadlines.set(this, Math.min(options.tryTimeout().toNanos(), end - node.world.now()));
      send.accept(routed);
    }

    @Override
    protected void expire() {
      if (node.world.now() - end < 0) {
        routed = routed.again();
        routed.isFollowUp = options.isAtMostOnce() && routed.kind == Kind.DIRECT;
        tryNow();
      } else if (!extend()) {
        requests.remove(routed.request);
        end(
            Result.failed(
                Failure.Kind.TIMEOUT,
                "no response within " + options.timeout().toMillis() + " ms"));
      }
    }

    long sentAt() {
      return end - options.timeout().toNanos();
    }

    boolean isLate() {
      return !options.isLongPoll() && isMuchLater(node.world.now());
    }

    private boolean isMuchLater(long time) {
      return time - sentAt() > options.timeout().toNanos() / 2;
    }

    /** Without its start, only the sequential id tells the age of the reply's request. */
    private boolean hasOvertaken(LateReply reply) {
      return reply.sentAt().isPresent()
          ? isMuchLater(reply.sentAt().getAsLong())
          : reply.request() - routed.request > 0;
    }

    /**
     * Restarts the timeout from the peer's latest reply to a request of about this age, as TCP does
     * for each acknowledgement (RFC 6298, section 5.3). The request is then most likely in the
     * peer's queue, which a repetition would only lengthen.
     */
    private boolean extend() {
      LateReply latest = routed.kind == Kind.DIRECT ? lateReplies.get(routed.key()) : null;
      if (latest == null || hasOvertaken(latest)) {
        return false;
      }
      long now = node.world.now();
      long left =
          Math.min(
              latest.at() + options.timeout().toNanos() - now,
              end + options.maxExtension().toNanos() - now);
      if (left > 0) {
        node.deadlines.set(this, left);
      }
      return left > 0;
    }

    void end(Result<Message> result) {
      node.deadlines.cancel(this);
      routed.end();
      done.accept(result);
    }

    boolean isOnlyFor(Id peer) {
      return routed.kind == Kind.DIRECT && routed.key().equals(peer);
    }
  }
}
