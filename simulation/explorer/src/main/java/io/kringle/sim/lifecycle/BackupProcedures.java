package io.kringle.sim.lifecycle;

import io.kringle.node.BackupVerifier;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.fleet.Traffic;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Carries out {@link Procedure#RESTORE} and {@link Procedure#MERGE} as the commands do. */
record BackupProcedures(
    RingContext context,
    Fleet fleet,
    OperatorTerminal terminal,
    Operator operator,
    Traffic traffic) {

  /** The default of {@code restore --skip-epochs}. */
  private static final int EPOCHS = 16;

  private static final int MAX_MEMBERS = 5;

  /** A slow backup copies its arcs at moments between which much happens. */
  private static final Duration MAX_PAGE_TIME = Duration.ofSeconds(15);

  private static final Duration MIN_TIME = Duration.ofMillis(100);
  private static final Duration MAX_AGE = Duration.ofSeconds(30);

  private record Backup(long beganNanos, List<BackupService.Page> pages, RestorePlan plan) {}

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
    RestorePlan plan = backup.plan;
    var unused =
        terminal.insist(
            "the restore to begin", node -> node.feature(BackupService.class).begin(plan));
    for (BackupService.Page page : backup.pages) {
      var unusedPage =
          terminal.insist(
              "a page to be restored",
              node ->
                  node.feature(BackupService.class)
                      .write(plan, page.content())
                      .thenApply(done -> true));
    }
    var unusedEnd =
        terminal.insist(
            "the restore to finish",
            node -> node.feature(BackupService.class).finish(plan).thenApply(done -> true));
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
    for (BackupService.Page page : backup.pages) {
      var unused =
          terminal.insist(
              "a page to be merged",
              node -> node.feature(BackupService.class).merge(backup.plan, prefix, page.content()));
    }
  }

  /** Takes a backup while the applications run, and lets it age. */
  private Backup backUp() {
    terminal.note("backup --blobs");
    long began = context.now();
    BackupVerifier verifier = new BackupVerifier();
    List<BackupService.Page> finished = new ArrayList<>();
    List<BackupService.Page> section = new ArrayList<>();
    Optional<String> next = Optional.empty();
    Optional<String> cut = Optional.empty();
    do {
      Optional<String> cursor = next;
      BackupService.Page page =
          terminal.insist(
              "a page of the backup", node -> node.feature(BackupService.class).read(cursor));
      if (!page.cut().equals(cut)) {
        cut = page.cut();
        verifier = new BackupVerifier();
        finished.clear();
      }
      if (page.first()) {
        section.clear();
        verifier.startSection(new Arc(Id.ofHex(page.from()), Id.ofHex(page.to())));
      }
      verifier.page(page.content());
      section.add(page);
      if (page.last()) {
        verifier.finishSection();
        finished.addAll(section);
      }
      next = page.next();
      context.sleep(context.random().between(MIN_TIME, MAX_PAGE_TIME));
    } while (next.isPresent());
    var unused = verifier.finish();
    traffic.drivers().forEach(driver -> driver.backUpFiles(began));
    context.sleep(context.random().between(MIN_TIME, MAX_AGE));
    return new Backup(began, finished, verifier.plan(context.random().word(), EPOCHS));
  }
}
