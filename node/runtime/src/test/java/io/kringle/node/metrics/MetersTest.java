package io.kringle.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleClock;
import io.kringle.node.Fakes;
import io.kringle.node.spi.MetricsSnapshot;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The application's registry mirrors the meters of a node. */
final class MetersTest {
  private final Meters meters = new Meters();
  private final MeterRegistry target = new SimpleMeterRegistry();

  @Test
  void exportsPresentAndLaterMetersOfKringleWithTheNodesAddress() {
    meters.registry().counter("kringle.early").increment(2);
    meters.registry().counter("jvm.other").increment();
    meters.export(target, "host:1");
    meters.scrape(new MetricsSnapshot().gauge("level", 3).counter("late", 4));

    assertThat(target.get("kringle.early").tag("kringle.node", "host:1").functionCounter().count())
        .isEqualTo(2);
    assertThat(target.get("kringle.level").gauge().value()).isEqualTo(3);
    assertThat(target.get("kringle.late").functionCounter().count()).isEqualTo(4);
    assertThat(target.find("jvm.other").meters()).isEmpty();
  }

  @Test
  void aTimerRecordsEachLaterSampleInBothRegistries() {
    meters.registry().timer("kringle.time").record(Duration.ofSeconds(1));
    meters.export(target, "host:1");
    meters.registry().timer("kringle.time").record(Duration.ofSeconds(2));

    assertThat(meters.registry().timer("kringle.time").totalTime(TimeUnit.SECONDS)).isEqualTo(3);
    assertThat(target.get("kringle.time").timer().totalTime(TimeUnit.SECONDS)).isEqualTo(2);
  }

  @Test
  void aSeriesThatHasEndedDisappearsFromBothRegistries() {
    meters.export(target, "host:1");
    meters.scrape(
        new MetricsSnapshot()
            .series("depth", 1, "queue", "old")
            .series("depth", 2, "queue", "kept"));

    assertThat(meters.scrape(new MetricsSnapshot().series("depth", 5, "queue", "kept")))
        .contains("{queue=\"kept\"} 5.0")
        .doesNotContain("\"old\"");
    assertThat(target.get("kringle.depth").gauges())
        .singleElement()
        .matches(gauge -> gauge.value() == 5);
  }

  @Test
  void valuesAreCopiedPeriodicallyUntilTheExportEnds() {
    List<Runnable> timers = new ArrayList<>();
    KringleClock clock =
        Fakes.of(
            KringleClock.class,
            (after, arguments) -> {
              timers.add((Runnable) arguments[1]);
              return null;
            });
    AtomicInteger level = new AtomicInteger();
    meters.export(target, "host:1");
    meters.keepCurrent(
        () ->
            CompletableFuture.completedFuture(
                new MetricsSnapshot().gauge("level", level.incrementAndGet())),
        clock,
        Runnable::run);
    timers.remove(0).run();
    assertThat(target.get("kringle.level").gauge().value()).isEqualTo(2);

    meters.endExport();
    timers.remove(0).run();
    meters.registry().counter("kringle.late").increment();

    assertThat(timers).isEmpty();
    assertThat(target.getMeters()).isEmpty();
  }
}
