package io.kringle.node.permissions;

import static io.kringle.node.permissions.Operations.BYTES;
import static io.kringle.node.permissions.Operations.TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.GroupOptions;
import io.kringle.IdRange;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.KringleService;
import io.kringle.KringleTopic;
import io.kringle.Lease;
import io.kringle.PeerChannel;
import io.kringle.RecoveryConsent;
import io.kringle.ScanOptions;
import io.kringle.StoreWatch;
import io.kringle.SubscribeOptions;
import io.kringle.TaskWorker;
import io.kringle.blobs.runtime.MemoryEngine;
import io.kringle.blobs.runtime.MemoryEngine.Disk;
import io.kringle.common.access.Role;
import io.kringle.testing.SimulatedRing;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs every operation of the Java API, and checks on which threads the application's code runs.
 * The operations are those of the permission matrix, and the few that it lacks.
 */
class ApplicationThreadsTest {
  /** The methods that end in the application's code, or on a thread of the engine of blobs. */
  private static final String INDIRECT =
      """
      EntityRef.ask KringleService.call KringleSaga.start KringleCache.get KringleCache.getAsync
      KringleMap.get KringleMap.getEntry KringleMap.getStale KringleMap.getAll KringleMap.scan
      KringleMap.update KringleMap.forEach KringleStore.forEach Kringle.metrics
      KringleBlobs.get KringleBlobs.pin KringleBlobs.put KringleCache.lookUp KringleMap.getEach KringleMap.query
      TaskWorker.ended StoreWatch.ended TopicSubscription.ended GroupMembership.ended
      """;

  private static final Map<String, Disk> DISKS = new HashMap<>();
  private static final ThreadProbe PROBE = new ThreadProbe(ApplicationThreadsTest::isOnLoop);
  private static SimulatedRing<Kringle> ring;
  private static KringleFuture<?> done;
  private static Kringle member;
  private static Kringle client;

  private static boolean isOnLoop() {
    try {
      if (done != null) {
        done.await();
      }
      return false;
    } catch (IllegalStateException refused) {
      return true;
    }
  }

  @BeforeAll
  static void runEveryOperation() {
    ring =
        SimulatedRing.builder()
            .nodes(1)
            .codec(PROBE.codec())
            .stallTimeout(Duration.ofMinutes(1))
            .beforeJoin(ApplicationThreadsTest::installBlobs)
            .start();
    client = PROBE.watch(ring.joined(ring.addClient(GuardedRing.grant(Role.ADMIN, ""))).await());
    member = PROBE.watch(ring.node(0));
    KringleFuture<?> described = ring.node(0).describe();
    described.await();
    done = described;
    member.peers().onRequest(request -> request.payload());
    int number = 0;
    for (Operation operation : Operations.all()) {
      finish(operation.run().apply(new Operation.Caller(client, member, "n" + number++ + "-")));
    }
    readObjects();
    listenToRecords();
    listenToMessages();
    useHandles();
    manageNodes();
  }

  private static void installBlobs(Kringle node) {
    Disk disk = DISKS.computeIfAbsent(node.members().self().id(), id -> new Disk());
    MemoryEngine.install(
        node, disk, Duration.ofMillis(100), id -> Optional.ofNullable(DISKS.get(id)));
  }

  private static <T> T finish(CompletionStage<T> operation) {
    return ring.get(operation, Duration.ofMinutes(2));
  }

  /** Runs the codec without a waiting thread, which would otherwise run it. */
  private static void readObjects() {
    KringleMap<String> map = client.store().map("objects", String.class);
    finish(map.put("k", "in a map"));
    finish(map.get("k"));
    finish(map.getStale("k"));
    finish(map.getAll(List.of("k")));
    finish(map.getEach(List.of("k")));
    finish(map.scan(ScanOptions.prefix("")));
    finish(map.forEach(entry -> {}));

    KringleService<String, String> service =
        member.services().service("echo", String.class, String.class);
    service.handleAsync((text, call) -> member.describe().thenApply(node -> text));
    finish(service.call("k", "in a response", CallOptions.timeout(TIME)));

    KringleCache<String> cache = client.caches().cache("objects", String.class);
    finish(
        cache
            .getAsync("k", key -> client.describe().thenApply(node -> "in a cache"))
            .thenCombine(cache.get("k", key -> "in a cache"), String::equals));

    finish(client.sagas().saga("repeated", String.class).start("id", "in a saga"));
    finish(
        client
            .sagas()
            .saga("repeated", String.class)
            .start("id", "in another saga")
            .exceptionally(refused -> false));
  }

  private static void listenToRecords() {
    KringleMap<String> map = client.store().map("watched", String.class);
    List<StoreWatch> watches =
        List.of(
            finish(map.watch("k", change -> {})),
            finish(map.watchPrefix("", change -> {})),
            finish(client.store().watch("watched/k", change -> {})),
            finish(client.store().watchPrefix("watched/", change -> {})));
    finish(map.put("k", "in a change"));
    finish(client.store().forEach("watched/", entry -> {}));
    finish(client.store().transactAndGet(transaction -> transaction.get("watched/k")));
    ring.run(Duration.ofSeconds(2));
    CompletionStage<Void> ended = watches.getFirst().ended();
    watches.forEach(watch -> finish(watch.cancel()));
    finish(ended);
  }

  private static void listenToMessages() {
    var cancelled = finish(client.topics().subscribe("ending", _ -> {}));
    var left = finish(client.topics().join("ending", "all", _ -> {}, GroupOptions.DEFAULT));
    var ends = List.of(cancelled.ended(), left.ended());
    finish(cancelled.cancel());
    finish(left.leave());
    ends.forEach(ApplicationThreadsTest::finish);

    KringleTopic<String> topic = client.topics().topic("news", String.class);
    var subscription = finish(topic.subscribe((text, message) -> {}, SubscribeOptions.DEFAULT));
    var membership = finish(topic.join("g", (text, message) -> {}, GroupOptions.DEFAULT));
    member.broadcasts().listen(message -> {});
    member.ring().listen(change -> {});
    finish(topic.publish("in a message"));
    finish(client.broadcasts().broadcast(BYTES, TIME));
    ring.run(Duration.ofSeconds(2));
    finish(subscription.cancel());
    finish(membership.leave());
  }

  private static void useHandles() {
    member.peers().onMessage(message -> {});
    PeerChannel channel = finish(client.peers().connect(member.id()));
    finish(channel.send(BYTES));
    KringleFuture<Void> closed = channel.closed();
    channel.close();
    finish(closed);
    attempt(member.peers().remember(member.id()));
    attempt(member.peers().forget(member.id()));
    finish(member.peers().list());

    TaskWorker worker = member.tasks().queue("ended", String.class).work(task -> {});
    KringleFuture<Void> ended = worker.ended();
    worker.close();
    finish(ended);

    Lease lease = finish(client.leases().acquire("lost", TIME, TIME));
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    lease.onExpiring(Duration.ZERO, () -> lost.complete(true));
    finish(member.leases().revoke("lost", lease.token()));
    finish(lost);

    member.sagas().define("result", String.class).stepWithResult("a", (in, saga) -> in).register();
    finish(client.sagas().saga("result", String.class).start("id", "in a step"));
    finish(client.sagas().saga("result", String.class).outcome("id", TIME));
  }

  private static void manageNodes() {
    Gauge.builder(
            "application",
            () -> {
              PROBE.check("a gauge");
              return 1;
            })
        .register(member.meters());
    finish(member.metrics());
    finish(member.health());
    attempt(member.recover("0", RecoveryConsent.DRY_RUN));
    attempt(member.deleteCollection(member.id()));
    attempt(member.dismissLoss());
    attempt(member.recoverAll(RecoveryConsent.DRY_RUN));
    attempt(member.startLeave(false, TIME));
    attempt(member.leave(false, TIME));
    finish(member.leaveProgress());
    finish(member.cancelLeave());
    attempt(member.recoverGap(new IdRange(member.id(), member.id()), RecoveryConsent.DRY_RUN));
    client.ended();
    finish(client.stop());
  }

  /** Runs an operation that this ring may refuse. */
  private static void attempt(KringleFuture<?> operation) {
    finish(operation.handle((value, failure) -> true));
  }

  @AfterAll
  static void close() {
    ring.close();
  }

  @Test
  void noCallbackFunctionOrCodecRunsOnTheEventLoop() {
    // A simulated node that has stopped has no threads. StopFromCallbackTest covers real nodes.
    assertThat(PROBE.onLoop).allMatch(code -> code.matches(".* of Kringle\\.(stop|ended)"));
  }

  /** A waiting thread is woken by the same thread that runs these callbacks. */
  @Test
  void theEventLoopItselfCompletesEveryOperationThatNeedsNoCodec() {
    assertThat(PROBE.indirect).isSubsetOf(INDIRECT.split("\\s+"));
  }

  /** The simulated engine of blobs has no streams. */
  @Test
  void everyFutureOfTheApiIsProbed() {
    assertThat(ThreadProbe.methodsWithFutures())
        .filteredOn(method -> !PROBE.completed.contains(method))
        .containsExactly("KringleBlobs.read");
  }

  /** The simulated engine of blobs reports no progress. */
  @Test
  void everyFunctionOfTheApiIsProbed() {
    assertThat(ThreadProbe.methodsWithFunctions())
        .filteredOn(method -> !PROBE.calledBack.contains(method))
        .containsExactly("KringleBlobs.get");
  }
}
