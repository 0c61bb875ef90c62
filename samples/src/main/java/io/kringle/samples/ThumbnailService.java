package io.kringle.samples;

import io.kringle.CallContext;
import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Makes small pictures of large ones. Each takes a processor and some memory, so a node makes no
 * more at a time than it has room for; others help.
 */
public final class ThumbnailService {
  private final KringleService<Image, Image> thumbnails;

  /** A picture. */
  public record Image(String name, int width) {}

  /**
   * Offers the service at a node.
   *
   * @param shrinking makes one, which has its room until the stage completes
   */
  public ThumbnailService(
      Kringle node, BiFunction<Image, CallContext, CompletionStage<Image>> shrinking) {
    thumbnails = node.services().service("thumbnails", Image.class, Image.class);
    thumbnails
        .needs(ResourceRequest.cpu(1), ResourceRequest.memory("64MB"))
        .anywhere()
        .handleAsync(shrinking);
  }

  /** Has one made, by whichever node has room. */
  public CompletionStage<Image> of(Image image) {
    return thumbnails.call(image.name(), image, CallOptions.timeout("5s"));
  }

  /** Starts a ring of one node, and shrinks a picture. */
  public static void main(String... none) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      ThumbnailService service =
          new ThumbnailService(
              node,
              (image, call) ->
                  CompletableFuture.completedFuture(new Image(image.name(), image.width() / 10)));
      System.out.println(service.of(new Image("lake", 4_000)).toCompletableFuture().join());
    }
  }
}
