package io.kringle.node;

import static io.kringle.testkit.Await.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.MissedMessages;
import io.kringle.Retention;
import io.kringle.ServiceException;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.SubscribeOptions.WhenSlow;
import io.kringle.TopicSubscription;
import io.kringle.actors.KringleActors;
import io.kringle.actors.TopicDelivery;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An actor of an application that subscribes to topics, and serves and calls services. */
@Tag("long")
final class KringleActorsTest {
  private static final SubscribeOptions FEW =
      SubscribeOptions.DEFAULT.from(new Start.Oldest()).buffer(2, 1_000);
  private static final CallOptions PATIENT = CallOptions.timeout(Await.LIMIT);

  record Order(int items) {}

  record Quote(long cents) {}

  private record GetQuote(Order order, ActorRef<StatusReply<Quote>> replyTo) {}

  private final BlockingQueue<Object> told = new LinkedBlockingQueue<>();
  private final BlockingQueue<KringleActors<Object>> setups = new LinkedBlockingQueue<>();
  private Kringle node;
  private KringleService<Order, Quote> quotes;
  private ActorSystem<Object> actor;
  private KringleActors<Object> ring;

  /** The actor runs each {@code Runnable}, and records all other messages. */
  private Behavior<Object> recorder() {
    return Behaviors.setup(context -> {
      setups.add(KringleActors.of(node, context));
      return Behaviors.receiveMessage(message -> {
        if (message instanceof Runnable action) {
          action.run();
        } else {
          told.add(message);
        }
        return Behaviors.same();
      });
    });
  }

  @BeforeEach
  void start() throws InterruptedException {
    // One service may hold half of the requests.
    node = Kringle.builder().set("handlers.requests", 4).startAndWait();
    quotes = node.services().service("quotes", Order.class, Quote.class);
    actor =
        ActorSystem.create(
            Behaviors.supervise(recorder()).onFailure(SupervisorStrategy.restart()), "application");
    ring = Await.next(setups);
  }

  @AfterEach
  void stop() {
    terminate();
    node.close();
  }

  private void terminate() {
    actor.terminate();
    join(actor.getWhenTerminated());
  }

  private void publish(String topic, int count) {
    for (int i = 0; i < count; i++) {
      join(node.topics().topic(topic, Order.class).publish(new Order(7)));
    }
  }

  private TopicSubscription subscribe(String topic, SubscribeOptions options) {
    return join(ring.subscribe(topic, Order.class, options, delivery -> delivery));
  }

  private Runnable nextMessage(long sequence) throws InterruptedException {
    TopicDelivery.Message<?> message = (TopicDelivery.Message<?>) Await.next(told);
    assertThat(message.sequence()).isEqualTo(sequence);
    assertThat(message.value()).isEqualTo(new Order(7));
    return message.done();
  }

  private KringleFuture<Quote> quote() {
    return quotes.call("ada", new Order(3), PATIENT);
  }

  private ActorRef<StatusReply<Quote>> nextRequest() throws InterruptedException {
    GetQuote request = (GetQuote) Await.next(told);
    assertThat(request.order()).isEqualTo(new Order(3));
    return request.replyTo();
  }

  private static Kind failureOf(KringleFuture<?> call) {
    return catchThrowableOfType(KringleException.class, call::await).kind();
  }

  @Test
  void actorReceivesNoMoreMessagesUntilItAcknowledges() throws InterruptedException {
    publish("news", 5);
    TopicSubscription subscription = subscribe("news", FEW);
    Runnable first = nextMessage(1);
    Runnable second = nextMessage(2);
    publish("news", 1);
    assertThat(told).isEmpty();

    first.run();
    Runnable third = nextMessage(3);
    second.run();
    third.run();
    nextMessage(4).run();
    nextMessage(5).run();
    nextMessage(6);

    join(subscription.cancel());
    publish("news", 1);
    assertThat(told).isEmpty();
  }

  @Test
  void actorIsNotifiedOfMissedMessagesAndDisconnection() throws InterruptedException {
    subscribe("news", FEW.whenSlow(WhenSlow.DROP_OLDEST));
    publish("news", 10);
    Runnable first = nextMessage(1);
    Runnable second = nextMessage(2);
    first.run();
    second.run();
    assertThat(Await.next(told))
        .isEqualTo(new TopicDelivery.Missed<>(new MissedMessages("news", 3, 6)));
    nextMessage(9);
    nextMessage(10);

    subscribe("other", FEW.from(new Start.Now()).whenSlow(WhenSlow.DISCONNECT));
    publish("other", 5);
    nextMessage(1);
    nextMessage(2);
    KringleException reason = ((TopicDelivery.Ended<?>) Await.next(told)).reason();
    assertThat(reason.kind()).isEqualTo(Kind.OVERLOADED);
  }

  @Test
  void gapEndsASubscriptionThatDoesNotAllowGaps() throws InterruptedException {
    join(node.topics().setRetention("news", Retention.ofItems(1)));
    publish("news", 3);
    subscribe("news", FEW.from(new Start.After(0)));

    KringleException reason = ((TopicDelivery.Ended<?>) Await.next(told)).reason();
    assertThat(reason.kind()).isEqualTo(Kind.MISSED_MESSAGES);
  }

  @Test
  void messageOfAnotherTypeIsSkippedIfGapsAreAllowed() throws InterruptedException {
    subscribe("news", FEW.buffer(1, 1_000).allowGaps());
    join(node.topics().publish("news", "no order"));
    publish("news", 1);

    nextMessage(2);
  }

  @Test
  void terminationClosesSubscriptionsAndServicesAndFailsUnansweredCalls()
      throws InterruptedException {
    subscribe("news", FEW);
    assertThat(join(node.topics().describe("news"))).isPresent();
    ring.register(quotes, Await.LIMIT, GetQuote::new);
    KringleFuture<Quote> unanswered = quote();
    nextRequest();

    terminate();
    subscribe("late", FEW);

    assertThat(failureOf(unanswered)).isEqualTo(Kind.REFUSED);
    assertThat(failureOf(quote())).isEqualTo(Kind.NO_SERVICE);
    Await.await().until(() -> join(node.topics().describe("news")).isEmpty());
    Await.await().until(() -> join(node.topics().describe("late")).isEmpty());
  }

  @Test
  void restartedActorRegistersItsServiceAgain() throws InterruptedException {
    ring.register(quotes, Await.LIMIT, GetQuote::new);
    Runnable crash =
        () -> {
          throw new IllegalStateException("planned by the test");
        };
    actor.tell(crash);
    Await.next(setups).register(quotes, Await.LIMIT, GetQuote::new);

    KringleFuture<Quote> call = quote();
    nextRequest().tell(StatusReply.success(new Quote(750)));
    assertThat(call.await()).isEqualTo(new Quote(750));
  }

  @Test
  void callerReceivesTheResponseOrTheUnwrappedError() throws InterruptedException {
    ring.register(quotes, Await.LIMIT, GetQuote::new);

    ring.call(quotes, "ada", new Order(3), PATIENT, reply -> reply);
    nextRequest().tell(StatusReply.error(new ServiceException("sold-out")));
    assertThat(((StatusReply<?>) Await.next(told)).getError())
        .isInstanceOfSatisfying(
            ServiceException.class, error -> assertThat(error.code()).isEqualTo("sold-out"));

    ring.call(quotes, "ada", new Order(3), PATIENT, reply -> reply);
    nextRequest().tell(StatusReply.success(new Quote(750)));
    assertThat(Await.next(told)).isEqualTo(StatusReply.success(new Quote(750)));
  }

  @Test
  void requestsHoldTheirSlotsInTheMailboxAndTimeOutOnlyOnceTaken() {
    ring.register(quotes, Duration.ofMillis(1), GetQuote::new);
    CompletableFuture<Void> released = new CompletableFuture<>();
    Runnable busy = released::join;
    actor.tell(busy);
    KringleFuture<Quote> first = quote();
    KringleFuture<Quote> second = quote();
    try {
      assertThat(
              catchThrowableOfType(
                      KringleException.class, () -> first.await(Duration.ofMillis(100)))
                  .kind())
          .isEqualTo(Kind.TIMEOUT);
      assertThat(failureOf(quote())).isEqualTo(Kind.OVERLOADED);
    } finally {
      released.complete(null);
    }

    assertThat(failureOf(first)).isEqualTo(Kind.REFUSED);
    assertThat(failureOf(second)).isEqualTo(Kind.REFUSED);
  }
}
