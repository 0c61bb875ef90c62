package io.kringle.grpc.runtime;

import io.kringle.common.io.ListenFailures;
import io.kringle.grpc.GrpcSettings;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Starts the gRPC gateway of a node that has {@code kringle.grpc.listen} set. Other nodes load no
 * class of gRPC.
 */
public final class GrpcFrontend implements Frontend {
  @Override
  public String name() {
    return "grpc";
  }

  @Override
  public Optional<Class<? extends Record>> settings() {
    return Optional.of(GrpcSettings.class);
  }

  @Override
  public CompletionStage<Optional<Server>> start(FrontendContext context) {
    GrpcSettings settings = context.settings(GrpcSettings.class);
    if (settings.listen().isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    try {
      return CompletableFuture.completedFuture(Optional.of(GrpcGateway.start(context, settings)));
    } catch (IOException | IllegalArgumentException failure) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(
              "cannot serve gRPC on %s (--grpc, kringle.grpc): %s"
                  .formatted(settings.listen().get(), ListenFailures.explain(failure)),
              failure));
    }
  }
}
