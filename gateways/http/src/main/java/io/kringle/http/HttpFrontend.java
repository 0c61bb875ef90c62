package io.kringle.http;

import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Starts the HTTP gateway of a node that has {@code kringle.http} set. */
public final class HttpFrontend implements Frontend {
  @Override
  public String name() {
    return HTTP;
  }

  @Override
  public CompletionStage<Optional<Server>> start(FrontendContext context) {
    return context
        .http()
        .map(settings -> HttpGateway.start(context, settings).thenApply(Optional::of))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }
}
