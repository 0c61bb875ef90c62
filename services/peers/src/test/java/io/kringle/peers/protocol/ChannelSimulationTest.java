package io.kringle.peers.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringlePeers;
import io.kringle.common.Bytes;
import io.kringle.common.Failure.Kind;
import io.kringle.common.Result;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.peers.messages.ChannelMessage.Outcome;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ChannelSimulationTest {
  private static final OutgoingChannel.Sender SENDER =
      new OutgoingChannel.Sender(
          () -> false, (code, body) -> Result.failed(Kind.SERVICE_ERROR, code));
  private static final Peer B = ModelNetwork.peer("b");
  private static final int MESSAGES = 400;
  private static final Bytes LARGE = Bytes.of(new byte[KringlePeers.MAX_MESSAGE_BYTES]);

  private ModelNetwork network = new ModelNetwork(1);
  private final List<Integer> handled = new ArrayList<>();
  private final Map<Integer, String> outcomes = new TreeMap<>();

  private final PayloadHandler echo =
      sender ->
          (request, payload, done) -> {
            handled.add(Integer.valueOf(payload.toUtf8()));
            network.schedule(
                request ? network.random.nextInt(5) : 5, () -> done.accept(Outcome.OK, payload));
          };

  private Result<OutgoingChannel> tryConnect(ModelNetwork.Node from) {
    List<Result<OutgoingChannel>> result = new ArrayList<>();
    from.layer.connect(B.id(), result::add);
    network.run(10_500);
    assertThat(result).hasSize(1);
    return result.get(0);
  }

  private OutgoingChannel connect(ModelNetwork.Node from) {
    return ((Result.Ok<OutgoingChannel>) tryConnect(from)).value();
  }

  private static String describe(Result<?> result) {
    return result.fold(value -> "OK", failure -> failure.kind().name());
  }

  private void stream(long seed, boolean restart) {
    network = new ModelNetwork(seed);
    handled.clear();
    outcomes.clear();
    network.start("b", echo);
    network.faults = network.random.nextDouble(0.15);
    OutgoingChannel channel = connect(network.start("a", echo));
    int restartAt = restart ? network.random.nextInt(MESSAGES) : -1;
    for (int i = 0; i < MESSAGES; i++) {
      int number = i;
      Bytes payload = Bytes.utf8(Integer.toString(i));
      Consumer<Result<Bytes>> done =
          result -> {
            assertThat(result.fold(payload::equals, failure -> true)).isTrue();
            assertThat(outcomes.put(number, describe(result))).isNull();
          };
      if (network.random.nextBoolean()) {
        channel.send(payload, SENDER, done);
      } else {
        channel.request(payload, Duration.ofHours(1), SENDER, done);
      }
      if (i == restartAt) {
        network.start("b", echo);
      }
      if (network.random.nextInt(40) == 0) {
        network.partitioned = !network.partitioned;
        network.run(network.random.nextInt(5_000));
      }
      network.run(network.random.nextInt(10));
    }
    network.partitioned = false;
    channel.close();
    network.run(300_000);
    assertThat(outcomes).as("seed %d", seed).hasSize(MESSAGES);
    assertThat(handled).as("seed %d", seed).isEqualTo(range(handled.size()));
  }

  private static List<Integer> range(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @Test
  @Tag("integration")
  void lossAndPartitionsLoseDuplicateAndReorderNothing() {
    for (long seed = 1; seed <= 25; seed++) {
      stream(seed, false);
      assertThat(outcomes.values()).as("seed %d", seed).containsOnly("OK");
      assertThat(handled).hasSize(MESSAGES);
    }
  }

  @Test
  void aRestartIsReportedAndRepeatsNothing() {
    for (long seed = 1; seed <= 25; seed++) {
      stream(seed, true);
      outcomes.forEach((number, outcome) ->
          assertThat(outcome)
              .isIn("OUTCOME_UNKNOWN", number < handled.size() ? "OK" : "UNAVAILABLE"));
      assertThat(outcomes.get(MESSAGES - 1)).isNotEqualTo("OK");
    }
  }

  @Test
  void aRequestAndAResponseThatEachTakeLongerThanTheChannelTimeoutAreSentOnce() {
    network.largeMillis = 150_000;
    network.start(
        "b",
        sender ->
            (request, payload, done) -> network.schedule(5, () -> done.accept(Outcome.OK, LARGE)));
    OutgoingChannel channel = connect(network.start("a", echo));

    channel.request(
        LARGE, Duration.ofHours(1), SENDER, result -> outcomes.put(0, describe(result)));
    network.run(310_000);

    assertThat(outcomes.values()).containsExactly("OK");
    assertThat(network.sent).filteredOn(ChannelMessage.Data.class::isInstance).hasSize(1);
    assertThat(network.sent).filteredOn(ChannelMessage.Handled.class::isInstance).hasSize(1);
  }

  /** Connects to a peer that handles 100 payloads per second. */
  private OutgoingChannel connectToSlowPeer() {
    network.start(
        "b",
        sender ->
            (request, payload, done) -> {
              handled.add(Integer.valueOf(payload.toUtf8()));
              network.schedule(10, () -> done.accept(Outcome.OK, payload));
            });
    return connect(network.start("a", echo));
  }

  @Test
  void aPayloadThatIsCancelledOrTimesOutWhileItWaitsIsNotSent() {
    OutgoingChannel channel = connectToSlowPeer();
    for (int i = 0; i < ChannelMessage.WINDOW; i++) {
      channel.send(Bytes.utf8("0"), SENDER, result -> {});
    }
    channel.send(
        Bytes.utf8("1"),
        new OutgoingChannel.Sender(() -> true, SENDER.onError()),
        result -> outcomes.put(1, describe(result)));
    channel.request(
        Bytes.utf8("2"), Duration.ofMillis(1), SENDER, result -> outcomes.put(2, describe(result)));
    channel.send(Bytes.utf8("3"), SENDER, result -> outcomes.put(3, describe(result)));

    network.run(10_000);

    assertThat(outcomes.values()).containsExactly("CLOSED", "TIMEOUT", "OK");
    assertThat(handled).containsOnly(0, 3);
  }

  @Test
  void tenTimesTheCapacityOfAPeerKeepsItsGoodput() {
    OutgoingChannel channel = connectToSlowPeer();
    List<String> results = new ArrayList<>();
    for (int millis = 0; millis < 8_000; millis++) {
      if (millis == 5_000) {
        results.clear();
      }
      channel.request(
          Bytes.utf8("0"), Duration.ofSeconds(1), SENDER, end -> results.add(describe(end)));
      network.run(1);
    }

    assertThat(results).containsOnly("OK", "OVERLOADED");
    assertThat(results).filteredOn("OK"::equals).hasSizeGreaterThan(270);
  }

  @Test
  void anOfflineNodeFailsConnectAndASilentOneFailsTheChannel() {
    ModelNetwork.Node a = network.start("a", echo);
    assertThat(describe(tryConnect(a))).isEqualTo("UNAVAILABLE");

    ModelNetwork.Node b = network.start("b", echo);
    OutgoingChannel channel = connect(a);
    List<String> results = new ArrayList<>();
    network.partitioned = true;
    channel.send(Bytes.EMPTY, SENDER, result -> results.add(describe(result)));
    channel.request(
        Bytes.EMPTY, Duration.ofSeconds(1), SENDER, result -> results.add(describe(result)));
    network.run(61_000);

    assertThat(results).containsExactly("TIMEOUT", "OUTCOME_UNKNOWN");
    assertThat(gauge(b, "channels.incoming")).isZero();
  }

  @Test
  void aBlockedHandlerStopsTheSenderWithoutRetransmissionsOrFailure() {
    network.start("b", sender -> (request, payload, done) -> {});
    OutgoingChannel channel = connect(network.start("a", echo));
    List<String> results = new ArrayList<>();
    for (int i = 0; i < 19; i++) {
      channel.send(LARGE, SENDER, result -> results.add(describe(result)));
    }
    network.run(120_000);

    assertThat(results).containsExactly(Kind.OVERLOADED.name());
    assertThat(network.sent).filteredOn(ChannelMessage.Data.class::isInstance).hasSize(3);
  }

  @Test
  void messagesReachTheInboxWithoutWaitingForOutcomesButRequestsWait() {
    network.start(
        "b", sender -> (request, payload, done) -> handled.add(Integer.valueOf(payload.toUtf8())));
    OutgoingChannel channel = connect(network.start("a", echo));
    for (int i = 0; i < 100; i++) {
      channel.send(Bytes.utf8(Integer.toString(i)), SENDER, result -> {});
    }
    channel.request(Bytes.utf8("100"), Duration.ofHours(1), SENDER, result -> {});
    channel.send(Bytes.utf8("101"), SENDER, result -> {});
    network.run(1_000);

    assertThat(handled).isEqualTo(range(100));
  }

  @Test
  void aClosedChannelCancelsItsInboxAndCountsUntilTheInboxIsEmpty() {
    List<Runnable> pending = new ArrayList<>();
    List<Runnable> skipped = new ArrayList<>();
    PayloadHandler.Inbox inbox =
        new PayloadHandler.Inbox() {
          @Override
          public void submit(boolean request, Bytes payload, BiConsumer<Outcome, Bytes> done) {
            pending.add(() -> done.accept(Outcome.NO_HANDLER, Bytes.EMPTY));
          }

          @Override
          public void cancel() {
            skipped.addAll(pending);
            pending.clear();
          }
        };
    ModelNetwork.Node b = network.start("b", sender -> inbox);
    OutgoingChannel channel = connect(network.start("a", echo));
    channel.send(LARGE, SENDER, result -> {});
    channel.send(LARGE, SENDER, result -> {});
    network.run(100);
    network.partitioned = true;
    network.run(61_000);

    assertThat(skipped).hasSize(2);
    skipped.get(0).run();
    assertThat(gauge(b, "channels.incoming")).isOne();
    skipped.get(1).run();
    assertThat(gauge(b, "channels.incoming")).isZero();
    assertThat(gauge(b, "buffered.bytes")).isZero();
  }

  @Test
  void aHostileSenderGetsOnlyItsShareOfChannelsAndMemory() {
    ModelNetwork.Node b =
        network.start(
            "b",
            sender ->
                (request, payload, done) ->
                    network.schedule(
                        1, () -> done.accept(Outcome.OK, request ? LARGE : Bytes.EMPTY)));
    Peer hostile = ModelNetwork.peer("hostile");
    LongStream.range(0, 1000).forEach(n -> b.layer.received(hostile, new ChannelMessage.Open(n)));
    for (Object message : List.copyOf(network.sent)) {
      if (message instanceof ChannelMessage.Opened open) {
        for (int n = 1; n <= 300; n++) {
          Bytes payload = n < 4 ? Bytes.EMPTY : LARGE;
          b.layer.received(
              hostile, new ChannelMessage.Data(open.channel(), open.token(), n, 0, true, payload));
        }
      }
    }
    network.run(100);

    assertThat(gauge(b, "channels.incoming")).isEqualTo(IncomingChannels.MAX_PER_PEER);
    assertThat(gauge(b, "buffered.bytes")).isBetween(4e6, 10e6);
    List<String> results = new ArrayList<>();
    OutgoingChannel honest = connect(network.start("a", echo));
    for (int i = 0; i < 10; i++) {
      honest.request(LARGE, Duration.ofSeconds(5), SENDER, result -> results.add(describe(result)));
    }
    network.run(6_000);
    assertThat(results).hasSize(10).containsOnly("OK");
  }

  @Test
  void aFrequentPeerIsRememberedUntilPinnedOnesNeedItsPlace() {
    network.start("b", echo);
    ModelNetwork.Node a = network.start("a", echo);
    OutgoingChannel channel = connect(a);
    for (int i = 0; i < PeerDialer.FREQUENT; i++) {
      assertThat(a.layer.list()).isEmpty();
      channel.send(Bytes.utf8("1"), SENDER, result -> {});
      network.run(100);
    }
    assertThat(a.layer.list()).singleElement().matches(peer -> peer.remembered());

    List<String> pins =
        List.of("c", "d", "e").stream()
            .map(name -> describe(a.layer.remember(ModelNetwork.peer(name).id())))
            .toList();
    assertThat(pins).containsExactly("OK", "OK", "OVERLOADED");
    assertThat(a.layer.forget(B.id())).isFalse();
  }

  private static double gauge(ModelNetwork.Node node, String name) {
    MetricsSnapshot metrics = new MetricsSnapshot();
    node.layer.metrics(metrics);
    return metrics.gauges().getOrDefault("kringle.peers." + name, Double.NaN);
  }
}
