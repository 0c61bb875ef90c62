package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who holds the node's loop, in a time of the test's own. */
final class EventLoopWatchdogTest {
  private static final long START = Duration.ofDays(1).toNanos();

  private long now = START;
  private long worked;
  private boolean isStarved;
  private final List<String> lines = new ArrayList<>();
  private EventLoopWatchdog watch = newWatchdog();

  private EventLoopWatchdog newWatchdog() {
    return new EventLoopWatchdog(() -> now, thread -> isStarved ? worked : now, lines::add);
  }

  @BeforeEach
  void warmUp() {
    pass(EventLoopWatchdog.WARM_UP);
  }

  private static Step step(String what) {
    return new Step() {
      @Override
      public void run(ProtocolStack stack) {
        throw new AssertionError("not to be run");
      }

      @Override
      public String description() {
        return what;
      }
    };
  }

  /** Time goes by, with the ticks that belong to it. */
  private void pass(Duration time) {
    long end = now + time.toNanos();
    while (now + EventLoopWatchdog.TICK_INTERVAL.toNanos() <= end) {
      now += EventLoopWatchdog.TICK_INTERVAL.toNanos();
      watch.tick();
    }
    now = end;
  }

  private long held() {
    MetricsSnapshot metrics = new MetricsSnapshot();
    watch.measure(metrics);
    return metrics.counters().get("kringle.loop.held").longValue();
  }

  private double busySeconds() {
    MetricsSnapshot metrics = new MetricsSnapshot();
    watch.measure(metrics);
    return metrics.counters().get("kringle.loop.busy.seconds").doubleValue();
  }

  @Test
  void busyTimeIncludesWaitsWithinStepsAndWorkBetweenThemButNoIdleTime() {
    isStarved = true;
    watch.begin("waits for a disk", now);
    pass(Duration.ofSeconds(2));
    watch.end();
    pass(Duration.ofSeconds(10));
    assertThat(busySeconds()).isEqualTo(2);

    watch.begin("computes", now);
    pass(Duration.ofSeconds(1));
    watch.end();
    pass(Duration.ofSeconds(10));
    worked += Duration.ofSeconds(3).toNanos();
    assertThat(busySeconds()).isEqualTo(5);
  }

  @Test
  void shortStepsCauseNoWarning() {
    for (int i = 0; i < 100; i++) {
      watch.begin("short", now);
      pass(Duration.ofMillis(49));
      watch.end();
      pass(Duration.ofMillis(1));
    }
    assertThat(watch.warning()).isEmpty();
    assertThat(held()).isZero();
  }

  @Test
  void aShortPauseDuringWarmUpIsCountedButIsNoWarningAndHidesNoLaterOne() {
    watch = newWatchdog();
    pass(EventLoopWatchdog.WARM_UP.minusSeconds(1));
    watch.begin("loads classes", now);
    pass(Duration.ofMillis(900));
    watch.end();
    assertThat(watch.warning()).isEmpty();
    assertThat(held()).isEqualTo(1);

    pass(Duration.ofSeconds(1));
    watch.begin("warm", now);
    pass(Duration.ofMillis(100));
    assertThat(watch.warning().orElseThrow()).contains("100 ms by warm");
  }

  @Test
  void aLongPauseDuringWarmUpIsAWarning() {
    watch = newWatchdog();
    watch.begin("hangs", now);
    pass(Duration.ofSeconds(1));
    assertThat(watch.warning().orElseThrow()).contains("1000 ms by hangs");
  }

  @Test
  void warningNamesTaskWhileItBlocksLoop() {
    watch.begin("a message Append", now);
    pass(Duration.ofMillis(600));
    assertThat(watch.warning())
        .contains(
            "within the last minute, the event loop was blocked for 600 ms by a message Append");
    watch.end();
    assertThat(held()).isEqualTo(1);
  }

  @Test
  void warningNamesHandlerThatBlockedStep() {
    watch.begin("a message Hop", now);
    watch.handler("service 'slow'", () -> pass(Duration.ofMillis(75)));
    watch.end();
    assertThat(watch.warning().orElseThrow()).contains("75 ms by service 'slow' on the loop");
  }

  @Test
  void warningReportsLongestBlockOfLastMinute() {
    watch.begin("worst", now);
    pass(Duration.ofSeconds(1));
    watch.end();
    pass(Duration.ofSeconds(30));
    watch.begin("less", now);
    pass(Duration.ofMillis(100));
    watch.end();
    assertThat(watch.warning().orElseThrow()).contains("1000 ms by worst");
    pass(Duration.ofSeconds(61));
    assertThat(watch.warning()).isEmpty();
    assertThat(held()).isEqualTo(2);
    MetricsSnapshot metrics = new MetricsSnapshot();
    watch.measure(metrics);
    assertThat(metrics.counters()).containsEntry("kringle.loop.held.seconds", 1.1);
  }

  @Test
  void processPauseIsNotBlamedOnRunningTask() {
    watch.begin("unlucky", now);
    pass(Duration.ofMillis(25));
    now += Duration.ofSeconds(5).toNanos();
    watch.tick();
    watch.end();
    assertThat(watch.warning()).isEmpty();
  }

  @Test
  void cpuStarvationIsNotBlamedOnRunningTask() {
    isStarved = true;
    watch.begin("unlucky", now);
    pass(Duration.ofMillis(600));
    watch.end();
    assertThat(watch.warning()).isEmpty();
    assertThat(held()).isZero();
    assertThat(lines).isEmpty();
  }

  @Test
  void stackOfStarvedLoopIsRarelyExamined() throws InterruptedException {
    int[] samples = {0};
    isStarved = true;
    Thread loop =
        new Thread(
            () -> {
              watch.begin("unlucky", now);
              pass(Duration.ofSeconds(15));
            }) {
          @Override
          public StackTraceElement[] getStackTrace() {
            samples[0]++;
            return new StackTraceElement[] {new StackTraceElement("Busy", "run", "Busy.java", 1)};
          }
        };
    loop.start();
    loop.join();

    assertThat(samples[0]).isEqualTo(2);
  }

  @Test
  void logsAtMostOneLinePerSecond() {
    for (int i = 0; i < 30; i++) {
      watch.begin("a batch", now);
      watch.at(step("a message of kind " + i));
      pass(Duration.ofMillis(100));
      watch.end();
    }
    assertThat(held()).isEqualTo(30);
    assertThat(lines).hasSize(3);
    assertThat(lines.get(0)).startsWith("loop-held millis=75 by=\"a message of kind 0\" line=");
    assertThat(lines.get(1)).contains("by=\"a message of kind 10\"").endsWith(" suppressed=9");
  }

  @Test
  void ignoresHandlersRunningOnOtherThreads() throws InterruptedException {
    watch.begin("the loop's own", now);
    Thread other = new Thread(() -> watch.handler("elsewhere", () -> pass(Duration.ofMillis(600))));
    other.start();
    other.join();
    assertThat(watch.warning().orElseThrow()).contains("the loop's own");
  }
}
