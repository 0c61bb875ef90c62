package io.kringle.replication.backup;

import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.backup.CutMessage.Cursor;
import io.kringle.replication.backup.CutMessage.Held;
import io.kringle.replication.backup.CutMessage.Pause;
import io.kringle.replication.backup.CutMessage.Paused;
import io.kringle.replication.backup.CutMessage.TakeSnapshot;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.requests.ArcWalk;
import io.kringle.replication.requests.ArcWalk.Piece;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Takes the snapshots for a backup as of one moment (a consistent cut): it pauses commits in all
 * key ranges (arcs), and then lets each take a snapshot and resume. At one moment all arcs are
 * paused, and each snapshot has exactly the entries that were committed then. The arcs are located
 * beforehand, so a pause lasts about two round trips.
 */
final class CutTaker {
  private static final Duration LOCATE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_ATTEMPTS = 3;

  private final OperationClient client;
  private final RequestContext node;
  private final boolean includesDisposable;
  private final List<Arc> skipped;
  private final Consumer<Result<Cursor>> done;
  private int attempts;

  /** An arc, or a range that the backup skips. */
  private record Whole(Arc range, boolean isSkipped) {}

  CutTaker(
      OperationClient client,
      boolean includesDisposable,
      List<Arc> skipped,
      Consumer<Result<Cursor>> done) {
    this.client = client;
    this.node = client.node;
    this.includesDisposable = includesDisposable;
    this.skipped = skipped;
    this.done = done;
  }

  void begin() {
    attempts++;
    ArcWalk.<Whole>overRing(
        client, this::locate, result -> result.proceed(done, all -> pause(joined(all))));
  }

  private void locate(Arc rest, Consumer<Result<Piece<Whole>>> located) {
    Id at = rest.from();
    Optional<Arc> missing = skipped.stream().filter(range -> range.contains(at)).findFirst();
    if (missing.isPresent()) {
      client.later(located, Result.ok(piece(missing.get(), true)));
    } else {
      client.call(
          at,
          new ClientMessage.Locate(at, Optional.empty()),
          LOCATE_TIMEOUT,
          ClientMessage.Located.class,
          reply -> piece(reply.status().arc(), false),
          located);
    }
  }

  private static Piece<Whole> piece(Arc range, boolean isSkipped) {
    return new Piece<>(range, new Whole(range, isSkipped));
  }

  /** Joins the pieces into which the borders of sectors have cut an arc or a skipped range. */
  private static List<Piece<Whole>> joined(List<Piece<Whole>> pieces) {
    List<Piece<Whole>> starts = new ArrayList<>();
    Piece<Whole> previous = pieces.getLast();
    for (Piece<Whole> piece : pieces) {
      if (!piece.value().equals(previous.value())) {
        starts.add(piece);
      }
      previous = piece;
    }
    if (starts.isEmpty()) {
      starts.add(pieces.get(0));
    }
    List<Piece<Whole>> joined = new ArrayList<>();
    for (int i = 0; i < starts.size(); i++) {
      Piece<Whole> start = starts.get(i);
      Id end = starts.get((i + 1) % starts.size()).range().from();
      joined.add(new Piece<>(new Arc(start.range().from(), end), start.value()));
    }
    return joined;
  }

  private void pause(List<Piece<Whole>> pieces) {
    long backup = node.world.random().nextLong();
    List<Arc> ranges =
        pieces.stream().filter(piece -> !piece.value().isSkipped()).map(Piece::range).toList();
    Callbacks.<Arc, Result<TakeSnapshot>>gather(
        ranges,
        (range, paused) -> {
          Function<Paused, TakeSnapshot> next =
              reply -> new TakeSnapshot(backup, range, reply.token(), includesDisposable);
          ask(
              range,
              new Pause(range, attempts == MAX_ATTEMPTS),
              Paused.class,
              result -> paused.accept(result.map(next)));
        },
        requests -> snapshot(backup, pieces, requests));
  }

  /** Even after a failure, the snapshots are taken, because that ends the pauses. */
  private void snapshot(
      long backup, List<Piece<Whole>> pieces, List<Result<TakeSnapshot>> requests) {
    Callbacks.<Result<TakeSnapshot>, Result<Held>>gather(
        requests,
        (paused, taken) ->
            paused.proceed(taken, request -> ask(request.range(), request, Held.class, taken)),
        results -> {
          Result<List<Held>> all = Result.all(results);
          if (!all.isOk()) {
            Stream<Held> useless =
                results.stream().flatMap(each -> each.fold(Stream::of, none -> Stream.empty()));
            renew(node, new CutMessage.Renew(backup, true), useless);
          }
          if (all.isOk() || attempts == MAX_ATTEMPTS) {
            done.accept(all.map(held -> cursor(backup, pieces, held.iterator())));
          } else {
            begin();
          }
        });
  }

  private Cursor cursor(long backup, List<Piece<Whole>> pieces, Iterator<Held> held) {
    List<CutMessage.Section> sections = new ArrayList<>();
    for (Piece<Whole> piece : pieces) {
      sections.add(
          new CutMessage.Section(
              piece.range().from(),
              piece.value().isSkipped() ? Optional.empty() : Optional.of(held.next())));
    }
    return new Cursor(
        backup, sections, 0, Optional.empty(), BackupClock.now(node.world), includesDisposable);
  }

  /** Sends a renewal to each holder once. A lost one shows later, as a lost snapshot. */
  static void renew(RequestContext node, CutMessage.Renew request, Stream<Held> snapshots) {
    for (Id holder : snapshots.map(Held::holder).distinct().toList()) {
      node.routing.ask(holder, request, AskOptions.within(LOCATE_TIMEOUT), ignored -> {});
    }
  }

  private <R extends ClientMessage.Reply> void ask(
      Arc range, CutMessage request, Class<R> type, Consumer<Result<R>> answered) {
    client.execute(
        range.from(),
        request,
        STEP_TIMEOUT,
        result -> answered.accept(result.then(reply -> as(type, reply))));
  }

  private static <R> Result<R> as(Class<R> type, ClientMessage.Reply reply) {
    if (reply instanceof BackupMessage.Declined declined) {
      return Result.failed(declined.kind(), declined.reason());
    }
    return type.isInstance(reply)
        ? Result.ok(type.cast(reply))
        : Result.failed(
            Failure.Kind.UNAVAILABLE,
            "key ranges moved while the backup took its snapshots; retry when the ring is stable");
  }
}
