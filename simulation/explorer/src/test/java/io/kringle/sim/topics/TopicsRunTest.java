package io.kringle.sim.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.Schemas;
import io.kringle.ring.wire.KryoCodec;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.seeds.SeedPlan;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topics under random faults, one seed each. */
class TopicsRunTest {
  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

  /** Seeds that were found before there was poison are the same runs without it. */
  static final Set<FaultKind> WITHOUT_POISON = EnumSet.complementOf(EnumSet.of(FaultKind.POISON));

  static TopicsPlan plan(long first, long last, Set<FaultKind> faults) {
    return plan(first, last, faults, Duration.ofSeconds(40));
  }

  private static TopicsPlan plan(long first, long last, Set<FaultKind> faults, Duration lasts) {
    return new TopicsPlan(new SeedPlan(first, last, 6, faults, lasts, 2), 8, 2, 200);
  }

  private static TopicsOutcome run(long seed) {
    return run(seed, plan(seed, seed, WITHOUT_POISON));
  }

  private static TopicsOutcome run(long seed, TopicsPlan plan) {
    return new TopicsRun(seed, plan, new KryoCodec(Schemas.all()), WorldFilter.NONE).run();
  }

  @Test
  void aLastingSubscriberGetsEachMessageOnceAndInOrder() {
    TopicsReport report = new ExploreTopics(plan(1, 20, ALL)).run(done -> {});
    assertThat(report.failures()).isEmpty();
    TopicsCounts counts = report.counts();
    assertThat(counts.published()).isGreaterThan(1_000);
    assertThat(counts.delivered()).isGreaterThan(4 * counts.published());
    assertThat(counts.anycasts()).isGreaterThan(300);
    assertThat(counts.noAcceptor()).isPositive();
    assertThat(counts.handled()).isGreaterThan(counts.published() / 4);
    assertThat(counts.handledAgain()).isPositive();
    assertThat(counts.deadLetters()).isGreaterThan(40);
    assertThat(report.deepest()).isGreaterThan(2);
    assertThat(report.maxChildren()).isGreaterThan(2);
    assertThat(report.deliveryMillis(50)).isPositive().isLessThan(report.deliveryMillis(99));
  }

  /** What each of them has found was mended; without what mended it, it fails. */
  @Tag("long")
  @ParameterizedTest(name = "seed {0}: {1}")
  @CsvSource({
    "79, an audit waited for minutes for an answer that was lost",
    "90, a group began anew when a dispatcher that was none any more had buried its place",
    "1697, a disk rotted under a newcomer that was the last to stay",
    "2715, a leader went on applying over what its disk had not taken",
    "4330, a leader went on applying over what its disk had not taken",
  })
  void aSeedThatHasFoundABugDoesSoNoMore(long seed, String bug) {
    assertThat(run(seed).violation()).as(bug).isEmpty();
  }

  /** The same, found with all kinds of faults. */
  @Tag("long")
  @ParameterizedTest(name = "seed {0}: {1}")
  @CsvSource({
    "496, a node refused a message and then published a copy of the same request",
    "1741, a learner waited for an answer about its disk from voters that had left for good",
    "2294, two late members next to an arc kept each other from believing its leader",
    "1008054, the rollback of a merge was lost and the arc took no write again",
    "4000083, a root missed what another node appended between a split and the hand-over",
    "4000181, a message that each member had once left unacknowledged reached no handler again",
    "5005086, a new leader offered its arc for ever as it was before a split that the receiver"
        + " knew",
    "12008051, a node that was paused for half a minute heard a flood again",
  })
  void aSeedThatHasFoundABugUnderAllFaultsDoesSoNoMore(long seed, String bug) {
    assertThat(run(seed, plan(seed, seed, ALL)).violation()).as(bug).isEmpty();
  }

  /** Its broadcast was to reach a node that the others were just about to miss. */
  @Test
  void anAbsentSubscriberIsWaitedForWhenTheFaultsEnd() {
    Set<FaultKind> faults = EnumSet.of(FaultKind.PAUSE, FaultKind.SUSPENSION);
    assertThat(run(428, plan(428, 428, faults, Duration.ofSeconds(5))).violation()).isEmpty();
  }

  @Test
  void aSeedIsOneRun() {
    TopicsOutcome one = run(5);
    TopicsOutcome same = run(5);
    assertThat(same.traceHash()).isEqualTo(one.traceHash()).isNotEqualTo(run(6).traceHash());
    assertThat(same.counts()).isEqualTo(one.counts());
  }

  @Test
  void withoutFaultsMessagesComeSoon() {
    TopicsReport report = new ExploreTopics(plan(1, 2, Set.of())).run(done -> {});
    assertThat(report.failures()).isEmpty();
    assertThat(report.deliveryMillis(99)).isLessThan(1_500);
    assertThat(report.counts().handled()).isPositive();
  }
}
