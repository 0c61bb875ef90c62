package io.kringle.replication.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArcWalkTest {
  private static final Failure DOWN = Failure.of(Failure.Kind.UNAVAILABLE, "down");

  private final List<Visit> running = new ArrayList<>();
  private final List<Result<List<ArcWalk.Piece<Arc>>>> results = new ArrayList<>();

  private record Visit(Arc rest, Consumer<Result<ArcWalk.Piece<Arc>>> done) {
    void answer(Arc arc) {
      done.accept(Result.ok(new ArcWalk.Piece<>(arc, arc)));
    }
  }

  private static Id id(int sixteenBits) {
    return Id.fromWords((long) sixteenBits << 48, 0, 0);
  }

  private static Arc arc(int from, int to) {
    return new Arc(id(from), id(to));
  }

  /** Returns the arc of an id, in a ring whose arcs begin at these borders. */
  private static Arc arcAt(NavigableSet<Id> borders, Id id) {
    return new Arc(
        Optional.ofNullable(borders.floor(id)).orElse(borders.last()),
        Optional.ofNullable(borders.higher(id)).orElse(borders.first()));
  }

  private static NavigableSet<Id> randomBorders(SplittableRandom random) {
    return random
        .ints(1 + random.nextInt(random.nextBoolean() ? 3 : 100), 0, 256)
        .mapToObj(n -> id(n << 8))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void begin(Function<Id, Optional<Arc>> known, Arc... ranges) {
    new ArcWalk<Arc>(known, (rest, done) -> running.add(new Visit(rest, done)), results::add)
        .begin(List.of(ranges));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void visitsEachIdOnceWhileArcsSplitAndMerge(boolean knowsOldArcs) {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      NavigableSet<Id> old = randomBorders(random);
      results.clear();
      begin(id -> Optional.of(arcAt(old, id)).filter(arc -> knowsOldArcs), Arc.CIRCLE);
      while (!running.isEmpty()) {
        assertThat(results).as("seed %d", seed).isEmpty();
        assertThat(running).hasSizeLessThanOrEqualTo(ArcWalk.MAX_CONCURRENCY);
        Visit visit = running.remove(random.nextInt(running.size()));
        visit.answer(arcAt(randomBorders(random), visit.rest().from()));
      }

      assertThat(results).as("seed %d", seed).hasSize(1);
      List<ArcWalk.Piece<Arc>> pieces = results.get(0).fold(all -> all, failure -> List.of());
      assertThat(pieces).as("seed %d", seed).isNotEmpty();
      Id next = Id.ZERO;
      for (ArcWalk.Piece<Arc> piece : pieces) {
        assertThat(piece.range().from()).as("seed %d", seed).isEqualTo(next);
        assertThat(piece.value().covers(piece.range())).as("seed %d", seed).isTrue();
        next = piece.range().to();
      }
      assertThat(next).as("seed %d", seed).isEqualTo(Id.ZERO);
    }
  }

  @Test
  void knownArcsAreVisitedConcurrently() {
    NavigableSet<Id> borders = new TreeSet<>(List.of(id(10), id(20)));

    begin(id -> Optional.of(arcAt(borders, id)), Arc.CIRCLE);

    assertThat(running)
        .extracting(Visit::rest)
        .containsExactly(arc(0, 10), arc(10, 20), arc(20, 0));
  }

  @Test
  void aFailureIsReportedOnceTheOtherRangesAreWalked() {
    begin(id -> Optional.empty(), arc(0, 10), arc(10, 30));

    running.remove(0).done().accept(Result.failed(DOWN));
    running.remove(0).answer(arc(10, 20));
    assertThat(results).isEmpty();
    running.remove(0).answer(arc(20, 40));

    assertThat(running).isEmpty();
    assertThat(results).containsExactly(Result.failed(DOWN));
  }

  @Test
  void anAnswerForAnotherArcFailsTheWalkInsteadOfSkippingIds() {
    begin(id -> Optional.empty(), arc(20, 40));

    running.remove(0).answer(arc(0, 10));

    assertThat(running).isEmpty();
    assertThat(results).singleElement().matches(result -> !result.isOk());
  }
}
