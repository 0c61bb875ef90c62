package io.kringle.blobs.protocol;

import io.kringle.BlobInfo;
import io.kringle.BlobPage;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Listing;
import io.kringle.blobs.messages.Shards;
import io.kringle.common.Async;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Collects one page of the list of blobs from the shards. The shards are read in stripes, with one
 * request for each arc. If the first stripe does not fill the page, the others are read
 * concurrently.
 */
final class CatalogScan {
  private static final int STRIPE_SHARDS = 64;

  private final BiFunction<Integer, BlobMessage.ListBlobs, Async<Listing>> request;
  private final Optional<BlobId> after;

  /** The first blobs of some shards, and whether these shards have more. */
  private record Part(List<Found> blobs, boolean hasMore) {
    Part followedBy(Part next, int limit) {
      if (hasMore) {
        return this;
      }
      List<Found> both = Stream.concat(blobs.stream(), next.blobs.stream()).toList();
      return new Part(both.stream().limit(limit).toList(), next.hasMore || both.size() > limit);
    }
  }

  CatalogScan(
      BiFunction<Integer, BlobMessage.ListBlobs, Async<Listing>> request, Optional<BlobId> after) {
    this.request = request;
    this.after = after;
  }

  Async<BlobPage> page(int limit) {
    int first = after.map(Shards::of).orElse(0);
    List<Integer> others =
        IntStream.iterate(first + STRIPE_SHARDS, at -> at < Shards.COUNT, at -> at + STRIPE_SHARDS)
            .boxed()
            .toList();
    return stripe(first, limit)
        .then(head -> head.hasMore() ? Async.of(head) : extend(head, others, limit))
        .map(CatalogScan::toPage);
  }

  private Async<Part> extend(Part head, List<Integer> stripes, int limit) {
    return Async.all(stripes, Shards.COUNT, at -> stripe(at, limit - head.blobs().size()))
        .map(parts -> parts.stream().reduce(head, (sum, next) -> sum.followedBy(next, limit)));
  }

  private Async<Part> stripe(int first, int limit) {
    return read(first, Math.min(first + STRIPE_SHARDS, Shards.COUNT) - 1, limit);
  }

  private Async<Part> read(int first, int last, int limit) {
    return request
        .apply(first, new BlobMessage.ListBlobs(after, limit, last))
        .then(
            listing -> {
              Part part = new Part(listing.entries(), listing.hasMore());
              int next = Math.max(first, listing.lastShard()) + 1;
              return listing.hasMore() || next > last
                  ? Async.of(part)
                  : read(next, last, Math.max(0, limit - part.blobs().size()))
                      .map(rest -> part.followedBy(rest, limit));
            });
  }

  private static BlobPage toPage(Part part) {
    List<BlobInfo> blobs = part.blobs().stream().map(Found::toInfo).toList();
    Optional<String> last = blobs.stream().reduce((one, next) -> next).map(BlobInfo::id);
    return new BlobPage(blobs, last.filter(id -> part.hasMore()));
  }
}
