package io.kringle.replication.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.ring.Arc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ShardsTest {
  private static final CollectionKind KIND = new CollectionKind(200);
  private final Shards shards = new Shards(KIND, 16);

  /** Returns the shards that a walk asks, if each answers up to the shard that a function gives. */
  private List<Integer> asked(int first, int last, IntUnaryOperator answer) {
    List<Integer> asked = new ArrayList<>();
    Queue<Runnable> responses = new ArrayDeque<>();
    List<Result<Integer>> results = new ArrayList<>();
    shards
        .walk(
            first,
            last,
            (from, to) -> {
              assertThat(to).isEqualTo(last);
              asked.add(from);
              return done -> responses.add(() -> done.accept(Result.ok(answer.applyAsInt(from))));
            })
        .start(results::add);
    while (!responses.isEmpty()) {
      responses.remove().run();
    }

    assertThat(results).containsExactly(Result.ok(asked.size()));
    return asked;
  }

  @Test
  void eachShardLiesInThePartOfTheRingThatItCovers() {
    assertThat(shards.collections()).isSorted().allMatch(shards::contains);
    assertThat(shards.collections())
        .map(shards::at)
        .isEqualTo(IntStream.range(0, 16).boxed().toList());
    assertThat(shards.in(new Arc(shards.collection(14), shards.collection(1))))
        .containsExactly(0, 14, 15);
  }

  @Test
  void collectionsOfOtherNamesOrKindsAreNoShards() {
    assertThat(shards.contains(KIND.collection("other"))).isFalse();
    assertThat(shards.contains(new CollectionKind(201).collection(shards.collection(0)))).isFalse();
  }

  @Test
  void namesReachEveryShard() {
    assertThat(IntStream.range(0, 200).map(n -> shards.of("name-" + n)).distinct()).hasSize(16);
  }

  @Test
  void aWalkContinuesAfterTheLastShardOfEachResponse() {
    assertThat(asked(0, 15, first -> first + 5)).containsExactly(0, 6, 12);
    assertThat(asked(3, 9, first -> first + 2)).containsExactly(3, 6, 9);
    assertThat(asked(0, 15, first -> 15)).containsExactly(0);
  }

  @Test
  void aWalkEndsWhateverTheResponsesSay() {
    assertThat(asked(13, 15, first -> -1)).containsExactly(13, 14, 15);
    assertThat(asked(4, 6, first -> Integer.MAX_VALUE)).containsExactly(4);
  }

  @Test
  void theNumberOfShardsIsAPowerOfTwo() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Shards(KIND, 100));
  }
}
