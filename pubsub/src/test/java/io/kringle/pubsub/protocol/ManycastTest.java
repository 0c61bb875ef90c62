package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.AnycastOptions;
import io.kringle.ManycastReplies;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.protocol.Cluster.Listener;
import io.kringle.pubsub.protocol.Cluster.Outcome;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Manycasts: the first so many that accept, never more, and never silently fewer. */
class ManycastTest {
  private static final AnycastOptions OPTIONS =
      AnycastOptions.DEFAULT.withTimeout(Duration.ofSeconds(10));

  private static void refuse(Listener listener) {
    listener.decision = decide -> decide.accept(Result.failed(Failure.Kind.REFUSED, "busy"));
  }

  private static int offers(List<Listener> listeners) {
    return listeners.stream().mapToInt(listener -> listener.offers.size()).sum();
  }

  /** On each of ten nodes one to three, and every third of all refuses. */
  private static List<Listener> many(Cluster cluster) {
    List<Listener> listeners = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      listeners.add(cluster.nodes.get(i * i % 10).subscribe(TOPIC));
      if (i % 3 == 0) {
        refuse(listeners.get(i));
      }
    }
    cluster.awaitConfirmed(listeners);
    return listeners;
  }

  @ParameterizedTest
  @EnumSource(AnycastOptions.Order.class)
  void exactlyRequestedNumberOfSubscribersAccept(AnycastOptions.Order order) {
    for (long seed = 1; seed <= TestSize.of(3, 10); seed++) {
      Cluster cluster = Cluster.fixed(seed, 12);
      List<Listener> listeners = many(cluster);
      for (int acceptors : new int[] {1, 2, 5, 13}) {
        int before = offers(listeners);
        Outcome<ManycastReplies> outcome =
            cluster.nodes.get(11).manycast(TOPIC, "x", acceptors, OPTIONS.withOrder(order));
        cluster.run(5);
        ManycastReplies took = outcome.value();
        assertThat(took.replies()).as(cluster + " " + took).hasSize(acceptors);
        assertThat(took.refused()).isEqualTo(offers(listeners) - before - acceptors);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(AnycastOptions.Order.class)
  void reportsExhaustionWhenTooFewSubscribersAccept(AnycastOptions.Order order) {
    Cluster cluster = Cluster.fixed(1, 12);
    List<Listener> listeners = many(cluster);
    Outcome<ManycastReplies> outcome =
        cluster.nodes.get(11).manycast(TOPIC, "x", 17, OPTIONS.withOrder(order));
    cluster.run(5);
    ManycastReplies took = outcome.value();
    assertThat(took.replies()).hasSize(13);
    assertThat(took.refused()).isEqualTo(7);
    assertThat(took.exhausted()).isTrue();
    assertThat(listeners).allMatch(listener -> listener.offers.size() == 1);
  }

  @Test
  void returnsNoRepliesWithoutSubscribers() {
    Cluster cluster = Cluster.fixed(2, 6);
    Outcome<ManycastReplies> outcome = cluster.nodes.get(0).manycast(TOPIC, "x", 2, OPTIONS);
    cluster.run(5);
    assertThat(outcome.value()).isEqualTo(new ManycastReplies(2, List.of(), 0, 0, true));
  }

  @Test
  void failsWhenTopicHasNoRoot() {
    Cluster cluster = Cluster.fixed(3, 6);
    cluster.ledgers.unsettled(true);
    Outcome<ManycastReplies> outcome = cluster.nodes.get(0).manycast(TOPIC, "x", 2, OPTIONS);
    cluster.run(OPTIONS.timeout().toSeconds() + 1.0);
    assertThat(outcome.result).isInstanceOf(Result.Failed.class);
  }

  @Test
  void silentSubscriberCountsAsUnknownAndIsNotReplaced() {
    Cluster cluster = Cluster.fixed(4, 6);
    List<Listener> listeners = cluster.subscribeAll();
    listeners.forEach(listener -> listener.decision = decide -> {});
    Outcome<ManycastReplies> outcome = cluster.nodes.get(0).manycast(TOPIC, "x", 2, OPTIONS);
    cluster.run(20);
    assertThat(outcome.value()).isEqualTo(new ManycastReplies(2, List.of(), 0, 2, false));
    assertThat(offers(listeners)).isEqualTo(2);
  }

  @Test
  void anImpossibleNumberOfAcceptorsIsRefused() {
    Cluster cluster = Cluster.fixed(5, 1);
    for (int acceptors : new int[] {0, 1_025}) {
      Outcome<ManycastReplies> outcome =
          cluster.nodes.get(0).manycast(TOPIC, "x", acceptors, OPTIONS);
      cluster.run(1);
      assertThat(Objects.requireNonNull(outcome.result).fold(ok -> null, Failure::kind))
          .isEqualTo(Failure.Kind.INVALID);
    }
  }

  @Test
  void neverExceedsRequestedAcceptorsOnFaultyNetwork() {
    for (long seed = 1; seed <= TestSize.of(3, 10); seed++) {
      Cluster cluster = Cluster.fixed(seed, 12);
      List<Listener> listeners = many(cluster);
      cluster.simulation.network().lose(0.05);
      cluster.simulation.network().duplicate(0.05);
      cluster.simulation.network().reorder(0.05);
      for (Listener listener : listeners) {
        listener.decision =
            decide -> {
              listener.texts.add(listener.offers.get(listener.offers.size() - 1));
              decide.accept(Result.ok(Bytes.utf8("done")));
            };
      }
      for (int i = 0; i < 40; i++) {
        String text = "work " + i;
        Outcome<ManycastReplies> outcome =
            cluster.nodes.get(i % 12).manycast(TOPIC, text, 4, OPTIONS);
        cluster.run(20);
        long handled =
            listeners.stream()
                .flatMap(listener -> listener.texts.stream())
                .filter(text::equals)
                .count();
        ManycastReplies took = outcome.value();
        assertThat(handled).as(cluster + " " + took).isLessThanOrEqualTo(4);
        assertThat(handled).isGreaterThanOrEqualTo(took.replies().size());
      }
    }
  }
}
