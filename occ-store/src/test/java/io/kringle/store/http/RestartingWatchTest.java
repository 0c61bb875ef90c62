package io.kringle.store.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleFuture;
import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import io.kringle.node.spi.NodeFuture;
import io.kringle.store.GatewayStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What a client sees that discards all keys at a reset, as the HTTP guide tells it to. */
final class RestartingWatchTest {
  private static final StoreChange.Reset ONE_ARC = key -> key.startsWith("a");

  private final List<FakeWatch> watches = new ArrayList<>();
  private final Set<String> known = new TreeSet<>();
  private final RestartingWatch watch = new RestartingWatch(this::open, this::take, this::fail);
  private CompletableFuture<Void> taken = CompletableFuture.completedFuture(null);
  private boolean isRefusing;
  private boolean hasFailed;

  private static final class FakeWatch implements StoreWatch {
    final GatewayStore.Listener listener;
    final NodeFuture<Void> ended = new NodeFuture<>(() -> {});
    boolean isClosed;

    FakeWatch(GatewayStore.Listener listener) {
      this.listener = listener;
    }

    /** Returns whether the watch may deliver further changes. */
    boolean deliver(StoreChange... changes) {
      return listener.changed(List.of(changes), "position").toCompletableFuture().isDone();
    }

    @Override
    public KringleFuture<Void> ended() {
      return ended;
    }

    @Override
    public KringleFuture<Void> cancel() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private CompletionStage<StoreWatch> open(String position, GatewayStore.Listener listener) {
    if (isRefusing) {
      throw new IllegalStateException("the node is stopping");
    }
    FakeWatch opened = new FakeWatch(listener);
    watches.add(opened);
    return CompletableFuture.completedFuture(opened);
  }

  private CompletionStage<?> take(List<StoreChange> changes, String position) {
    for (StoreChange change : changes) {
      if (change instanceof StoreChange.Entry entry) {
        known.add(entry.key());
      } else if (change instanceof StoreChange.Reset) {
        known.clear();
      }
    }
    return taken;
  }

  private void fail(Throwable reason) {
    hasFailed = true;
  }

  private static StoreChange put(String key) {
    return new StoreChange.Entry(key, 1, Optional.of(new byte[0]), Optional.empty());
  }

  @Test
  void resetOfOneArcRestartsWatchAndResendsAllKeys() {
    watch.open(GatewayStore.START);
    assertThat(watches.get(0).deliver(put("a1"), put("a2"), put("b"))).isTrue();

    assertThat(watches.get(0).deliver(ONE_ARC, put("a1"))).isFalse();
    assertThat(known).isEmpty();
    assertThat(watches).map(each -> each.isClosed).containsExactly(true, false);
    watches.get(1).deliver(put("a1"), put("b"));
    watch.close();

    assertThat(known).containsExactly("a1", "b");
    assertThat(watches).allMatch(each -> each.isClosed);
  }

  @Test
  void closingDuringResetDoesNotRestartWatch() {
    watch.open(GatewayStore.START);
    taken = new CompletableFuture<>();

    watches.get(0).deliver(ONE_ARC);
    watch.close();
    taken.complete(null);

    assertThat(watches).singleElement().matches(only -> only.isClosed);
  }

  @Test
  void watchFailsIfTheStoreEndsIt() {
    watch.open(GatewayStore.START);

    watches.get(0).ended.completeExceptionally(new IllegalStateException("denied"));

    assertThat(hasFailed).isTrue();
  }

  @Test
  void watchFailsIfRestartIsRefused() {
    watch.open(GatewayStore.START);
    isRefusing = true;

    watches.get(0).deliver(ONE_ARC);

    assertThat(hasFailed).isTrue();
  }
}
