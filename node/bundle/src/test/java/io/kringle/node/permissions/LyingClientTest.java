package io.kringle.node.permissions;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.node.permissions.GuardedRing.grant;
import static io.kringle.node.permissions.Operations.BYTES;
import static io.kringle.node.permissions.Operations.TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.AnycastOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.EntityTypeStatus;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.Lease;
import io.kringle.ManycastReplies;
import io.kringle.Names;
import io.kringle.QueueStatus;
import io.kringle.StoreChange;
import io.kringle.TaskOptions;
import io.kringle.WriteCondition;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.protocol.BlobsLayer;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.node.permissions.GuardedRing.Liar;
import io.kringle.node.permissions.GuardedRing.Sent;
import io.kringle.node.spi.ApiFailures;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.DeleteConsumer;
import io.kringle.pubsub.messages.ConsumerMessage.ReadConsumer;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.messages.MessageId;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.protocol.admin.TopicIndex;
import io.kringle.replication.Edit;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.Records;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Write;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.watches.Cell;
import io.kringle.replication.watches.Hint;
import io.kringle.replication.watches.HintMessage;
import io.kringle.replication.watches.WatchMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.origin.Producer;
import io.kringle.tasks.protocol.support.Partitions;
import io.kringle.testing.RingInspector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client with a token for {@code own-} tries to reach what lies outside that prefix. */
class LyingClientTest {
  private static final String OWN = "own-";
  private static final String TOKEN = Names.INTERNAL + "tokens/0123456789abcdef";

  private final GuardedRing ring = new GuardedRing();
  private final Kringle member = ring.member();

  @AfterEach
  void stop() {
    ring.closeAfterLies();
  }

  private static void assertFails(Failure.Kind kind, Result<Message> result) {
    assertThat(result.fold(Object::toString, failure -> failure.kind().name()))
        .isEqualTo(kind.name());
  }

  private static void assertDenied(Result<Message> result) {
    assertFails(Failure.Kind.PERMISSION_DENIED, result);
  }

  private static <T> T value(Result<Message> result, Class<T> type) {
    return type.cast(result.fold(message -> message, failure -> failure));
  }

  private static WatchMessage.WatchRequest watch(Id at, Id to, String text, boolean exact) {
    return new WatchMessage.WatchRequest(at, to, text, exact, true, 0, 0, false, "", 0);
  }

  @Test
  void anIdOrACursorLeadsToNoOtherRecord() {
    ring.get(member.store().putAll(Map.of("a", BYTES, OWN + "k", BYTES, "secret", BYTES)));
    Liar liar = ring.liar(grant(READ, OWN));
    Id secret = Id.ofKey("secret");

    assertThat(
            value(
                    liar.ask(watch(secret, secret.next(), OWN + "k", true)),
                    WatchMessage.WatchReply.class)
                .changes())
        .noneMatch(change -> change.key().equals("secret") || change.present());
    for (String from : List.of("", "a", "secret")) {
      RecordMessage.KeyPage page =
          value(
              liar.ask(
                  new RecordMessage.ScanRequest(
                      Id.ZERO, Id.ZERO, OWN, from, 1, false, false, false)),
              RecordMessage.KeyPage.class);
      assertThat(page.records()).allMatch(record -> record.key().startsWith(OWN));
      assertThat(page.next()).isEmpty();
    }
    assertDenied(liar.ask(new RecordMessage.ReadAll(List.of(OWN + "k", "secret"))));
  }

  private static HintMessage.Subscribe subscribe(String prefix) {
    return new HintMessage.Subscribe(
        Optional.empty(), Optional.empty(), List.of(prefix), List.of());
  }

  @Test
  void hintsRevealNoOtherKey() {
    List<StoreChange> seen = new ArrayList<>();
    ring.get(member.store().watchPrefix("", change -> {}));
    ring.get(ring.client(grant(READ, OWN)).store().watchPrefix(OWN, seen::add));
    ring.run(Duration.ofSeconds(5));
    ring.get(member.store().putAll(Map.of(TOKEN, BYTES, OWN + "k", BYTES, "secret", BYTES)));
    ring.run(Duration.ofSeconds(1));
    assertThat(seen).filteredOn(StoreChange.Entry.class::isInstance).hasSize(1);
    ring.run(Duration.ofSeconds(3));

    Liar liar = ring.liar(grant(READ, OWN));
    assertThat(value(liar.ask(subscribe(OWN)), HintMessage.Report.class).hints())
        .map(Hint::text)
        .containsExactly(OWN + "k");
    assertDenied(liar.ask(subscribe("")));
    assertThat(value(liar.ask(new HintMessage.Survey(OWN)), HintMessage.Report.class).hints())
        .map(Hint::text)
        .containsOnly(OWN);
    assertDenied(liar.ask(new HintMessage.Survey("secret")));
    assertFails(
        Failure.Kind.REFUSED,
        liar.ask(
            new HintMessage.Subscribe(
                Optional.of(Cell.ROOT), Optional.empty(), List.of(OWN), List.of())));
    assertThat(
            value(ring.liar(grant(ADMIN, "")).ask(subscribe("")), HintMessage.Report.class).hints())
        .map(Hint::text)
        .containsExactlyInAnyOrder(OWN + "k", "secret");
  }

  @Test
  void aMergedHintRevealsNoCommonPrefixOfOtherKeys() {
    ring.get(member.store().watchPrefix("", change -> {}));
    ring.run(Duration.ofSeconds(5));
    for (char letter = 'a'; letter <= 'z'; letter++) {
      ring.get(member.store().put("ow" + letter, BYTES));
    }
    ring.get(member.store().putAll(Map.of("a", BYTES, OWN + "k", BYTES)));
    ring.run(Duration.ofSeconds(4));

    Result<Message> report = ring.liar(grant(READ, OWN)).ask(subscribe(OWN));

    assertThat(value(report, HintMessage.Report.class).hints())
        .map(Hint::text)
        .containsExactly(OWN);
  }

  @Test
  void noTokenReadsTheHashesOfTokens() {
    ring.get(member.store().putAll(Map.of(TOKEN, BYTES, ".k", BYTES, "z", BYTES)));
    Kringle admin = ring.client(grant(ADMIN, ""));
    List<String> seen = new ArrayList<>();
    ring.get(
        admin
            .store()
            .watchPrefix(
                "",
                change -> {
                  if (change instanceof StoreChange.Entry entry) {
                    seen.add(entry.key());
                  }
                }));
    ring.get(member.store().put(TOKEN, "changed"));
    ring.get(member.store().put("last", BYTES));
    ring.ring.await(() -> seen.contains("last"), GuardedRing.LIMIT);
    assertThat(seen).containsExactlyInAnyOrder(".k", "z", "last");

    Liar liar = ring.liar(grant(ADMIN, ""));
    assertDenied(liar.ask(new RecordMessage.Read(TOKEN)));
    assertDenied(liar.ask(new RecordMessage.ReadStale(TOKEN)));
    assertDenied(liar.ask(watch(Id.ZERO, Id.ZERO, Names.INTERNAL, false)));
    assertDenied(
        liar.ask(
            new RecordMessage.ScanRequest(
                Id.ZERO, Id.ZERO, Names.INTERNAL, "", 1, true, false, false)));
  }

  @Test
  void aDeniedKeyOrTopicFailsNoOtherOfItsBatch() {
    Kringle client = ring.client(grant(ADMIN, OWN));
    assertThat(
            ring.get(
                client.store().putEach(new TreeMap<>(Map.of(OWN + "k", BYTES, "secret", BYTES)))))
        .map(result -> result.failure().isPresent())
        .containsExactly(false, true);

    CompletionStage<?> denied = client.topics().publish("secret", BYTES);
    assertThat(ring.get(client.topics().publish(OWN + "t", BYTES)).sequence()).isOne();
    Throwable failure = ring.get(denied.<Throwable>handle((value, thrown) -> thrown));
    assertThat(ApiFailures.of(failure).kind()).isEqualTo(KringleException.Kind.PERMISSION_DENIED);
    assertThat(ring.sent).anyMatch(each -> each.message() instanceof LedgerMessage.AddAll);
  }

  @Test
  void theConflictOfAnUpdateShowsAWriterNoValue() {
    Write write = new Write(OWN + "k", WriteCondition.ABSENT, Optional.of(Bytes.EMPTY));
    assertDenied(
        ring.liar(grant(WRITE, OWN))
            .ask(
                new RecordMessage.WriteRequest(
                    new OpId(1, 1), write, 0, 0, Optional.of(new UpdateAttempt(1, false)))));
  }

  @Test
  void listsHaveOnlyPermittedNames() {
    for (String name : List.of(OWN + "x", "secret")) {
      ring.get(member.tasks().queue(name, String.class).enqueue("task"));
      ring.get(member.sagas().saga(name, String.class).start("id", "input"));
      EntityType<Long, Long> type = EntityType.of(name, Long.class, Long.class);
      member.entities().register(DurableEntity.of(type, Long.class, 0L, (s, c, effect) -> effect));
    }
    Kringle client = ring.client(grant(Set.of(READ, MONITOR), List.of(), List.of(OWN, "d")));

    assertThat(ring.get(client.tasks().queues())).map(QueueStatus::name).containsExactly(OWN + "x");
    assertThat(ring.get(client.sagas().names())).containsExactly(OWN + "x");
    assertThat(ring.get(client.entities().list()))
        .map(EntityTypeStatus::name)
        .containsExactly(OWN + "x");
    assertDenied(
        ring.liar(grant(MONITOR, "d")).ask(TopicIndex.TOPICS, new IndexMessage.ReadIndex("d", "")));
    assertFails(
        Failure.Kind.REFUSED,
        ring.liar(grant(MONITOR, "a"))
            .ask(TopicIndex.CONSUMERS, new IndexMessage.ReadIndex("a", "")));
  }

  @Test
  void theTokenOrIdOfAnotherLeaseIsOfNoUse() {
    Lease lease = ring.get(ring.client(Grant.OPEN).leases().acquire("secret", TIME, TIME));
    Sent sent =
        ring.sent.stream()
            .filter(each -> each.message() instanceof LeaseMessage.Acquire)
            .findFirst()
            .orElseThrow();
    long id = ((LeaseMessage.Acquire) sent.message()).id();
    Id shard = sent.collection().orElseThrow();
    Liar liar = ring.liar(grant(WORK, OWN));
    Optional<Id> self = Optional.of(liar.self.id());
    List<LeaseMessage.ShardTokens> guess =
        List.of(new LeaseMessage.ShardTokens(shardOf("secret"), List.of(), List.of(lease.token())));
    String neighbour =
        IntStream.range(0, 10_000)
            .mapToObj(i -> OWN + i)
            .filter(name -> shardOf(name) == shardOf("secret"))
            .findFirst()
            .orElseThrow();

    assertThat(
            value(
                    liar.ask(shard, new LeaseMessage.Renew(self, guess, 0)),
                    LeaseMessage.Renewed.class)
                .shards())
        .containsExactly(
            new LeaseMessage.ShardRenewal(shardOf("secret"), List.of(lease.token()), List.of()));
    assertFails(
        Failure.Kind.REFUSED, liar.ask(shard, new LeaseMessage.Renew(Optional.empty(), guess, 0)));
    assertFails(
        Failure.Kind.INVALID,
        liar.ask(
            shard,
            new LeaseMessage.Acquire(
                id,
                id,
                neighbour,
                false,
                1_000,
                false,
                "liar",
                liar.self,
                Optional.empty(),
                Optional.empty())));
    assertFails(
        Failure.Kind.NOT_HELD,
        liar.ask(shard, new LeaseMessage.ReleaseDetached(neighbour, lease.token())));
    liar.ask(shard, new LeaseMessage.Withdraw(self, List.of(id), false));
    assertThat(ring.get(member.leases().status("secret"))).isPresent();
  }

  @Test
  void noCursorOrPrefixLeadsToAnotherCache() {
    KringleCache<String> secret = ring.client(Grant.OPEN).caches().cache("secret", String.class);
    ring.get(secret.put("key", "value"));
    Id shard =
        ring.sent.stream()
            .filter(each -> each.message() instanceof CacheMessage.Put)
            .flatMap(each -> each.collection().stream())
            .findFirst()
            .orElseThrow();
    Liar liar = ring.liar(grant(ADMIN, OWN));
    CacheKey key = new CacheKey("secret", "key");

    assertDenied(liar.ask(shard, new CacheMessage.Get(key, 0)));
    assertDenied(liar.ask(shard, new CacheMessage.Acquire(key, 1)));
    assertDenied(liar.ask(shard, new CacheMessage.Release(key, 1)));
    assertDenied(liar.ask(shard, new CacheMessage.Describe("")));
    for (String after : List.of("", "e/", "e/secret/", "u/")) {
      assertThat(liar.ask(shard, new CacheMessage.Clear(OWN, after)))
          .isEqualTo(Result.ok(new CacheMessage.Removed(0, Optional.empty())));
    }
    assertThat(
            value(liar.ask(shard, new CacheMessage.Describe(OWN)), CacheMessage.Description.class)
                .caches())
        .isEmpty();
    assertThat(ring.get(secret.get("key"))).contains("value");
  }

  @Test
  void noTokenReadsOrWritesAnAttachmentOrSpeaksForAnEntity() {
    EntityId entity = new EntityId(OWN, "key");
    ring.get(member.entities().of(EntityOperations.register(member, OWN)).ref("key").tell("kept"));
    Liar liar = ring.liar(grant(ADMIN, ""));
    Write attach = Write.of(entity.recordKey(), new Edit.Attach(Bytes.EMPTY, Optional.empty()));
    RecordMessage.WriteRequest write =
        new RecordMessage.WriteRequest(new OpId(1, 1), attach, 0, 0, Optional.empty());

    for (Message lie :
        List.of(
            write,
            new RecordMessage.ReadAttached(entity.recordKey(), Records.Parts.ATTACHMENT),
            new RecordMessage.ScanRequest(Id.ZERO, Id.ZERO, "entity.", "", 1, true, false, true),
            new EntityMessage.Wake(entity),
            new EntityMessage.Notify(entity, new EntityId("secret", "key"), 0, List.of()))) {
      assertFails(Failure.Kind.REFUSED, liar.ask(lie));
    }
    assertThat(ring.get(member.store().get(entity.recordKey())).isPresent()).isTrue();
  }

  @Test
  void theKeyOfAnEntityGrantsNothing() {
    EntityOperations.register(member, "secret");
    EntityMessage.Command command = new EntityMessage.Command(Bytes.EMPTY, true, "");
    Message invoke =
        new EntityMessage.Invoke(new EntityId("secret", OWN), command, 1, 1, 0, 1, false, 1_000);

    assertDenied(ring.liar(grant(ADMIN, OWN)).ask(invoke));
    assertDenied(
        ring.liar(grant(ADMIN, OWN))
            .ask(new EntityMessage.Cancel(new EntityId("secret", OWN), 1, 1)));
  }

  private static int shardOf(String lease) {
    return LeaseShards.ALL.of(lease);
  }

  private static LedgerMessage.Add add(LedgerName ledger, Bytes item) {
    return new LedgerMessage.Add(
        ledger, List.of(new OpId(1, 1)), List.of(item), 0, FairShare.ANONYMOUS);
  }

  @Test
  void aPublisherCannotSpeakForAnOutbox() {
    Liar liar = ring.liar(grant(PUBLISH, OWN));
    List<OutboxPosition.InBatch> forged =
        List.of(new OutboxPosition.InBatch(0, new OutboxPosition(Id.ZERO, 1, List.of(1L))));
    TaskMessage.NewTask task = Producer.task(Bytes.EMPTY, TaskOptions.DEFAULT);

    assertFails(
        Failure.Kind.REFUSED,
        liar.ask(
            new LedgerMessage.Add(
                LedgerName.of(OWN),
                List.of(OpId.named(Id.ZERO, "key")),
                List.of(Bytes.EMPTY),
                0,
                FairShare.ANONYMOUS,
                LedgerMessage.Add.NO_UPLOAD,
                forged,
                List.of())));
    assertFails(
        Failure.Kind.REFUSED,
        liar.ask(
            Partitions.collection(OWN, 0), new TaskMessage.Enqueue(OWN, 0, List.of(task), forged)));
  }

  @Test
  void aConsumerNeitherPublishesNorDeletes() {
    Liar liar = ring.liar(grant(WORK, OWN));
    IndexMessage.IndexEntry durable =
        new IndexMessage.IndexEntry(IndexMessage.Kind.DURABLE, OWN, "d");
    IndexMessage.IndexEntry secret =
        new IndexMessage.IndexEntry(IndexMessage.Kind.DURABLE, "secret", OWN);

    assertDenied(liar.ask(add(LedgerName.of(OWN), Bytes.EMPTY)));
    assertDenied(liar.ask(new LedgerMessage.AddChunk(LedgerName.of(OWN), 1, 0, Bytes.EMPTY, "")));
    assertFails(
        Failure.Kind.REFUSED,
        liar.ask(
            new LedgerMessage.ChangeHold(
                LedgerName.of(OWN), new Ledgers.Hold("group other", 1, Optional.empty(), 0))));
    assertDenied(liar.ask(ConsumerMessage.collection(durable), new DeleteConsumer(durable, false)));
    assertDenied(liar.ask(ConsumerMessage.collection(secret), new ReadConsumer(secret)));
    assertDenied(liar.ask(new LedgerMessage.ReadChunk(LedgerName.of("secret"), 1, 0)));
    assertDenied(
        liar.ask(
            new LedgerMessage.ReadLedger(
                LedgerName.of(new GroupName("secret", OWN).deadLetters()), 0)));
  }

  @Test
  void anAnycastReachesOnlyPermittedTopicsAndOnlyWorkers() {
    Liar liar = ring.liar(grant(PUBLISH, OWN));
    TreeMessage.Offer smuggled =
        new TreeMessage.Offer("secret", new MessageId(liar.self.id(), 1, 1), 0, 0, 1, Bytes.EMPTY);
    assertDenied(liar.ask(new TreeMessage.AskClient(OWN, Id.ZERO, Optional.of(smuggled))));
    assertFails(
        Failure.Kind.REFUSED,
        liar.ask(new TreeMessage.Offer(OWN, new MessageId(Id.ZERO, 1, 1), 0, 0, 1, Bytes.EMPTY)));

    ring.denials.clear();
    ring.get(ring.client(grant(READ, OWN)).topics().subscribe(OWN, new NamedOperations.Acceptor()));
    ring.get(ring.client(grant(WORK, OWN)).topics().subscribe(OWN, new NamedOperations.Acceptor()));
    ManycastReplies replies =
        ring.get(
            ring.client(grant(PUBLISH, OWN))
                .topics()
                .manycast(OWN, BYTES, 2, AnycastOptions.DEFAULT));
    assertThat(replies.replies()).hasSize(1);
    assertThat(ring.denials).isEmpty();
  }

  @Test
  void aClientCannotEstablishTheCopiesOfABlobThatIsNotVisible() {
    Liar liar = ring.liar(grant(ADMIN, OWN));

    assertFails(
        Failure.Kind.NOT_FOUND, liar.ask(new BlobMessage.Establish(new BlobId("0".repeat(64)))));
  }

  @Test
  void theIdOfABlobGrantsNothing() {
    BlobId id = new BlobId(ring.get(Operations.put(member, "secret")).id());
    Id catalog = CatalogShards.ALL.collection(CatalogShards.of(id));
    Liar liar = ring.liar(grant(ADMIN, OWN));
    BlobMessage.Put put = new BlobMessage.Put(liar.self, id, 1, false, Optional.of(OWN));
    var move = new BlobMessage.MoveName(OWN, false, Optional.empty(), Optional.of(id));

    assertFails(Failure.Kind.NOT_FOUND, liar.ask(catalog, new BlobMessage.Publish(put)));
    assertDenied(
        liar.ask(
            catalog, new BlobMessage.NameBlob(liar.self, 1, id, OWN, false, Optional.empty())));
    assertFails(
        Failure.Kind.REFUSED, liar.ask(CatalogShards.ALL.collection(CatalogShards.of(OWN)), move));
    assertDenied(liar.ask(new BlobMessage.Download(1, id)));
    assertDenied(liar.ask(new BlobMessage.Inspect(id)));
    Result<Message> lookup =
        liar.ask(catalog, new BlobMessage.Lookup(liar.self, id.hex(), true, true));
    assertDenied(lookup);
    assertThat(
            liar.ask(
                catalog,
                new BlobMessage.Lookup(
                    liar.self, id.hex().substring(0, 4) + "0".repeat(60), true, true)))
        .isEqualTo(lookup);

    ring.get(member.blobs().compareAndSetName(OWN, Optional.empty(), Optional.of(id.hex())));
    assertThat(ring.get(ring.client(grant(READ, OWN)).blobs().info(id.hex())).names())
        .containsExactly(OWN);
  }

  @Test
  void theSourcesOfAForeignBlobStayUnknown() {
    BlobId id = new BlobId(ring.get(Operations.put(member, "secret")).id());
    RingInspector.stack(ring.ring, 0)
        .layer(BlobsLayer.class)
        .tracker()
        .announce(id, true)
        .start(peers -> {});
    ring.run(Duration.ofSeconds(1));
    Message list = new BlobMessage.ListPeers(id);

    assertThat(value(ring.liar(grant(READ, "")).ask(list), BlobMessage.Peers.class).peers())
        .isNotEmpty();
    assertThat(value(ring.liar(grant(READ, OWN)).ask(list), BlobMessage.Peers.class).peers())
        .isEmpty();
  }

  @Test
  void failuresOfAForeignQueueDoNotEnterTheMetrics() {
    Kringle client = ring.client(grant(Role.PUBLISH, OWN));

    for (String queue : List.of(OWN + "mail", "secret")) {
      ring.get(
          client.tasks().queue(queue, String.class).enqueue("x").handle((task, denied) -> true));
    }
    ring.run(Duration.ofMinutes(1));

    assertThat(
            member.meters().find("kringle.operation").timers().stream()
                .flatMap(timer -> timer.getId().getTags().stream())
                .map(tag -> tag.getValue()))
        .contains(OWN + "mail")
        .doesNotContain("secret");
  }
}
