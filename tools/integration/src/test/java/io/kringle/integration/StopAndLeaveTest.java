package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import io.kringle.testkit.TestSize;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two ways in which a real node goes: for a while, by SIGTERM, and for good, by a command. */
@Tag("long")
final class StopAndLeaveTest {
  private static final int KEYS = 50;
  private static final List<String> NAMES = List.of("a", "b", "c", "d");

  @TempDir private static Path directory;

  private final Processes processes = new Processes(directory);
  private final ProcessRing ring = new ProcessRing(directory);

  @AfterEach
  void killAll() {
    ring.close();
    processes.close();
  }

  private long snapshots(String name) {
    return ring.web(name)
        .get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith("kringle_replication_snapshots_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  private void assertEverythingIsThere(String name) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(ring.web(name).get("/v1/kv/key" + i).statusCode()).isEqualTo(200);
    }
  }

  /** Nodes are stopped and started again in turn, while every key is written to. */
  private void restartAll() {
    PatientWriter writer =
        new PatientWriter(
            ring.bases(),
            (node, number) -> Web.put(node, "/v1/kv/key" + number % KEYS, "value " + number));
    CompletableFuture<PatientWriter> writing = writer.start();
    for (String name : NAMES.subList(0, TestSize.of(2, 4))) {
      List<String> others = NAMES.stream().filter(other -> !other.equals(name)).toList();
      List<Long> before = others.stream().map(this::snapshots).toList();
      assertThat(ring.node(name).stop()).isZero();
      ring.startAll(List.of(name));
      ring.awaitWhole();
      assertThat(others.stream().map(this::snapshots).toList()).as(name).isEqualTo(before);
      assertThat(snapshots(name)).as(name).isZero();
    }
    writer.end();
    System.out.println("rolling restart: " + Await.join(writing));
    assertThat(writer.written()).isGreaterThan(KEYS);
  }

  private void leave(String name) throws Exception {
    JvmNode leaver = ring.node(name);
    Processes.Ended left = processes.run("leave", "--node", "http://" + leaver.http());
    assertThat(left.exit()).as(left.err()).isZero();
    assertThat(left.out()).contains("left");
    Await.await().until(() -> !leaver.isAlive());
    assertThat(leaver.stop()).isZero();
    assertThat(Files.readString(ring.data(name).resolve("left.txt"))).contains("permanently");
    ring.awaitWhole();
  }

  @Test
  void stopKeepsMembershipAndLeaveEndsIt() throws Exception {
    ring.found(NAMES);
    for (int i = 0; i < KEYS; i++) {
      assertThat(ring.web("a").put("/v1/kv/key" + i, "value").statusCode()).isEqualTo(201);
    }
    ring.awaitWhole();
    restartAll();
    assertEverythingIsThere("a");

    leave("b");
    assertEverythingIsThere("c");

    Processes.Ended refused = processes.run("leave", "--node", "http://" + ring.node("c").http());
    assertThat(refused.exit()).isEqualTo(1);
    assertThat(refused.err()).contains("2 nodes would remain");
    assertThat(
            processes.run("leave", "--force", "--node", "http://" + ring.node("c").http()).exit())
        .isZero();
    assertEverythingIsThere("d");

    Processes.Ended stays =
        processes.run("node", "--listen", "127.0.0.1:0", "--data", ring.data("b").toString());
    assertThat(stays.exit()).isEqualTo(2);
    assertThat(stays.err()).contains("has left its ring", "left.txt");
    Files.delete(ring.data("b").resolve("left.txt"));
    ring.startAll(List.of("b"), "--seeds", ring.node("a").listen());
    ring.awaitWhole();
    assertEverythingIsThere("b");
  }
}
