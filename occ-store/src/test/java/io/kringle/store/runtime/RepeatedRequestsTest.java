package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CommitResult;
import io.kringle.Kringle;
import io.kringle.KringleStore;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.common.Deduplication;
import io.kringle.common.RequestKey;
import io.kringle.store.GatewayStore;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Copies of a request go through different nodes at once, while nodes crash and messages are lost.
 */
final class RepeatedRequestsTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int NODES = 4;
  private static final int REQUESTS = 24;

  private static RequestKey key(int request) {
    return RequestKey.of("request " + request, "", new byte[0]);
  }

  /** Sends each request twice, and then again until it has an answer. All answers must agree. */
  private static <T> List<T> sendAll(
      SimulatedRing<Kringle> ring, BiFunction<KringleStore, Integer, CompletionStage<T>> request) {
    List<T> answers = new ArrayList<>();
    ring.lose(0.02);
    for (int i = 0; i < REQUESTS; i++) {
      int number = i;
      IntFunction<CompletableFuture<T>> send =
          node ->
              request
                  .apply(
                      ring.node(node % NODES).feature(GatewayStore.class).once(key(number)), number)
                  .toCompletableFuture();
      List<CompletableFuture<T>> copies =
          new ArrayList<>(List.of(send.apply(i), send.apply(i + 1)));
      ring.run(Duration.ofMillis(i));
      if (i % 6 == 1) {
        ring.crash(i % NODES);
        ring.restart(i % NODES);
        ring.await(ring::isWhole, LIMIT);
      }
      do {
        copies.add(send.apply(i + 2));
        ring.await(copies.getLast()::isDone, LIMIT);
      } while (copies.getLast().isCompletedExceptionally());

      List<T> known =
          copies.stream()
              .filter(copy -> copy.isDone() && !copy.isCompletedExceptionally())
              .map(CompletableFuture::join)
              .distinct()
              .toList();
      assertThat(known).hasSize(1);
      answers.add(known.get(0));
    }
    return answers;
  }

  @Test
  void eachIncrementCountsOnce() {
    SimulatedRing.builder()
        .nodes(NODES)
        .forSeeds(
            1,
            3,
            ring ->
                assertThat(sendAll(ring, (store, number) -> store.increment("counter", 1)))
                    .isEqualTo(LongStream.rangeClosed(1, REQUESTS).boxed().toList()));
  }

  @Test
  void eachTransactionCommitsOnce() {
    List<StoreWrite> writes =
        Stream.of("a", "b", "c", "d").map(key -> StoreWrite.put(key, new byte[1])).toList();

    SimulatedRing.builder()
        .nodes(NODES)
        .forSeeds(
            1,
            3,
            ring -> {
              List<CommitResult> results =
                  sendAll(
                      ring,
                      (store, number) ->
                          store.commit(
                              number % 2 == 0
                                  ? Map.of()
                                  : Map.of("a", WriteCondition.version(number)),
                              writes,
                              List.of()));

              for (int i = 0; i < REQUESTS; i++) {
                assertThat(results.get(i).writes())
                    .map(WriteResult::version)
                    .containsExactlyElementsOf(Collections.nCopies(4, i + 1L));
              }
            });
  }

  @Test
  void aKeyOutlastsTwoMinutesAndIsThenForgotten() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      KringleStore store = ring.node(0).feature(GatewayStore.class).once(key(0));
      assertThat(ring.get(store.increment("counter", 1), LIMIT)).isEqualTo(1);

      ring.run(Deduplication.MIN_WINDOW);
      assertThat(ring.get(store.increment("counter", 1), LIMIT)).isEqualTo(1);

      ring.run(Duration.ofMinutes(25));
      assertThat(ring.get(store.increment("counter", 1), LIMIT)).isEqualTo(2);
    }
  }

  @Test
  void aRepeatedTransactionSparesARecordThatWasAbsentTheFirstTime() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      KringleStore store = ring.node(0).store();
      for (int i = 0; i < 12; i++) {
        String present = "present" + i;
        String absent = "absent" + i;
        KringleStore once = ring.node(1).feature(GatewayStore.class).once(key(i));
        List<StoreWrite> deletes = List.of(StoreWrite.delete(present), StoreWrite.delete(absent));
        ring.get(store.put(present, "old"), LIMIT);
        CommitResult first = ring.get(once.commit(Map.of(), deletes, List.of()), LIMIT);
        ring.get(store.put(absent, "new"), LIMIT);

        CommitResult again = ring.get(once.commit(Map.of(), deletes, List.of()), LIMIT);

        assertThat(ring.get(store.get(absent), LIMIT).isPresent()).isTrue();
        assertThat(first.writes()).map(WriteResult::written).containsExactly(true, false);
        assertThat(again.writes()).isEqualTo(first.writes());
      }
    }
  }
}
