package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Durability;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleException;
import io.kringle.KringleMap;
import io.kringle.KringleServices;
import io.kringle.LeaveProgress;
import io.kringle.StoreEntry;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.Update;
import io.kringle.WriteResult;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes in one process, through the API that applications use. */
@Tag("long")
class KringleTest {

  @TempDir Path temporary;
  private final List<Kringle> nodes = new ArrayList<>();

  @AfterEach
  void closeAll() {
    nodes.forEach(Kringle::close);
  }

  private Kringle start(KringleBuilder builder) {
    Kringle node = builder.startAndWait();
    nodes.add(node);
    return node;
  }

  private List<Kringle> ringOfThree() {
    Kringle first = start(Kringle.builder());
    start(Kringle.builder().seeds(first.endpoint()));
    start(Kringle.builder().seeds(first.endpoint()));
    Await.await()
        .until(() ->
            nodes.stream()
                .allMatch(node -> join(node.members().list(Await.LIMIT)).reports().size() == 3));
    return List.copyOf(nodes);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return Await.join(stage);
  }

  private static KringleException.Kind failureOf(CompletionStage<?> stage) {
    try {
      join(stage);
    } catch (CompletionException failed) {
      return ((KringleException) failed.getCause()).kind();
    }
    throw new AssertionError("it succeeded");
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void withFsyncWritesInFlightShareSyncs() {
    Kringle node = start(Kringle.builder().data(temporary).durability(Durability.FSYNC));
    join(node.store().put("first", "value"));
    long before = syncs(node);
    List<CompletionStage<WriteResult>> writes = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      writes.add(node.store().put("key " + i, "value"));
    }
    assertThat(writes).allMatch(write -> join(write).written());
    assertThat(syncs(node) - before).isBetween(1L, 500L);
  }

  /** The entry of the log is synced; the record is not, as the log has it. */
  @Test
  void withFsyncASingleWriteTakesOneSync() {
    Kringle node = start(Kringle.builder().data(temporary).durability(Durability.FSYNC));
    join(node.store().put("first", "value"));
    long before = syncs(node);
    for (int i = 0; i < 50; i++) {
      join(node.store().put("key " + i, "value"));
    }
    assertThat(syncs(node) - before).isBetween(50L, 60L);
  }

  private static long syncs(Kringle node) {
    return join(node.metrics())
        .lines()
        .filter(line -> line.startsWith("kringle_storage_syncs_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Test
  void valueWrittenOnOneNodeIsReadOnAnother() {
    List<Kringle> ring = ringOfThree();

    assertThat(join(ring.get(0).store().put("key", "value")))
        .isEqualTo(new WriteResult(true, 1, true, true));

    StoreEntry read = join(ring.get(2).store().get("key"));
    assertThat(read.text()).contains("value");
    assertThat(read.version()).isEqualTo(1);
    assertThat(join(ring.get(1).store().putIfAbsent("key", "other")).written()).isFalse();
    assertThat(join(ring.get(1).store().putIfVersion("key", "two", 1)).version()).isEqualTo(2);
    assertThat(join(ring.get(0).store().delete("key")).written()).isTrue();
    assertThat(join(ring.get(1).store().get("key")).isPresent()).isFalse();
  }

  @Test
  void concurrentUpdatesFromAllNodesAreNotLost() {
    List<Kringle> ring = ringOfThree();
    List<CompletionStage<?>> updates = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      KringleMap<Integer> numbers = ring.get(i % 3).store().map("numbers", Integer.class);
      updates.add(numbers.update("counter", count -> Update.set(count.orElse(0) + 1)));
    }
    updates.forEach(KringleTest::join);

    assertThat(join(ring.get(0).store().map("numbers", Integer.class).get("counter"))).contains(15);
  }

  @Test
  void publishReachesAllSubscribersAndAnycastReachesOne() throws InterruptedException {
    List<Kringle> ring = ringOfThree();
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    for (Kringle node : ring) {
      join(node.topics().subscribe("news", message -> heard.add(node.id() + message.text())));
    }
    join(
        ring.get(1)
            .topics()
            .subscribe(
                "work",
                new TopicHandler() {
                  @Override
                  public void received(TopicMessage message) {}

                  @Override
                  public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
                    return CompletableFuture.completedFuture(Optional.of(message.payload()));
                  }
                }));

    join(ring.get(0).topics().publish("news", "!"));

    for (int i = 0; i < 3; i++) {
      assertThat(Await.next(heard)).isNotNull();
    }
    assertThat(join(ring.get(2).topics().anycast("work", utf8("job"), Await.LIMIT)))
        .asString()
        .isEqualTo("job");
    assertThat(failureOf(ring.get(2).topics().anycast("news", utf8("job"), Await.LIMIT)))
        .isEqualTo(KringleException.Kind.NO_ACCEPTOR);
  }

  @Test
  void consumerGroupSharesMessagesAndRedeliversFailures() throws InterruptedException {
    List<Kringle> ring = ringOfThree();
    BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    TopicHandler broken =
        message -> {
          throw new IllegalStateException("out of order");
        };
    join(ring.get(0).topics().join("jobs", "crew", broken, GroupOptions.DEFAULT));
    for (Kringle node : ring) {
      TopicHandler handler = message -> handled.add(message.text());
      join(node.topics().join("jobs", "crew", handler, GroupOptions.DEFAULT));
    }
    Set<String> expected = new TreeSet<>();
    for (int i = 0; i < 20; i++) {
      join(ring.get(i % 3).topics().publish("jobs", "job " + i));
      expected.add("job " + i);
    }

    Set<String> told = new TreeSet<>();
    for (int i = 0; i < 20; i++) {
      told.add(Await.next(handled));
    }
    assertThat(told).isEqualTo(expected);
  }

  @Test
  void aBroadcastComesToEveryNodeOnce() throws InterruptedException {
    List<Kringle> ring = ringOfThree();
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    for (Kringle node : ring) {
      node.broadcasts().listen(message -> heard.add(node.id() + message.text()));
      node.broadcasts()
          .listen(message -> {
            throw new IllegalStateException("out of order");
          });
    }
    ring.get(0).broadcasts().listen(message -> heard.add("closed")).close();

    assertThat(join(ring.get(1).broadcasts().broadcast(utf8("!"), Await.LIMIT)).nodes())
        .isEqualTo(3);
    assertThat(join(ring.get(2).broadcasts().flood(utf8("?"), 3))).isEqualTo(2);

    Set<String> told = new TreeSet<>();
    for (int i = 0; i < 6; i++) {
      told.add(Await.next(heard));
    }
    Set<String> expected = new TreeSet<>();
    ring.forEach(node -> expected.addAll(List.of(node.id() + "!", node.id() + "?")));
    assertThat(told).isEqualTo(expected);
    assertThat(heard).isEmpty();
  }

  @Test
  void callsServiceByNodeId() {
    List<Kringle> ring = ringOfThree();
    Kringle asked = ring.get(2);
    asked.services().service("who").handle((request, context) -> utf8(asked.id()));
    asked
        .services()
        .service("broken")
        .handleAsync((request, context) -> {
          throw new IllegalStateException("out of order");
        });

    KringleServices services = ring.get(0).services();
    assertThat(join(services.askId(asked.id(), "who", new byte[0], Await.LIMIT)))
        .asString()
        .isEqualTo(asked.id());
    assertThat(failureOf(services.askId(asked.id(), "none", new byte[0], Await.LIMIT)))
        .isEqualTo(KringleException.Kind.NO_SERVICE);
    assertThatThrownBy(() -> join(services.askId(asked.id(), "broken", new byte[0], Await.LIMIT)))
        .hasMessageContaining("out of order");
  }

  @Test
  void nodeRestartsItselfAfterInternalFailure() {
    Kringle node = start(Kringle.builder().data(temporary.resolve("a")));
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    join(node.topics().subscribe("t", message -> heard.add(message.text())));
    join(node.store().put("kept", "yes"));
    String endpoint = node.endpoint();

    ProtocolCrash.of(node);

    Await.await()
        .untilAsserted(() -> assertThat(join(node.store().get("kept")).text()).contains("yes"));
    assertThat(node.endpoint()).isEqualTo(endpoint);
    Await.await()
        .until(() -> {
          join(node.topics().publish("t", "again"));
          return "again".equals(heard.poll(200, TimeUnit.MILLISECONDS));
        });
  }

  @Test
  void leaveFailsAndNodeStaysAfterInternalFailure() {
    Kringle first = start(Kringle.builder());
    Kringle leaver = start(Kringle.builder().seeds(first.endpoint()));
    Await.await().until(() -> !join(leaver.describe()).arcs().isEmpty());

    CompletionStage<Void> left = leaver.leave(true, Await.LIMIT.multipliedBy(2));
    ProtocolCrash.of(leaver);

    assertThat(failureOf(left)).isEqualTo(KringleException.Kind.CLOSED);
    assertThat(join(leaver.leaveProgress()).state()).isEqualTo(LeaveProgress.State.STAYS);
    Await.await().until(() -> join(leaver.health()).isReady());
  }

  @Test
  void aNodeThatBreaksAfterHandingOverItsDataStillLeaves() {
    Kringle leaver = start(Kringle.builder());
    start(Kringle.builder().seeds(leaver.endpoint()));
    CompletableFuture<Void> running = new CompletableFuture<>();
    CompletableFuture<Void> closing = new CompletableFuture<>();
    CompletableFuture<Void> mayClose = new CompletableFuture<>();
    leaver
        .singletons()
        .run(
            "job",
            1,
            slot -> {
              running.complete(null);
              return () -> {
                closing.complete(null);
                mayClose.get();
              };
            });
    join(running);

    CompletionStage<Void> left = leaver.leave(true, Await.LIMIT);
    join(closing);
    ProtocolCrash.of(leaver);
    mayClose.complete(null);

    assertThat(left).succeedsWithin(Await.LIMIT);
  }

  @Test
  void aNodeThatBreaksTooOftenEndsWithAnError() {
    Kringle node = start(Kringle.builder().set("restarts", 0));

    ProtocolCrash.of(node);

    assertThat(failureOf(node.ended())).isEqualTo(KringleException.Kind.CANNOT_START);
    assertThat(failureOf(node.store().get("key"))).isEqualTo(KringleException.Kind.CLOSED);
  }

  @Test
  void aRestartKeepsIdAndData() {
    KringleBuilder builder =
        Kringle.builder().data(temporary.resolve("b")).listen(FreeAddresses.one());
    String id;
    try (Kringle node = builder.startAndWait()) {
      id = node.id();
      join(node.store().put("key", "value"));
    }

    Kringle again = start(builder);

    assertThat(again.id()).isEqualTo(id);
    assertThat(join(again.store().get("key")).text()).contains("value");
  }

  /** There is no other node to look for, and no copy of this one, as it has the address. */
  @Test
  void singleNodeRestartsWithoutWaitingForPeers() {
    KringleBuilder builder =
        Kringle.builder()
            .data(temporary.resolve("alone"))
            .listen(FreeAddresses.one())
            .set("ring.resume-alone", "365d");
    try (Kringle node = builder.startAndWait()) {
      join(node.store().put("key", "value"));
    }
    Kringle again = start(builder);
    assertThat(join(again.store().get("key")).text()).contains("value");
  }

  @Test
  void startUpErrorsAreOneClearLine() {
    Kringle first = start(Kringle.builder().data(temporary.resolve("c")));

    assertCannotStart(Kringle.builder().data(temporary.resolve("c")), "in use");
    assertCannotStart(Kringle.builder().listen(first.endpoint()), first.endpoint());
    assertCannotStart(
        Kringle.builder().http(first.endpoint()),
        "cannot serve HTTP on " + first.endpoint() + " (--http, kringle.http)");
    assertCannotStart(
        Kringle.builder().seeds("127.0.0.1:1").set("start-timeout", "1s"), "127.0.0.1:1");
  }

  /** Long before the time to start is over. */
  @Test
  void startFailsImmediatelyIfOnlySeedIsSelf() {
    String itself = FreeAddresses.one();
    for (String name : List.of(itself, itself.replace("127.0.0.1", "localhost"))) {
      assertCannotStart(
          Kringle.builder().listen(itself).seeds(name).set("start-timeout", "10m"),
          "no seed but itself, [" + name + "]");
    }
  }

  private static void assertCannotStart(KringleBuilder builder, String culprit) {
    assertThatThrownBy(builder::startAndWait)
        .isInstanceOf(KringleException.class)
        .hasMessageContaining(culprit)
        .satisfies(thrown -> assertThat(thrown.getMessage()).doesNotContain("\n"));
  }

  @Test
  void mayStartRingFoundsRingWhenNoSeedAnswers() {
    Kringle node =
        start(Kringle.builder().seeds("127.0.0.1:1").mayStartRing().set("start-timeout", "3s"));

    assertThat(join(node.store().put("key", "value")).written()).isTrue();
  }

  @Test
  void loneNodeAbandonsItsRingWhenSeedAppears() {
    String address = FreeAddresses.one();
    Kringle early =
        start(
            Kringle.builder()
                .data(temporary)
                .seeds(address)
                .mayStartRing()
                .set("start-timeout", "2s")
                .set("ring.partition-healing", "200ms"));
    assertThat(join(early.describe()).ringId()).isPresent();

    Kringle seed = start(Kringle.builder().listen(address));

    Await.await()
        .untilAsserted(() ->
            assertThat(join(early.describe()).ringId()).isEqualTo(join(seed.describe()).ringId()));
    assertThat(join(early.store().put("key", "value")).written()).isTrue();
    assertThat(join(seed.store().get("key")).text()).contains("value");
  }

  private static Runnable take(BlockingQueue<Runnable> tasks) {
    try {
      return tasks.take();
    } catch (InterruptedException stopped) {
      throw new IllegalStateException(stopped);
    }
  }

  @Test
  void callbacksRunOnConfiguredExecutor() {
    // A stage that is complete already runs its callbacks in the thread that adds them: the
    // executor begins its work when the callback is there.
    BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    Kringle node = start(Kringle.builder().callbackExecutor(tasks::add));

    CompletableFuture<String> thread = new CompletableFuture<>();
    node.store().get("key").thenRun(() -> thread.complete(Thread.currentThread().getName()));
    new Thread(() -> take(tasks).run(), "mine").start();

    assertThat(join(thread)).isEqualTo("mine");
  }

  @Test
  void callsBeyondTheBoundAreOverloaded() {
    Kringle node = start(Kringle.builder().set("max-calls", 1));
    CompletableFuture<byte[]> never = new CompletableFuture<>();
    node.services().service("slow").handleAsync((request, context) -> never);

    CompletionStage<byte[]> slow =
        node.services()
            .service("slow")
            .call("k", new byte[0], CallOptions.timeout(Duration.ofSeconds(10)));

    assertThat(failureOf(node.store().get("key"))).isEqualTo(KringleException.Kind.OVERLOADED);
    never.complete(new byte[0]);
    join(slow);
  }

  @Test
  void closeFailsPendingAndLaterCalls() {
    Kringle node = start(Kringle.builder().set("stop-timeout", "4s"));
    CompletableFuture<Void> started = new CompletableFuture<>();
    node.services()
        .service("never")
        .handleAsync((request, context) -> {
          started.complete(null);
          return new CompletableFuture<>();
        });
    CompletionStage<byte[]> asked =
        node.services()
            .service("never")
            .call("k", new byte[0], CallOptions.timeout(Duration.ofSeconds(60)));
    join(started);

    node.close();

    assertThat(failureOf(asked)).isEqualTo(KringleException.Kind.OUTCOME_UNKNOWN);
    assertThat(failureOf(node.store().get("key"))).isEqualTo(KringleException.Kind.CLOSED);
  }
}
