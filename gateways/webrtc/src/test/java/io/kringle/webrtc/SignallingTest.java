package io.kringle.webrtc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.http.route.ProblemException;
import io.kringle.http.stream.EventQueue;
import io.kringle.testing.SimulatedRing;
import io.kringle.webrtc.SessionAddress.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Signalling between the nodes of a simulated ring. */
@Tag("long")
final class SignallingTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int QUEUE = 40;

  private final BrowserKey ann = new BrowserKey("ann");
  private final BrowserKey bob = new BrowserKey("bob");
  private final SimulatedRing<Signalling> ring =
      SimulatedRing.builder().nodes(3).seed(1).service(SignallingTest::start).start();

  private static Signalling create(Kringle node, int signalsPerSecond) {
    Duration timeout = Duration.ofSeconds(20);
    return new Signalling(
        node,
        new WebRtcConfig(
            true, List.of(), Optional.empty(), Optional.empty(), signalsPerSecond, timeout));
  }

  private static Signalling start(Kringle node) {
    Signalling signalling = create(node, 50);
    signalling.start();
    return signalling;
  }

  @AfterEach
  void stop() {
    ring.close();
  }

  private BrowserSession register(int node, BrowserKey key) {
    return register(ring.service(node), key);
  }

  private BrowserSession register(Signalling at, BrowserKey key) {
    BrowserSession session = at.open(new EventQueue(QUEUE));
    ring.get(at.register(key.prove(session.secret, session.challenge)), LIMIT);
    assertThat(events(session)).singleElement().asString().contains("registered", key.id());
    return session;
  }

  private static List<String> events(BrowserSession session) {
    return Stream.generate(session.events::poll)
        .takeWhile(Optional::isPresent)
        .map(event -> new String(event.orElseThrow().text().iterator().next(), UTF_8))
        .toList();
  }

  private static List<String> signals(BrowserSession session) {
    return events(session).stream()
        .filter(event -> event.startsWith("event: signal"))
        .map(event -> event.replaceAll("(?s).*\"data\":\"(.*)\".*", "$1"))
        .toList();
  }

  /** Sends from a session at node 0 to Bob. */
  private CompletionStage<Integer> send(BrowserSession from, String data) {
    return send(ring.service(0), from, data);
  }

  private CompletionStage<Integer> send(Signalling at, BrowserSession from, String data) {
    return at.send(new WebRtcJson.Outgoing(from.secret, bob.id(), data), Runnable::run)
        .handle((done, e) -> e == null ? 204 : ProblemException.of(e).response().status());
  }

  private int status(BrowserSession from, String data) {
    return ring.get(send(from, data), LIMIT);
  }

  @Test
  void concurrentSignalsArriveOnceAndInOrderOnAFaultyNetwork() {
    BrowserSession from = register(0, ann);
    BrowserSession to = register(1, bob);
    ring.reorder(0.3);
    ring.duplicate(0.2);
    ring.lose(0.03);
    List<String> sent =
        IntStream.range(0, SignalOutbox.MAX_PENDING).mapToObj(String::valueOf).toList();
    List<CompletionStage<Integer>> results = sent.stream().map(data -> send(from, data)).toList();

    assertThat(status(from, "one too many")).isEqualTo(429);
    assertThat(results).map(result -> ring.get(result, LIMIT)).containsOnly(204);
    assertThat(signals(to)).isEqualTo(sent);
  }

  @Test
  void theQueueOfAReceiverIsLimited() {
    BrowserSession from = register(0, ann);
    BrowserSession to = register(0, bob);
    assertThat(IntStream.range(0, QUEUE).map(each -> status(from, "x"))).containsOnly(204);
    assertThat(status(from, "full")).isEqualTo(429);
    assertThat(signals(to)).hasSize(QUEUE);

    assertThat(status(from, "drained")).isEqualTo(204);
  }

  @Test
  void aSenderGetsABurstOfTwoSecondsAndThenItsRate() {
    Signalling limited = create(ring.node(0), 2);
    BrowserSession from = register(limited, ann);
    register(1, bob);
    // Each burst is sent at one instant, so that the latency of a delivery earns no credit.
    IntFunction<List<Integer>> burst =
        size ->
            Stream.generate(() -> send(limited, from, "x")).limit(size).toList().stream()
                .map(result -> ring.get(result, LIMIT))
                .toList();

    Duration begin = ring.now();
    assertThat(burst.apply(5)).containsExactly(204, 204, 204, 204, 429);
    ring.run(begin.plusMillis(900).minus(ring.now()));
    assertThat(burst.apply(3)).containsExactly(204, 204, 429);
  }

  @Test
  void aRegistrationLastsAsLongAsItsSessionAndAChallengeExpires() {
    BrowserSession from = register(0, ann);
    assertThat(status(from, "unknown")).isEqualTo(404);
    BrowserSession to = register(1, bob);
    BrowserSession silent = ring.service(0).open(new EventQueue(QUEUE));
    assertThat(status(silent, "unregistered")).isEqualTo(409);

    ring.run(SessionDirectory.LIFETIME.multipliedBy(2));
    assertThat(status(silent, "expired")).isEqualTo(410);
    assertThat(silent.events.isOver()).isTrue();
    assertThat(status(from, "renewed")).isEqualTo(204);

    ring.service(1).close(to);
    ring.run(Duration.ofSeconds(1));
    assertThat(status(from, "departed")).isEqualTo(404);
  }

  @Test
  void aPeerWhoseNodeCrashedIsUnavailableUntilItsRecordExpires() {
    BrowserSession from = register(0, ann);
    register(1, bob);
    ring.crash(1);
    ring.run(Duration.ofSeconds(15));
    assertThat(status(from, "moving")).isEqualTo(503);
    ring.run(SessionDirectory.LIFETIME);
    assertThat(status(from, "gone")).isEqualTo(404);
  }

  @Test
  void aNewRegistrationSupersedesTheOldOne() {
    BrowserSession from = register(0, ann);
    BrowserSession old = register(1, bob);
    BrowserSession current = register(2, bob);
    ring.run(Duration.ofSeconds(1));

    assertThat(status(from, "hello")).isEqualTo(204);
    assertThat(signals(current)).containsExactly("hello");
    assertThat(events(old)).singleElement().asString().startsWith("event: superseded");
    assertThat(old.events.isOver()).isTrue();
  }

  @Test
  void aSessionWithAFullQueueStillLearnsThatItIsSuperseded() {
    BrowserSession from = register(0, ann);
    BrowserSession old = register(1, bob);
    assertThat(IntStream.range(0, QUEUE).map(each -> status(from, "x"))).containsOnly(204);
    register(2, bob);
    ring.run(Duration.ofSeconds(1));

    assertThat(events(old)).hasSize(QUEUE + 1).last().asString().startsWith("event: superseded");
  }

  @Test
  void supersededSessionIsDetectedOnRenewalIfNoticeWasLost() {
    BrowserSession old = register(1, bob);
    SessionAddress successor = SessionAddress.random(ring.node(2).id());
    SessionDirectory directory = new SessionDirectory(ring.node(2).store());
    ring.get(directory.claim(bob.id(), successor), LIMIT);
    ring.run(Duration.ofSeconds(25));

    assertThat(events(old)).singleElement().asString().startsWith("event: superseded");
    assertThat(ring.get(directory.find(bob.id()), LIMIT)).contains(successor);
  }

  private String call(byte[] request) {
    return new String(
        ring.get(
            ring.node(0).services().askId(ring.node(1).id(), Signalling.SERVICE, request, LIMIT),
            LIMIT),
        UTF_8);
  }

  private static Delivery delivery(long sequence, String data) {
    return new Delivery("sender", sequence, Optional.of(new WebRtcJson.Signal("someone", data)));
  }

  @Test
  void forgedReplayedAndOvertakenDeliveriesAreDropped() {
    BrowserSession to = register(1, bob);
    SessionAddress guessed =
        new SessionAddress(to.address.node(), to.address.mailbox(), SessionAddress.randomText());
    byte[] genuine = to.address.encrypt(delivery(2, "genuine"));

    assertThat(new String(genuine, UTF_8)).doesNotContain("genuine");
    assertThat(call(guessed.encrypt(delivery(9, "forged")))).isEqualTo("ABSENT");
    assertThat(call((to.address.mailbox() + "twelve bytes").getBytes(UTF_8))).isEqualTo("ABSENT");
    assertThat(call(new byte[0])).isEqualTo("ABSENT");
    assertThat(call(genuine)).isEqualTo("QUEUED");
    assertThat(call(genuine)).isEqualTo("LATE");
    assertThat(call(to.address.encrypt(delivery(1, "overtaken")))).isEqualTo("LATE");
    assertThat(signals(to)).containsExactly("genuine");
  }
}
