package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.read.ListAppender;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.StoreChange;
import io.kringle.StoreWrite;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.common.io.Logs;
import io.kringle.spi.ClientFailureException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** The exception of a handler reaches the log, the task's reason, and a caller in the same JVM. */
@Isolated("it reads the log")
final class HandlerFailuresTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String DESCRIPTION =
      "java.lang.IllegalStateException: no oven; caused by java.io.IOException: no gas";

  private final RuntimeException bug =
      new IllegalStateException("no oven", new RuntimeException(new IOException("no gas")));
  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).start();
  private final Kringle node = ring.node(0);
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.kringle.handlers");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    log.start();
    logger.setLevel(Level.TRACE);
    Logs.flush();
    logger.addAppender(log);
    logger.setAdditive(false);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
    logger.setLevel(null);
    logger.setAdditive(true);
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }

  private Throwable failureOf(CompletionStage<?> stage) {
    return catchThrowable(() -> get(stage)).getCause();
  }

  private Throwable failureOfCall(Kringle caller, String service) {
    return failureOf(caller.services().askId(node.id(), service, new byte[0], MINUTE));
  }

  private void assertLogged(String... lines) {
    Logs.flush();
    assertThat(log.list).map(ILoggingEvent::getFormattedMessage).containsExactlyInAnyOrder(lines);
    Logs.flush();
    assertThat(log.list)
        .allSatisfy(line -> {
          assertThat(line.getLevel()).isEqualTo(Level.WARN);
          assertThat(((ThrowableProxy) line.getThrowableProxy()).getThrowable()).isSameAs(bug);
        });
  }

  private String reasonOfTaskThatThrows(RuntimeException thrown) {
    KringleQueue<String> queue = node.tasks().queue("bake", String.class);
    queue.work(task -> {
      throw thrown;
    });
    String id = get(queue.enqueue("rye", TaskOptions.DEFAULT.maxAttempts(1))).id();
    ring.await(() -> get(queue.find(id)).orElseThrow().state() == TaskState.DEAD, MINUTE);
    return get(queue.find(id)).orElseThrow().reason();
  }

  @Test
  void aTaskHasClassAndRootCauseInItsReason() {
    assertThat(reasonOfTaskThatThrows(bug)).contains(DESCRIPTION);
    String id =
        node.tasks().queue("bake", String.class).list(TaskFilter.DEAD, "", 1).await().get(0).id();
    assertLogged("a task of queue 'bake' failed (id " + id + ", attempt 1)");
  }

  @Test
  void aLongMessageDoesNotDisplaceTheRootCause() {
    assertThat(reasonOfTaskThatThrows(new IllegalStateException("x".repeat(5_000), bug)))
        .endsWith("caused by java.io.IOException: no gas");
  }

  @Test
  void externalWorkerFailureIsKeptVerbatimAndNotLogged() {
    assertThat(reasonOfTaskThatThrows(new ClientFailureException("exit 1"))).isEqualTo("exit 1");
    assertLogged();
  }

  @Test
  void aCallerOnAnyNodeOfTheJvmGetsTheExceptionOfAService() {
    node.services()
        .service("throws")
        .handle((request, context) -> {
          throw bug;
        });
    node.services()
        .service("fails")
        .handleAsync((request, context) -> CompletableFuture.failedFuture(bug));
    for (String service : List.of("throws", "fails")) {
      for (Kringle caller : List.of(node, ring.node(1))) {
        assertThat(failureOfCall(caller, service))
            .isInstanceOf(KringleException.class)
            .hasMessage("the service failed: " + DESCRIPTION)
            .cause()
            .isSameAs(bug);
      }
    }
    assertLogged(
        "service 'throws' failed",
        "service 'fails' failed (1 earlier handler failures were not logged)");
  }

  @Test
  void updateCallerGetsExceptionOfUpdateFunction() {
    assertThat(
            failureOf(
                node.store()
                    .update(
                        "key",
                        old -> {
                          throw bug;
                        })))
        .cause()
        .isSameAs(bug);
    assertThat(
            failureOf(
                node.store()
                    .map("texts", String.class)
                    .update(
                        "key",
                        old -> {
                          throw bug;
                        })))
        .hasMessageContaining(DESCRIPTION)
        .cause()
        .isSameAs(bug);
  }

  @Test
  void failureLogIsRateLimitedPerHandlerAndOverall() {
    for (int i = 0; i < 30; i++) {
      node.services()
          .service("s" + i)
          .handle((request, context) -> {
            throw bug;
          });
    }
    for (int i = 0; i < 50; i++) {
      failureOfCall(node, "s0");
    }
    Logs.flush();
    assertThat(log.list).hasSize(1);
    for (int i = 1; i < 30; i++) {
      failureOfCall(node, "s" + i);
    }
    Logs.flush();
    assertThat(log.list).hasSize(20);

    log.list.clear();
    ring.run(Duration.ofSeconds(10));
    failureOfCall(node, "s0");
    assertLogged("service 's0' failed (10 earlier handler failures were not logged)");
  }

  @Test
  void failedStagesOfSubscribersMembersAndWatchersAreLogged() {
    TopicHandler failing =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {}

          @Override
          public CompletionStage<?> accept(TopicMessage message) {
            return CompletableFuture.failedFuture(bug);
          }

          @Override
          public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
            return CompletableFuture.failedFuture(bug);
          }
        };
    get(node.topics().subscribe("news", failing));
    get(node.topics().subscribe("offers", failing));
    get(node.topics().join("jobs", "crew", failing, GroupOptions.DEFAULT));
    get(node.store().watch("key", false, changes -> CompletableFuture.failedFuture(bug)));
    node.broadcasts()
        .listen(message -> {
          throw bug;
        });
    get(node.topics().publish("news", "x"));
    get(node.topics().publish("jobs", "x"));
    failureOf(node.topics().anycast("offers", new byte[0], MINUTE));
    get(node.broadcasts().broadcast(new byte[0], MINUTE));

    Logs.flush();
    assertThat(log.list)
        .map(line -> line.getFormattedMessage().replaceFirst(" failed.*", ""))
        .contains(
            "a subscriber of 'news'",
            "a subscriber of 'offers'",
            "a member of 'crew' of 'jobs'",
            "a watcher of 'key'",
            "a handler of broadcasts");
  }

  @Test
  void aWatcherThatThrowsStillGetsTheRestOfItsBatch() {
    List<String> keys = List.of("k1", "k2", "k3", "k4", "k5");
    get(node.store().writeAll(keys.stream().map(key -> StoreWrite.put(key, new byte[1])).toList()));
    List<String> seen = new ArrayList<>();
    get(
        node.store()
            .watchPrefix(
                "k",
                change -> {
                  if (change instanceof StoreChange.Entry entry) {
                    seen.add(entry.key());
                  }
                  throw bug;
                }));
    ring.run(Duration.ofSeconds(5));

    assertThat(seen).containsExactlyInAnyOrderElementsOf(keys);
    assertLogged("a watcher of 'k' failed");
  }
}
