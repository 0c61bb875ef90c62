package io.kringle.replication.records;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Reads the keys with a prefix from the leaders of all arcs, in rounds of concurrent requests.
 *
 * <p>Invariant: each pair of id and key is either reported, or in exactly one part. The parts only
 * approximate the arcs: a reply says which ids it covers, so splits and merges lose nothing.
 *
 * <p>A reply reveals only where the next arc begins. So a large ring is divided into sectors, whose
 * arcs are found concurrently.
 */
final class ScanRounds {
  private static final int MAX_CONCURRENCY = 32;

  private static final Failure UNEXPECTED =
      Failure.of(Failure.Kind.REFUSED, "unexpected reply from the leader to a scan");

  private final OperationClient client;
  private final KeyScan scan;
  private final boolean countOnly;
  private final LongSupplier deadline;
  private final Consumer<KeyScan.Listed> each;

  /** The parts that this round has yet to request, and those that wait for a later round. */
  private final Deque<Part> due = new ArrayDeque<>();

  private final List<Part> unread = new ArrayList<>();
  private int inFlight;
  private long count;
  private boolean hasFailed;
  private Runnable ended = () -> {};
  private Consumer<Failure> failed = failure -> {};

  /** The keys from {@code from} on, with ids in a range that does not wrap around. */
  private record Part(Arc ids, String from) {}

  /**
   * Creates a scan that has read nothing.
   *
   * @param deadline gives the deadline of each request
   * @param each receives the records, in no particular order
   */
  ScanRounds(
      OperationClient client,
      KeyScan scan,
      boolean countOnly,
      LongSupplier deadline,
      Consumer<KeyScan.Listed> each) {
    this.client = client;
    this.scan = scan;
    this.countOnly = countOnly;
    this.deadline = deadline;
    this.each = each;

    TreeSet<Id> borders = new TreeSet<>();
    client.node.ring.leafSet().sectors(MAX_CONCURRENCY).forEach(part -> borders.add(part.from()));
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
    return unread.stream().map(Part::from).min(KeyScan.ORDER);
  }

  /** Runs rounds until all keys are counted. */
  void countAll(Consumer<Result<Long>> done) {
    if (unread.isEmpty()) {
      done.accept(Result.ok(count));
    } else {
      run(key -> true, () -> countAll(done), failure -> done.accept(Result.failed(failure)));
    }
  }

  /** Requests one page of each part whose next key is wanted, and then calls one callback. */
  void run(Predicate<String> isWanted, Runnable whenEnded, Consumer<Failure> whenFailed) {
    ended = whenEnded;
    failed = whenFailed;
    unread.stream().filter(part -> isWanted.test(part.from())).forEach(due::add);
    unread.removeIf(part -> isWanted.test(part.from()));
    proceed();
  }

  private void proceed() {
    while (inFlight < MAX_CONCURRENCY && !due.isEmpty()) {
      request(withinKnownArc(due.remove()));
    }
    if (inFlight == 0) {
      ended.run();
    }
  }

  /** Cuts a part where its first arc is known to end, so that the rest need not wait. */
  private Part withinKnownArc(Part part) {
    return client
        .known(part.ids().from())
        .filter(known -> !known.arc().isCircle() && part.ids().canSplit(known.arc().to()))
        .map(known -> cut(part, known.arc().to()))
        .orElse(part);
  }

  private Part cut(Part part, Id at) {
    due.add(new Part(new Arc(at, part.ids().to()), part.from()));
    return new Part(new Arc(part.ids().from(), at), part.from());
  }

  private void request(Part part) {
    inFlight++;
    Arc ids = part.ids();
    client.execute(
        ids.from(),
        new RecordMessage.ScanRequest(
            ids.from(),
            ids.to(),
            scan.prefix(),
            part.from(),
            scan.limit(),
            scan.keysOnly(),
            countOnly,
            scan.withAlarms()),
        deadline.getAsLong(),
        result -> onReply(part, result));
  }

  private void onReply(Part part, Result<ClientMessage.Reply> result) {
    inFlight--;
    if (hasFailed) {
      return;
    }
    if (result.then(reply -> take(part, reply)) instanceof Result.Failed<Part> failure) {
      hasFailed = true;
      failed.accept(failure.failure());
    } else {
      proceed();
    }
  }

  private Result<Part> take(Part part, ClientMessage.Reply reply) {
    if (reply instanceof RecordMessage.KeyPage page && page.advances(part.ids(), part.from())) {
      Part covered = page.end().equals(part.ids().to()) ? part : cut(part, page.end());
      page.next().ifPresent(next -> unread.add(new Part(covered.ids(), next)));
      page.records().forEach(each);
      count += page.count();
      return Result.ok(part);
    }
    return Result.failed(UNEXPECTED);
  }
}
