package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.StoreChange;
import io.kringle.TaskOptions;
import io.kringle.Update;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handlers and tests can wait in a simulated ring, deterministically and in virtual time. */
@Tag("long")
final class SimulatedBlockingTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final CallOptions CALL = CallOptions.timeout(MINUTE);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(3).set("stop-timeout", "10s").start();
  private final Kringle node = ring.node(0);
  private final List<String> events = new ArrayList<>();

  @AfterEach
  void close() {
    ring.close();
  }

  private static KringleService<String, String> echo(Kringle at) {
    return at.services().service("echo", String.class, String.class);
  }

  private KringleFuture<Void> never() {
    return node.describe().thenCompose(info -> new CompletableFuture<>());
  }

  private void inHandler(Runnable handler) {
    node.clock().after(Duration.ZERO, handler);
    ring.run(Duration.ZERO);
  }

  private void sleepAndWrite(String name) {
    long start = node.clock().nanos();
    node.clock().sleep(SECOND);
    long slept = node.clock().nanos() - start;
    node.store().put("by " + name, "a").await();
    node.store().put("by " + name, "b").toCompletableFuture().join();
    events.add(name + " slept " + Duration.ofNanos(slept));
  }

  @Test
  void everyKindOfHandlerCanWait() {
    node.services()
        .service("slow")
        .handle(request -> {
          sleepAndWrite("service");
          return request;
        });
    node.topics().subscribe("news", message -> sleepAndWrite("subscriber")).await();
    node.broadcasts().listen(message -> sleepAndWrite("listener"));
    node.tasks().queue("jobs", String.class).work(task -> sleepAndWrite("worker"));
    node.clock().after(SECOND, () -> sleepAndWrite("clock task"));
    node.store()
        .watch(
            "key",
            change -> {
              if (change instanceof StoreChange.Entry entry && entry.value().isPresent()) {
                sleepAndWrite("watcher");
              }
            })
        .await();

    ring.node(1).services().askId(node.id(), "slow", new byte[0], MINUTE).await();
    ring.node(1).topics().publish("news", "x").await();
    ring.node(1).broadcasts().broadcast(new byte[0], MINUTE).await();
    ring.node(1).tasks().queue("jobs", String.class).enqueue("x").await();
    node.store()
        .updateText(
            "key",
            old -> {
              sleepAndWrite("update");
              return Update.set("new");
            })
        .await();
    ring.run(MINUTE);

    assertThat(events)
        .containsExactlyInAnyOrder(
            "service slept PT1S",
            "subscriber slept PT1S",
            "listener slept PT1S",
            "worker slept PT1S",
            "clock task slept PT1S",
            "watcher slept PT1S",
            "update slept PT1S");
  }

  @Test
  void beforeJoinDelaysTheJoinAndTheServiceFactoryCanWait() {
    try (SimulatedRing<Long> late =
        SimulatedRing.builder()
            .nodes(1)
            .beforeJoin(at -> {
              at.clock().sleep(SECOND.multipliedBy(20));
              events.add(catchThrowable(() -> at.describe().await()).getMessage());
            })
            .service(at -> at.store().put("started", "yes").await().version())
            .start()) {
      assertThat(late.now()).isGreaterThan(SECOND.multipliedBy(20));
      assertThat(late.service(0)).isPositive();
      assertThat(events).singleElement().asString().startsWith("cannot wait in beforeJoin");
    }
  }

  @Test
  void aTimeoutExpiresInVirtualTime() {
    Runnable waitInVain =
        () -> {
          Duration start = ring.now();
          KringleException failure = (KringleException) catchThrowable(() -> never().await(MINUTE));
          events.add(failure.kind() + " after " + ring.now().minus(start));
        };
    inHandler(waitInVain);
    waitInVain.run();
    assertThat(events).containsExactly("TIMEOUT after PT1M", "TIMEOUT after PT1M");
  }

  @Test
  void awaitOnCrashedNodeFailsInsteadOfHanging() {
    KringleFuture<?> lost = node.store().put("key", "value");
    ring.crash(0);
    assertThatThrownBy(lost::await)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("crashed node")
        .hasMessageContaining("seed 1");
  }

  @Test
  void pollingALocalOperationAdvancesTime() {
    Duration end = ring.now().plusMillis(2);
    Runnable poll =
        () -> {
          for (int i = 0; i < 100 && ring.now().compareTo(end) < 0; i++) {
            node.describe().await();
          }
          events.add("reached the end: " + (ring.now().compareTo(end) >= 0));
        };
    inHandler(poll);
    poll.run();
    ring.run(SECOND);
    assertThat(events).containsExactly("reached the end: true", "reached the end: true");
  }

  @Test
  void aSubscriberGetsItsNextMessageOnlyAfterItReturns() {
    node.topics()
        .subscribe(
            "news",
            message -> {
              events.add("start " + message.text());
              node.clock().sleep(SECOND);
              events.add("end " + message.text());
            })
        .await();
    node.topics().publish("news", "1").await();
    node.topics().publish("news", "2").await();
    ring.run(MINUTE);
    assertThat(events).containsExactly("start 1", "end 1", "start 2", "end 2");
  }

  @Test
  void aServiceKeepsToItsLimitAndThreadsAreReusedAndEnded() {
    Set<Thread> threads = new HashSet<>();
    try (SimulatedRing<Kringle> small =
        SimulatedRing.builder().nodes(1).set("handlers.threads", 3).start()) {
      Kringle only = small.node(0);
      echo(only)
          .handle(text -> {
            threads.add(Thread.currentThread());
            only.clock().sleep(SECOND);
            return text;
          });
      for (int i = 0; i < 30; i++) {
        echo(only).call("key", "call " + i, CALL).thenAccept(events::add);
      }
      small.run(Duration.ofMillis(5_500));
      assertThat(events).hasSize(15);
    }
    assertThat(threads).hasSize(3).noneMatch(Thread::isAlive);
  }

  @Test
  void waitingOnTheLoopThrows() {
    Consumer<Object> waits =
        ignored -> {
          events.add(catchThrowable(() -> node.describe().await()).toString());
          events.add(catchThrowable(() -> node.clock().sleep(SECOND)).toString());
        };
    node.topics().onLoop().subscribe("news", waits::accept).await();
    node.topics().publish("news", "x").onLoop().thenAccept(waits).await();
    ring.run(SECOND);
    assertThat(events)
        .hasSize(4)
        .allMatch(text -> text.contains("IllegalStateException: cannot wait on the event loop"));
  }

  @Test
  void aCallbackMayWait() {
    node.describe()
        .thenRun(() -> {
          node.clock().sleep(SECOND);
          node.store().put("key", "value").await();
        })
        .await();
    assertThat(node.store().get("key").await().text()).hasValue("value");
  }

  @Test
  void aHandlerCannotAdvanceTime() {
    assertThatThrownBy(() -> inHandler(() -> ring.run(SECOND)))
        .hasMessageContaining("only the test can advance time");
  }

  @Test
  void anExceptionAfterAWaitFailsTheTest() {
    inHandler(() -> {
      node.clock().sleep(SECOND);
      throw new IllegalStateException("late bug");
    });
    assertThatThrownBy(() -> ring.run(MINUTE)).hasRootCauseMessage("late bug");
  }

  @Test
  void aHandlerDoesNotContinueWhileItsNodeIsPaused() {
    inHandler(() -> events.add(ring.node(1).describe().await().id()));
    ring.pause(0, SECOND.multipliedBy(2));
    ring.run(SECOND);
    assertThat(events).isEmpty();
    ring.run(SECOND.multipliedBy(2));
    assertThat(events).containsExactly(ring.node(1).id());
  }

  @Test
  void aCrashUnwindsWaitingHandlersWithoutEffect() {
    inHandler(() -> {
      try {
        node.clock().sleep(SECOND);
        events.add("continued");
      } catch (RuntimeException caught) {
        events.add("caught");
      } finally {
        events.add("unwound");
        node.store().put("after the crash", "x").await();
        events.add("wrote");
      }
    });
    ring.crash(0);
    assertThat(events).containsExactly("unwound");

    ring.restart(0);
    ring.run(MINUTE);
    assertThat(events).containsExactly("unwound");
    assertThat(ring.node(1).store().get("after the crash").await().value()).isEmpty();
  }

  @Test
  void aHandlerCanCrashItsOwnNode() {
    // Lets every arc get its third replica.
    ring.run(MINUTE);
    inHandler(() -> {
      node.store().put("first", "x").await();
      ring.crash(0);
      node.store().put("second", "x").await();
      events.add("continued");
    });
    ring.run(MINUTE);
    assertThat(events).isEmpty();
    assertThat(ring.node(1).store().get("first").await().value()).isPresent();
    assertThat(ring.node(1).store().get("second").await().value()).isEmpty();
  }

  @Test
  void aTaskTimeoutInterruptsAwaitButNotJoin() {
    KringleQueue<String> queue = node.tasks().queue("jobs", String.class);
    queue.work(task -> {
      Duration start = ring.now();
      KringleException failure = (KringleException) catchThrowable(() -> never().await());
      events.add(failure.kind() + " after " + ring.now().minus(start).plusMillis(500).toSeconds());
      node.store().put("key", "value").toCompletableFuture().join();
      events.add("interrupted: " + Thread.currentThread().isInterrupted());
    });
    queue.enqueue("x", TaskOptions.DEFAULT.timeout("5s").maxAttempts(1)).await();
    ring.run(MINUTE);
    assertThat(events).containsExactly("OUTCOME_UNKNOWN after 5", "interrupted: true");
  }

  @Test
  void closeWaitsForHandlersAndInterruptsThemAfterHalfOfTheStopTimeout() {
    Duration start = ring.now();
    node.topics().subscribe("news", message -> sleepAndWrite("subscriber")).await();
    node.topics().publish("news", "x").await();
    inHandler(() -> {
      assertThatThrownBy(() -> node.clock().sleep(HOUR)).isInstanceOf(CancellationException.class);
      events.add("interrupted after " + ring.now().minus(start).toSeconds());
    });
    ring.run(Duration.ofMillis(200));

    node.close();
    assertThat(ring.isUp(0)).isFalse();
    assertThat(events).containsExactly("subscriber slept PT1S", "interrupted after 5");
  }

  @Test
  void theTimeOfDayIsSimulated() {
    assertThat(node.clock().now()).isBetween("2026-01-01T00:00:00Z", "2026-01-01T00:01:00Z");
    ring.timeOfDay(Instant.parse("2030-06-30T21:59:30Z"));
    Kringle added = ring.joined(ring.add()).await();
    node.clock().sleep(MINUTE);
    assertThat(added.clock().now())
        .isEqualTo(node.clock().now())
        .isBetween("2030-06-30T22:00:29Z", "2030-06-30T22:01:00Z");
    assertThat(LocalDate.now(node.clock().withZone(ZoneId.of("Europe/Berlin"))))
        .isEqualTo("2030-07-01");
  }

  @Test
  void theSameSeedGivesTheSameTrace() {
    List<String> first = contendedRun(5);
    assertThat(first).hasSizeGreaterThan(40).isEqualTo(contendedRun(5));
    assertThat(first).isNotEqualTo(contendedRun(6));
  }

  /** Returns the order and times in which handlers that race for one key finish, and the trace. */
  private static List<String> contendedRun(long seed) {
    List<String> trace = new ArrayList<>();
    Consumer<Kringle> register =
        at ->
            echo(at)
                .handle(text -> {
                  at.clock().sleep(Duration.ofMillis(30));
                  long version = at.store().put("shared", text).await().version();
                  trace.add(text + " wrote " + version + " at " + at.clock().nanos());
                  return text;
                });
    try (SimulatedRing<Kringle> run =
        SimulatedRing.builder().nodes(4).seed(seed).beforeJoin(register).start()) {
      run.lose(0.02);
      for (int i = 0; i < 60; i++) {
        echo(run.node(i % 3)).call("key " + i, "call " + i, CALL);
        run.run(Duration.ofMillis(5));
        if (i == 30) {
          run.crash(3);
        }
      }
      run.run(MINUTE);
      trace.add("hash " + run.traceHash());
    }
    return trace;
  }
}
