package io.kringle.replication.service;

import io.kringle.common.Async;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.requests.ArcWalk;
import io.kringle.replication.requests.ArcWalk.Piece;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Spreads the names that a replicated service manages, such as those of its locks, over a fixed
 * number of shards. Each shard covers an equal part of the ring and lies in its middle. So the
 * shards of an arc are consecutive, and their number follows its length. Immutable.
 */
public final class Shards {
  private static final int MAX_COUNT = 1 << 16;

  private final int bits;
  private final List<Id> collections;

  /** Sends one request of a walk. */
  @FunctionalInterface
  public interface Visitor {

    /**
     * Asks the leader of the shard {@code first}, which may answer for further shards too.
     *
     * @return the last shard up to which nothing remains to be asked, in a later step
     */
    Async<Integer> visit(int first, int last);
  }

  /**
   * Creates the shards of a service.
   *
   * @param count a power of two from 2 to 65 536. It decides where items are stored, and so must
   *     never change
   */
  public Shards(CollectionKind kind, int count) {
    if (count < 2 || count > MAX_COUNT || Integer.bitCount(count) != 1) {
      throw new IllegalArgumentException(
          "the number of shards must be a power of two from 2 to 65536, was " + count);
    }
    bits = Integer.numberOfTrailingZeros(count);
    collections =
        IntStream.range(0, count)
            .mapToObj(shard -> Id.fromWords((2L * shard + 1) << (Long.SIZE - bits - 1), 0, 0))
            .map(kind::collection)
            .toList();
  }

  public int count() {
    return collections.size();
  }

  /** Returns the collections of all shards, in order. */
  public List<Id> collections() {
    return collections;
  }

  public Id collection(int shard) {
    return collections.get(shard);
  }

  /** Returns the shard that covers a position on the ring, such as that of its collection. */
  public int at(Id position) {
    return position.bits(0, bits);
  }

  /** Returns the shard that stores a name. */
  public int of(String name) {
    return at(Id.ofKey(name));
  }

  /** Returns the collection that stores a name. */
  public Id collectionOf(String name) {
    return collection(of(name));
  }

  /** Returns whether a collection is one of the shards. */
  public boolean contains(Id collection) {
    return collection(at(collection)).equals(collection);
  }

  /** Returns the shards whose collections lie in an arc. */
  public IntStream in(Arc arc) {
    return IntStream.range(0, count()).filter(shard -> arc.contains(collection(shard)));
  }

  /**
   * Visits all shards with about one request for each arc, in a large ring from several places at
   * once. A failure is reported once the other visits have ended.
   *
   * @param maxConcurrency bounds the requests in flight
   * @return the number of requests
   */
  public Async<Integer> walkAll(LeafSet leaves, int maxConcurrency, Visitor visitor) {
    int parts = leaves.sectors(Math.min(maxConcurrency, count())).size();
    return walk(
        IntStream.range(0, parts)
            .mapToObj(part -> range(part * count() / parts, (part + 1) * count() / parts - 1))
            .toList(),
        visitor);
  }

  /** Visits the shards from {@code first} to {@code last} in order, and counts the requests. */
  public Async<Integer> walk(int first, int last, Visitor visitor) {
    return walk(List.of(range(first, last)), visitor);
  }

  private Async<Integer> walk(List<Arc> ranges, Visitor visitor) {
    ArcWalk.Visitor<Integer> ofShards =
        (rest, visited) -> {
          int first = at(rest.from());
          int last = Math.floorMod(at(rest.to()) - 1, count());
          visitor
              .visit(first, last)
              .map(end -> new Piece<>(range(first, Math.max(first, Math.min(end, last))), end))
              .start(visited);
        };
    return done -> ArcWalk.over(ranges, ofShards, result -> done.accept(result.map(List::size)));
  }

  /** Returns the part of the ring that some consecutive shards cover. */
  private Arc range(int first, int last) {
    return new Arc(start(first), start((last + 1) % count()));
  }

  private Id start(int shard) {
    return Id.fromWords((long) shard << (Long.SIZE - bits), 0, 0);
  }
}
