package io.kringle.routing;

import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.routing.messages.RoutingMessage.Underway;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Delivers a message at its destination: calls the handler once, and sends the reply directly to
 * the origin.
 */
final class LocalDelivery {
  private static final int MAX_FAILURE_TEXT = 1_000;

  private static final Responder NO_CALLER =
      new Responder() {
        @Override
        public void reply(Message message) {}

        @Override
        public void fail(Failure failure) {}
      };

  private final World world;
  private final Id self;
  private final Codec codec;
  private final Upcalls upcalls;
  private final ReplyCache replies;
  private final ReplayWindow sentOnce = new ReplayWindow();
  private final Acknowledgements acknowledgements;
  private final RouterCounters counters;
  private final int maxBodyBytes;
  private final OwnAnswers ownAnswers;

  LocalDelivery(
      World world,
      Id self,
      Codec codec,
      RouterConfig config,
      Upcalls upcalls,
      Acknowledgements acknowledgements,
      RouterCounters counters,
      OwnAnswers ownAnswers) {
    this.world = world;
    this.self = self;
    this.codec = codec;
    this.upcalls = upcalls;
    this.replies = new ReplyCache(world, config.replies());
    this.acknowledgements = acknowledgements;
    this.counters = counters;
    this.maxBodyBytes = config.maxBodyBytes();
    this.ownAnswers = ownAnswers;
  }

  /** Receives the replies to requests that this node has sent to itself. */
  interface OwnAnswers {
    void answered(long request, Result<Bytes> answer);

    /** A local handler has the request, even if ownership of its key has moved. */
    void underway(long request);
  }

  /** Passes a message to its handler, unless it is a duplicate. */
  void deliver(RoutedMessage journey) {
    boolean isRemembered = journey.kind() != Kind.DIRECT || !upcalls.isSentOnce(journey);
    boolean isCopy =
        isRemembered
            ? isRepeated(journey)
            : !sentOnce.add(journey.origin().id(), journey.request());
    if (isCopy) {
      return;
    }
    Responder responder = isRemembered ? begin(journey) : new Asker(journey, false);
    Message message;
    try {
      message = upcalls.message(journey);
    } catch (MalformedMessageException malformed) {
      responder.fail(Failure.of(Failure.Kind.INVALID, text(malformed)));
      return;
    }
    Optional<DeliveryHandler<Message>> handler = upcalls.handlerOf(message);
    if (handler.isEmpty()) {
      responder.fail(
          Failure.of(
              Failure.Kind.NO_SERVICE,
              "message number " + Upcalls.number(journey.body()) + " has no handler here"));
      return;
    }
    counters.delivered++;
    call(handler.get(), journey, message, responder);
  }

  private Responder begin(RoutedMessage journey) {
    if (journey.kind() == Kind.ROUTE) {
      replies.passed(name(journey));
      return NO_CALLER;
    }
    replies.begin(
        name(journey), new ReplyCache.Busy(journey.key(), journey.origin(), journey.request()));
    return new Asker(journey, true);
  }

  private static void call(
      DeliveryHandler<Message> handler,
      RoutedMessage journey,
      Message message,
      Responder responder) {
    try {
      handler.deliver(delivery(journey), message, responder);
    } catch (RuntimeException refusal) {
      // By the contract of DeliveryHandler, an exception fails only this request.
      responder.fail(Failure.of(Failure.Kind.REFUSED, text(refusal)));
    }
  }

  /** Whether a request was already delivered here. */
  boolean knows(RoutedMessage journey) {
    return replies.state(name(journey)) != ReplyCache.State.NEW;
  }

  /**
   * Whether a message is a duplicate. If it is a request, resends the reply, or reports it as in
   * progress.
   */
  boolean isRepeated(RoutedMessage journey) {
    ReplyCache.Name name = name(journey);
    ReplyCache.State state = replies.state(name);
    if (state == ReplyCache.State.NEW) {
      return false;
    }
    if (journey.kind() != Kind.ROUTE) {
      if (state == ReplyCache.State.ANSWERED) {
        counters.repliesFromCache++;
        send(journey, replies.answer(name));
      } else if (state == ReplyCache.State.FORGOTTEN) {
        send(
            journey,
            Result.failed(
                Failure.Kind.OUTCOME_UNKNOWN,
                "the request was handled, but its response is no longer cached"));
      } else if (journey.kind() == Kind.ASK) {
        tellUnderway(journey.origin(), journey.request());
      }
    }
    return true;
  }

  /**
   * Reports requests as in progress if their keys have moved, so that their origins do not retry
   * them at the new owner.
   */
  void ownershipChanged(Predicate<Id> owned) {
    for (ReplyCache.Busy request : replies.inFlight()) {
      if (!owned.test(request.key())) {
        tellUnderway(request.origin(), request.request());
      }
    }
  }

  private void tellUnderway(Peer origin, long request) {
    if (origin.id().equals(self)) {
      ownAnswers.underway(request);
    } else {
      world.send(origin, new Underway(request));
    }
  }

  /** Fails a request in transit; it counts as never handled. */
  void refuse(RoutedMessage journey, Failure.Kind kind, String text) {
    if (journey.kind() != Kind.ROUTE) {
      send(journey, Result.failed(kind, brief(text)));
    }
  }

  static Delivery delivery(RoutedMessage journey) {
    return new Delivery(journey.key(), journey.origin(), journey.hops());
  }

  static String text(RuntimeException exception) {
    String message = exception.getMessage();
    return brief(message == null ? exception.getClass().getSimpleName() : message);
  }

  private static String brief(String text) {
    return text.length() <= MAX_FAILURE_TEXT ? text : text.substring(0, MAX_FAILURE_TEXT);
  }

  private static ReplyCache.Name name(RoutedMessage journey) {
    return new ReplyCache.Name(journey.origin().id(), journey.request());
  }

  /** Needs no timer: if the reply is lost, the origin retries. */
  private void send(RoutedMessage journey, Result<Bytes> answer) {
    if (journey.origin().id().equals(self)) {
      ownAnswers.answered(journey.request(), answer);
      return;
    }
    long acked = settled(journey);
    long request = journey.request();
    world.send(
        journey.origin(),
        answer.fold(
            body -> new Reply(request, acked, body),
            failure -> new Refusal(request, acked, failure.kind(), failure.message())));
  }

  private long settled(RoutedMessage journey) {
    boolean straight = journey.from().id().equals(journey.origin().id());
    return straight && acknowledgements.settle(journey.from(), journey.sequence())
        ? journey.sequence()
        : RoutedMessage.NO_HOP;
  }

  ReplyCache replies() {
    return replies;
  }

  private final class Asker implements Responder {
    private final RoutedMessage journey;
    private final boolean isRemembered;
    private boolean answered;

    Asker(RoutedMessage journey, boolean isRemembered) {
      this.journey = journey;
      this.isRemembered = isRemembered;
    }

    @Override
    public void reply(Message message) {
      if (answered) {
        return;
      }
      Bytes body = Bytes.of(codec.encode(message));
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
        replies.answered(name(journey), answer);
      }
      send(journey, answer);
    }
  }
}
