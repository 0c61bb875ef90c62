package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The life of one ring of three processes, chapter by chapter: starting them takes longest, so each
 * test goes on from where the one before has left them.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class RingOfProcessesTest {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final int KEYS = 300;
  private static final int AT_A_TIME = 12;
  private static final int WRITES_OF_A_MINORITY = 30;
  private static final int TORN_BYTES = 7;

  /** Twice what a suspended node is allowed in the simulator, for a machine with other work. */
  private static final Duration SOON = Duration.ofSeconds(10);

  @TempDir static Path directory;

  private static ProcessRing ring;

  /** What each key was acknowledged to hold: its version, a space, its value. */
  private static final Map<String, String> acknowledged = new ConcurrentHashMap<>();

  @BeforeAll
  static void aRingWithRecords() {
    ring = new ProcessRing(directory);
    ring.found(NAMES);
    inTurns(
        KEYS,
        i -> {
          String key = "/v1/kv/key-" + i;
          String value = "value " + i;
          return ring.web(NAMES.get(i % 3))
              .putAsync(key, value)
              .thenAccept(response -> acknowledge(key, value, response));
        });
    assertThat(acknowledged).hasSize(KEYS);
  }

  @AfterAll
  static void killAll() {
    ring.close();
  }

  /**
   * Makes requests, a few at a time. Hundreds at once wait for each other at a node that has just
   * started, on a busy machine for longer than their timeout.
   */
  private static void inTurns(int count, IntFunction<CompletableFuture<Void>> request) {
    for (int from = 0; from < count; from += AT_A_TIME) {
      IntStream.range(from, Math.min(count, from + AT_A_TIME))
          .mapToObj(request)
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private static void acknowledge(String key, String value, HttpResponse<String> response) {
    if (response.statusCode() / 100 == 2) {
      acknowledged.put(key, Web.tag(response) + " " + value);
    }
  }

  /** Reads every record, each through another node than the last; none may fail. */
  private static void assertEverythingIsThere() {
    List<String> through = ring.live();
    List<String> keys = List.copyOf(acknowledged.keySet());
    Map<String, String> found = new ConcurrentHashMap<>();
    inTurns(
        keys.size(),
        i ->
            Web.sendAsync(ring.web(through.get(i % through.size())).at(keys.get(i)).GET())
                .thenAccept(read -> found.put(keys.get(i), Web.tag(read) + " " + read.body())));
    assertThat(found).containsExactlyInAnyOrderEntriesOf(acknowledged);
  }

  @Test
  @Order(1)
  void ringReformsAfterFullRestartWithoutSeeds() {
    ring.killAll();
    ring.startAll(NAMES);

    ring.awaitWhole();
    assertEverythingIsThere();
  }

  @Test
  @Order(2)
  void killedLeaderIsReplacedAndLeadsAgainAfterRestart() {
    String key = "/v1/kv/key-7";
    String killed = ring.leader("key-7", "a");
    String leader = ring.node(killed).id();

    ring.node(killed).kill();

    String other = ring.live().get(0);
    Await.await()
        .pollInterval(Duration.ofMillis(50))
        .until(() -> ring.web(other).get(key).statusCode() == 200);
    assertThat(ring.leader("key-7", other)).isNotEqualTo(killed);
    acknowledge(key, "written meanwhile", ring.web(other).put(key, "written meanwhile"));
    assertThat(acknowledged.get(key)).isEqualTo("\"2\" written meanwhile");

    ring.startAll(List.of(killed));
    assertThat(ring.node(killed).id()).isEqualTo(leader);
    ring.awaitWhole();
    assertThat(ring.leader("key-7", killed)).isEqualTo(killed);
    assertEverythingIsThere();
  }

  @Test
  @Order(3)
  void nodeWithTornLogRecoversMissingWritesFromPeers() throws IOException {
    ring.node("c").kill();
    tear(writeAheadLog(ring.data("c").resolve("records")));
    ring.startAll(List.of("c"));
    ring.awaitWhole();

    assertEverythingIsThere();
  }

  private static Path writeAheadLog(Path records) throws IOException {
    try (Stream<Path> files = Files.list(records)) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .max(Comparator.comparing(Path::toString))
          .orElseThrow();
    }
  }

  /** The last write came to the disk in part, and something else after it. */
  private static void tear(Path log) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      assertThat(file.length()).isGreaterThan(2 * TORN_BYTES);
      file.setLength(file.length() - TORN_BYTES);
      file.seek(file.length());
      file.write(new byte[] {0, -1, 1, 0, 77});
    }
  }

  @Test
  @Order(4)
  void nodeThatLostItsDataDoesNotCountTowardsOldMajority() throws IOException {
    String lost = ring.node("c").id();
    Processes.killAtOnce(List.of(ring.node("b"), ring.node("c")));
    deleteTree(ring.data("c"));
    ring.startAll(List.of("c"), "--id", lost, "--seeds", ring.node("a").listen());

    // Were c still the member that it was, it would be a majority together with a.
    List<CompletableFuture<HttpResponse<String>>> writes =
        IntStream.range(0, WRITES_OF_A_MINORITY)
            .mapToObj(i -> ring.web("a").putAsync("/v1/kv/minority-" + i, "value"))
            .toList();
    assertThat(writes).allMatch(write -> write.join().statusCode() >= 503);
    assertThat(ring.web("c").get("/v1/kv/key-1").statusCode()).isEqualTo(503);

    ring.startAll(List.of("b"));
    ring.awaitWhole();
    ring.node("a").kill();
    Await.await()
        .until(() ->
            acknowledged.keySet().stream()
                .allMatch(key -> ring.web("c").get(key).statusCode() == 200));
    assertEverythingIsThere();
    ring.startAll(List.of("a"));
    ring.awaitWhole();
  }

  private static void deleteTree(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  @Test
  @Order(5)
  void aNodeThatWasSuspendedIsBackInAllLeafSetsSoonAfter() {
    JvmNode suspended = ring.node("c");
    List<Web> others = List.of(ring.web("a"), ring.web("b"));
    Await.await().until(() -> others.stream().allMatch(web -> isLeaf(suspended, web)));
    suspended.pause();
    Await.await().until(() -> others.stream().noneMatch(web -> isLeaf(suspended, web)));
    long resumed = System.nanoTime();
    suspended.resume();
    Await.await()
        .pollInterval(Duration.ofMillis(50))
        .until(() -> others.stream().allMatch(web -> isLeaf(suspended, web)));
    assertThat(Duration.ofNanos(System.nanoTime() - resumed)).isLessThan(SOON);
  }

  private static boolean isLeaf(JvmNode node, Web seenBy) {
    JsonNode self = seenBy.json("/v1/ring");
    return (self.path("clockwise") + " " + self.path("counterClockwise")).contains(node.id());
  }

  @Test
  @Order(6)
  void dataStaysAvailableWhenNodeStopsGracefully() {
    ring.awaitWhole();
    assertStopsInOrder("a");
    assertEverythingIsThere();
    assertThat(ring.web("b").put("/v1/kv/after-a", "x").statusCode()).isEqualTo(201);
  }

  private static void assertStopsInOrder(String name) {
    assertThat(ring.node(name).stop()).isZero();
  }
}
