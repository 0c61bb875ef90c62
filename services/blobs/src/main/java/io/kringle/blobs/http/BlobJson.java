package io.kringle.blobs.http;

import io.kringle.BlobDelivery;
import io.kringle.BlobInfo;
import io.kringle.BlobStatus;
import io.kringle.http.model.ProblemJson;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The JSON documents of blobs. */
public final class BlobJson {
  /** The event type of a {@link Delivery}. */
  public static final String DELIVERY = "delivery";

  /** The event type of {@link Pushed}, which ends a push. */
  public static final String DONE = "done";

  /** The event type of a {@link ProblemJson}, which ends a push that has no results. */
  public static final String ERROR = "error";

  private BlobJson() {}

  /** The response of {@code GET /v1/blobs/{blob}/status}. */
  public record Status(BlobInfo blob, List<Copy> nodes) {}

  /**
   * One node's complete or partial copy of a blob.
   *
   * @param pieces the number of verified pieces
   * @param bitmap in Base64; piece n is bit n % 8 of byte n / 8, counted from the least significant
   *     bit. Trailing zero bytes are omitted
   */
  public record Copy(
      String node, String name, boolean durable, boolean pinned, int pieces, String bitmap) {
    public static Copy of(BlobStatus.Copy copy) {
      return new Copy(
          copy.node(),
          copy.name(),
          copy.durable(),
          copy.pinned(),
          copy.pieces().cardinality(),
          Base64.getEncoder().encodeToString(copy.pieces().toByteArray()));
    }
  }

  /** One node's result of a push; {@code failure} is absent if the node has the blob. */
  public record Delivery(String node, String name, long elapsedMillis, Optional<String> failure) {
    public static Delivery of(BlobDelivery delivery) {
      return new Delivery(
          delivery.node().id(),
          delivery.node().name(),
          delivery.elapsed().toMillis(),
          delivery.failure());
    }
  }

  /** The summary of a push: the number of nodes, and how many of them failed. */
  public record Pushed(String id, int nodes, int failed) {}

  /** A name and the id that it holds. */
  public record Name(String name, String id) {}
}
