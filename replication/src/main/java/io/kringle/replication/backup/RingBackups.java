package io.kringle.replication.backup;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Backups;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.backup.BackupMessage.WriteRows;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.RestoreMark.Step;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.requests.ArcWalk;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.spi.BackupService.Page;
import io.kringle.spi.RestorePlan;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sends the requests of backups and restores to the Raft leaders. It keeps no state. */
public record RingBackups(OperationClient client, SetAsideReplicas kept) implements Backups {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Override
  public void read(
      Optional<String> cursor,
      boolean includesDisposable,
      List<Arc> skipped,
      Consumer<Result<Page>> done) {
    CutReader reader = new CutReader(client, skipped, done);
    if (cursor.isEmpty()) {
      reader.begin(includesDisposable);
    } else if (parse(cursor.get()).orElse(null) instanceof CutMessage.Cursor position) {
      reader.read(position);
    } else {
      client.fail(done, Failure.Kind.INVALID, "the backup cursor is malformed");
    }
  }

  private Optional<Message> parse(String cursor) {
    try {
      return Optional.of(client.node.codec.decode(Base64.getUrlDecoder().decode(cursor)));
    } catch (IllegalArgumentException | MalformedMessageException malformed) {
      return Optional.empty();
    }
  }

  @Override
  public void declareEmpty(Arc range, List<ArcStatus> others, Consumer<Result<Arc>> done) {
    new EmptyDeclaration(client, range, done).begin(others);
  }

  @Override
  public void dismissLoss(Consumer<Result<Boolean>> done) {
    ArcWalk.<Boolean>overRing(
        client,
        (rest, visited) -> dismiss(rest.from(), 0, visited),
        result -> done.accept(result.map(arcs -> arcs.stream().anyMatch(ArcWalk.Piece::value))));
  }

  /** Without a loss to dismiss, it first asks the leader for that of its arc. */
  private void dismiss(Id at, long loss, Consumer<Result<ArcWalk.Piece<Boolean>>> done) {
    ask(
        at,
        new BackupMessage.DismissLoss(at, loss),
        BackupMessage.RemainingLoss.class,
        done,
        remaining -> {
          if (loss == 0 && remaining.loss() != 0) {
            dismiss(at, remaining.loss(), done);
          } else {
            done.accept(Result.ok(new ArcWalk.Piece<>(remaining.range(), loss != 0)));
          }
        });
  }

  /** Sends a {@link BackupMessage.ReportLoss} to each arc of a range. */
  void reportLoss(Arc range, long generation, Consumer<Result<?>> done) {
    ArcWalk.<Long>over(
        List.of(range),
        (rest, visited) ->
            ask(
                rest.from(),
                new BackupMessage.ReportLoss(rest.from(), generation),
                BackupMessage.RemainingLoss.class,
                visited,
                reply ->
                    visited.accept(Result.ok(new ArcWalk.Piece<>(reply.range(), reply.loss())))),
        done::accept);
  }

  @Override
  public Map<Long, SetAside> setAside() {
    return kept.list();
  }

  @Override
  public void readSetAside(long number, Optional<String> cursor, Consumer<Result<Page>> done) {
    client.later(done, kept.read(number, cursor));
  }

  @Override
  public void discardSetAside(long number, Consumer<Result<Void>> done) {
    kept.discard(number, result -> client.later(done, result));
  }

  @Override
  public void begin(RestorePlan plan, Consumer<Result<Boolean>> done) {
    walk(
        plan,
        Step.CHECK,
        checked -> {
          if (checked.equals(Result.ok(false))) {
            close(plan, done);
          } else {
            done.accept(checked.map(isAnyFinished -> false));
          }
        });
  }

  /** A refusal proves that some arc was never closed, so no page can have been written. */
  private void close(RestorePlan plan, Consumer<Result<Boolean>> done) {
    walk(
        plan,
        Step.CLOSE,
        closed -> {
          if (closed.hasFailed(Failure.Kind.REFUSED)) {
            walk(plan, Step.CANCEL, cancelled -> done.accept(cancelled.then(ok -> closed)));
          } else {
            done.accept(closed.map(isAnyFinished -> !isAnyFinished));
          }
        });
  }

  @Override
  public void finish(RestorePlan plan, Consumer<Result<Boolean>> done) {
    // No arc opens unless all can.
    walk(
        plan,
        Step.VERIFY,
        verified -> verified.proceed(done, any -> walk(plan, Step.FINISH, done)));
  }

  /** Applies a step to every arc, and reports whether the restore is finished at any of them. */
  private void walk(RestorePlan plan, Step step, Consumer<Result<Boolean>> done) {
    ArcWalk.<Boolean>overRing(
        client,
        (rest, taken) -> take(new BackupMessage.TakeStep(rest.from(), plan, step), taken),
        result -> done.accept(result.map(arcs -> arcs.stream().anyMatch(ArcWalk.Piece::value))));
  }

  private void take(BackupMessage.TakeStep request, Consumer<Result<ArcWalk.Piece<Boolean>>> done) {
    ask(
        request.at(),
        request,
        BackupMessage.StepTaken.class,
        done,
        taken -> {
          if (taken.isPartial()) {
            take(request, done);
          } else {
            done.accept(Result.ok(new ArcWalk.Piece<>(taken.range(), taken.isFinished())));
          }
        });
  }

  @Override
  public void write(
      RestorePlan plan, Optional<String> prefix, Bytes page, Consumer<Result<Integer>> done) {
    BackupRows.decode(client.node.codec, page)
        .<Integer>proceed(
            invalid -> client.later(done, invalid),
            stored -> {
              Content content = stored.after(BackupClock.ageOf(stored, client.node.world));
              List<Row> rows =
                  content.rows().stream().filter(row -> isSelected(row, prefix)).toList();
              send(new WriteRows(Id.ZERO, plan, prefix.isPresent(), content.time(), rows), 0, done);
            });
  }

  private static boolean isSelected(Row row, Optional<String> prefix) {
    // They may have been revoked since the backup, so only their own prefix brings them back.
    Stream<String> guarded =
        prefix.isEmpty()
            ? Stream.of(Names.TOKENS, Names.SESSIONS)
            : Stream.of(Names.INTERNAL, Names.SESSIONS);
    String wanted = prefix.orElse("");
    return (prefix.isEmpty() || row.value() instanceof StoredState)
        && row.key().startsWith(wanted)
        && guarded.allMatch(own -> !row.key().startsWith(own) || wanted.startsWith(own));
  }

  private static boolean hasValue(Row row) {
    return row.value() instanceof StoredState state && state.value().isPresent();
  }

  private void send(WriteRows all, int written, Consumer<Result<Integer>> done) {
    int total = all.rows().size();
    if (written >= total) {
      client.later(
          done, Result.ok((int) all.rows().stream().filter(RingBackups::hasValue).count()));
      return;
    }
    List<Row> rows = all.rows().subList(written, Math.min(total, written + WriteRows.MAX_ROWS));
    Id at = rows.get(0).id();
    ask(
        at,
        new WriteRows(at, all.plan(), all.isMerge(), all.time(), rows),
        BackupMessage.RowsWritten.class,
        done,
        reply -> send(all, written + Math.max(0, Math.min(reply.count(), rows.size())), done));
  }

  /** Passes the leader's reply to {@code next}, or a failure to {@code done}. */
  private <R extends ClientMessage.Reply, T> void ask(
      Id at, BackupMessage request, Class<R> type, Consumer<Result<T>> done, Consumer<R> next) {
    Function<ClientMessage.Reply, Result<R>> read =
        reply ->
            reply instanceof BackupMessage.Declined declined
                ? Result.failed(declined.kind(), declined.reason())
                : OperationClient.as(type, same -> same, reply);
    client.execute(at, request, TIMEOUT, result -> result.then(read).proceed(done, next));
  }
}
