package io.kringle.webrtc;

import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Starts WebRTC signalling with the node. It has no port: the HTTP gateway serves its routes. */
public final class WebRtcFrontend implements Frontend {
  @Override
  public String name() {
    return "webrtc";
  }

  @Override
  public Optional<Class<? extends Record>> settings() {
    return Optional.of(WebRtcConfig.class);
  }

  @Override
  public CompletionStage<Optional<Server>> start(FrontendContext context) {
    if (context.http().isPresent()) {
      Signalling signalling = Signalling.of(context);
      if (context.settings(WebRtcConfig.class).enabled()) {
        signalling.start();
      }
    }
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
