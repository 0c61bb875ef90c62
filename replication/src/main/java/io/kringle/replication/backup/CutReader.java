package io.kringle.replication.backup;

import io.kringle.common.Callbacks;
import io.kringle.common.Deduplication;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Edit.Settle;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.backup.BackupMessage.Bookmark;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.PageReply;
import io.kringle.replication.backup.BackupMessage.ReadPage;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.backup.CutMessage.Cursor;
import io.kringle.replication.backup.CutMessage.Held;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import io.kringle.spi.BackupService.Page;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads one page of a backup from snapshots of all key ranges, and completes or drops the writes of
 * unfinished transactions in it. If any snapshot is lost, it begins a new cut.
 */
final class CutReader {
  private static final AskOptions ASK =
      new AskOptions(Duration.ofSeconds(10), Duration.ofSeconds(2));
  private static final long RENEWAL_MILLIS = Duration.ofSeconds(10).toMillis();

  private final OperationClient client;
  private final List<Arc> skipped;
  private final Consumer<Result<Page>> done;
  private boolean hasTakenCut;

  CutReader(OperationClient client, List<Arc> skipped, Consumer<Result<Page>> done) {
    this.client = client;
    this.skipped = skipped;
    this.done = done;
  }

  /** Takes a cut, and reads its first page. */
  void begin(boolean includesDisposable) {
    hasTakenCut = true;
    new CutTaker(client, includesDisposable, skipped, result -> result.proceed(done, this::read))
        .begin();
  }

  void read(Cursor given) {
    long now = BackupClock.now(client.node.world);
    // Another node's clock may be ahead.
    boolean isDue = now - given.renewedAt() >= RENEWAL_MILLIS || now < given.renewedAt();
    Cursor cursor = isDue ? given.at(given.position(), given.after(), now) : given;
    if (isDue) {
      renew(cursor, false);
    }
    Optional<Held> held = cursor.sections().get(cursor.position()).held();
    if (held.isEmpty()) {
      client.later(done, Result.ok(page(cursor, Optional.empty(), Optional.empty())));
      return;
    }
    Arc range = cursor.range(cursor.position());
    Bookmark after = new Bookmark(held.get().snapshot(), cursor.after().orElse(""));
    ReadPage request =
        new ReadPage(
            cursor.backup(),
            range.from(),
            Optional.empty(),
            Optional.of(after),
            cursor.includesDisposable());
    ask(
        held.get(),
        request,
        PageReply.class,
        // A forged cursor must not pass a snapshot off as that of another range.
        result ->
            proceed(
                cursor,
                result.map(reply -> reply.filter(page -> page.range().equals(range))),
                reply -> decide(cursor, reply)));
  }

  private void decide(Cursor cursor, PageReply reply) {
    Content content = reply.content();
    Optional<String> nextKey = reply.next().map(Bookmark::key);
    Consumer<List<Row>> finish =
        rows -> done.accept(Result.ok(page(cursor, Optional.of(content.with(rows)), nextKey)));
    Callbacks.<Row, Result<Optional<List<Row>>>>gather(
        content.rows(),
        (row, decided) -> decide(cursor, row, content.time(), decided),
        results -> proceed(cursor, Result.all(results).map(CutReader::ifAllPresent), finish));
  }

  private static Optional<List<Row>> ifAllPresent(List<Optional<List<Row>>> rows) {
    return rows.stream().allMatch(Optional::isPresent)
        ? Optional.of(rows.stream().flatMap(Optional::stream).flatMap(List::stream).toList())
        : Optional.empty();
  }

  private void decide(
      Cursor cursor, Row row, long time, Consumer<Result<Optional<List<Row>>>> decided) {
    if (!(row.value() instanceof StoredState state) || state.intent().isEmpty()) {
      decided.accept(Result.ok(Optional.of(List.of(row))));
      return;
    }
    Intent intent = state.intent().get();
    Function<Boolean, List<Row>> outcome =
        isCommitted -> {
          Settle.Step step = isCommitted ? Settle.Step.APPLY : Settle.Step.ABORT;
          Settle settle = new Settle(intent.transaction(), step);
          Row settled = new Row(row.key(), state.settled(row.key(), settle, time));
          return Stream.concat(
                  Stream.of(settled), receipt(row, state, time).filter(_ -> isCommitted).stream())
              .toList();
        };
    Optional<Held> primary = snapshotOf(cursor, Id.ofKey(intent.primary()));
    if (primary.isEmpty() || intent.primary().equals(row.key())) {
      decided.accept(Result.ok(Optional.of(outcome.apply(intent.isCommitted()))));
      return;
    }
    ask(
        primary.get(),
        new CutMessage.ReadDecision(
            primary.get().snapshot(), intent.primary(), intent.transaction()),
        CutMessage.Decision.class,
        result ->
            decided.accept(
                result.map(reply -> reply.map(CutMessage.Decision::isCommitted).map(outcome))));
  }

  /** Returns the receipt that the application of a record's intent would store. */
  private static Optional<Row> receipt(Row row, StoredState state, long time) {
    Intent intent = state.intent().orElseThrow();
    WriteOutcome written = new WriteOutcome.Written(intent.version(), state.value().isEmpty());
    long expires = time + Deduplication.MIN_WINDOW.toMillis();
    return intent
        .write()
        .flatMap(Write::once)
        .map(key ->
            new Row(
                StorageKeys.ofReceipt(row.id(), key),
                new Stored.WriteReceipt(0, key.fingerprint(), written, expires)));
  }

  private static Optional<Held> snapshotOf(Cursor cursor, Id id) {
    return IntStream.range(0, cursor.sections().size())
        .filter(section -> cursor.range(section).contains(id))
        .mapToObj(section -> cursor.sections().get(section).held())
        .flatMap(Optional::stream)
        .findFirst();
  }

  /**
   * Asks a holder; the reply is empty if the snapshot is lost. A dead holder's neighbour says so.
   */
  private <R> void ask(
      Held held, ClientMessage request, Class<R> type, Consumer<Result<Optional<R>>> answered) {
    String silent =
        "node "
            + held.holder().brief()
            + ", which holds a snapshot of the backup, does not respond";
    Consumer<Result<Message>> onReply =
        result ->
            answered.accept(
                result instanceof Result.Ok<Message> ok
                        && !(ok.value() instanceof ClientMessage.Busy)
                    ? Result.ok(Optional.of(ok.value()).filter(type::isInstance).map(type::cast))
                    : Result.failed(Failure.Kind.UNAVAILABLE, silent));
    client.node.routing.ask(held.holder(), request, ASK, onReply);
  }

  private <T> void proceed(Cursor cursor, Result<Optional<T>> result, Consumer<T> next) {
    result.proceed(done, found -> found.ifPresentOrElse(next, () -> lost(cursor)));
  }

  private void lost(Cursor cursor) {
    renew(cursor, true);
    if (hasTakenCut) {
      done.accept(
          Result.failed(Failure.Kind.UNAVAILABLE, "a new snapshot of the backup was lost; retry"));
    } else {
      begin(cursor.includesDisposable());
    }
  }

  private void renew(Cursor cursor, boolean isFinished) {
    CutTaker.renew(
        client.node,
        new CutMessage.Renew(cursor.backup(), isFinished),
        cursor.sections().stream().flatMap(section -> section.held().stream()));
  }

  /** Returns a page of the cursor's section, which is missing if there is no content. */
  private Page page(Cursor cursor, Optional<Content> content, Optional<String> nextKey) {
    int position = cursor.position() + (nextKey.isEmpty() ? 1 : 0);
    Optional<Cursor> next =
        position < cursor.sections().size()
            ? Optional.of(cursor.at(position, nextKey, cursor.renewedAt()))
            : Optional.empty();
    if (next.isEmpty()) {
      renew(cursor, true);
    }
    Arc range = cursor.range(cursor.position());
    return new Page(
        range.from().toString(),
        range.to().toString(),
        cursor.after().isEmpty(),
        nextKey.isEmpty(),
        content.isEmpty(),
        content.map(client.node.codec::encode).orElse(new byte[0]),
        next.map(each -> Base64.getUrlEncoder().encodeToString(client.node.codec.encode(each))),
        Optional.of(Long.toHexString(cursor.backup())));
  }
}
