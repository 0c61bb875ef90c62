package io.kringle.replication.requests;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends a request to the leader of each Raft group (arc) within some ranges of ids. A reply tells
 * where the next arc begins, so splits and merges lose nothing. Up to {@value #MAX_CONCURRENCY}
 * ranges are walked at a time.
 *
 * <p>A failure ends the walk of its range only, and is reported once all other visits have ended.
 * So nothing that the caller does next can overtake a visit.
 *
 * <p>Invariant: unless a visit has failed, each id of the ranges is in exactly one place: in a
 * visit that waits or runs, or in {@code visited}.
 *
 * @param <T> what a visit yields
 */
public final class ArcWalk<T> {
  public static final int MAX_CONCURRENCY = 32;

  private static final Failure MOVED =
      Failure.of(
          Failure.Kind.UNAVAILABLE,
          "a leader has answered for another key range; retry when the ring is stable");

  private final Function<Id, Optional<Arc>> knownArcs;
  private final Visitor<T> visitor;
  private final Consumer<Result<List<Piece<T>>>> done;
  private final Window visits = new Window(MAX_CONCURRENCY);
  private final Map<Id, Piece<T>> visited = new TreeMap<>();
  private Optional<Failure> failure = Optional.empty();

  /** A value for a range of ids. */
  public record Piece<T>(Arc range, T value) {}

  /** Asks the leader of one arc. */
  public interface Visitor<T> {
    /**
     * Visits the arc of the first id of {@code rest}. It answers in a later step, with a range that
     * contains that id and may reach beyond {@code rest}.
     */
    void visit(Arc rest, Consumer<Result<Piece<T>>> done);
  }

  ArcWalk(
      Function<Id, Optional<Arc>> knownArcs,
      Visitor<T> visitor,
      Consumer<Result<List<Piece<T>>>> done) {
    this.knownArcs = knownArcs;
    this.visitor = visitor;
    this.done = done;
  }

  /** Walks the whole circle, from as many places as the size of the ring suggests. */
  public static <T> void overRing(
      OperationClient client, Visitor<T> visitor, Consumer<Result<List<Piece<T>>>> done) {
    over(sectors(client), visitor, done);
  }

  /** Walks disjoint ranges, and visits the arcs of each one after the other. */
  public static <T> void over(
      List<Arc> ranges, Visitor<T> visitor, Consumer<Result<List<Piece<T>>>> done) {
    new ArcWalk<>(id -> Optional.empty(), visitor, done).begin(ranges);
  }

  /**
   * Walks disjoint ranges. The arcs whose borders this node knows need not wait for each other.
   *
   * @param done receives the pieces into which the arcs cut the ranges, ordered by their first ids
   */
  public static <T> void over(
      OperationClient client,
      List<Arc> ranges,
      Visitor<T> visitor,
      Consumer<Result<List<Piece<T>>>> done) {
    new ArcWalk<>(id -> client.known(id).map(LeaderCache.Known::arc), visitor, done).begin(ranges);
  }

  /** Divides the circle into the ranges from which a walk of the whole ring starts. */
  public static List<Arc> sectors(OperationClient client) {
    return client.node.ring.leafSet().sectors(MAX_CONCURRENCY);
  }

  /** Returns the start of a range, as far as the arc that contains its first id reaches. */
  public static Arc firstPiece(Arc range, Arc arc) {
    return !arc.isCircle() && range.canSplit(arc.to()) ? new Arc(range.from(), arc.to()) : range;
  }

  void begin(List<Arc> ranges) {
    ranges.forEach(this::submit);
    finishIfIdle();
  }

  private void submit(Arc range) {
    visits.submit(release -> {
      Arc rest = knownArcs.apply(range.from()).map(arc -> cut(range, arc)).orElse(range);
      visitor.visit(
          rest,
          result -> {
            onVisited(rest, result);
            release.run();
            finishIfIdle();
          });
    });
  }

  private void finishIfIdle() {
    if (visits.isIdle()) {
      done.accept(
          failure.isPresent()
              ? Result.failed(failure.get())
              : Result.ok(List.copyOf(visited.values())));
    }
  }

  /** Returns the first piece of a range, and queues the remainder. */
  private Arc cut(Arc range, Arc arc) {
    Arc first = firstPiece(range, arc);
    if (!first.equals(range)) {
      submit(new Arc(first.to(), range.to()));
    }
    return first;
  }

  private void onVisited(Arc rest, Result<Piece<T>> result) {

    if (result instanceof Result.Ok<Piece<T>> ok && ok.value().range().contains(rest.from())) {
      visited.put(rest.from(), new Piece<>(cut(rest, ok.value().range()), ok.value().value()));
    } else if (failure.isEmpty()) {
      failure = Optional.of(result.fold(elsewhere -> MOVED, cause -> cause));
    }
  }
}
