package io.kringle.node;

import io.kringle.KringleFuture;
import io.kringle.node.spi.CallQueue;
import io.kringle.ring.Bytes;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.util.Objects;
import java.util.Optional;

/** Implements {@link BackupService} by passing each call to the node's event loop. */
record LiveBackups(CallQueue calls) implements BackupService {
  @Override
  public KringleFuture<Page> read(Optional<String> cursor) {
    Objects.requireNonNull(cursor, "cursor");
    return calls.ask((stack, done) -> stack.backups().read(cursor, done));
  }

  @Override
  public KringleFuture<Boolean> begin(RestorePlan plan) {
    Objects.requireNonNull(plan, "plan");
    return calls.ask((stack, done) -> stack.backups().begin(plan, done));
  }

  @Override
  public KringleFuture<Void> write(RestorePlan plan, byte[] content) {
    return calls.expose(write(plan, Optional.empty(), content).thenRun(() -> {}));
  }

  @Override
  public KringleFuture<Integer> merge(RestorePlan plan, String prefix, byte[] content) {
    return write(plan, Optional.of(prefix), content);
  }

  private KringleFuture<Integer> write(RestorePlan plan, Optional<String> prefix, byte[] content) {
    Objects.requireNonNull(plan, "plan");
    Bytes page = Bytes.of(content.clone());
    return calls.ask((stack, done) -> stack.backups().write(plan, prefix, page, done));
  }

  @Override
  public KringleFuture<Void> finish(RestorePlan plan) {
    Objects.requireNonNull(plan, "plan");
    KringleFuture<Boolean> finished =
        calls.ask((stack, done) -> stack.backups().finish(plan, done));
    return calls.expose(finished.thenRun(() -> {}));
  }
}
