package io.kringle.http;

import io.kringle.http.server.ResponseStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * An event stream that ends soon after its token was revoked or has expired, and also when the ring
 * cannot say whether it was.
 */
final class RevocableStream implements ResponseStream {
  /**
   * Between two questions. With the time that the ring has for its answer, and that for which an
   * answer counts, it is less than ten seconds.
   */
  private static final Executor LATER = CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS);

  private final ResponseStream stream;
  private final Supplier<CompletionStage<Boolean>> isAllowed;
  private volatile Runnable ready = () -> {};
  private volatile boolean isEnded;

  /**
   * A stream like another one.
   *
   * @param isAllowed asks whether the token is still valid
   */
  RevocableStream(ResponseStream stream, Supplier<CompletionStage<Boolean>> isAllowed) {
    this.stream = stream;
    this.isAllowed = isAllowed;
  }

  @Override
  public Heartbeat heartbeat() {
    return stream.heartbeat();
  }

  @Override
  public void begin(Runnable toBeCalled) {
    ready = toBeCalled;
    stream.begin(toBeCalled);
    LATER.execute(this::check);
  }

  private void check() {
    if (!isEnded) {
      isAllowed
          .get()
          .whenComplete(
              (allowed, failure) -> {
                if (failure == null && allowed) {
                  LATER.execute(this::check);
                } else {
                  isEnded = true;
                  ready.run();
                }
              });
    }
  }

  @Override
  public Optional<Part> next() {
    return isEnded ? Optional.empty() : stream.next();
  }

  @Override
  public boolean isOver() {
    return isEnded || stream.isOver();
  }

  @Override
  public void close() {
    isEnded = true;
    stream.close();
  }
}
