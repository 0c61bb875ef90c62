package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.TopicMessage;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The setup of a real node runs before the node joins its ring. */
@Tag("long")
final class BeforeJoinTest {
  private final List<CompletionStage<?>> stages = new CopyOnWriteArrayList<>();

  @Test
  void handlersOfEveryKindWorkOnceTheNodeHasJoined() throws InterruptedException {
    BlockingQueue<TopicMessage> messages = new LinkedBlockingQueue<>();
    BlockingQueue<String> tasks = new LinkedBlockingQueue<>();
    try (Kringle first = Kringle.builder().replicas(1).startAndWait();
        Kringle second =
            Kringle.builder()
                .seeds(first.endpoint())
                .replicas(1)
                .beforeJoin(node -> {
                  assertThat(Await.join(first.members().list(Await.LIMIT)).reports()).hasSize(1);
                  String id = node.id();
                  node.services().service("echo").handle((request, context) -> request);
                  node.tasks().queue("q", String.class).work(task -> tasks.add(task + id));
                })
                .beforeJoin(node -> stages.add(node.topics().subscribe("news", messages::add)))
                .startAndWait()) {
      assertThat(Await.join(first.services().askId(second.id(), "echo", new byte[3], Await.LIMIT)))
          .hasSize(3);
      Await.join(stages.get(0));
      Await.join(first.topics().publish("news", "hello"));
      assertThat(Await.next(messages).sequence()).isEqualTo(1);
      Await.join(first.tasks().queue("q", String.class).enqueue("at "));
      assertThat(Await.next(tasks)).isEqualTo("at " + second.id());
    }
  }

  @Test
  void aWaitThatTheNodeCannotSeeEndsWithFailedOperationsAndKeepsTheWorkers()
      throws InterruptedException {
    BlockingQueue<String> tasks = new LinkedBlockingQueue<>();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    try (Kringle node =
        Kringle.builder()
            .set("start-timeout", "5s")
            .beforeJoin(joining -> {
              joining.tasks().queue("q", String.class).work(tasks::add);
              calls.add(joining.store().put("key", "early").toCompletableFuture());
              calls.add(
                  joining
                      .leases()
                      .tryAcquire("lease", Duration.ofMinutes(1))
                      .toCompletableFuture());
              calls.add(
                  CompletableFuture.supplyAsync(
                      () -> joining.store().get("key").await(), task -> new Thread(task).start()));
              Await.join(
                  CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                      .exceptionally(failure -> null));
            })
            .startAndWait()) {
      assertThat(calls)
          .allSatisfy(call ->
              assertThatThrownBy(call::join)
                  .hasMessageContainingAll("has been waiting", "after startAndWait()"));
      assertThat(Await.join(node.store().get("key")).value()).isEmpty();
      Await.join(node.tasks().queue("q", String.class).enqueue("task"));
      assertThat(Await.next(tasks)).isEqualTo("task");
    }
  }

  @Test
  void beforeJoinCallbackThatBlocksOnNodeFailsStart() {
    assertThatThrownBy(() ->
            Kringle.builder()
                .beforeJoin(node -> {
                  stages.add(node.store().get("key"));
                  stages.get(0).toCompletableFuture().join();
                })
                .startAndWait())
        .isInstanceOfSatisfying(
            KringleException.class,
            failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.CANNOT_START))
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("cannot wait in beforeJoin", "after startAndWait()");
    assertThatThrownBy(() -> Await.join(stages.get(0))).hasMessageContaining("closed");
  }
}
