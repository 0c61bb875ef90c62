package io.kringle.http;

import io.kringle.auth.Authenticator;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A front end that presents invalid tokens. It runs if the data directory has {@link #FILE}. */
public final class GuessingFrontend implements Frontend {
  static final String FILE = "guessing";

  @Override
  public String name() {
    return FILE;
  }

  @Override
  public CompletionStage<Optional<Server>> start(FrontendContext context) {
    Optional<Path> enabled = context.data().map(data -> data.resolve(FILE)).filter(Files::exists);
    return CompletableFuture.completedFuture(enabled.map(file -> start(context, file)));
  }

  private static Server start(FrontendContext context, Path file) {
    if (Files.isDirectory(file)) {
      throw new IllegalArgumentException(file + " is a directory");
    }
    for (int i = 0; i < 10; i++) {
      Authenticator.of(context).authenticate("guess", InetAddress.getLoopbackAddress());
    }
    return new Server() {
      @Override
      public String endpoint() {
        return "127.0.0.1:0";
      }

      @Override
      public CompletionStage<Void> stop() {
        file.toFile().delete();
        return CompletableFuture.completedFuture(null);
      }
    };
  }
}
