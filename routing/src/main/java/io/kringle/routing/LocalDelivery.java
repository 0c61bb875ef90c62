package io.kringle.routing;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.LeafSet;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.routing.messages.RoutingMessage.InProgress;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.routing.table.RoutingContext;
import java.util.Optional;

/** Delivers a routed message to its handler once, and replies directly to the original sender. */
final class LocalDelivery implements RingListener {
  private static final int MAX_FAILURE_TEXT = 1_000;

  private static final Responder NO_CALLER =
      new Responder() {
        @Override
        public void reply(Message message) {}

        @Override
        public void fail(Failure failure) {}
      };

  private final RoutingContext node;
  private final Peer self;
  private final Upcalls upcalls;
  final ReplyCache replies;
  private final ReplayWindow sentOnce = new ReplayWindow();
  private final Acknowledgements acknowledgements;
  private final RouterCounters counters;
  private final int maxBodyBytes;

  /** Receives the replies to requests that this node has sent to itself. */
  private final PendingRequests pending;

  LocalDelivery(
      RoutingContext node,
      RouterConfig config,
      Upcalls upcalls,
      Acknowledgements acknowledgements,
      RouterCounters counters,
      PendingRequests pending) {
    this.node = node;
    this.self = node.ring.self();
    this.upcalls = upcalls;
    this.replies = new ReplyCache(node.world, config.replies());
    this.acknowledgements = acknowledgements;
    this.counters = counters;
    this.maxBodyBytes = config.maxBodyBytes();
    this.pending = pending;
  }

  /** Passes a message to its handler, unless it is a duplicate. */
  void deliver(RoutedMessage routed) {
    boolean isRemembered = routed.kind != Kind.DIRECT || !upcalls.isSentOnce(routed);
    boolean isCopy =
        isRemembered ? isRepeated(routed) : !sentOnce.add(routed.origin.id(), routed.request);
    if (isCopy) {
      return;
    }
    if (routed.kind == Kind.FOLLOW_UP) {
      refuse(routed, Failure.Kind.UNAVAILABLE, self + " has restarted, or the request was lost");
      return;
    }
    Responder responder = isRemembered ? begin(routed) : new OriginResponder(routed, false);
    Message message;
    try {
      message = upcalls.message(routed);
    } catch (MalformedMessageException malformed) {
      responder.fail(Failure.of(Failure.Kind.INVALID, text(malformed)));
      return;
    }
    Optional<DeliveryHandler<Message>> handler = upcalls.handlerOf(message);
    if (handler.isEmpty()) {
      responder.fail(
          Failure.of(
              Failure.Kind.NO_SERVICE,
              "message type "
                  + Upcalls.number(routed.body)
                  + " has no handler on the receiving node"));
      return;
    }
    counters.delivered++;
    try {
      handler.get().deliver(delivery(routed), message, responder);
    } catch (RuntimeException refusal) {
      // By the contract of DeliveryHandler, an exception fails only this request.
      responder.fail(Failure.of(Failure.Kind.REFUSED, text(refusal)));
    }
  }

  private Responder begin(RoutedMessage routed) {
    if (routed.kind == Kind.ROUTE) {
      replies.passed(name(routed));
      return NO_CALLER;
    }
    replies.begin(
        name(routed), new ReplyCache.Running(routed.key(), routed.origin, routed.request));
    return new OriginResponder(routed, true);
  }

  /** Whether a request was already delivered here. */
  boolean knows(RoutedMessage routed) {
    return replies.state(name(routed)) != ReplyCache.State.NEW;
  }

  /** Whether a message is a duplicate. For a request, resends the reply or an InProgress. */
  boolean isRepeated(RoutedMessage routed) {
    ReplyCache.MessageKey name = name(routed);
    ReplyCache.State state = replies.state(name);
    if (state == ReplyCache.State.NEW) {
      return false;
    }
    if (routed.kind != Kind.ROUTE) {
      if (state == ReplyCache.State.ANSWERED) {
        counters.repliesFromCache++;
        send(routed, replies.answer(name));
      } else if (state == ReplyCache.State.FORGOTTEN) {
        send(
            routed,
            Result.failed(
                Failure.Kind.OUTCOME_UNKNOWN,
                "the request was handled, but its response is no longer cached"));
      } else if (routed.kind == Kind.ASK) {
        sendInProgress(routed.origin, routed.request);
      }
    }
    return true;
  }

  /** Reports running requests whose keys have moved, so that no origin retries at the new owner. */
  @Override
  public void leafSetChanged(LeafSet before, LeafSet after) {
    for (ReplyCache.Running request : replies.inFlight()) {
      if (!node.ring.owns(request.key())) {
        sendInProgress(request.origin(), request.request());
      }
    }
  }

  private void sendInProgress(Peer origin, long request) {
    if (origin.id().equals(self.id())) {
      pending.inProgress(request, self);
    } else {
      node.world.send(origin, new InProgress(request));
    }
  }

  /** Fails a request in transit; it counts as never handled. */
  void refuse(RoutedMessage routed, Failure.Kind kind, String text) {
    if (routed.kind != Kind.ROUTE) {
      send(routed, Result.failed(kind, brief(text)));
    }
  }

  static Delivery delivery(RoutedMessage routed) {
    return new Delivery(routed.key(), routed.origin, routed.hops);
  }

  static String text(RuntimeException exception) {
    String message = exception.getMessage();
    return brief(message == null ? exception.getClass().getSimpleName() : message);
  }

  private static String brief(String text) {
    return text.length() <= MAX_FAILURE_TEXT ? text : text.substring(0, MAX_FAILURE_TEXT);
  }

  private static ReplyCache.MessageKey name(RoutedMessage routed) {
    return new ReplyCache.MessageKey(routed.origin.id(), routed.request);
  }

  /** Needs no timer: if the reply is lost, the origin retries. */
  private void send(RoutedMessage routed, Result<Bytes> answer) {
    if (routed.origin.id().equals(self.id())) {
      node.deferred.add(() -> pending.answered(routed.request, answer));
      return;
    }
    long acked = settled(routed);
    long request = routed.request;
    if (answer instanceof Result.Failed<Bytes> failed) {
      Failure failure = failed.failure();
      node.world.send(
          routed.origin, new Refusal(request, acked, failure.kind(), failure.message()));
    } else if (answer instanceof Result.Ok<Bytes> body) {
      node.world.send(routed.origin, new Reply(request, acked, body.value()));
    }
  }

  private long settled(RoutedMessage routed) {
    boolean straight = routed.from.id().equals(routed.origin.id());
    return straight && acknowledgements.settle(routed.from, routed.sequence)
        ? routed.sequence
        : RoutedMessage.NO_HOP;
  }

  private final class OriginResponder implements Responder {
    private final RoutedMessage routed;
    private final boolean isRemembered;
    private boolean answered;

    OriginResponder(RoutedMessage routed, boolean isRemembered) {
      this.routed = routed;
      this.isRemembered = isRemembered;
    }

    @Override
    public void reply(Message message) {
      if (answered) {
        return;
      }
      Bytes body = Bytes.of(node.codec.encode(message));
      if (body.size() > maxBodyBytes) {
        answer(
            Result.failed(
                Failure.Kind.TOO_LARGE,
                "the response has " + body.size() + " bytes, more than " + maxBodyBytes));
      } else {
        answer(Result.ok(body));
      }
    }

    @Override
    public void fail(Failure failure) {
      if (!answered) {
        answer(Result.failed(failure.kind(), brief(failure.message())));
      }
    }

    private void answer(Result<Bytes> answer) {
      answered = true;
      if (isRemembered) {
        replies.answered(name(routed), answer);
      }
      send(routed, answer);
    }
  }
}
