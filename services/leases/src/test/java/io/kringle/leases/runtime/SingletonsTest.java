package io.kringle.leases.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleLeases;
import io.kringle.KringleSingletons;
import io.kringle.Lease;
import io.kringle.LeaseStatus;
import io.kringle.Registration;
import io.kringle.SingletonFactory;
import io.kringle.SingletonOptions;
import io.kringle.SingletonSlot;
import io.kringle.SingletonStatus;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the placement and the life cycle of singleton instances on simulated nodes. */
@Tag("long")
class SingletonsTest extends LeaseRing {

  private record Job(int node, SingletonSlot slot) {}

  /** The instances that were started and are not yet closed. */
  private final List<Job> jobs = new ArrayList<>();

  private final Map<Integer, Long> tokens = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private Runnable onClose = () -> {};

  @AfterEach
  void noInstanceOverlappedItsPredecessor() {
    assertThat(violations).isEmpty();
  }

  private SingletonFactory factory(int node) {
    return slot -> {
      Long previous = tokens.put(slot.index(), slot.token());
      if (jobs.stream().anyMatch(other -> other.slot().index() == slot.index())
          || (previous != null && previous >= slot.token())) {
        violations.add("slot " + slot.index() + " on node " + node);
      }
      Job job = new Job(node, slot);
      jobs.add(job);
      return () -> {
        onClose.run();
        jobs.remove(job);
      };
    };
  }

  private Registration offer(int node, int count) {
    Registration registration = ring.node(node).singletons().run("job", count, factory(node));
    run(0.5);
    return registration;
  }

  private List<Integer> nodes() {
    return jobs.stream().map(Job::node).sorted().toList();
  }

  private SingletonStatus status() {
    return get(ring.node(0).singletons().list("", "", 10)).get(0);
  }

  private void crash(int node) {
    ring.crash(node);
    jobs.removeIf(job -> job.node() == node);
  }

  @Test
  void nodesThatOfferBeforeJoiningShareTheSlots() {
    List<Kringle> started = new ArrayList<>();
    ring = SimulatedRing.builder().nodes(3).service(node -> offerAtStart(node, started)).start();
    run(10);

    assertThat(nodes()).containsExactly(0, 1, 2);
    assertThat(status().slots().stream().map(slot -> slot.orElseThrow().token()))
        .containsExactly(tokens.get(0), tokens.get(1), tokens.get(2));
    assertThat(status().candidates()).isEqualTo(3);
    assertThat(metric(1, "singletons_running")).isEqualTo(1);
  }

  private Kringle offerAtStart(Kringle node, List<Kringle> started) {
    node.singletons().run("job", 3, factory(started.size()));
    started.add(node);
    return node;
  }

  @Test
  void oneNodeRunsAllInstancesAndAJoiningNodeMovesNothing() {
    start(3);
    offer(0, 3);
    run(6);
    List<Job> before = List.copyOf(jobs);
    offer(1, 3);
    offer(ring.add(), 3);
    run(30);

    assertThat(nodes()).containsExactly(0, 0, 0);
    assertThat(jobs).isEqualTo(before);
  }

  @Test
  void slotOfCrashedNodeGoesToIdleNodeEvenIfItOfferedLast() {
    start(4);
    IntStream.range(0, 3).forEach(node -> offer(node, 3));
    run(10);
    offer(3, 3);
    run(2);
    crash(1);
    run(12);
    assertThat(nodes()).containsExactly(0, 2, 3);
  }

  @Test
  void anIsolatedNodeHasAThirdOfTheTtlToCloseItsInstance() {
    start(5);
    offer(4, 1);
    offer(0, 1);
    ring.partition(List.of(4), List.of(0, 1, 2, 3));
    ring.await(jobs::isEmpty, LIMIT);
    Duration closed = ring.now();
    ring.await(() -> !jobs.isEmpty(), LIMIT);

    assertThat(ring.now().minus(closed)).isGreaterThan(SingletonOptions.DEFAULT.ttl().dividedBy(3));
    assertThat(nodes()).containsExactly(0);
  }

  @Test
  void theSlotPassesOnOnlyWhenCloseHasReturned() {
    start(3);
    Registration first = offer(1, 1);
    offer(2, 1);
    Lease gate = acquire(0, "gate");
    onClose = () -> at(1).acquire("gate", TTL, KringleLeases.FOREVER).await().close();
    first.close();
    run(30);
    assertThat(nodes()).containsExactly(1);
    assertThat(metric(1, "singletons_closing")).isEqualTo(1);

    gate.close();
    run(1);
    assertThat(nodes()).containsExactly(2);
    onClose = () -> {};
  }

  @Test
  void anOrderlyStopClosesTheInstanceAndPassesTheSlotOnAtOnce() {
    start(3);
    offer(1, 1);
    offer(2, 1);
    onClose = () -> ring.node(0).leases().pool("checkpoints").add("saved").await();
    var _ = ring.stop(1);
    run(2);

    assertThat(nodes()).containsExactly(2);
    assertThat(get(ring.node(0).leases().pool("checkpoints").status("", 1)).size()).isEqualTo(1);
    onClose = () -> {};
  }

  @Test
  void aFailedInstanceIsClosedAndStartedElsewhere() {
    start(3);
    offer(1, 1);
    offer(2, 1);
    jobs.get(0).slot().fail(new IOException("mailbox gone"));
    run(0.5);

    assertThat(nodes()).containsExactly(2);
    assertThat(metric(1, "singletons_failures_total")).isEqualTo(1);
  }

  @Test
  void aFactoryThatThrowsIsRetriedWithBackoffAndItsSlotIsListedAsEmpty() {
    start(3);
    List<Duration> attempts = new ArrayList<>();
    SingletonFactory broken =
        slot -> {
          attempts.add(ring.now());
          throw new IOException("no mailbox");
        };
    ring.node(1).singletons().run("job", 1, broken);
    run(25);

    assertThat(IntStream.range(1, attempts.size()))
        .map(i -> attempts.get(i).minus(attempts.get(i - 1)).toSeconds())
        .containsExactly(1L, 2L, 4L, 8L);
    assertThat(status()).isEqualTo(new SingletonStatus("job", 0, List.of(Optional.empty())));
  }

  @Test
  void onlyNodesWithTheTagRunInstances() {
    start(3);
    SingletonOptions options = SingletonOptions.DEFAULT.withTag("mail");
    ring.node(0).singletons().run("job", 2, options, factory(0));
    run(10);
    assertThat(status().slots()).containsExactly(Optional.empty(), Optional.empty());

    int tagged = ring.add(Map.of("tags", List.of("mail")));
    ring.node(tagged).singletons().run("job", 2, options, factory(tagged));
    run(15);
    assertThat(nodes()).containsExactly(tagged, tagged);
  }

  @Test
  void nodeTakesOnlySlotsBelowItsConfiguredInstanceCount() {
    start(3);
    offer(0, 1);
    offer(1, 1);
    Registration larger = offer(2, 3);
    run(10);
    assertThat(nodes()).containsExactly(0, 2, 2);

    larger.close();
    run(10);
    assertThat(nodes()).containsExactly(0);
    assertThat(status().slots()).hasSize(1);
  }

  @Test
  void leasesAndPoolsWithTheSameNameAreUnrelated() {
    start(3);
    offer(1, 1);
    assertThat(get(at(0).list("", "", 10))).isEmpty();
    assertThat(get(at(0).pools("", "", 10))).isEmpty();
    LeaseStatus held = status().slots().get(0).orElseThrow();

    assertFails(KringleException.Kind.NOT_HELD, at(0).revoke("job", held.token()));
    assertFails(KringleException.Kind.REFUSED, at(0).pool("job").tryAcquire(TTL));
    assertThat(get(at(0).tryAcquire("job", TTL))).isPresent();
  }

  @Test
  void rejectsInvalidSingletonRegistrations() {
    start(1);
    KringleSingletons singletons = ring.node(0).singletons();
    SingletonOptions options = SingletonOptions.DEFAULT;
    assertThatIllegalArgumentException().isThrownBy(() -> singletons.run("", 1, factory(0)));
    assertThatIllegalArgumentException().isThrownBy(() -> singletons.run("job", 0, factory(0)));
    assertThatIllegalArgumentException().isThrownBy(() -> singletons.run("job", 101, factory(0)));
    for (SingletonOptions bad : List.of(options.withTag("a b"), options.withTtl(Duration.ZERO))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> singletons.run("job", 1, bad, factory(0)));
    }

    Registration first = offer(0, 1);
    assertThatIllegalStateException().isThrownBy(() -> offer(0, 1));
    first.close();
    offer(0, 1);
    assertThat(nodes()).containsExactly(0);
  }
}
