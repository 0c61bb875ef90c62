package io.kringle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.kringle.AnycastOptions;
import io.kringle.CallOptions;
import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.MapEntry;
import io.kringle.StoreEntry;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.Update;
import io.kringle.UpdateResult;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Handlers that block, on real nodes: they wait on a latch until everything else is over, so what
 * happens meanwhile does not wait for them.
 */
@Tag("long")
final class BlockingHandlersTest {
  private static final Duration LONG = Await.LIMIT;

  private final List<Kringle> nodes = new ArrayList<>();
  private final CountDownLatch end = new CountDownLatch(1);
  private final CountDownLatch begun = new CountDownLatch(1);

  @AfterEach
  void closeAll() {
    end.countDown();
    nodes.forEach(Kringle::stop);
    nodes.forEach(Kringle::close);
  }

  private Kringle start(KringleBuilder builder) {
    Kringle node = builder.set("stop-timeout", "2s").startAndWait();
    nodes.add(node);
    return node;
  }

  private List<Kringle> ringOfThree() {
    Kringle first = start(Kringle.builder());
    start(Kringle.builder().seeds(first.endpoint()));
    start(Kringle.builder().seeds(first.endpoint()));
    Await.await()
        .until(() ->
            nodes.stream().allMatch(node -> join(node.members().list(LONG)).reports().size() == 3));
    return List.copyOf(nodes);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return Await.join(stage);
  }

  private static KringleException.Kind failureOf(CompletionStage<?> stage) {
    try {
      join(stage);
    } catch (CompletionException failed) {
      return ((KringleException) failed.getCause()).kind();
    }
    throw new AssertionError("it succeeded");
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException stopped) {
      throw new IllegalStateException(stopped);
    }
  }

  private void block() {
    begun.countDown();
    await(end);
  }

  /** What the node and its neighbours do otherwise goes on while a handler is blocked. */
  private void goesOn(List<Kringle> ring) {
    for (Kringle node : ring) {
      for (int i = 0; i < 50; i++) {
        join(node.store().put("key " + i, "value"));
        assertThat(join(node.store().get("key " + i)).text()).contains("value");
      }
      assertThat(join(node.members().list(LONG)).reports()).hasSize(ring.size());
    }
    assertThat(end.getCount()).as("the handler is blocked").isEqualTo(1);
  }

  @Test
  void aServiceWhoseRequestsAllBlockStarvesNoOtherHandler() {
    Kringle node = start(Kringle.builder().set("handlers.threads", "4"));
    node.services()
        .service("slow")
        .handle((request, context) -> {
          block();
          return request;
        });
    node.services().service("quick").handle((request, context) -> request);
    List<CompletionStage<byte[]>> slow = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      slow.add(node.services().service("slow").call("key", new byte[0], CallOptions.timeout(LONG)));
    }
    await(begun);

    join(node.services().service("quick").call("key", new byte[0], CallOptions.timeout(LONG)));
    join(node.store().updateText("key", text -> Update.set("value")));
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    join(node.topics().subscribe("topic", message -> heard.add(message.text())));
    join(node.topics().publish("topic", "hello"));
    Await.await().until(() -> heard.contains("hello"));

    assertThat(slow).noneMatch(each -> each.toCompletableFuture().isDone());
    end.countDown();
    slow.forEach(BlockingHandlersTest::join);
  }

  @Test
  void blockingServiceDoesNotStallNodeAndIsInvokedOnce() {
    List<Kringle> ring = ringOfThree();
    AtomicInteger handled = new AtomicInteger();
    for (Kringle node : ring) {
      node.services()
          .service("slow")
          .handle((request, context) -> {
            handled.incrementAndGet();
            block();
            return request;
          });
      node.services().service("quick").handle((request, context) -> request);
    }
    CompletionStage<byte[]> slow =
        ring.get(0).services().askId(ring.get(1).id(), "slow", "x".getBytes(UTF_8), LONG);
    await(begun);

    goesOn(ring);
    // Longer than an owner that does not acknowledge is waited for, and than a try lasts.
    long since = System.nanoTime();
    Await.await()
        .until(() -> {
          join(ring.get(0).services().askId(ring.get(1).id(), "quick", new byte[0], LONG));
          return System.nanoTime() - since > Duration.ofSeconds(4).toNanos();
        });
    assertThat(slow.toCompletableFuture()).isNotDone();
    assertThat(handled).hasValue(1);
    end.countDown();
    assertThat(join(slow)).isEqualTo("x".getBytes(UTF_8));
    assertThat(handled).hasValue(1);
  }

  @Test
  void blockingSubscriberDoesNotStallNode() {
    Kringle node = start(Kringle.builder());
    List<Long> seen = new ArrayList<>();
    join(
        node.topics()
            .subscribe(
                "news",
                message -> {
                  block();
                  seen.add(message.sequence());
                }));
    BlockingQueue<Long> lively = new LinkedBlockingQueue<>();
    join(node.topics().subscribe("news", message -> lively.add(message.sequence())));
    for (int i = 0; i < 20; i++) {
      join(node.topics().publish("news", "text"));
    }
    Await.await().until(() -> lively.size() == 20);
    goesOn(List.of(node));
    end.countDown();
    Await.await().until(() -> seen.size() == 20);
    assertThat(seen).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void blockingGroupMemberDoesNotStallNode() {
    Kringle node = start(Kringle.builder());
    join(node.topics().join("work", "group", message -> block(), GroupOptions.DEFAULT));
    join(node.topics().publish("work", "text"));
    await(begun);
    goesOn(List.of(node));
  }

  @Test
  void slowGroupMemberSkipsRedeliveriesOfHandledMessages() {
    Kringle node = start(Kringle.builder());
    List<Long> handled = new CopyOnWriteArrayList<>();
    GroupOptions hasty =
        GroupOptions.DEFAULT
            .parallelism(2)
            .ackTimeout(Duration.ofSeconds(1))
            .retryDelay(Duration.ofMillis(100));
    join(
        node.topics()
            .join(
                "work",
                "group",
                message -> {
                  handled.add(message.sequence());
                  block();
                },
                hasty));
    join(node.topics().publish("work", "first"));
    // Once to the dispatcher, and twice to the member.
    Await.await()
        .untilAsserted(
            () -> assertThat(join(node.metrics())).containsPattern("topics_delivered_total [3-9]"));

    end.countDown();
    join(node.topics().publish("work", "second"));

    Await.await().until(() -> handled.contains(2L));
    assertThat(handled).startsWith(1L, 2L);
  }

  @Test
  void stuckGroupMemberLosesItsMessageAndResumesWithTheNext() {
    Kringle node = start(Kringle.builder());
    List<Long> handled = new CopyOnWriteArrayList<>();
    GroupOptions hasty =
        GroupOptions.DEFAULT.ackTimeout(Duration.ofSeconds(1)).retryDelay(Duration.ofMillis(100));
    join(
        node.topics()
            .join(
                "work",
                "group",
                message -> {
                  handled.add(message.sequence());
                  block();
                },
                hasty));
    join(node.topics().publish("work", "first"));
    await(begun);
    List<Long> takenOver = new CopyOnWriteArrayList<>();
    GroupMembership other =
        join(
            node.topics()
                .join("work", "group", message -> takenOver.add(message.sequence()), hasty));
    Await.await().until(() -> takenOver.contains(1L));
    join(other.leave());

    end.countDown();
    join(node.topics().publish("work", "second"));

    Await.await().until(() -> handled.contains(2L));
    assertThat(handled).startsWith(1L, 2L);
  }

  @Test
  void blockingAnycastHandlerDoesNotStallNode() {
    Kringle node = start(Kringle.builder());
    join(
        node.topics()
            .subscribe(
                "work",
                new TopicHandler() {
                  @Override
                  public void received(TopicMessage message) {
                    throw new AssertionError("nothing is published");
                  }

                  @Override
                  public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
                    block();
                    return CompletableFuture.completedFuture(Optional.of(message.payload()));
                  }
                }));
    CompletionStage<byte[]> taken =
        node.topics()
            .anycast("work", "x".getBytes(UTF_8), AnycastOptions.DEFAULT.withTimeout(LONG));
    await(begun);
    goesOn(List.of(node));
    end.countDown();
    assertThat(join(taken)).isEqualTo("x".getBytes(UTF_8));
  }

  @Test
  void blockingWatcherDoesNotStallNode() {
    Kringle node = start(Kringle.builder());
    join(node.store().watch("key 1", change -> block()));
    await(begun);
    goesOn(List.of(node));
  }

  @Test
  void blockingBroadcastListenerDoesNotStallNode() {
    Kringle node = start(Kringle.builder());
    node.broadcasts().listen(message -> block());
    join(node.broadcasts().broadcast("text".getBytes(UTF_8), LONG));
    await(begun);
    goesOn(List.of(node));
  }

  @Test
  void blockingUpdateFunctionDoesNotStallNode() {
    Kringle node = start(Kringle.builder());
    CompletionStage<UpdateResult<StoreEntry>> update =
        node.store()
            .updateText(
                "text",
                before -> {
                  block();
                  return Update.set(before.orElse("") + "!");
                });
    CompletionStage<UpdateResult<MapEntry<Integer>>> count =
        node.store()
            .map("numbers", Integer.class)
            .update(
                "count",
                before -> {
                  block();
                  return Update.set(before.orElse(0) + 1);
                });
    await(begun);
    goesOn(List.of(node));
    end.countDown();
    assertThat(join(update).entry().text()).contains("!");
    assertThat(join(count).entry().value()).contains(1);
  }

  @Test
  void blockingTimerTaskAndForEachCallbackDoNotStallNode() {
    Kringle node = start(Kringle.builder());
    join(node.store().put("key 1", "value"));
    node.clock().after(Duration.ZERO, this::block);
    await(begun);
    CompletionStage<Long> walk = node.store().forEach("", entry -> await(end));
    goesOn(List.of(node));
    end.countDown();
    assertThat(join(walk)).isPositive();
  }

  @Test
  void handlerCanBlockOnCallToItsOwnNode() {
    Kringle node = start(Kringle.builder());
    node.services()
        .service("store")
        .handle((request, context) -> {
          join(node.store().put("key", request));
          return request;
        });
    assertThat(
            join(
                node.services()
                    .service("store")
                    .call("k", "x".getBytes(UTF_8), CallOptions.timeout(LONG))))
        .isEqualTo("x".getBytes(UTF_8));
  }

  @Test
  void requestsBeyondLimitFailAsOverloaded() {
    Kringle node = start(Kringle.builder().set("handlers.requests", 4));
    node.services()
        .service("slow")
        .handle((request, context) -> {
          block();
          return request;
        });
    List<CompletionStage<byte[]>> asked = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      asked.add(node.services().service("slow").call("k", new byte[0], CallOptions.timeout(LONG)));
    }
    await(begun);
    assertThat(
            failureOf(
                node.services().service("slow").call("k", new byte[0], CallOptions.timeout(LONG))))
        .isEqualTo(KringleException.Kind.OVERLOADED);
    end.countDown();
    asked.forEach(BlockingHandlersTest::join);
    join(node.services().service("slow").call("k", new byte[0], CallOptions.timeout(LONG)));
  }

  @Test
  void aServiceThatBlocksIsInterruptedWhenTheNodeStops() {
    Kringle node = start(Kringle.builder());
    node.services()
        .service("slow")
        .handle((request, context) -> {
          block();
          return request;
        });
    CompletionStage<byte[]> asked =
        node.services().service("slow").call("k", new byte[0], CallOptions.timeout(LONG));
    await(begun);
    node.close();
    assertThat(failureOf(asked)).isEqualTo(KringleException.Kind.OUTCOME_UNKNOWN);
    assertThat(end.getCount()).isEqualTo(1);
  }

  @Test
  void healthNamesHandlerThatBlocksEventLoop() {
    Kringle node = start(Kringle.builder());
    node.services()
        .onLoop()
        .service("slow")
        .handle((request, context) -> {
          block();
          return request;
        });
    CompletionStage<byte[]> asked =
        node.services().service("slow").call("k", new byte[0], CallOptions.timeout(LONG));
    await(begun);
    Await.await()
        .untilAsserted(() ->
            assertThat(join(node.health()).warnings())
                .anyMatch(warning -> warning.contains("service 'slow' on the loop")));
    assertThat(end.getCount()).isEqualTo(1);
    end.countDown();
    join(asked);
    assertThat(join(node.metrics())).contains("kringle_loop_held_total");
  }

  @Test
  void clockTasksRunWhileAStoppingNodeWaitsForAHandler() throws InterruptedException {
    Kringle node = Kringle.builder().set("stop-timeout", "1m").startAndWait();
    nodes.add(node);
    CompletableFuture<String> response = new CompletableFuture<>();
    KringleService<String, String> service =
        node.services().service("slow", String.class, String.class);
    service.handleAsync((request, call) -> {
      begun.countDown();
      return response;
    });
    KringleFuture<String> call = service.call("key", "request", CallOptions.timeout(LONG));
    begun.await();

    KringleFuture<Void> stopped = node.stop();
    node.clock().after(Duration.ofMillis(500), () -> response.complete("done"));

    assertThat(call.await()).isEqualTo("done");
    stopped.await();
  }

  @Test
  void aClockRejectsBadDelaysAndIgnoresTasksOnceItsNodeHasStopped() {
    Kringle node = start(Kringle.builder());
    for (Duration bad : List.of(Duration.ofMillis(-1), Duration.ofSeconds(Long.MAX_VALUE))) {
      assertThatIllegalArgumentException().isThrownBy(() -> node.clock().after(bad, () -> {}));
    }
    node.close();
    assertThatNoException().isThrownBy(() -> node.clock().after(Duration.ZERO, () -> {}).close());
  }
}
