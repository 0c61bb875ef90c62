package io.kringle.http.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.http.FakeBody;
import io.kringle.http.FakeGateway;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class UploadStreamTest {
  private final FakeBody body = new FakeBody();
  private final Request request = new FakeGateway().request("PUT /", body);
  private final CompletableFuture<String> consumed = new CompletableFuture<>();
  private final CompletableFuture<InputStream> stream = new CompletableFuture<>();

  private CompletionStage<String> pipe() {
    return UploadStream.pipe(
        request,
        in -> {
          stream.complete(in);
          return consumed;
        });
  }

  @Test
  void theConsumerReadsTheBodyToItsEnd() throws IOException {
    CompletionStage<String> result = pipe();
    InputStream in = stream.join();
    assertThat(in.read(new byte[0])).isZero();
    body.deliver(new byte[] {-1, 2});
    assertThat(in.read()).isEqualTo(255);
    body.deliver(new byte[] {3});
    body.end.complete(null);

    assertThat(in.readAllBytes()).containsExactly(2, 3);
    assertThat(in.read()).isEqualTo(-1);
    consumed.complete("stored");
    assertThat(result).isCompletedWithValue("stored");
  }

  @Test
  void aFullBufferHoldsTheConnectionUntilItIsEmpty() throws IOException {
    assertThat(pipe()).isNotDone();
    body.deliver(new byte[(192 << 10) - 1]);
    assertThat(body.isHeld()).isFalse();
    body.deliver(new byte[1]);

    stream.join().skipNBytes((192 << 10) - 1);
    assertThat(body.isHeld()).isTrue();
    stream.join().skipNBytes(1);
    assertThat(body.isHeld()).isFalse();
  }

  @Test
  void aBrokenBodyIsAnErrorOfTheClientAndNotAnEnd() {
    CompletionStage<String> result = pipe();
    body.deliver(new byte[1]);
    body.end.completeExceptionally(new IOException("reset"));

    assertThatThrownBy(stream.join()::read).isInstanceOf(IOException.class).hasMessage("reset");
    consumed.completeExceptionally(new IllegalStateException());
    assertThatThrownBy(() -> Await.join(result))
        .cause()
        .isInstanceOf(ProblemException.class)
        .hasMessage("incomplete body: reset");
  }

  @Test
  void theRestIsDiscardedOnceTheConsumerHasFailed() {
    CompletionStage<String> result = pipe();
    body.deliver(new byte[200 << 10]);

    consumed.completeExceptionally(new IllegalStateException("full"));
    body.deliver(new byte[200 << 10]);

    assertThat(body.isHeld()).isFalse();
    assertThatThrownBy(() -> Await.join(result)).cause().hasMessage("full");
    assertThatThrownBy(stream.join()::read).hasMessage("the request body is closed");
  }

  @Test
  void theBodyOfARequestThatFailsAtOnceIsNotRequested() {
    consumed.completeExceptionally(new IllegalStateException());

    assertThat(pipe()).isCompletedExceptionally();
    assertThat(body.isRead()).isFalse();
  }
}
