package io.kringle.samples.auction;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.EntityRef;
import io.kringle.HostedName;
import io.kringle.Kringle;
import io.kringle.RingHealth;
import io.kringle.samples.Auction;
import io.kringle.samples.Auction.Bid;
import io.kringle.samples.Auction.Lot;
import io.kringle.samples.HelloHost;
import io.kringle.samples.ShoppingCart;
import io.kringle.testkit.Await;
import io.kringle.testkit.ChildApplication;
import io.kringle.testkit.FreeAddresses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the auction on three servers from {@code kringle init} and two Spring processes. */
@Tag("long")
final class AuctionUpdateTest {
  private static final String CLI = "io.kringle.cli.Main";
  private static final List<String> SERVERS = List.of("a", "b", "c");
  private static final int LOTS = 8;
  private static final CallOptions PATIENT = CallOptions.timeout(Duration.ofSeconds(30));

  /** The servers do not even have the application's classes. */
  private static final List<String> SERVER_CLASS_PATH =
      ChildApplication.CLASS_PATH.stream()
          .filter(entry -> !entry.matches(".*([/-]samples[/-]|spring).*"))
          .toList();

  private final Map<String, Process> processes = new TreeMap<>();
  private final List<String> seeds = FreeAddresses.of(SERVERS.size());
  private volatile boolean isBidding = true;

  @TempDir Path directory;

  @AfterEach
  void kill() {
    isBidding = false;
    processes.values().forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void noBidFailsWhileEachSideIsUpdatedInTurn() throws IOException, InterruptedException {
    initRing();
    for (String server : SERVERS) {
      startServer(server);
    }
    startApplication("old1");
    startApplication("old2");
    Path credential = directory.resolve("ring/client/kringle.conf");
    try (Kringle admin =
        Kringle.builder()
            .config(credential)
            .set("token-file", directory.resolve("ring/admin.token").toString())
            .set("start-timeout", "3m")
            .startAndWait()) {
      awaitHosts(admin, "old1", "old2");
      awaitHealth(admin);
      IntStream.range(0, LOTS)
          .forEach(i -> lot(admin, i).tell(new Auction.Open(Duration.ofHours(1)), PATIENT).await());
      CompletableFuture<Long> bids =
          CompletableFuture.supplyAsync(() -> bid(admin), task -> new Thread(task).start());

      startApplication("new1");
      awaitHosts(admin, "new1", "old1", "old2");
      stop("old1");
      startApplication("new2");
      awaitHosts(admin, "new1", "new2", "old2");
      stop("old2");
      for (String server : SERVERS) {
        stop(server);
        startServer(server);
        awaitHealth(admin);
      }
      processes.get("new1").destroyForcibly().waitFor();
      awaitHosts(admin, "new2");

      isBidding = false;
      Bid last = new Bid("ann", Await.join(bids));
      assertThat(lot(admin, 0).ask(new Auction.Close(), PATIENT).await().highest()).contains(last);
      Await.await()
          .until(() ->
              admin
                  .store()
                  .get(ShoppingCart.TYPE.storePrefix() + "ann")
                  .await()
                  .text()
                  .isPresent());
    }
    assertThat(
            ChildApplication.run(
                ChildApplication.CLASS_PATH, HelloHost.class, credential.toString()))
        .contains("HEY!", "Cart[items=[lot0, kringle]]");
  }

  /** Raises every lot in rounds, and returns the last amount. Any failure ends it. */
  private long bid(Kringle client) {
    long amount = 0;
    while (isBidding) {
      Bid bid = new Bid("ann", ++amount);
      for (int i = 0; i < LOTS; i++) {
        assertThat(lot(client, i).ask(bid, PATIENT).await().highest()).contains(bid);
      }
      client.clock().sleep(Duration.ofMillis(50));
    }
    return amount;
  }

  private static EntityRef<Auction.Command, Lot> lot(Kringle client, int number) {
    return client.entities().of(Auction.TYPE).ref("lot" + number);
  }

  private static void awaitHosts(Kringle client, String... names) {
    Await.await()
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() ->
            assertThat(client.members().hosts().await())
                .hasSize(2)
                .allSatisfy(hosted ->
                    assertThat(hosted.hosts())
                        .extracting(HostedName.Host::name)
                        .containsExactly(names)));
  }

  private static void awaitHealth(Kringle client) {
    Await.await()
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          var ring = client.members().list().await();
          assertThat(ring.reports()).hasSize(SERVERS.size());
          assertThat(ring.health().state()).isEqualTo(RingHealth.State.OK);
        });
  }

  private void initRing() throws IOException, InterruptedException {
    start(
        "init",
        SERVER_CLASS_PATH,
        CLI,
        "init",
        "--local",
        "--nodes=" + String.join(",", SERVERS),
        "--port=" + ports(seeds),
        "--http-port=" + ports(FreeAddresses.of(SERVERS.size())),
        "ring");
    assertThat(processes.get("init").waitFor())
        .as(() -> "see " + directory.resolve("init.log"))
        .isZero();
    assertThat(Files.isDirectory(directory.resolve("ring/client"))).isTrue();
  }

  private static String ports(List<String> addresses) {
    return addresses.stream()
        .map(address -> address.substring(address.indexOf(':') + 1))
        .collect(Collectors.joining(","));
  }

  private void startServer(String name) throws IOException {
    start(name, SERVER_CLASS_PATH, CLI, "node", "--config", "ring/" + name + "/kringle.conf");
  }

  private void startApplication(String name) throws IOException {
    start(
        name,
        ChildApplication.CLASS_PATH,
        AuctionApplication.class.getName(),
        "--kringle.name=" + name,
        "--kringle.seeds=" + String.join(",", seeds),
        "--kringle.start-timeout=3m",
        "--kringle.token-file=ring/client/client.token",
        "--kringle.security.issuers=ring/client/ring.crt");
  }

  private void start(String name, List<String> classPath, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                String.join(File.pathSeparator, classPath)));
    command.addAll(List.of(arguments));
    File log = directory.resolve(name + ".log").toFile();
    processes.put(
        name,
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
            .start());
  }

  private void stop(String name) throws InterruptedException {
    processes.get(name).destroy();
    processes.get(name).waitFor();
  }
}
