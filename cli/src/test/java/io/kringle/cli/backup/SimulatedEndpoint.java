package io.kringle.cli.backup;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.cli.support.CommandFailure;
import io.kringle.node.operations.BackupEndpoint;
import io.kringle.node.operations.BackupRun;
import io.kringle.node.operations.RestoreRun;
import io.kringle.node.operations.VerifiedBackup;
import io.kringle.ring.Arc;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import io.kringle.testing.SimulatedRing;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs the code of the commands against the first node of a simulated ring. */
final class SimulatedEndpoint implements BackupEndpoint {
  private final SimulatedRing<?> ring;

  /** Called with each page that was read, to inject faults. */
  Consumer<BackupService.Page> afterRead = page -> {};

  BiFunction<BackupService, Optional<String>, KringleFuture<BackupService.Page>> reader =
      BackupService::read;

  Runnable afterWrite = () -> {};

  SimulatedEndpoint(SimulatedRing<?> ring) {
    this.ring = ring;
  }

  static VerifiedBackup verify(byte[] file) throws IOException {
    return VerifiedBackup.read(new ByteArrayInputStream(file), bytes -> {});
  }

  byte[] backup() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    BackupRun.write(this, Optional.empty(), file, bytes -> {});
    return file.toByteArray();
  }

  boolean restore(byte[] file) throws IOException {
    return run(file).restore(new ByteArrayInputStream(file));
  }

  long merge(byte[] file, String prefix) throws IOException {
    return run(file).merge(new ByteArrayInputStream(file), prefix, Arc.CIRCLE);
  }

  long merge(byte[] file, Arc range) throws IOException {
    return run(file).merge(new ByteArrayInputStream(file), "", range);
  }

  private RestoreRun run(byte[] file) throws IOException {
    VerifiedBackup backup = verify(file);
    RestorePlan plan = backup.plan(ring.node(0).clock().now(), 0);
    return new RestoreRun(this, backup, plan, RestoreRun.Writers.SEQUENTIAL, bytes -> {});
  }

  @Override
  public BackupService.Page read(Optional<String> cursor) {
    BackupService.Page page = call(service -> reader.apply(service, cursor));
    afterRead.accept(page);
    return page;
  }

  @Override
  public boolean begin(RestorePlan plan) {
    return call(service -> service.begin(plan));
  }

  @Override
  public int write(RestorePlan plan, Optional<String> prefix, byte[] content) {
    if (prefix.isPresent()) {
      return call(service -> service.merge(plan, prefix.get(), content));
    }
    call(service -> service.write(plan, content));
    afterWrite.run();
    return 0;
  }

  @Override
  public void finish(RestorePlan plan) {
    call(service -> service.finish(plan));
  }

  private <T> T call(Function<BackupService, KringleFuture<T>> call) {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.apply(ring.node(0).feature(BackupService.class)).await();
      } catch (KringleException failure) {
        if (failure.kind() != KringleException.Kind.UNAVAILABLE || attempt == 9) {
          throw CommandFailure.failed(failure.getMessage());
        }
      }
    }
  }
}
