package io.kringle.blobs.http;

import io.kringle.BlobDelivery;
import io.kringle.http.model.ProblemJson;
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

  /**
   * One node's result of a push; {@code failure} is absent if the node has the blob. Unlike a
   * {@link BlobDelivery}, it omits the node's address and tags, which need the role {@code
   * monitor}.
   */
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
