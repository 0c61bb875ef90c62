package io.kringle.blobs.protocol;

import io.kringle.BlobInfo;
import io.kringle.BlobPage;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Listing;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.common.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Collects one page of the list of all blobs from the shards of the blob catalog. The shards are
 * read in stripes, with one request for each arc. If the first stripe does not fill the page, the
 * others are read concurrently.
 */
record CatalogScan(
    BiFunction<Integer, BlobMessage.ListBlobs, Async<Listing>> request, Optional<BlobId> after) {
  private static final int STRIPE_SHARDS = 64;

  /** The first blobs of some shards, and whether these shards have more. */
  private static final class Part {
    final int limit;
    final List<Found> blobs = new ArrayList<>();
    boolean hasMore;

    Part(int limit) {
      this.limit = limit;
    }

    int room() {
      return limit - blobs.size();
    }

    void append(List<Found> next, boolean isFollowed) {
      if (!hasMore) {
        hasMore = isFollowed || next.size() > room();
        blobs.addAll(next.subList(0, Math.min(next.size(), room())));
      }
    }
  }

  Async<BlobPage> page(int limit) {
    int first = after.map(CatalogShards::of).orElse(0);
    List<Integer> others =
        IntStream.iterate(
                first + STRIPE_SHARDS, at -> at < CatalogShards.COUNT, at -> at + STRIPE_SHARDS)
            .boxed()
            .toList();
    return stripe(first, limit)
        .then(head -> head.hasMore ? Async.of(head) : extend(head, others))
        .map(CatalogScan::toPage);
  }

  private Async<Part> extend(Part head, List<Integer> stripes) {
    return Async.all(stripes, stripes.size(), at -> stripe(at, head.room()))
        .map(parts -> {
          parts.forEach(next -> head.append(next.blobs, next.hasMore));
          return head;
        });
  }

  private Async<Part> stripe(int first, int limit) {
    Part part = new Part(limit);
    int last = Math.min(first + STRIPE_SHARDS, CatalogShards.COUNT) - 1;
    return CatalogShards.ALL.walk(first, last, (from, to) -> read(from, to, part)).map(any -> part);
  }

  private Async<Integer> read(int first, int last, Part part) {
    return request
        .apply(first, new BlobMessage.ListBlobs(after, part.room(), last))
        .map(listing -> {
          part.append(listing.entries(), listing.hasMore());
          return part.hasMore ? last : listing.lastShard();
        });
  }

  private static BlobPage toPage(Part part) {
    List<BlobInfo> blobs = part.blobs.stream().map(Found::toInfo).toList();
    Optional<String> last = blobs.stream().reduce((one, next) -> next).map(BlobInfo::id);
    return new BlobPage(blobs, last.filter(id -> part.hasMore));
  }
}
