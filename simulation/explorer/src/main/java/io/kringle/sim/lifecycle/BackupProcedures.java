package io.kringle.sim.lifecycle;

import io.kringle.common.Bytes;
import io.kringle.node.operations.BackupEndpoint;
import io.kringle.node.operations.BackupRun;
import io.kringle.node.operations.RestoreRun;
import io.kringle.node.operations.VerifiedBackup;
import io.kringle.ring.Arc;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.fleet.Traffic;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import io.kringle.testkit.Simulation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Simulates an operator who takes a backup and restores or merges it, with the real code. */
record BackupProcedures(
    RingContext context, Fleet fleet, OperatorTerminal terminal, Operator operator, Traffic traffic)
    implements BackupEndpoint {

  private static final int MAX_MEMBERS = 5;

  /** A slow backup copies its arcs at moments between which much happens. */
  private static final Duration MAX_PAGE_TIME = Duration.ofSeconds(15);

  private static final Duration MIN_TIME = Duration.ofMillis(100);
  private static final Duration MAX_AGE = Duration.ofSeconds(30);

  private record Backup(long beganNanos, Bytes file) {}

  void restore() {
    Backup backup = backUp();
    operator.awaitCalm();
    boolean keepsFiles = fleet.hasDisks() && context.random().chance(0.5);
    terminal.note("destroy the ring" + (keepsFiles ? ", but keep the files of its members" : ""));
    int members =
        keepsFiles
            ? fleet.members().size()
            : context.random().between(Operator.REPLICAS, MAX_MEMBERS);
    int clients = fleet.all().size() - fleet.members().size();
    for (SimulatedMachine machine : fleet.all()) {
      machine.kill();
      if (keepsFiles && !machine.isClient()) {
        fleet.saveFiles(machine);
      }
      fleet.retire(machine);
    }
    traffic.ringDestroyed(backup.beganNanos);
    operator.install(members, clients);
    operator.endCalm();
    terminal.note("restore");
    load(backup, (run, file) -> run.restore(file));
    traffic.drivers().forEach(Driver::restoreFiles);
    operator.awaitStatus();
    traffic.startApplications();
  }

  void merge() {
    Backup backup = backUp();
    for (Driver driver : traffic.drivers()) {
      driver
          .deleteByMistake(context.random().pick(fleet.joined()), backup.beganNanos)
          .ifPresent(prefix -> merge(backup, prefix));
    }
  }

  private void merge(Backup backup, String prefix) {
    context.sleep(context.random().between(Duration.ofSeconds(1), MAX_AGE));
    terminal.note("restore --merge-prefix " + prefix);
    load(backup, (run, file) -> run.merge(file, prefix, Arc.CIRCLE));
  }

  /** Takes a backup while the applications run, and lets it age. */
  private Backup backUp() {
    terminal.note("backup");
    long began = context.now();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try {
      BackupRun.write(
          this,
          Optional.empty(),
          file,
          bytes -> context.sleep(context.random().between(MIN_TIME, MAX_PAGE_TIME)));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    traffic.drivers().forEach(driver -> driver.backUpFiles(began));
    context.sleep(context.random().between(MIN_TIME, MAX_AGE));
    return new Backup(began, Bytes.of(file.toByteArray()));
  }

  private interface Loader {
    void load(RestoreRun run, InputStream file) throws IOException;
  }

  private void load(Backup backup, Loader loader) {
    try {
      VerifiedBackup verified =
          VerifiedBackup.read(new ByteArrayInputStream(backup.file.array()), bytes -> {});
      loader.load(
          new RestoreRun(
              this,
              verified,
              verified.plan(Simulation.BEGIN.plusNanos(context.now()), 0),
              RestoreRun.Writers.SEQUENTIAL,
              bytes -> {}),
          new ByteArrayInputStream(backup.file.array()));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  @Override
  public BackupService.Page read(Optional<String> cursor) {
    return insist("a page of the backup", service -> service.read(cursor));
  }

  @Override
  public boolean begin(RestorePlan plan) {
    return insist("the restore to begin", service -> service.begin(plan));
  }

  @Override
  public int write(RestorePlan plan, Optional<String> prefix, byte[] content) {
    return insist(
        "a page to be written",
        service ->
            prefix.isPresent()
                ? service.merge(plan, prefix.get(), content)
                : service.write(plan, content).thenApply(done -> 0));
  }

  @Override
  public void finish(RestorePlan plan) {
    var _ =
        insist("the restore to finish", service -> service.finish(plan).thenApply(done -> true));
  }

  private <T> T insist(String what, Function<BackupService, CompletionStage<T>> request) {
    return terminal.insist(what, node -> request.apply(node.feature(BackupService.class)));
  }
}
