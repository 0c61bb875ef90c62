package io.kringle.replication.records;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.requests.ArcWalk;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Reads a sorted listing from all Raft leaders, in rounds of concurrent requests.
 *
 * <p>Invariant: each pair of id and key is either reported, or in exactly one part. The parts only
 * approximate the arcs: a reply says which ids it covers, so splits and merges lose nothing.
 */
public final class ScanRounds {

  public static final Failure UNEXPECTED =
      Failure.of(Failure.Kind.REFUSED, "unexpected reply from the leader to a scan");

  private final OperationClient client;
  private final PageSource scan;
  private final LongSupplier deadline;
  private final Consumer<KeyScan.Listed> each;

  /** The parts that wait for a later round. */
  private final List<Part> unread = new ArrayList<>();

  private long count;
  private boolean hasFailed;

  /** The keys from {@code from} on, with ids in a range that does not wrap around. */
  private record Part(Arc ids, String from) {}

  /**
   * Creates a scan that has read nothing.
   *
   * @param deadline gives the deadline of each request
   * @param each receives the records, in no particular order
   */
  public ScanRounds(
      OperationClient client,
      PageSource scan,
      LongSupplier deadline,
      Consumer<KeyScan.Listed> each) {
    this.client = client;
    this.scan = scan;
    this.deadline = deadline;
    this.each = each;

    TreeSet<Id> borders = new TreeSet<>();
    ArcWalk.sectors(client).forEach(part -> borders.add(part.from()));
    scan.skipped().forEach(range -> borders.addAll(List.of(range.from(), range.to())));
    for (Id from : borders) {
      if (scan.skipped().stream().noneMatch(range -> range.contains(from))) {
        unread.add(
            new Part(
                new Arc(from, Objects.requireNonNullElse(borders.higher(from), Id.ZERO)),
                scan.from()));
      }
    }
  }

  /** Returns the key below which all records have been reported; empty if all have been. */
  Optional<String> lowestUnread() {
    return unread.stream().map(Part::from).min(scan.order());
  }

  /** Runs rounds until all keys are counted. */
  public void countAll(Consumer<Result<Long>> done) {
    if (unread.isEmpty()) {
      done.accept(Result.ok(count));
    } else {
      run(key -> true, () -> countAll(done), failure -> done.accept(Result.failed(failure)));
    }
  }

  /** Requests one page of each part whose next key is wanted, and then calls one callback. */
  void run(Predicate<String> isWanted, Runnable whenEnded, Consumer<Failure> whenFailed) {
    List<Part> due = unread.stream().filter(part -> isWanted.test(part.from())).toList();
    unread.removeIf(part -> isWanted.test(part.from()));
    NavigableMap<Id, String> starts = new TreeMap<>();
    due.forEach(part -> starts.put(part.ids().from(), part.from()));
    ArcWalk.Visitor<Integer> visitor =
        (ids, visited) -> {
          String from = Objects.requireNonNull(starts.floorEntry(ids.from())).getValue();
          request(new Part(ids, from), visited, whenFailed);
        };
    ArcWalk.over(client, due.stream().map(Part::ids).toList(), visitor, all -> whenEnded.run());
  }

  /** The first failure ends the scan at once, so the walk hears of no further reply. */
  private void request(
      Part part, Consumer<Result<ArcWalk.Piece<Integer>>> visited, Consumer<Failure> failed) {
    Arc ids = part.ids();
    client.execute(
        ids.from(),
        scan.request(ids, part.from()),
        deadline.getAsLong(),
        result -> {
          if (hasFailed) {
            return;
          }
          Result<ArcWalk.Piece<Integer>> piece =
              result.then(scan::read).then(page -> take(part, page));
          if (piece instanceof Result.Failed<ArcWalk.Piece<Integer>> failure) {
            hasFailed = true;
            failed.accept(failure.failure());
          } else {
            visited.accept(piece);
          }
        });
  }

  private Result<ArcWalk.Piece<Integer>> take(Part part, PageSource.Share page) {
    if ((page.end().equals(part.ids().to()) || part.ids().canSplit(page.end()))
        && page.next().filter(key -> scan.order().compare(key, part.from()) <= 0).isEmpty()) {
      Arc covered = new Arc(part.ids().from(), page.end());
      page.next().ifPresent(next -> unread.add(new Part(covered, next)));
      page.records().forEach(each);
      count += page.count();
      return Result.ok(new ArcWalk.Piece<>(covered, page.count()));
    }
    return Result.failed(UNEXPECTED);
  }
}
