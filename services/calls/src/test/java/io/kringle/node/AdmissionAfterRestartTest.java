package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.node.spi.Mailbox;
import io.kringle.testkit.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A request that waited for room when the node's instance ended does not keep any. */
@Tag("integration")
class AdmissionAfterRestartTest {
  private static final CallOptions CALL = CallOptions.timeout("60s");

  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  @Test
  void requestThatNeverStartedReleasesItsCapacity() throws InterruptedException {
    try (Kringle node = Kringle.builder().set("capacity.cpu", "1").startAndWait()) {
      LinkedBlockingQueue<CompletableFuture<String>> handled = new LinkedBlockingQueue<>();
      KringleService<String, String> service =
          node.services().service("heavy", String.class, String.class);
      service
          .needs(ResourceRequest.cpu(1))
          .handleAsync((request, call) -> {
            CompletableFuture<String> answer = new CompletableFuture<>();
            handled.add(answer);
            return answer;
          });
      node.services().service("ping").handle((request, context) -> request);

      var _ = service.call("a", "first", CALL);
      CompletableFuture<String> first = Await.next(handled);
      var unusedToo = service.call("a", "waits", CALL);
      Await.join(
          node.services().service("ping").call("a", new byte[1], CallOptions.timeout(Await.LIMIT)));
      Supervisor supervisor = ((LiveNode) node).supervisor;
      Mailbox ended = supervisor.mailbox();
      ProtocolCrash.of(node);
      Await.await().until(() -> supervisor.mailbox() != ended);
      Await.join(
          node.services().service("ping").call("a", new byte[1], CallOptions.timeout(Await.LIMIT)));
      first.complete("late");

      CompletableFuture<String> last = service.call("a", "last", CALL).toCompletableFuture();
      Await.next(handled).complete("done");
      assertThat(Await.join(last)).isEqualTo("done");
    }
  }
}
