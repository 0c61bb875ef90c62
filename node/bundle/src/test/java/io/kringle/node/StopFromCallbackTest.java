package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.testkit.Await;
import io.kringle.testkit.ChildApplication;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Application code ends its own node. The stop timeout is so long that it cannot help. */
@Tag("integration")
final class StopFromCallbackTest {
  private static Kringle start() {
    return Kringle.builder().set("stop-timeout", "1h").startAndWait();
  }

  @Test
  void aHandlerThatClosesItsNodeStillResponds() {
    Kringle node = start();
    KringleService<String, String> quit =
        node.services().service("quit", String.class, String.class);
    quit.handle(request -> {
      node.close();
      return "bye";
    });

    assertThat(Await.join(quit.call("key", "now", CallOptions.timeout(Await.LIMIT))))
        .isEqualTo("bye");
    Await.join(node.ended());
  }

  @Test
  void blockedShutdownCallbackDelaysNoOtherCallback() {
    Kringle node = start();
    CompletableFuture<Void> release = new CompletableFuture<>();
    var earlier = node.ended();
    var blocked = node.ended().thenRun(release::join);
    var later = node.ended();

    Await.join(node.stop());
    Await.join(earlier);
    Await.join(later);

    release.complete(null);
    Await.join(blocked);
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(strings = {"handler", "loop"})
  void aShutdownHookDoesNotWaitForTheThreadThatExits(String where) throws Exception {
    assertThat(ChildApplication.run(ChildApplication.CLASS_PATH, Exiting.class, where))
        .contains("closed");
  }

  /** Calls {@code System.exit} in a callback, and closes its node in a shutdown hook. */
  static final class Exiting {
    private Exiting() {}

    public static void main(String[] arguments) {
      Kringle node = start();
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                node.close();
                System.out.println("closed");
              }));
      if (arguments[0].equals("handler")) {
        node.clock().after(Duration.ZERO, () -> System.exit(0));
      } else {
        node.topics().onLoop().subscribe("exit", message -> System.exit(0)).await();
        node.topics().publish("exit", "now");
      }
    }
  }
}
