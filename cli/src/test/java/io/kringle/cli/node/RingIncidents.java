package io.kringle.cli.node;

import io.kringle.IdRange;
import io.kringle.Kringle;
import io.kringle.RecoveryConsent;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.replication.Edit;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.Write;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Causes and remedies of the findings about members, their disks and their settings. */
final class RingIncidents {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration QUICK = Duration.ofMillis(1);
  private static final long MEMORY_BYTES = 10 << 20;

  private RingIncidents() {}

  private static void crash(SimulatedRing<Kringle> ring, int... nodes) {
    IntStream.of(nodes).forEach(ring::crash);
  }

  private static void restart(SimulatedRing<Kringle> ring, int... nodes) {
    IntStream.of(nodes).forEach(ring::restart);
  }

  /** Removes nodes until the finding appears, and brings them back. */
  static void outage(Incident incident, int... nodes) {
    IntStream.of(nodes).forEach(incident.ring::vanish);
    incident.appears();
    restart(incident.ring, nodes);
    incident.ends();
  }

  static void memberIsDown(Incident incident) {
    incident.start(3);
    outage(incident, 2);
  }

  static void majorityIsDown(Incident incident) {
    incident.start(3);
    outage(incident, 1, 2);
  }

  static void onlyReplicaIsDown(Incident incident) {
    incident.start(SimulatedRing.builder().nodes(3).set("replicas", 1));
    outage(incident, 2);
  }

  static void membersOfAClientAreDown(Incident incident) {
    incident.start(1);
    incident.client();
    outage(incident, 0);
  }

  static void survivorRestartsAlone(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(3);
    crash(ring, 0, 1, 2);
    ring.restart(0);
    incident.appears();
    restart(ring, 1, 2);
    incident.ends();

    crash(ring, 0, 1, 2);
    ring.restart(0);
    incident.appears();
    recoverAll(ring);
    incident.ends();
    ring.crash(0);
    ring.restart(0);
    incident.ends();
  }

  /** Waits until the arcs without a majority are known, and recovers them. */
  static void recoverAll(SimulatedRing<Kringle> ring) {
    ring.run(Duration.ofSeconds(20));
    ring.node(0).recoverAll(RecoveryConsent.LOSE_WRITES).await();
  }

  static void majorityIsLost(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(3);
    crash(ring, 1, 2);
    recoverAll(ring);
    incident.appears();
    ring.node(0).dismissLoss().await();
    incident.ends();
  }

  static void newNodeIsCutOff(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(3);
    ring.partition(List.of(ring.add()), List.of(0, 1, 2));
    incident.appears();
    ring.heal();
    incident.ends();
  }

  static void newNodeIsSlow(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(3);
    int added = ring.add();
    ring.slowDisk(added, Duration.ofSeconds(2));
    ring.joined(added).await();
    incident.appears();
    ring.slowDisk(added, QUICK);
    incident.ends();
  }

  static void memberBeginsToLeave(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(4);
    IntStream.range(0, 4).forEach(node -> ring.slowDisk(node, Duration.ofSeconds(1)));
    ring.node(3).startLeave(false, MINUTE).await();
    incident.appears();
    IntStream.range(0, 4).forEach(node -> ring.slowDisk(node, QUICK));
    ring.node(3).cancelLeave().await();
    incident.ends();
  }

  static void ringHasTwoMembers(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(2);
    incident.appears();
    ring.add();
    incident.ends();
  }

  static void ringHasOneZone(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(SimulatedRing.builder().nodes(3).set("zone", "x"));
    incident.appears();
    ring.add(Map.of("zone", "y"));
    incident.ends();
  }

  static void ringHasTwoZones(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(SimulatedRing.builder().nodes(2).set("zone", "x"));
    ring.add(Map.of("zone", "y"));
    incident.appears();
    ring.add(Map.of("zone", "z"));
    incident.endsWithin(MINUTE);
  }

  static void settingDiffers(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(2);
    int odd = ring.add(Map.of("tasks.retention", "1h"));
    incident.appears();
    ring.stop(odd).await();
    ring.configure(odd, Map.of());
    ring.restart(odd);
    incident.ends();
  }

  static void clockIsWrong(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(2);
    ring.skew(1, Duration.ofDays(1));
    incident.appears();
    ring.skew(1, Duration.ZERO);
    incident.ends();

    ring.crash(1);
    ring.skew(1, Duration.ofDays(-1));
    ring.restart(1);
    incident.appears();
    ring.skew(1, Duration.ZERO);
    incident.ends();
  }

  static void restoreIsInterrupted(Incident incident) {
    BackupService backups = incident.start(3).node(0).feature(BackupService.class);
    RestorePlan plan = new RestorePlan(1, 0, 1);
    backups.begin(plan).await();
    incident.appears();
    backups.finish(plan).await();
    incident.ends();
  }

  static void transactionLosesAnArc(Incident incident) {
    SimulatedRing<Kringle> ring =
        incident.start(SimulatedRing.builder().nodes(3).set("replicas", 1));
    Write prepare = Write.of(keyOf(ring, 0), new Edit.Prepare(1, keyOf(ring, 2), List.of(), false));
    RingInspector.stack(ring, 0).records().write(prepare, MINUTE, written -> {});
    outage(incident, 2);
  }

  private static String keyOf(SimulatedRing<Kringle> ring, int node) {
    return IntStream.range(0, 1_000)
        .mapToObj(number -> "key " + number)
        .filter(key -> RingInspector.stack(ring, node).ring().owns(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  private static void write(SimulatedRing<Kringle> ring, int node) {
    IntStream.range(0, 12).forEach(key -> ring.node(node).store().put("key" + key, "v").await());
  }

  static void diskIsSlow(Incident incident, Duration commit) {
    SimulatedRing<Kringle> ring = incident.start(3);
    ring.slowDisk(2, commit);
    IntStream.range(0, 12).forEach(key -> ring.node(0).store().put("key" + key, "v"));
    incident.appears();
    ring.slowDisk(2, QUICK);
    incident.endsWithin(MINUTE);
  }

  static void diskFails(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(3);
    ring.fullDisk(2, true);
    IntStream.range(0, 12).forEach(key -> ring.node(0).store().put("key" + key, "v"));
    incident.appears();
    ring.fullDisk(2, false);
    incident.ends();
  }

  static void diskFillsUp(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(1);
    RingInspector.disk(ring, 0).spaceLevel(SpaceLevel.LOW);
    incident.appears();
    RingInspector.disk(ring, 0).spaceLevel(SpaceLevel.OK);
    incident.ends();
  }

  private static void useMemory(SimulatedRing<Kringle> ring, int percent) {
    RingInspector.disk(ring, 0)
        .space(
            new StorageSpace.Memory(MEMORY_BYTES * percent / 100, MEMORY_BYTES, 2 * MEMORY_BYTES));
  }

  static void memoryFillsUp(Incident incident, int percent) {
    SimulatedRing<Kringle> ring = incident.start(1);
    useMemory(ring, percent);
    incident.appears();
    useMemory(ring, 10);
    incident.ends();
  }

  static void tokenFillsTheMemory(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(1);
    Grant grant = new Grant("1", "app", Set.of(Role.WRITE), Grant.ALL, Grant.ALL, Optional.empty());
    Kringle client = ring.joined(ring.addClient(grant)).await();
    for (int percent = 50; percent < 70; percent++) {
      useMemory(ring, percent);
      ring.run(Duration.ofSeconds(1));
      client.store().put("key" + percent, new byte[(int) MEMORY_BYTES / 100]).await();
    }
    incident.appears();
    useMemory(ring, 10);
    incident.ends();
  }

  static void powerFails(Incident incident) {
    SimulatedRing<Kringle> ring =
        incident.start(SimulatedRing.builder().nodes(3).set("durability", "os"));
    write(ring, 0);
    crash(ring, 0, 1, 2);
    RingInspector.disk(ring, 0).cutPower(new SplittableRandom(1));
    ring.restart(0);
    incident.appears();
    restart(ring, 1, 2);
    incident.ends();
  }

  static void replicaOfALostRangeReturns(Incident incident) {
    SimulatedRing<Kringle> ring =
        incident.start(SimulatedRing.builder().nodes(3).set("replicas", 1));
    write(ring, 0);
    ring.crash(2);
    ring.run(MINUTE);
    for (IdRange gap : ring.node(0).members().list().await().gaps()) {
      ring.node(0).recoverGap(gap, RecoveryConsent.LOSE_RECORDS).await();
    }
    ring.restart(2);
    incident.appears();
    ring.run(MINUTE);
    BackupService backups = ring.node(2).feature(BackupService.class);
    Pattern.compile("kringle arc discard (\\w+)")
        .matcher(ring.node(2).health().await().actions().toString())
        .results()
        .forEach(command -> backups.discardSetAside(command.group(1)).await());
    incident.ends();
  }
}
