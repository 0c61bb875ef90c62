package io.kringle.http.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.http.server.ResponseStream;
import io.kringle.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DownloadStreamTest {
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private InputStream source(byte[] content) {
    return new ByteArrayInputStream(content) {
      @Override
      public void close() {
        isClosed.set(true);
      }
    };
  }

  private CompletionStage<ResponseStream> open(InputStream source, long length) {
    return DownloadStream.open(
        CompletableFuture.completedFuture(source), length, () -> released.complete(null));
  }

  /** Reads as the server does: only after the stream has reported that it is ready. */
  private static byte[] read(ResponseStream stream) throws InterruptedException {
    BlockingQueue<Boolean> wakeUps = new LinkedBlockingQueue<>();
    stream.begin(() -> wakeUps.add(true));
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    while (!stream.isOver()) {
      stream.next().ifPresent(part -> all.writeBytes(part.text()));
      Await.next(wakeUps);
    }
    assertThat(stream.next()).isEmpty();
    return all.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 300_000})
  void exactlyTheDeclaredLengthIsSent(int length) throws InterruptedException {
    byte[] content = "0123456".repeat(50_000).getBytes(UTF_8);
    ResponseStream stream = Await.join(open(source(content), length));

    assertThat(read(stream)).isEqualTo(Arrays.copyOf(content, length));
    assertThat(released).isNotDone();
    stream.close();
    Await.join(released);
    assertThat(isClosed).isTrue();
  }

  @Test
  void aShortSourceEndsTheStreamWithoutPadding() throws InterruptedException {
    assertThat(read(Await.join(open(source(new byte[] {1, 2}), 5)))).containsExactly(1, 2);
  }

  @Test
  void aFailureOfTheFirstReadPrecedesTheResponse() {
    assertThatThrownBy(() -> Await.join(open(source(new byte[0]), 5)))
        .hasCauseInstanceOf(EOFException.class);
    Await.join(released);
    assertThat(isClosed).isTrue();
  }

  @Test
  void aSourceThatCannotBeOpenedIsReleased() {
    assertThat(
            DownloadStream.open(
                CompletableFuture.failedFuture(new IOException()),
                5,
                () -> released.complete(null)))
        .isCompletedExceptionally();
    assertThat(released).isDone();
  }
}
