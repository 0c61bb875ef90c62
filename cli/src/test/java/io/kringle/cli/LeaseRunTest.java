package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.Lease;
import io.kringle.LeaseStatus;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code lease run} in a process of its own. */
@Tag("long")
class LeaseRunTest {
  private static final Duration HOUR = Duration.ofHours(1);

  /** Ignores SIGTERM, as does its child. */
  private static final String STUBBORN = "trap '' TERM; sleep 600 & echo $$,$! > pids; wait";

  private static Kringle node;

  @TempDir Path directory;
  private final List<Process> running = new ArrayList<>();

  @BeforeAll
  static void start() {
    node = startNode();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void killAll() {
    for (Process process : running) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private Process run(Kringle at, String options, String script) {
    List<String> all = new ArrayList<>(List.of("lease", "run", "--node", endpoint(at)));
    all.addAll(List.of(options.split(" ", -1)));
    all.addAll(List.of("--", "sh", "-c", "cd '" + directory + "'; " + script));
    Process process = JvmNode.launch(directory.resolve("log"), Main.class.getName(), all);
    running.add(process);
    return process;
  }

  private static String endpoint(Kringle of) {
    return of.httpEndpoint().orElseThrow();
  }

  private static int exitOf(Process process) {
    return Await.join(process.onExit()).exitValue();
  }

  private static Optional<LeaseStatus> status(String name) {
    return node.leases().status(name).await();
  }

  /** Waits until the script has written its process ids, and returns them. */
  private String awaitPids() throws IOException {
    Path file = directory.resolve("pids");
    Await.await().until(() -> Files.exists(file) && Files.readString(file).endsWith("\n"));
    return Files.readString(file).strip();
  }

  @Test
  void theCommandWaitsForItsTurnAndItsExitCodeIsReturned() throws IOException {
    node.leases().pool("ips").add("one").await();
    Lease first = node.leases().pool("ips").acquire(HOUR, HOUR).await();
    Process process =
        run(node, "ips --pool --ttl 1h", "echo $KRINGLE_RESOURCE $KRINGLE_FENCE; exit 9");
    Await.await().until(() -> node.leases().pool("ips").status("", 1).await().waiters() == 1);
    first.close();

    assertThat(exitOf(process)).isEqualTo(9);
    String[] printed = process.inputReader().readLine().split(" ", -1);
    assertThat(printed[0]).isEqualTo("one");
    assertThat(Long.parseLong(printed[1])).isGreaterThan(first.token());
    assertThat(node.leases().pool("ips").status("", 1).await().free()).isEqualTo(1);
  }

  @Test
  void sigtermIsForwardedAndTheLeaseIsReleased() throws IOException {
    Process process =
        run(node, "term --ttl 1h", "trap 'exit 42' TERM; sleep 600 & echo $! > pids; wait");
    String pids = awaitPids();
    assertThat(Survivors.of(pids)).hasSize(1);
    process.destroy();

    assertThat(exitOf(process)).isEqualTo(42);
    assertThat(Survivors.of(pids)).isEmpty();
    assertThat(status("term")).isEmpty();
  }

  @Test
  void aRevokedCommandIsKilledBeforeTheLeasePassesOn() throws IOException {
    Process process = run(node, "revoked --ttl 1h --grace 200ms", STUBBORN);
    String pids = awaitPids();
    KringleFuture<Lease> next = node.leases().acquire("revoked", HOUR, KringleLeases.FOREVER);
    node.leases().revoke("revoked", status("revoked").orElseThrow().token()).await();

    Await.join(next);
    assertThat(Survivors.of(pids)).isEmpty();
    assertThat(exitOf(process)).isEqualTo(Exit.LEASE_LOST);
    assertThat(directory.resolve("log")).content().contains("was revoked");
  }

  @ParameterizedTest
  @ValueSource(strings = {"KILL", "STOP"})
  void commandEndsBeforeLeasePassesOnWhenRunnerIsSignalled(String signal) throws IOException {
    Process process = run(node, signal + " --ttl 10s", STUBBORN);
    String pids = awaitPids();
    KringleFuture<Lease> next = node.leases().acquire(signal, HOUR, KringleLeases.FOREVER);
    assertThat(exitOf(new ProcessBuilder("kill", "-" + signal, "" + process.pid()).start()))
        .isZero();

    Await.join(next);
    assertThat(Survivors.of(pids)).isEmpty();
  }

  @Test
  void renewalsMoveToAnotherNodeAndTheCommandStopsWhenNoneIsLeft() throws IOException {
    try (Kringle first = startNode();
        Kringle second = joining(first);
        Kringle third = joining(first)) {
      Await.await().until(() -> isReplicatedThreeTimes(first));
      Process process = run(third, "moved --ttl 10s --node " + endpoint(second), STUBBORN);
      String pids = awaitPids();
      Await.join(third.stop());
      Duration outlived = age(first).plusSeconds(11);
      Await.await().until(() -> age(first).compareTo(outlived) > 0);
      assertThat(Survivors.of(pids)).hasSize(2);

      Await.join(second.stop());
      assertThat(exitOf(process)).isEqualTo(Exit.LEASE_LOST);
      assertThat(Survivors.of(pids)).isEmpty();
      assertThat(directory.resolve("log")).content().contains("was not renewed in time");
    }
  }

  private static Kringle startNode() {
    return Kringle.builder().http("127.0.0.1:0").startAndWait();
  }

  private static Kringle joining(Kringle seed) {
    return Kringle.builder().http("127.0.0.1:0").seeds(seed.endpoint()).startAndWait();
  }

  private static boolean isReplicatedThreeTimes(Kringle at) {
    return at.describe().await().arcs().stream().allMatch(arc -> arc.members().size() == 3);
  }

  private static Duration age(Kringle at) {
    return at.leases().status("moved").await().orElseThrow().age();
  }
}
