package io.kringle.samples;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * A sample service that creates thumbnails, and limits its concurrent requests by the resources
 * that they need. Each request reserves a CPU and some memory, and a node without free capacity
 * lets other nodes handle the request.
 */
public final class ThumbnailService {
  private final KringleService<Image, Image> thumbnails;

  /** An image. */
  public record Image(String name, int width) {}

  /**
   * Registers the service on a node.
   *
   * @param resize creates a thumbnail; its resources stay reserved until it returns
   */
  public ThumbnailService(Kringle node, UnaryOperator<Image> resize) {
    thumbnails = node.services().service("thumbnails", Image.class, Image.class);
    thumbnails
        .needs(ResourceRequest.cpu(1), ResourceRequest.memory("64MB"))
        .anywhere()
        .handle(resize);
  }

  /** Requests a thumbnail from any node with free capacity. */
  public KringleFuture<Image> of(Image image) {
    return thumbnails.call(image.name(), image, CallOptions.timeout(Duration.ofSeconds(5)));
  }

  /** Starts a ring of one node and resizes an image. */
  public static void main(String... arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      ThumbnailService service =
          new ThumbnailService(node, image -> new Image(image.name(), image.width() / 10));
      System.out.println(service.of(new Image("lake", 4_000)).await());
    }
  }
}
