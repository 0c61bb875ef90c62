package io.kringle.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.TestRing.Answers;
import io.kringle.routing.TestRing.Node;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.Acks;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests and their answers, without faults of the network. */
class AskTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final TestRing ring = TestRing.of(3);
  private final Node asker = ring.nodes.get(0);
  private final Node owner = ring.nodes.get(1);
  private final Id key = owner.peer.id();

  private Hop hop(long sequence, long request, String text) {
    byte[] body = asker.codec.encode(new Word(text));
    return new Hop(sequence, Kind.ASK, key, asker.peer, request, 1, Bytes.of(body));
  }

  @Test
  void theOwnerAnswersAndTheRequestOfOneHopCostsTwoMessages() {
    owner.echo();
    Answers answers = asker.ask(key, "hello");
    assertThat(answers.all).isEmpty();
    ring.run(SECOND);
    assertThat(answers.isOnly("hello")).isTrue();
    assertThat(owner.deliveries).containsExactly(new Delivery(key, asker.peer, 1));
    assertThat(ring.messages()).isEqualTo(2);
    assertThat(ring.sent(Hop.class)).isEqualTo(1);
    assertThat(ring.sent(Reply.class)).isEqualTo(1);
  }

  @Test
  @Tag("integration")
  void manyRequestsOfOneHopCostTwoMessagesEach() {
    owner.echo();
    List<Answers> answers = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      answers.add(asker.ask(key, "word " + i));
    }
    ring.run(SECOND);
    assertThat(answers).allSatisfy(each -> assertThat(each.only().isOk()).isTrue());
    assertThat(ring.messages()).isEqualTo(2_000);
  }

  @Test
  void aLateAnswerIsPrecededByOneAcknowledgement() {
    List<Responder> waiting = new ArrayList<>();
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> waiting.add(responder));
    Answers answers = asker.ask(key, "slow");
    ring.run(Duration.ofMillis(500));
    assertThat(ring.sent(Acks.class)).isEqualTo(1);
    waiting.get(0).reply(new Word("at last"));
    ring.run(SECOND);
    assertThat(answers.isOnly("at last")).isTrue();
    assertThat(ring.messages()).isEqualTo(3);
    assertThat(asker.ring.suspects()).isEmpty();
  }

  @Test
  void aLongPollNeedsNoAcknowledgementOnlyRightAfterAReplyOfItsPeer() {
    List<Responder> waiting = new ArrayList<>();
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> waiting.add(responder));
    AskOptions held = AskOptions.DEFAULT.asLongPoll();
    Runnable poll = () -> asker.router.ask(owner.peer, new Word("again"), held, result -> {});
    asker.router.ask(owner.peer, new Word("first"), held, result -> poll.run());
    ring.run(Duration.ofMillis(300));
    waiting.get(0).reply(new Word("nothing"));
    ring.run(Duration.ofMillis(300));
    assertThat(waiting).hasSize(2);
    assertThat(ring.sent(Acks.class)).isEqualTo(1);
    assertThat(asker.ring.suspects()).isEmpty();

    poll.run();
    ring.run(Duration.ofMillis(300));
    assertThat(ring.sent(Acks.class)).isEqualTo(2);
  }

  /** Asks the owner several times at once, and returns the results in the order of their ends. */
  private List<Result<Message>> askQueued(int count, List<Responder> waiting) {
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> waiting.add(responder));
    AskOptions once = new AskOptions(SECOND, SECOND).extendedByUpTo(SECOND.multipliedBy(2));
    List<Result<Message>> results = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      asker.router.ask(owner.peer, new Word("word " + i), once, results::add);
    }
    return results;
  }

  @Test
  void aRequestWaitsUpToItsExtensionWhileItsPeerAnswersEarlierOnes() {
    List<Responder> waiting = new ArrayList<>();
    List<Result<Message>> results = askQueued(5, waiting);
    for (int i = 0; i < 5; i++) {
      ring.run(Duration.ofMillis(700));
      waiting.get(i).reply(new Word("late"));
    }
    assertThat(results).extracting(Result::isOk).containsExactly(true, true, true, true, false);
    assertThat(waiting).hasSize(5);
  }

  @Test
  void aLostRequestIsNotExtendedByTheRepliesToMuchLaterOnes() {
    List<Responder> waiting = new ArrayList<>();
    List<Result<Message>> results = askQueued(1, waiting);
    for (int i = 1; i <= 4; i++) {
      asker.router.ask(owner.peer, new Word("later"), new AskOptions(SECOND, SECOND), any -> {});
      ring.run(Duration.ofMillis(700));
      waiting.get(i).reply(new Word("late"));
    }
    assertThat(results).extracting(Result::isOk).containsExactly(false);
  }

  @Test
  void aLostRequestIsNotExtendedByDuplicateRepliesToLaterOnes() {
    ring.simulation.network().duplicate(1);
    List<Responder> waiting = new ArrayList<>();
    List<Result<Message>> results = askQueued(1, waiting);
    for (int i = 1; i <= 6; i++) {
      asker.router.ask(owner.peer, new Word("later"), AskOptions.DEFAULT, any -> {});
      ring.run(Duration.ofMillis(200));
      waiting.get(i).reply(new Word("in time"));
    }
    assertThat(results).extracting(Result::isOk).containsExactly(false);
  }

  @Test
  void anExtendedRequestTimesOutOnceItsPeerFallsSilent() {
    List<Responder> waiting = new ArrayList<>();
    List<Result<Message>> results = askQueued(2, waiting);
    ring.run(Duration.ofMillis(700));
    waiting.get(0).reply(new Word("late"));
    ring.run(Duration.ofMillis(1_100));
    assertThat(results).extracting(Result::isOk).containsExactly(true, false);
  }

  @Test
  void acknowledgementsOfOneMomentTravelTogetherInBatches() {
    owner.echo();
    for (int i = 1; i <= Acknowledgements.BATCH + 50; i++) {
      byte[] body = asker.codec.encode(new Word("one way " + i));
      Bytes word = Bytes.of(body);
      owner.router.received(asker.peer, new Hop(i, Kind.ROUTE, key, asker.peer, i, 1, word));
    }
    ring.run(SECOND);
    assertThat(owner.words).hasSize(Acknowledgements.BATCH + 50);
    assertThat(ring.sent(Acks.class)).isEqualTo(2);
    assertThat(ring.messages()).isEqualTo(2);
  }

  @Test
  void requestToSelfIsAnsweredAsynchronouslyWithoutNetwork() {
    asker.echo();
    Answers byKey = asker.ask(asker.peer.id(), "by key");
    Answers byPeer = asker.ask(asker.peer, "by peer");
    assertThat(asker.words).isEmpty();
    assertThat(byKey.all).isEmpty();
    ring.run(Duration.ofNanos(1));
    assertThat(byKey.isOnly("by key")).isTrue();
    assertThat(byPeer.isOnly("by peer")).isTrue();
    assertThat(asker.deliveries).allMatch(delivery -> delivery.hops() == 0);
    assertThat(ring.messages()).isZero();
  }

  @Test
  void unansweredRequestTimesOutExactlyAtDeadline() {
    List<Delivery> seen = new ArrayList<>();
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> seen.add(delivery));
    Duration timeout = Duration.ofMillis(2_345);
    Answers answers = asker.ask(key, "anybody?", AskOptions.within(timeout));
    ring.run(Duration.ofSeconds(10));
    assertThat(answers.failure()).isEqualTo(Failure.Kind.TIMEOUT);
    assertThat(answers.at).isEqualTo(timeout.toNanos());
    assertThat(seen).hasSize(1);
    assertThat(ring.sent(Hop.class)).as("tried at 0, 1 and 2 s").isEqualTo(3);
    assertThat(asker.router.stats().inFlight()).isZero();
  }

  @Test
  void anAnswerThatComesAfterTheTimeoutIsIgnored() {
    List<Responder> waiting = new ArrayList<>();
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> waiting.add(responder));
    Answers answers = asker.ask(key, "anybody?", AskOptions.within(SECOND));
    ring.run(Duration.ofSeconds(2));
    waiting.get(0).reply(new Word("too late"));
    ring.run(SECOND);
    assertThat(answers.failure()).isEqualTo(Failure.Kind.TIMEOUT);
  }

  @Test
  void aDuplicateReplyReachesTheCallbackOnce() {
    ring.simulation.network().duplicate(1);
    owner.echo();
    Answers answers = asker.ask(key, "twice");
    ring.run(SECOND);
    assertThat(ring.sent(Reply.class)).isGreaterThan(1);
    assertThat(answers.isOnly("twice")).isTrue();
    assertThat(owner.words).containsExactly("twice");
  }

  @Test
  void aDuplicateRequestIsAnsweredFromTheReplyCache() {
    owner.echo();
    owner.router.received(asker.peer, hop(1, 77, "once"));
    owner.router.received(asker.peer, hop(2, 77, "once"));
    ring.run(SECOND);
    assertThat(owner.words).containsExactly("once");
    assertThat(ring.sent(Reply.class)).isEqualTo(2);
    assertThat(ring.sent(Acks.class)).isZero();
    assertThat(owner.router.stats().repliesFromCache()).isEqualTo(1);
  }

  @Test
  void duplicateOfSendOnceRequestIsAnsweredOnlyIfRoutedByKey() {
    Node peer = ring.nodes.get(2);
    List<Tally> seen = new ArrayList<>();
    peer.router.onDeliver(
        Tally.class,
        (delivery, tally, responder) -> {
          seen.add(tally);
          responder.reply(new Word("counted"));
        });
    Bytes body = Bytes.of(asker.codec.encode(new Tally(1)));
    for (int i = 1; i <= 2; i++) {
      Id there = peer.peer.id();
      peer.router.received(asker.peer, new Hop(i, Kind.DIRECT, there, asker.peer, 77, 1, body));
      peer.router.received(asker.peer, new Hop(10 + i, Kind.ASK, there, asker.peer, 78, 1, body));
    }
    ring.run(SECOND);
    assertThat(seen).as("once straight, and once by key").hasSize(2);
    assertThat(ring.sent(Reply.class)).isEqualTo(3);
    assertThat(peer.router.stats().repliesFromCache()).isEqualTo(1);
  }

  @Test
  void ignoresDuplicateOfRequestStillBeingHandled() {
    List<Responder> waiting = new ArrayList<>();
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> waiting.add(responder));
    owner.router.received(asker.peer, hop(1, 77, "once"));
    owner.router.received(asker.peer, hop(2, 77, "once"));
    ring.run(SECOND);
    assertThat(waiting).hasSize(1);
    assertThat(ring.sent(Reply.class)).isZero();
  }

  @Test
  void onlyFirstReplyOfHandlerIsSent() {
    owner.router.onDeliver(
        Word.class,
        (delivery, word, responder) -> {
          responder.reply(new Word("first"));
          responder.reply(new Word("second"));
          responder.fail(Failure.of(Failure.Kind.REFUSED, "third"));
          throw new IllegalStateException("fourth");
        });
    Answers answers = asker.ask(key, "which?");
    ring.run(SECOND);
    assertThat(answers.isOnly("first")).isTrue();
    assertThat(ring.messages()).isEqualTo(2);
  }

  @Test
  void failsWithNoServiceIfOwnerHasNoHandler() {
    Answers answers = asker.ask(key, "hello?");
    ring.run(SECOND);
    assertThat(answers.failure()).isEqualTo(Failure.Kind.NO_SERVICE);
  }

  @Test
  void unknownRequestTypeFailsWithNoServiceAndOwnerKeepsServing() {
    owner.echo();
    Answers answers = new Answers(ring.simulation);
    asker.router.ask(key, new Tally(1), AskOptions.DEFAULT, answers);
    ring.run(SECOND);
    assertThat(answers.only())
        .isEqualTo(
            Result.failed(
                Failure.Kind.NO_SERVICE, "message type 1001 has no handler on the receiving node"));
    Answers next = asker.ask(key, "still there?");
    ring.run(SECOND);
    assertThat(next.isOnly("still there?")).isTrue();
  }

  @Test
  void anAnswerOfAnUnknownTypeIsInvalid() {
    asker.router.onDeliver(
        Word.class, (delivery, word, responder) -> responder.reply(new Tally(1)));
    Answers answers = owner.ask(asker.peer.id(), "a number?");
    ring.run(SECOND);
    assertThat(answers.failure()).isEqualTo(Failure.Kind.INVALID);
  }

  @Test
  void refusesRequestWithUndecodableBody() {
    owner.echo();
    Bytes broken = Bytes.of(new byte[] {1});
    owner.router.received(asker.peer, new Hop(1, Kind.ASK, key, asker.peer, 1, 1, broken));
    ring.run(SECOND);
    assertThat(ring.sent(RoutingMessage.Refusal.class)).isEqualTo(1);
    assertThat(owner.words).isEmpty();
  }

  @Test
  void handlerExceptionFailsRequestWithExceptionMessage() {
    owner.router.onDeliver(
        Word.class,
        (delivery, word, responder) -> {
          throw new IllegalArgumentException("not this word");
        });
    Answers answers = asker.ask(key, "hello");
    ring.run(SECOND);
    assertThat(answers.only()).isEqualTo(Result.failed(Failure.Kind.REFUSED, "not this word"));
  }

  @Test
  void oversizedRequestFailsImmediatelyButAsynchronously() {
    owner.echo();
    int max = RouterConfig.DEFAULT.maxBodyBytes() - ReferenceCodec.HEADER_BYTES;
    Answers fits = asker.ask(key, "x".repeat(max));
    Answers tooLarge = asker.ask(key, "x".repeat(max + 1));
    asker.router.route(key, new Word("x".repeat(max + 1)));
    assertThat(tooLarge.all).isEmpty();
    ring.run(SECOND);
    assertThat(fits.only().isOk()).isTrue();
    assertThat(tooLarge.failure()).isEqualTo(Failure.Kind.TOO_LARGE);
    assertThat(tooLarge.at).isZero();
    assertThat(owner.words).hasSize(1);
    assertThat(asker.router.stats().lost()).as("the routed one").isEqualTo(1);
  }

  @Test
  void anAnswerThatIsTooLargeFails() {
    owner.router.onDeliver(
        Word.class,
        (delivery, word, responder) ->
            responder.reply(new Word("x".repeat(RouterConfig.DEFAULT.maxBodyBytes()))));
    Answers answers = asker.ask(key, "how much?");
    ring.run(SECOND);
    assertThat(answers.failure()).isEqualTo(Failure.Kind.TOO_LARGE);
  }

  @Test
  void requestsBeyondInFlightLimitFailAsOverloaded() {
    RouterConfig two = new RouterConfig(1_000, 2, RouterConfig.DEFAULT.replies());
    TestRing small = TestRing.of(3, two);
    Node from = small.nodes.get(0);
    Node to = small.nodes.get(1).echo();
    List<Answers> answers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      answers.add(from.ask(to.peer.id(), "word"));
    }
    assertThat(from.router.stats().inFlight()).isEqualTo(2);
    small.run(SECOND);
    assertThat(answers.get(0).isOnly("word")).isTrue();
    assertThat(answers.get(1).isOnly("word")).isTrue();
    assertThat(answers.get(2).failure()).isEqualTo(Failure.Kind.OVERLOADED);
    Answers next = from.ask(to.peer.id(), "word");
    small.run(SECOND);
    assertThat(next.isOnly("word")).isTrue();
  }

  @Test
  void directRequestReachesPeerThatIsNotActiveInRing() {
    owner.echo().ring.activate(false);
    Answers answers = asker.ask(owner.peer, "you there?");
    ring.run(SECOND);
    assertThat(answers.isOnly("you there?")).isTrue();
    assertThat(owner.deliveries).containsExactly(new Delivery(key, asker.peer, 1));
    assertThat(ring.messages()).isEqualTo(2);
  }

  @Test
  void aRequestToOnePeerFailsAtOnceWhenTheConnectionToItIsLost() {
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> {});
    Answers answers = asker.ask(owner.peer, "hello");
    ring.run(Duration.ofMillis(100));
    ring.kill(owner);
    ring.run(Duration.ofMillis(100));
    assertThat(answers.failure()).isEqualTo(Failure.Kind.UNAVAILABLE);
  }

  @Test
  void rejectsSecondHandlerOrHookForSameType() {
    owner.echo();
    assertThatThrownBy(owner::echo).isInstanceOf(IllegalStateException.class);
    owner.router.onForward(Word.class, (delivery, word, next) -> ForwardHook.Decision.CONTINUE);
    assertThatThrownBy(() ->
            owner.router.onForward(
                Word.class, (delivery, word, next) -> ForwardHook.Decision.CONTINUE))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void callbackCanSendAnotherRequest() {
    owner.echo();
    List<Result<io.kringle.ring.Message>> second = new ArrayList<>();
    asker.router.ask(
        key,
        new Word("one"),
        AskOptions.DEFAULT,
        first -> asker.router.ask(key, new Word("two"), AskOptions.DEFAULT, second::add));
    ring.run(SECOND);
    assertThat(second).containsExactly(Result.ok(new Word("two")));
  }

  @Test
  void ignoresUnrelatedRepliesAndAcknowledgements() {
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> {});
    Answers answers = asker.ask(key, "mine", AskOptions.within(SECOND));
    Peer stranger = ring.nodes.get(2).peer;
    asker.router.received(stranger, new Reply(-1, 0, Bytes.EMPTY));
    asker.router.received(stranger, new Acks(List.of(1L, 2L)));
    asker.router.checkInvariants();
    ring.run(Duration.ofSeconds(2));
    assertThat(answers.failure()).isEqualTo(Failure.Kind.TIMEOUT);
  }

  @Test
  void aClientCannotAnswerARequestThatWentToAnotherNode() {
    List<Responder> waiting = new ArrayList<>();
    owner.router.onDeliver(Word.class, (delivery, word, responder) -> waiting.add(responder));
    Answers answers = asker.ask(key, "question");
    ring.run(Duration.ofMillis(100));
    long request = ring.lastRequest;
    Bytes lie = Bytes.of(asker.codec.encode(new Word("lie")));

    asker.router.received(
        new Peer(Id.MAX, Endpoint.ofClient(Id.MAX), 1), new Reply(request, 0, lie));
    assertThat(answers.all).isEmpty();
    asker.router.received(owner.peer, new Reply(request, 0, lie));
    assertThat(answers.isOnly("lie")).isTrue();
  }
}
