package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleStore;
import io.kringle.NearCacheOptions;
import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import io.kringle.node.ProtocolCrash;
import io.kringle.testkit.Await;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches and near caches of a real node, one step of which throws. */
@Tag("integration")
final class StoreWatchTest {

  @TempDir Path directory;
  private Kringle node;

  @BeforeEach
  void start() {
    node = Kringle.builder().data(directory).startAndWait();
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return Await.join(stage);
  }

  private static String text(StoreChange change) {
    if (change instanceof StoreChange.Entry entry) {
      Optional<String> value = entry.value().map(String::new);
      return entry.key() + " " + entry.version() + " " + value.orElse("none");
    }
    return change instanceof StoreChange.Reset ? "reset" : "current";
  }

  private static void expect(BlockingQueue<String> heard, String... texts) {
    for (String text : texts) {
      Await.await()
          .untilAsserted(() -> assertThat(heard.poll(200, TimeUnit.MILLISECONDS)).isEqualTo(text));
    }
  }

  @Test
  void watchRestartsAfterInternalNodeRestart() {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    join(node.store().put("k", "one"));
    join(node.store().watch("k", change -> heard.add(text(change))));
    expect(heard, "k 1 one", "current");
    join(node.store().put("k", "two"));
    expect(heard, "k 2 two");

    ProtocolCrash.of(node);

    expect(heard, "reset", "k 2 two", "current");
    join(node.store().delete("k"));
    expect(heard, "k 3 none");
  }

  @Test
  void watchOutlastsARestartAndEndsWithAnErrorWhenItsNodeStops() {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    StoreWatch watch = join(node.store().watch("k", change -> heard.add(text(change))));
    expect(heard, "k 0 none", "current");
    ProtocolCrash.of(node);
    expect(heard, "reset");
    assertThat(watch.ended().toCompletableFuture()).isNotDone();

    node.close();

    assertThatThrownBy(() -> watch.ended().await(Await.LIMIT))
        .hasMessage("the watch of 'k' has ended: the node has stopped");
  }

  @Test
  void watchEndsNormallyWhenItIsClosed() {
    StoreWatch watch = join(node.store().watch("k", change -> {}));

    watch.close();
    node.close();

    assertThat(watch.ended().toCompletableFuture()).isCompleted();
  }

  @Test
  void listenerThatThrowsStillGetsNextChange() {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    join(
        node.store()
            .watchPrefix(
                "k",
                change -> {
                  heard.add(text(change));
                  throw new IllegalStateException("a mistake of the application's");
                }));
    expect(heard, "current");
    join(node.store().put("k1", "one"));
    expect(heard, "k1 1 one");
    join(node.store().put("k1", "two"));
    expect(heard, "k1 2 two");
  }

  @Test
  void aNearCacheServesBeforeAndAfterTheNodeHasRevived() {
    KringleStore cached = node.store().nearCache(NearCacheOptions.DEFAULT);
    assertServes(cached, "one");
    ProtocolCrash.of(node);
    Await.await()
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(join(cached.get("k")).text()).contains("one!"));
    assertServes(cached, "two");
  }

  private void assertServes(KringleStore cached, String value) {
    join(cached.put("k", value));
    assertThat(join(cached.get("k")).text()).contains(value);
    join(node.store().put("k", value + "!"));
    Await.await()
        .untilAsserted(() -> assertThat(join(cached.get("k")).text()).contains(value + "!"));
    join(cached.map("texts", String.class).put("json", value));
    assertThat(join(cached.map("texts", String.class).get("json"))).contains(value);
  }
}
