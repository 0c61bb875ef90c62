package io.kringle.node;

import io.kringle.KringleFuture;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.MemberOnly;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.Backups;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Implements {@link BackupService} by passing each call to the node's event loop. */
record LiveBackups(CallQueue calls, MemberOnly memberOnly) implements BackupService {
  @Override
  public KringleFuture<Page> read(Optional<String> cursor, boolean includesCaches) {
    Objects.requireNonNull(cursor, "cursor");
    return ask((backups, done) ->
        backups.read(
            cursor,
            includesCaches,
            List.of(),
            page -> done.accept(page.then(LiveBackups::present))));
  }

  /** The cursor of a partial backup remembers the ranges that it skips. */
  private static Result<Page> present(Page page) {
    return page.missing()
        ? Result.failed(
            Failure.Kind.UNAVAILABLE,
            "the range from " + page.from() + " was unavailable when this backup began")
        : Result.ok(page);
  }

  @Override
  public KringleFuture<Page> readAvailable(Optional<String> cursor, boolean includesCaches) {
    Objects.requireNonNull(cursor, "cursor");
    return askMember((stack, done) ->
        stack.unavailableRanges(
            cursor.isPresent(),
            skipped -> stack.backups().read(cursor, includesCaches, skipped, done)));
  }

  @Override
  public KringleFuture<Page> readSetAside(String number, Optional<String> cursor) {
    Objects.requireNonNull(cursor, "cursor");
    Result<Long> parsed = parse(number);
    return ask((backups, done) ->
        parsed.proceed(done, valid -> backups.readSetAside(valid, cursor, done)));
  }

  @Override
  public KringleFuture<Void> discardSetAside(String number) {
    Result<Long> parsed = parse(number);
    return ask(
        (backups, done) -> parsed.proceed(done, valid -> backups.discardSetAside(valid, done)));
  }

  private static Result<Long> parse(String number) {
    return number.matches("[0-9A-Fa-f]{1,16}")
        ? Result.ok(Long.parseUnsignedLong(number, 16))
        : Result.failed(
            Failure.Kind.INVALID, "the number of a replica must have 16 hexadecimal digits");
  }

  @Override
  public KringleFuture<Boolean> begin(RestorePlan plan) {
    Objects.requireNonNull(plan, "plan");
    return ask((backups, done) -> backups.begin(plan, done));
  }

  @Override
  public KringleFuture<Void> write(RestorePlan plan, byte[] content) {
    return calls.expose(write(plan, Optional.empty(), content).onLoop().thenRun(() -> {}));
  }

  @Override
  public KringleFuture<Integer> merge(RestorePlan plan, String prefix, byte[] content) {
    return write(plan, Optional.of(prefix), content);
  }

  private KringleFuture<Integer> write(RestorePlan plan, Optional<String> prefix, byte[] content) {
    Objects.requireNonNull(plan, "plan");
    Bytes page = Bytes.of(content.clone());
    return ask((backups, done) -> backups.write(plan, prefix, page, done));
  }

  @Override
  public KringleFuture<Void> finish(RestorePlan plan) {
    Objects.requireNonNull(plan, "plan");
    KringleFuture<Boolean> finished = ask((backups, done) -> backups.finish(plan, done));
    return calls.expose(finished.onLoop().thenRun(() -> {}));
  }

  private <T> KringleFuture<T> ask(BiConsumer<Backups, Consumer<Result<T>>> operation) {
    return askMember((stack, done) -> operation.accept(stack.backups(), done));
  }

  private <T> KringleFuture<T> askMember(BiConsumer<ProtocolStack, Consumer<Result<T>>> operation) {
    return calls.ask(memberOnly.operation(Failure.Kind.INVALID, "back up and restore", operation));
  }
}
