package io.kringle.http;

import io.kringle.http.server.ResponseStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Ends a streamed response soon after its token is revoked, expires, or cannot be verified. */
final class RevocableStream implements ResponseStream {
  /** The check interval. With the lookup timeout and the cache TTL, it totals less than 10 s. */
  private static final Executor LATER = CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS);

  private final ResponseStream stream;
  private final Supplier<CompletionStage<Boolean>> isAllowed;
  private volatile Runnable ready = () -> {};
  private volatile boolean isEnded;

  RevocableStream(ResponseStream stream, Supplier<CompletionStage<Boolean>> isAllowed) {
    this.stream = stream;
    this.isAllowed = isAllowed;
  }

  @Override
  public Optional<Heartbeat> heartbeat() {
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
