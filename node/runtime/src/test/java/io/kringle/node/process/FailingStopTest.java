package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.node.LiveNode;
import io.kringle.node.Platform;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.spi.Frontend;
import io.kringle.testkit.Await;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A node ends though a step of its shutdown fails: {@code close} has no time limit of its own. */
final class FailingStopTest {
  private static final class ThrowingServer implements Frontend.Server {
    @Override
    public String endpoint() {
      return "127.0.0.1:1";
    }

    @Override
    public CompletionStage<Void> stop() {
      throw new RejectedExecutionException("thrown for a test");
    }
  }

  /** A real node, but for one method of its platform. */
  private static Kringle startWith(String replaced, Supplier<?> result) {
    NodeConfig config = new NodeBuilder().read().config();
    Platform real = new ProcessPlatform(config, Optional.empty());
    Platform platform =
        (Platform)
            Proxy.newProxyInstance(
                Platform.class.getClassLoader(),
                new Class<?>[] {Platform.class},
                (proxy, method, arguments) ->
                    method.getName().equals(replaced)
                        ? result.get()
                        : method.invoke(real, arguments));
    return Await.join(new LiveNode(config, platform, PayloadTypes.DEFAULT).begin(node -> {}));
  }

  private static void assertStops(Kringle node) {
    Await.join(node.stop());
    assertThatThrownBy(() -> Await.join(node.locate("key"))).hasMessageContaining("closed");
  }

  @Test
  void aNodeStopsThoughItsHttpServerThrows() {
    assertStops(startWith("startFrontends", () -> Map.of(Frontend.HTTP, new ThrowingServer())));
  }

  @Test
  void aNodeStopsThoughWaitingForItsHandlersFails() {
    Object failed = CompletableFuture.failedFuture(new IllegalStateException("thrown for a test"));
    assertStops(startWith("quiesce", () -> failed));
  }
}
