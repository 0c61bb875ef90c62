package io.kringle.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.GroupOptions;
import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.KringleStore;
import io.kringle.Lease;
import io.kringle.Names;
import io.kringle.RecoveryConsent;
import io.kringle.Retention;
import io.kringle.SagaState;
import io.kringle.Schedule;
import io.kringle.StoreChange;
import io.kringle.StoreEntry;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.WriteCondition;
import io.kringle.auth.Authenticator.Verdict;
import io.kringle.auth.ClientAuthenticator;
import io.kringle.auth.TokenService;
import io.kringle.auth.Tokens;
import io.kringle.cli.support.CommandFailure;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.RequestKey;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.Schemas;
import io.kringle.node.operations.BackupFormat;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Codec;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import io.kringle.store.GatewayStore;
import io.kringle.tasks.KeyedEnqueues;
import io.kringle.tasks.messages.TaskItem.OpenTask;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Simulation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backs up one simulated ring, and restores it into another. */
@Tag("long")
final class RestoreTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final CallOptions ONCE = CallOptions.timeout(MINUTE).idempotencyKey("once");

  private final Codec codec = new KryoCodec(Schemas.all());
  private final List<SimulatedRing<Kringle>> rings = new ArrayList<>();

  private SimulatedRing<Kringle> ring(int nodes) {
    SimulatedRing<Kringle> ring =
        SimulatedRing.builder()
            .nodes(nodes)
            .seed(rings.size() + 1)
            .set("leases.recovery-delay", "5s")
            .set("replication.tombstone-age", "4s")
            .start();
    rings.add(ring);
    return ring;
  }

  /** Returns a new ring whose time of day is this much after that of another. */
  private SimulatedRing<Kringle> ring(int nodes, Duration after, SimulatedRing<Kringle> other) {
    Instant now = other.node(0).clock().now().plus(after);
    SimulatedRing<Kringle> ring = ring(nodes);
    ring.timeOfDay(now);
    return ring;
  }

  @AfterEach
  void checkInvariants() {
    rings.forEach(SimulatedRing::close);
  }

  private static byte[] backup(SimulatedRing<?> ring) throws IOException {
    return new SimulatedEndpoint(ring).backup();
  }

  @Test
  void recordsKeepEverythingButGetVersionsThatTheOriginalNeverIssued() throws IOException {
    SimulatedRing<Kringle> original = ring(3);
    KringleStore before = original.node(1).store();
    original.run(MINUTE);
    byte[] binary = {0, -1, 10};
    before.put("typed", binary, WriteCondition.NONE, Optional.of(HOUR), Optional.of("a/b")).await();
    before.put("large", new byte[900 << 10]).await();
    before.put("brief", "v", Duration.ofSeconds(20)).await();
    before.increment("counter", 41).await();
    before.guardedBy(7).delete("fenced").await();
    byte[] file = backup(original);
    long later = before.put("typed", "later").await().version();
    long created = before.put("new", "later").await().version();

    SimulatedRing<Kringle> restored = ring(2, SECOND, original);
    assertThat(new SimulatedEndpoint(restored).restore(file)).isTrue();

    KringleStore after = restored.node(1).store();
    StoreEntry typed = after.get("typed").await();
    assertThat(typed.value()).contains(binary);
    assertThat(typed.contentType()).contains("a/b");
    assertThat(typed.timeToLive().orElseThrow()).isBetween(HOUR.minusSeconds(5), HOUR);
    assertThat(typed.version()).isGreaterThan(later);
    assertThat(after.put("new", "other").await().version()).isGreaterThan(created);
    assertThat(after.get("large").await().value().orElseThrow()).hasSize(900 << 10);
    assertThat(after.increment("counter", 1).await()).isEqualTo(42);
    assertThat(after.get("fenced").await().fence()).hasValue(7);
    assertThat(after.get("brief").await().isPresent()).isTrue();
    restored.run(Duration.ofSeconds(20));
    assertThat(after.get("brief").await().isPresent()).isFalse();

    SimulatedRing<Kringle> third = ring(1, SECOND, restored);
    new SimulatedEndpoint(third).restore(backup(restored));
    assertThat(third.node(0).store().put("never", "v").await().version())
        .isGreaterThan(after.put("typed", "again").await().version());
  }

  @Test
  void secondRestoreOfABackupExceedsTheVersionsAndTokensOfTheFirst() throws IOException {
    SimulatedRing<Kringle> earlier = ring(1);
    earlier.node(0).store().put("report", "old").await();
    byte[] file = backup(earlier);
    long version = 0;
    long token = 0;

    for (int i = 0; i < 3; i++) {
      SimulatedRing<Kringle> restored = ring(1, SECOND, earlier);
      new SimulatedEndpoint(restored).restore(i == 1 ? backup(earlier) : file);
      Kringle node = restored.node(0);

      assertThat(node.store().get("report").await().version()).isGreaterThan(version);
      version = node.store().put("report", "new").await().version();
      Lease lease = node.leases().acquire("importer", SECOND, MINUTE).await();
      assertThat(lease.token()).isGreaterThan(token).isLessThan(1L << 53);
      token = lease.token();
      earlier = restored;
    }
  }

  @Test
  void restoreExceedsARestoredRingThatHasSinceRecoveredFromALoss() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    original.node(0).store().put("report", "old").await();
    byte[] file = backup(original);
    SimulatedRing<Kringle> first = ring(3, SECOND, original);
    new SimulatedEndpoint(first).restore(file);
    first.run(MINUTE);
    first.crash(0);
    first.run(MINUTE);
    Numbers lost = Numbers.next(first.node(1));
    first.crashAndLoseDisk(1);
    first.crashAndLoseDisk(2);
    first.restart(0);
    first.run(MINUTE);
    for (var arc : first.node(0).describe().await().arcs()) {
      first.node(0).recover(arc.number(), RecoveryConsent.LOSE_WRITES).await();
    }
    Numbers recovered = Numbers.next(first.node(0));

    SimulatedRing<Kringle> second = ring(1, MINUTE, first);
    new SimulatedEndpoint(second).restore(file);

    recovered.assertExceed(lost);
    Numbers.next(second.node(0)).assertExceed(recovered);
  }

  private record Numbers(long version, long token) {
    static Numbers next(Kringle node) {
      return new Numbers(
          node.store().put("report", "new").await().version(),
          node.leases().acquire("importer", SECOND, MINUTE).await().token());
    }

    void assertExceed(Numbers earlier) {
      assertThat(version).as("version").isGreaterThan(earlier.version);
      assertThat(token).as("token").isGreaterThan(earlier.token);
    }
  }

  @Test
  void whatHasExpiredSinceTheBackupIsGoneAndWhatIsDueRuns() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    Kringle before = original.node(0);
    before.store().put("reset-code", "4711", MINUTE).await();
    before.store().put("offer", "v", HOUR.multipliedBy(2)).await();
    before.topics().setRetention("news", Retention.ofAge(MINUTE)).await();
    before.topics().publish("news", "stale").await();
    KringleQueue<String> queue = before.tasks().queue("jobs", String.class);
    queue.enqueue("due", TaskOptions.in(MINUTE.multipliedBy(30))).await();
    queue.enqueue("expired", TaskOptions.DEFAULT.expireAfter(MINUTE)).await();
    queue.enqueue("later", TaskOptions.in(HOUR.multipliedBy(2))).await();
    byte[] file = backup(original);

    SimulatedRing<Kringle> restored = ring(1, HOUR, original);
    new SimulatedEndpoint(restored).restore(file);

    Kringle after = restored.node(0);
    assertThat(after.store().get("reset-code").await().isPresent()).isFalse();
    assertThat(after.store().get("offer").await().timeToLive().orElseThrow())
        .isBetween(HOUR.minusSeconds(5), HOUR);
    assertThat(after.topics().describe("news").await().orElseThrow().messages()).isZero();
    List<String> done = new CopyOnWriteArrayList<>();
    after.tasks().queue("jobs", String.class).work(done::add);
    restored.run(Duration.ofSeconds(10));
    assertThat(done).containsExactly("due");
  }

  @Test
  void retryOfAWriteThatTheBackupHoldsHasNoEffect() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    List<Object> first = writeOnce(original);
    byte[] file = backup(original);

    SimulatedRing<Kringle> restored = ring(1, HOUR, original);
    new SimulatedEndpoint(restored).restore(file);
    restored.run(MINUTE);

    assertThat(writeOnce(restored)).isEqualTo(first);
  }

  private static List<Object> writeOnce(SimulatedRing<Kringle> ring) {
    Kringle node = ring.node(0);
    RequestKey key = RequestKey.of("visit-81", "", new byte[0]);
    return List.of(
        node.feature(KeyedEnqueues.class)
            .enqueueAll("jobs", List.of(new TaskRequest<>(new byte[1], TaskOptions.DEFAULT)), key)
            .getFirst()
            .await()
            .id(),
        node.feature(GatewayStore.class).once(key).increment("visits", 1).await(),
        node.topics().publishOnce("news", "once", new byte[1]).await().sequence());
  }

  @Test
  void sessionsReturnOnlyOnRequest() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    original.node(0).store().put(".session/shop/ann", "logged in", HOUR).await();
    byte[] file = backup(original);
    SimulatedEndpoint endpoint = new SimulatedEndpoint(ring(1));

    endpoint.restore(file);

    assertThat(rings.getLast().node(0).store().count(".session/").await()).isZero();
    assertThat(endpoint.merge(file, "")).isZero();
    assertThat(endpoint.merge(file, Names.SESSIONS)).isOne();
  }

  @Test
  void accessTokensReturnOnlyOnRequestAndCanBeRevoked() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    Tokens before = new Tokens(original.node(0).store());
    Grant shop =
        new Grant(
            "", "shop", Set.of(Role.READ), List.of("shop/"), List.of("news"), Optional.empty());
    Tokens.Created early = original.get(before.issue(shop, Instant.EPOCH), MINUTE);
    Tokens.Created late = original.get(before.issue(shop, Instant.EPOCH), MINUTE);
    Grant issued = late.issued().grant();
    original.get(before.revoke(early.issued().grant().id()), MINUTE);
    byte[] file = backup(original);
    original.get(before.revoke(issued.id()), MINUTE);
    SimulatedRing<Kringle> restored = ring(2);
    assertThat(connect(restored, late)).isInstanceOf(Verdict.Rejected.class);

    new SimulatedEndpoint(restored).restore(file);
    assertThat(connect(restored, late)).isInstanceOf(Verdict.Rejected.class);
    new SimulatedEndpoint(restored).merge(file, Names.TOKENS);

    assertThat(connect(restored, early)).isInstanceOf(Verdict.Rejected.class);
    assertThat(connect(restored, late)).isEqualTo(new Verdict.Accepted(issued));
    restored.get(new Tokens(restored.node(0).store()).revoke(issued.id()), MINUTE);
    assertThat(connect(restored, late)).isInstanceOf(Verdict.Rejected.class);
  }

  /** Authenticates a token as a member does when a client connects. */
  private static Verdict connect(SimulatedRing<Kringle> ring, Tokens.Created token) {
    TokenService member = ring.node(1).feature(TokenService.class);
    return ring.get(
        new ClientAuthenticator(member::verify, () -> 0, InstantSource.system())
            .authenticateToken(token.text(), InetAddress.getLoopbackAddress()),
        MINUTE);
  }

  @Test
  void topicsKeepNumbersRetentionAndPositions() throws IOException {
    SimulatedRing<Kringle> original = ring(2);
    Kringle before = original.node(0);
    before.topics().setRetention("news", new Retention(4, 1 << 20, HOUR)).await();
    SubscribeOptions durable = SubscribeOptions.DEFAULT.durable("reader");
    var subscription = before.topics().subscribe("news", message -> {}, durable).await();
    var membership = before.topics().join("news", "group", m -> {}, GroupOptions.DEFAULT).await();
    for (int i = 1; i <= 4; i++) {
      before.topics().publish("news", "old").await();
    }
    original.run(Duration.ofSeconds(5));
    subscription.close();
    membership.close();
    original.run(Duration.ofSeconds(5));
    before.topics().publishOnce("news", "fifth", "new".getBytes(UTF_8)).await();

    SimulatedRing<Kringle> restored = ring(4);
    new SimulatedEndpoint(restored).restore(backup(original));

    Kringle after = restored.node(2);
    assertThat(
            after.topics().publishOnce("news", "fifth", "new".getBytes(UTF_8)).await().sequence())
        .isEqualTo(5);
    assertThat(after.topics().publish("news", "newer").await().sequence()).isEqualTo(6);
    List<Long> resumed = new CopyOnWriteArrayList<>();
    List<Long> shared = new CopyOnWriteArrayList<>();
    List<Long> retained = new CopyOnWriteArrayList<>();
    SubscribeOptions all = SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest());
    after.topics().subscribe("news", m -> resumed.add(m.sequence()), durable).await();
    after
        .topics()
        .join("news", "group", m -> shared.add(m.sequence()), GroupOptions.DEFAULT)
        .await();
    after.topics().subscribe("news", m -> retained.add(m.sequence()), all).await();
    restored.run(Duration.ofSeconds(10));
    assertThat(resumed).containsExactly(5L, 6L);
    assertThat(shared).containsExactlyInAnyOrder(5L, 6L);
    assertThat(retained).containsExactly(3L, 4L, 5L, 6L);
  }

  @Test
  void workersStartAfterTheRestoreAndDelaysContinue() throws IOException {
    SimulatedRing<Kringle> original = ring(2);
    KringleQueue<String> before = original.node(0).tasks().queue("jobs", String.class);
    before.enqueue("running", TaskOptions.DEFAULT.maxAttempts(1)).await();
    before.workAsync((task, context) -> new CompletableFuture<>(), 1);
    before.enqueue("delayed", TaskOptions.in(Duration.ofSeconds(40))).await();
    before.schedules().put("tick", Schedule.every(Duration.ofSeconds(50)), "scheduled").await();
    original.run(Duration.ofSeconds(10));
    byte[] file = backup(original);

    SimulatedRing<Kringle> restored = ring(3);
    List<String> done = new CopyOnWriteArrayList<>();
    restored.node(1).tasks().queue("jobs", String.class).work(done::add);
    restored.run(Duration.ofSeconds(10));
    SimulatedEndpoint endpoint = new SimulatedEndpoint(restored);
    endpoint.afterWrite =
        () -> {
          restored.run(SECOND);
          assertThat(done).isEmpty();
        };
    endpoint.restore(file);

    restored.run(Duration.ofSeconds(24));
    assertThat(done).containsExactly("running");
    restored.run(Duration.ofSeconds(8));
    assertThat(done).containsExactly("running", "delayed");
    restored.run(Duration.ofSeconds(10));
    assertThat(done).containsExactly("running", "delayed", "scheduled");
  }

  @Test
  void sagasContinueAndResponsesAreRememberedForTheirRemainingTime() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    Kringle before = original.node(0);
    original.run(MINUTE.multipliedBy(2));
    before
        .sagas()
        .define("trip", String.class)
        .step("first", (input, saga) -> {})
        .step("second", (input, saga) -> before.clock().sleep(HOUR))
        .maxAttempts(1)
        .register();
    before.sagas().saga("trip", String.class).start("id", "Rome").await();
    var service = before.services().service("pay", String.class, String.class).deduplicated(MINUTE);
    service.handle(request -> "original");
    service.call("key", "request", ONCE).await();
    original.run(Duration.ofSeconds(5));

    SimulatedRing<Kringle> restored = ring(1);
    new SimulatedEndpoint(restored).restore(backup(original));

    Kringle after = restored.node(0);
    List<String> steps = new CopyOnWriteArrayList<>();
    after
        .sagas()
        .define("trip", String.class)
        .step("first", (input, saga) -> steps.add("first"))
        .step("second", (input, saga) -> steps.add("second " + input))
        .register();
    assertThat(after.sagas().saga("trip", String.class).outcome("id", MINUTE).await().state())
        .isEqualTo(SagaState.COMPLETED);
    assertThat(steps).containsExactly("second Rome");
    var again = after.services().service("pay", String.class, String.class).deduplicated(MINUTE);
    again.handle(request -> "restored");
    assertThat(again.call("key", "request", ONCE).await()).isEqualTo("original");
    restored.run(MINUTE);
    assertThat(again.call("key", "request", ONCE).await()).isEqualTo("restored");
  }

  @Test
  void heldLeaseBlocksItsNameForOneTimeToLiveAndTokensRise() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    Kringle before = original.node(0);
    before.leases().acquire("held", MINUTE.multipliedBy(5), SECOND).await();
    before.leases().pool("gpus").add("gpu-0").await();
    before.leases().pool("gpus").acquire(MINUTE, SECOND).await();
    byte[] file = backup(original);
    long later = before.leases().acquire("unused", HOUR, SECOND).await().token();

    SimulatedRing<Kringle> restored = ring(2);
    new SimulatedEndpoint(restored).restore(file);

    Kringle after = restored.node(1);
    assertThat(after.leases().acquire("unused", HOUR, MINUTE).await().token()).isGreaterThan(later);
    restored.run(MINUTE.multipliedBy(4));
    assertThat(after.leases().tryAcquire("held", HOUR).await()).isEmpty();
    restored.run(MINUTE);
    assertThat(after.leases().acquire("held", HOUR, MINUTE).await().token()).isGreaterThan(later);
    Lease gpu = after.leases().pool("gpus").acquire(HOUR, MINUTE).await();
    assertThat(gpu.resource()).isEqualTo("gpu-0");
  }

  @Test
  void unreadableItemsSuspendTheirCollectionsUntilTheyAreDeleted() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    useFeatures(original.node(0));
    original.run(Duration.ofSeconds(5));
    Simulation simulation = new Simulation(2, message -> codec.decodeSent(codec.encode(message)));
    simulation.onContained(fault -> assertThat(fault).hasMessageContaining("cannot be read"));
    SimulatedRing<Kringle> restored =
        SimulatedRing.builder().nodes(3).set("leases.recovery-delay", "5s").startIn(simulation);
    rings.add(restored);
    Stored garbage = new Stored.CollectionItem(0, Bytes.of(new byte[] {-1, -1, -1}));
    byte[] file = forged(backup(original), row -> new Row(row.key(), garbage));
    assertThat(BackupSummary.of(SimulatedEndpoint.verify(file).contents()).items())
        .isGreaterThan(4);

    new SimulatedEndpoint(restored).restore(file);

    restored.run(MINUTE);
    Kringle node = restored.node(0);
    for (Supplier<KringleFuture<?>> call :
        List.<Supplier<KringleFuture<?>>>of(
            () -> node.tasks().queue("jobs", String.class).enqueue("task"),
            () -> node.sagas().saga("trip", String.class).start("id", "Rome"),
            () -> node.sagas().names(),
            () -> node.leases().acquire("lease", HOUR, SECOND),
            () -> node.leases().list("", "", 10),
            () -> node.topics().list("", ""))) {
      assertThatThrownBy(() -> call.get().await()).hasMessageContaining("is suspended");
    }
    assertThat(node.tasks().queues().await())
        .singleElement()
        .satisfies(queue -> assertThat(queue.toString()).contains("is suspended"));
    node.tasks().queue("other", String.class).enqueue("task").await();
    List<String> problems = new ArrayList<>();
    for (int i = 0; i < restored.size(); i++) {
      Health health = restored.node(i).health().await();
      assertThat(health.isReady()).isTrue();
      problems.addAll(health.problems());
    }
    assertThat(problems).hasSize(5).allMatch(line -> line.contains("kringle collection delete"));

    for (String problem : problems) {
      node.deleteCollection(problem.replaceAll(".* delete (\\w+)'.*", "$1")).await();
    }

    assertThat(node.members().list().await().health().problems()).isEmpty();
    useFeatures(node);
    List<String> done = new CopyOnWriteArrayList<>();
    restored.node(0).tasks().queue("jobs", String.class).work(done::add);
    restored.run(MINUTE);
    assertThat(done).containsExactly("task");
  }

  private static void useFeatures(Kringle node) {
    KringleQueue<String> queue = node.tasks().queue("jobs", String.class);
    queue.enqueue("task").await();
    queue.schedules().put("tick", Schedule.every(HOUR), "scheduled").await();
    node.sagas().saga("trip", String.class).start("id", "Rome").await();
    node.leases().acquire("lease", HOUR, MINUTE).await();
    node.topics().publish("news", "message").await();
  }

  @Test
  void tasksWithMalformedPositionsAreLeftOut() throws IOException {
    SimulatedRing<Kringle> original = ring(1);
    TaskOptions lane = TaskOptions.DEFAULT.lane("lane");
    for (String body : List.of("intact", "bad id")) {
      original.node(0).tasks().queue("first", String.class).enqueue(body, lane).await();
    }
    original.node(0).tasks().queue("second", String.class).enqueue("bad key").await();
    SimulatedRing<Kringle> restored = ring(1);

    new SimulatedEndpoint(restored).restore(forged(backup(original), this::withBadPosition));

    List<String> done = new CopyOnWriteArrayList<>();
    for (String name : List.of("first", "second")) {
      KringleQueue<String> queue = restored.node(0).tasks().queue(name, String.class);
      queue.work(done::add);
      restored.run(MINUTE);
      queue.enqueue("new").await();
    }
    restored.run(MINUTE);
    assertThat(done).containsExactly("intact", "new", "new");
  }

  private Row withBadPosition(Row row) {
    byte[] value = ((Stored.CollectionItem) row.value()).value().array();
    if (!(codec.decode(value) instanceof OpenTask open)) {
      return row;
    }
    String text = new String(value, UTF_8);
    String malformed = "0".repeat(9) + "x".repeat(20);
    if (text.contains("bad id")) {
      byte[] changed = codec.encode(OpenTask.fresh(malformed, open.task(), 0, 0));
      return new Row(row.key(), new Stored.CollectionItem(0, Bytes.of(changed)));
    }
    return text.contains("bad key")
        ? new Row(row.key().replace(open.id(), malformed), row.value())
        : row;
  }

  /** Returns a file with valid checksums, in which the items of collections are changed. */
  private byte[] forged(byte[] file, UnaryOperator<Row> change) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupFormat.FrameWriter writer = new BackupFormat.FrameWriter(out);
    BackupFormat.FrameReader reader = new BackupFormat.FrameReader(new ByteArrayInputStream(file));
    for (var frame = reader.next(); frame.type() != BackupFormat.END; frame = reader.next()) {
      byte[] payload = frame.payload();
      if (frame.type() == BackupFormat.PAGE) {
        Content page = (Content) codec.decode(payload);
        List<Row> rows =
            page.rows().stream().map(row -> isFeatureItem(row) ? change.apply(row) : row).toList();
        payload =
            codec.encode(
                new Content(
                    page.time(), page.wallClock(), page.version(), page.recoveries(), rows));
      }
      writer.write(frame.type(), payload);
    }
    writer.end();
    return out.toByteArray();
  }

  private static boolean isFeatureItem(Row row) {
    return row.value() instanceof Stored.CollectionItem && !CollectionClock.isClock(row.key());
  }

  private byte[] manyRecords(int count) throws IOException {
    SimulatedRing<Kringle> original = ring(3);
    for (int i = 0; i < count; i++) {
      original.node(0).store().put("key/" + i, new byte[32 << 10]).await();
      original.node(0).topics().publish("topic", new byte[16 << 10]).await();
    }
    return backup(original);
  }

  @Test
  void anInterruptedRestoreKeepsTheRingClosedUntilItIsRepeated() throws IOException {
    byte[] file = manyRecords(60);
    byte[] other = backup(ring(1));
    SimulatedRing<Kringle> restored = ring(3);
    SimulatedEndpoint endpoint = new SimulatedEndpoint(restored);
    AtomicInteger pages = new AtomicInteger();
    endpoint.afterWrite =
        () -> {
          if (pages.incrementAndGet() == 2) {
            throw CommandFailure.failed("interrupted");
          }
        };
    assertThatThrownBy(() -> endpoint.restore(file)).hasMessageContaining("stays closed");

    restored.crash(1);
    restored.restart(1);
    int added = restored.add();
    restored.run(Duration.ofSeconds(20));
    Kringle node = restored.node(added);
    assertThatThrownBy(node.store().get("key/1")::await).hasMessageContaining("being restored");
    assertThatThrownBy(node.store().put("k", "v")::await).hasMessageContaining("being restored");
    assertThat(node.health().await().warnings()).anyMatch(line -> line.contains("restore"));
    assertThatThrownBy(() -> endpoint.restore(other)).hasMessageContaining("is unfinished");
    assertThatThrownBy(endpoint::backup).hasMessageContaining("being restored");

    endpoint.afterWrite =
        () -> {
          if (pages.incrementAndGet() % 4 == 0) {
            restored.add();
          }
          restored.run(Duration.ofMillis(100));
        };
    restored.lose(0.02);
    assertThat(endpoint.restore(file)).isTrue();
    restored.lose(0);
    assertThat(node.store().forEach("key/", entry -> {}).await()).isEqualTo(60);
    assertThat(BackupSummary.of(SimulatedEndpoint.verify(endpoint.backup()).contents()).messages())
        .isEqualTo(60);

    node.store().put("key/1", "newer").await();
    assertThat(endpoint.restore(file)).isFalse();
    assertThat(node.store().get("key/1").await().text()).contains("newer");
  }

  @Test
  void aWriteThatRacesWithTheStartOfARestoreLeavesTheRingOpen() {
    SimulatedRing<Kringle> ring = ring(6);
    ring.run(Duration.ofSeconds(20));

    KringleStore store = ring.node(0).store();
    var begun = ring.node(0).feature(BackupService.class).begin(new RestorePlan(1, 0, 1));
    while (!isAnyArcClosed(ring) && !begun.toCompletableFuture().isDone()) {
      ring.run(Duration.ofMillis(1));
    }
    var writes = IntStream.range(0, 30).mapToObj(i -> store.put("key/" + i, "v")).toList();

    assertThatThrownBy(begun::await).hasMessageContaining("is not empty");
    assertThat(writes).allMatch(write -> write.await().written());
    ring.run(SECOND);
    assertThat(isAnyArcClosed(ring)).isFalse();
  }

  private static boolean isAnyArcClosed(SimulatedRing<Kringle> ring) {
    return IntStream.range(0, ring.size())
        .mapToObj(node -> ring.node(node).health().await().warnings())
        .anyMatch(warnings -> warnings.toString().contains("restore"));
  }

  @Test
  void aRingWithDataIsRefusedUnlessAPrefixIsMerged() throws IOException {
    SimulatedRing<Kringle> ring = ring(3);
    // A merge of arcs would delay the changes that are watched below.
    ring.run(SECOND.multipliedBy(5));
    KringleStore store = ring.node(1).store();
    for (String key : List.of("a/1", "a/2", "b/1", ".kringle/tokens/revoked")) {
      store.put(key, "old").await();
    }
    SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
    byte[] file = endpoint.backup();
    store.delete("a/1").await();
    store.delete(".kringle/tokens/revoked").await();
    for (String key : List.of("a/2", "a/3", "b/1")) {
      store.put(key, "new").await();
    }

    assertThatThrownBy(() -> endpoint.restore(file)).hasMessageContaining("is not empty");

    List<StoreChange> changes = new CopyOnWriteArrayList<>();
    long version = store.get("a/2").await().version();
    store.watchPrefix("a/", changes::add).await();
    ring.run(SECOND);
    changes.clear();
    assertThat(endpoint.merge(file, "a/")).isEqualTo(2);
    ring.run(SECOND);
    assertThat(changes).hasSize(2);
    assertThat(List.of("a/1", "a/2", "a/3", "b/1"))
        .map(key -> store.get(key).await().text().orElseThrow())
        .containsExactly("old", "old", "new", "new");
    assertThat(store.putIfVersion("a/2", "stale", version).await().written()).isFalse();
    assertThat(endpoint.merge(file, "")).isEqualTo(3);
    assertThat(store.get(".kringle/tokens/revoked").await().isPresent()).isFalse();
  }
}
