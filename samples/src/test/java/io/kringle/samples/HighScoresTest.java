package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every high score is held by the owner of its game and by no other node. */
@Tag("long")
class HighScoresTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int GAMES = 40;

  private final Map<String, Integer> expected = new HashMap<>();

  @Test
  void joiningNodeReceivesInMemoryScores() {
    try (SimulatedRing<HighScores> ring =
        SimulatedRing.builder().nodes(2).service(HighScores::new).start()) {
      play(ring, 0, 100);

      int joining = ring.add();
      ring.get(ring.joined(joining), MINUTE);
      ring.await(() -> isInPlace(ring), MINUTE);

      assertThat(ring.service(joining).local()).isNotEmpty();
      assertThat(
              ring.get(
                  ring.node(0).store().map("high-scores", Integer.class).forEach(entry -> {}),
                  MINUTE))
          .isZero();
    }
  }

  @Test
  void scoresFollowTheirGamesThroughACrashAndAPartition() {
    SimulatedRing.builder()
        .nodes(5)
        .service(HighScores::new)
        .forSeeds(
            1,
            3,
            ring -> {
              expected.clear();
              play(ring, 0, 100);
              ring.run(Duration.ofSeconds(15));

              ring.crash(4);
              ring.await(() -> isInPlace(ring), MINUTE);

              ring.partition(List.of(0, 1), List.of(2, 3));
              ring.run(MINUTE);
              play(ring, 0, 300);
              play(ring, 3, 200);
              ring.heal();
              ring.await(() -> ring.isWhole() && isInPlace(ring), MINUTE.multipliedBy(2));

              assertThat(ring.get(ring.service(2).submit("game 7", 0), MINUTE)).isEqualTo(307);
            });
  }

  private void play(SimulatedRing<HighScores> ring, int node, int base) {
    for (int i = 0; i < GAMES; i++) {
      ring.get(ring.service(node).submit("game " + i, base + i), MINUTE);
      expected.merge("game " + i, base + i, Math::max);
    }
  }

  private boolean isInPlace(SimulatedRing<HighScores> ring) {
    List<Integer> up = IntStream.range(0, ring.size()).filter(ring::isUp).boxed().toList();
    return up.stream().mapToInt(node -> ring.service(node).local().size()).sum() == GAMES
        && up.stream().allMatch(node -> ring.service(node).local().equals(ownedBy(ring, node)));
  }

  private Map<String, Integer> ownedBy(SimulatedRing<HighScores> ring, int node) {
    return expected.entrySet().stream()
        .filter(score -> ring.node(node).ring().owns(score.getKey()))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
