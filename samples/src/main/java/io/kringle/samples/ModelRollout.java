package io.kringle.samples;

import io.kringle.BlobDelivery;
import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.Kringle;
import io.kringle.KringleBlobs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A sample that rolls out a large file: it first brings the file to all nodes that need it, and
 * only then moves the name that those nodes load.
 */
public final class ModelRollout {
  private final KringleBlobs blobs;

  /** Uses the blobs of the node's ring. */
  public ModelRollout(Kringle node) {
    blobs = node.blobs();
  }

  /**
   * Makes a file the current model.
   *
   * @return false if a node with the tag {@code gpu} did not get the file, or if another release
   *     came first
   */
  public boolean release(Path file) {
    Optional<String> previous = blobs.resolve("model").await();
    String id = blobs.put(file).await().id();
    List<BlobDelivery> deliveries = blobs.distribute(id, "gpu").await();
    return deliveries.stream().allMatch(delivery -> delivery.failure().isEmpty())
        && blobs.compareAndSetName("model", previous, Optional.of(id)).await();
  }

  /** Returns the first bytes of the current model, without waiting for the rest. */
  public byte[] header() throws IOException {
    try (InputStream header = blobs.read("model", 0, 4096).await()) {
      return header.readAllBytes();
    }
  }

  /** Copies the file in the first argument to the second, through a ring of two nodes. */
  public static void main(String... arguments) {
    try (Kringle node = Kringle.builder().startAndWait();
        Kringle other = Kringle.builder().seeds(node.endpoint()).startAndWait()) {
      Path source = Path.of(arguments[0]);
      Path target = Path.of(arguments[1]);

      BlobInfo model = node.blobs().put(source, BlobOptions.DEFAULT.name("model")).await();
      node.blobs().distribute("model").await();
      other.blobs().get("model", target).await();

      System.out.println(model.id());
    }
  }
}
