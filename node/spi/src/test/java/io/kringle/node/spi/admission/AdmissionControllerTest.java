package io.kringle.node.spi.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleClock;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node begins no more than it has room for, and refuses what would wait for long. */
class AdmissionControllerTest {
  private static final Duration TAKES = Duration.ofMillis(5);

  private long now;
  private final Map<Runnable, Long> timers = new LinkedHashMap<>();
  private final KringleClock clock =
      new KringleClock() {
        @Override
        public long nanos() {
          return now;
        }

        @Override
        public Instant now() {
          throw new AssertionError("admission must not depend on the time of day");
        }

        @Override
        public void sleep(Duration duration) {
          throw new AssertionError("admission must not block");
        }

        @Override
        public Registration after(Duration delay, Runnable task) {
          timers.put(task, now + delay.toNanos());
          return () -> timers.remove(task);
        }
      };
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final AdmissionController admission =
      new AdmissionController(new Capacity(Map.of("cpu", 2.0, "gpu", 1.0)), clock, meters);
  private final Deque<Runnable> running = new ArrayDeque<>();
  private final List<Integer> begun = new ArrayList<>();
  private final Map<Integer, AdmissionController.Refusal> refusals = new LinkedHashMap<>();
  private long withinMillis;

  private Optional<AdmissionController.Refusal> enter(
      int number, int priority, ResourceRequest... needs) {
    return enter("resize", number, priority, needs);
  }

  private Optional<AdmissionController.Refusal> enter(
      String service, int number, int priority, ResourceRequest... needs) {
    admission.enter(
        new AdmissionController.Request(
            service,
            ResourcePool.sums(List.of(needs)),
            priority,
            withinMillis,
            0,
            Integer.MAX_VALUE,
            false,
            end -> {
              begun.add(number);
              running.add(end::release);
            },
            refusal -> refusals.put(number, refusal)));
    return Optional.ofNullable(refusals.remove(number));
  }

  private void pass(long millis) {
    now += Duration.ofMillis(millis).toNanos();
    timers.keySet().stream()
        .filter(task -> timers.get(task) <= now)
        .toList()
        .forEach(Runnable::run);
  }

  private double refused(String service, String resource) {
    return meters.counter("kringle.refused", "service", service, "resource", resource).count();
  }

  /** The first that runs ends after its time. */
  private void endOne() {
    now += TAKES.toNanos();
    running.remove().run();
  }

  @Test
  void queuedRequestsStartAsRunningOnesFinish() {
    for (int i = 0; i < 4; i++) {
      assertThat(enter(i, 1, ResourceRequest.cpu(1))).isEmpty();
    }
    assertThat(begun).containsExactly(0, 1);
    endOne();
    assertThat(begun).containsExactly(0, 1, 2);
    assertThat(admission.used("cpu")).isEqualTo(2);
    endOne();
    endOne();
    endOne();
    assertThat(begun).hasSize(4);
    assertThat(admission.used("cpu")).isZero();
  }

  @Test
  void eachRequestReleasesItsThreadExactlyOnce() {
    List<AdmissionController.Permit> permits = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      admission.enter(
          new AdmissionController.Request(
              "one thread",
              List.of(),
              1,
              10_000,
              0,
              1,
              false,
              permits::add,
              refusal -> refusals.put(refusals.size(), refusal)));
    }
    assertThat(permits).hasSize(1);

    permits.get(0).releaseThread();
    assertThat(permits).hasSize(2);
    permits.get(0).releaseThread();
    permits.get(0).release();
    assertThat(permits).hasSize(2);
    permits.get(1).release();
    assertThat(permits).hasSize(3);
    assertThat(refusals).isEmpty();
  }

  @Test
  void refusesRequestImmediatelyIfExpectedWaitIsTooLong() {
    enter(0, 1, ResourceRequest.cpu(1));
    endOne();
    int refused = 0;
    for (int i = 1; i < 100; i++) {
      Optional<AdmissionController.Refusal> refusal = enter(i, 1, ResourceRequest.cpu(1));
      refused += refusal.isPresent() ? 1 : 0;
      refusal.ifPresent(reason -> {
        assertThat(reason.reason())
            .contains(
                "the resource cpu is in use: 2.0 of this node's 2.0 units are reserved",
                "requests are waiting");
        assertThat(reason.retryAfter()).isBetween(Duration.ofMillis(5), Duration.ofMillis(20));
      });
    }
    assertThat(99 - refused).as("two run, and 20 ms of work wait").isBetween(8, 12);
    assertThat(refused("resize", "cpu")).isEqualTo(refused);
  }

  @Test
  void urgentRequestEvictsLowestPriorityWaiter() {
    enter(0, 1, ResourceRequest.cpu(2));
    endOne();
    enter(1, 1, ResourceRequest.cpu(2));
    int last = 2;
    while (enter(last, 3, ResourceRequest.cpu(2)).isEmpty()) {
      last++;
    }
    assertThat(enter(100, 0, ResourceRequest.cpu(2))).isEmpty();
    assertThat(refusals).containsOnlyKeys(last - 1);
    endOne();
    assertThat(begun).endsWith(100);
  }

  @Test
  void refusesRequestExceedingDeclaredCapacity() {
    assertThat(enter(0, 0, ResourceRequest.of("licence", 1)).orElseThrow().reason())
        .contains("needs more of the resource 'licence' than this node has");
    assertThat(enter(0, 0, ResourceRequest.cpu(3))).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"0, 3", "1, 1"})
  void smallRequestsDoNotStarveALargeOne(int large, int small) {
    enter(0, small, ResourceRequest.cpu(1));
    enter(1, small, ResourceRequest.cpu(1));
    enter("large", 2, large, ResourceRequest.cpu(2));
    endOne();
    enter(3, small, ResourceRequest.cpu(1));
    endOne();
    assertThat(begun).containsExactly(0, 1, 2);
  }

  @Test
  void priorityAppliesAcrossServices() {
    enter(0, 3, ResourceRequest.cpu(2));
    enter(1, 3, ResourceRequest.cpu(2));
    enter("urgent", 2, 0, ResourceRequest.cpu(2));
    endOne();
    assertThat(begun).containsExactly(0, 2);
  }

  @Test
  void laterRequestMayUseResourcesNoEarlierWaiterNeeds() {
    enter("train", 0, 0, ResourceRequest.of("gpu", 1));
    enter("draw", 1, 0, ResourceRequest.cpu(1), ResourceRequest.of("gpu", 1));
    enter(2, 1, ResourceRequest.cpu(1));
    enter(3, 1, ResourceRequest.cpu(1));
    assertThat(begun).containsExactly(0, 2);
  }

  @ParameterizedTest
  @CsvSource({"0, 40", "30, 15"})
  void waiterTimesOutEvenIfNoRequestFinishes(long within, long timeout) {
    withinMillis = within;
    enter(0, 1, ResourceRequest.cpu(1));
    endOne();
    enter(1, 1, ResourceRequest.cpu(1));
    enter("large", 2, 1, ResourceRequest.cpu(2));
    pass(timeout - 1);
    enter(3, 1, ResourceRequest.cpu(1));
    assertThat(refusals).isEmpty();
    pass(1);
    assertThat(refusals).containsOnlyKeys(2);
    assertThat(begun).containsExactly(0, 1, 3);
    assertThat(timers).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"100, 200", "15000, 40"})
  void aRequestWaitsOnlyForQuickTasks(long taskMillis, long timeout) {
    List<ResourceRequest> all = List.of(ResourceRequest.cpu(2));
    Runnable first = admission.await("queue", all, 1).join();
    pass(taskMillis);
    first.run();
    assertThat(admission.await("queue", all, 1)).isDone();
    enter(0, 1, ResourceRequest.cpu(1));
    pass(timeout - 1);
    assertThat(refusals).isEmpty();
    pass(1);
    assertThat(refusals).containsOnlyKeys(0);
  }

  @Test
  void expiredWaiterDoesNotStartEvenIfTimerIsLate() {
    withinMillis = TAKES.toMillis();
    enter(0, 1, ResourceRequest.cpu(2));
    enter(1, 1, ResourceRequest.cpu(2));
    endOne();
    assertThat(refusals).containsOnlyKeys(1);
  }

  @Test
  void sumsMultipleRequestsForSameResource() {
    enter(0, 1, ResourceRequest.cpu(1));
    enter("twice", 1, 1, ResourceRequest.cpu(1), ResourceRequest.cpu(1));
    assertThat(meters.get("kringle.capacity.used").tag("resource", "cpu").gauge().value())
        .isEqualTo(1);
    assertThat(meters.get("kringle.capacity.declared").tag("resource", "cpu").gauge().value())
        .isEqualTo(2);
  }

  @Test
  void refusalMetricsHaveBoundedLabelCount() {
    for (int i = 0; i < AdmissionMeters.MAX_LABELS + 7; i++) {
      enter("service " + i, i, 1, ResourceRequest.cpu(1), ResourceRequest.of("gpu", 2));
    }
    assertThat(refused("service 0", "gpu")).isEqualTo(1);
    assertThat(refused("*", "*")).isEqualTo(7);
  }

  /** Of no resource more is used than there is, and whatever is begun or waits is begun once. */
  @Property(tries = 200)
  @net.jqwik.api.Tag("integration")
  void usageNeverExceedsDeclaredCapacity(@ForAll long seed) {
    Random random = new Random(seed);
    AdmissionController any =
        new AdmissionController(
            new Capacity(Map.of("cpu", 2.0, "gpu", 1.0)), clock, new SimpleMeterRegistry());
    List<Runnable> ends = new ArrayList<>();
    int[] counts = new int[2];
    for (int i = 0; i < 300; i++) {
      now += random.nextInt(2_000_000);
      if (random.nextInt(3) > 0) {
        List<ResourceRequest> needs =
            new ArrayList<>(List.of(ResourceRequest.cpu(random.nextInt(1, 5) / 4.0)));
        if (random.nextBoolean()) {
          needs.add(ResourceRequest.of("gpu", 1));
        }
        any.enter(
            new AdmissionController.Request(
                "service " + random.nextInt(3),
                needs,
                random.nextInt(4),
                0,
                0,
                Integer.MAX_VALUE,
                false,
                end -> {
                  counts[1]++;
                  ends.add(end::release);
                },
                gone -> counts[0]--));
        counts[0]++;
      } else if (!ends.isEmpty()) {
        ends.remove(random.nextInt(ends.size())).run();
      }
      assertThat(any.used("cpu")).isBetween(-1e-6, 2 + 1e-6);
      assertThat(any.used("gpu")).isBetween(-1e-6, 1 + 1e-6);
    }
    while (!ends.isEmpty()) {
      ends.remove(0).run();
    }
    assertThat(counts[1]).isEqualTo(counts[0]);
  }

  @ParameterizedTest
  @CsvSource({"cpu, none", "cpu, 0", "memory, 60 apples", "other, gpu", "other, gpu=many"})
  void errorNamesInvalidCapacitySetting(String setting, String value) {
    Optional<String> given = Optional.of(value);
    Optional<String> none = Optional.empty();
    Capacity.Settings settings =
        new Capacity.Settings(
            setting.equals("cpu") ? given : none,
            setting.equals("memory") ? given : none,
            setting.equals("other") ? given : none);
    assertThatThrownBy(() -> Capacity.of(settings, 2, 1L << 30))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("kringle.capacity." + setting);
  }

  @Test
  void parsesDeclaredCapacityFromSettings() {
    Capacity capacity =
        Capacity.of(
            new Capacity.Settings(
                Optional.of("auto"), Optional.of("50%"), Optional.of("gpu=1, licence=5")),
            4,
            1L << 30);
    assertThat(capacity.declared())
        .containsEntry("cpu", 4.0)
        .containsEntry("memory", (double) (1L << 29))
        .containsEntry("gpu", 1.0)
        .containsEntry("licence", 5.0);
  }

  @Test
  void aCancelledWaitLeavesTheQueueAndTakesNoResources() {
    List<ResourceRequest> cpu = List.of(ResourceRequest.cpu(1));
    CompletableFuture<Runnable> first = admission.await("tasks", cpu, 1);
    CompletableFuture<Runnable> large =
        admission.await("tasks", List.of(ResourceRequest.cpu(2)), 1);
    CompletableFuture<Runnable> small = admission.await("tasks", cpu, 1);
    assertThat(first).isCompleted();
    assertThat(small).isNotDone();

    large.cancel(false);

    assertThat(small).isCompleted();
    first.join().run();
    assertThat(admission.used("cpu")).isEqualTo(1);
  }

  @Test
  void theScarcestResourceDecidesHowManyTasksFit() {
    assertThat(
            admission.fitting(List.of(ResourceRequest.cpu(0.1), ResourceRequest.of("gpu", 0.25))))
        .isEqualTo(4);
    assertThatThrownBy(() -> admission.fitting(List.of(ResourceRequest.cpu(3))))
        .hasMessageStartingWith("a single task needs more of the resource 'cpu'");
  }

  @Test
  void aRequestThatWasDelayedTooLongToFinishIsRefusedByABusyService() {
    enter(0, 1);
    enter(1, 1);
    endOne();

    admission.enter(
        new AdmissionController.Request(
            "resize",
            List.of(),
            1,
            1,
            999,
            Integer.MAX_VALUE,
            false,
            permit -> begun.add(2),
            refusal -> refusals.put(2, refusal)));

    assertThat(begun).containsExactly(0, 1);
    assertThat(refusals.get(2).reason()).startsWith("it was delayed on its way");
  }
}
