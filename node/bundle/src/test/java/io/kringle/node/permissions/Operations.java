package io.kringle.node.permissions;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.KeyResult;
import io.kringle.Kringle;
import io.kringle.KringleBlobs;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.MemberChange;
import io.kringle.NearCacheOptions;
import io.kringle.Registration;
import io.kringle.ScanOptions;
import io.kringle.StoreWrite;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.access.Role;
import io.kringle.node.permissions.Operation.Caller;
import io.kringle.node.permissions.Operation.Scope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The rows of the permission matrix for records, blobs and the ring. Each has the roles of its HTTP
 * route, and those that {@code docs/reference/security.md} lists as exceptions.
 */
final class Operations {
  static final Duration TIME = Duration.ofSeconds(10);
  static final byte[] BYTES = {1};

  private final List<Operation> rows = new ArrayList<>();

  static List<Operation> all() {
    Operations table = new Operations();
    table.records();
    table.maps();
    table.indexes();
    table.blobs();
    table.ring();
    new NamedOperations(table).add();
    new LeaseOperations(table).add();
    new CacheOperations(table).add();
    new EntityOperations(table).add();
    return table.rows;
  }

  void add(String title, Scope scope, Function<Caller, CompletionStage<?>> run, Role... roles) {
    rows.add(new Operation(title, scope, List.of(roles), run));
  }

  private void store(
      String title, BiFunction<KringleStore, String, CompletionStage<?>> run, Role... roles) {
    add("store." + title, Scope.KEY, at -> run.apply(at.client().store(), at.name()), roles);
  }

  private void records() {
    store("get", KringleStore::get, READ);
    store("getStale", KringleStore::getStale, READ);
    store("getAll", (store, key) -> store.getAll(List.of(key)), READ);
    store("getEach", (store, key) -> each(store.getEach(List.of(key))), READ);
    store("scan", (store, key) -> store.scan(ScanOptions.prefix(key)), READ);
    store(
        "partial scan",
        (store, key) -> store.scan(ScanOptions.prefix(key).allowingPartial()),
        READ);
    store("scanKeys", (store, key) -> store.scanKeys(ScanOptions.prefix(key)), READ, WRITE);
    store("count", KringleStore::count, READ);
    store("forEach", (store, key) -> store.forEach(key, entry -> {}), READ);
    store("watch", (store, key) -> closed(store.watch(key, change -> {})), READ);
    store("watchPrefix", (store, key) -> closed(store.watchPrefix(key, change -> {})), READ);
    store(
        "watch in batches",
        (store, key) -> closed(store.watch(key, true, CompletableFuture::completedFuture)),
        READ);
    store(
        "nearCache",
        (store, key) -> {
          KringleStore.Cached cache = store.nearCache(NearCacheOptions.DEFAULT.withPrefix(key));
          return cache.get(key).thenRun(cache::close);
        },
        READ);
    store("put", (store, key) -> store.guardedBy(1).put(key, BYTES), WRITE);
    store("writeAll", (store, key) -> store.putAll(Map.of(key, BYTES)), WRITE);
    store("writeEach", (store, key) -> each(store.putEach(Map.of(key, BYTES))), WRITE);
    store("delete", KringleStore::delete, WRITE);
    store("deleteIfVersion", (store, key) -> store.deleteIfVersion(key, 1), WRITE);
    store("increment", (store, key) -> store.increment(key, 1), WRITE);
    store("increment with expiry", (store, key) -> store.increment(key, 1, TIME), WRITE);
    store("setExpiry", KringleStore::persist, WRITE);
    store("raiseFence", (store, key) -> store.raiseFence(key, 1), WRITE);
    store("removeFence", KringleStore::removeFence, WRITE);
    add(
        "store.deleteByPrefix",
        Scope.KEY,
        at -> stored(at, () -> at.client().store().deleteByPrefix(at.name())),
        WRITE);
    add(
        "store.deletePage",
        Scope.KEY,
        at -> stored(at, () -> at.client().store().deletePage(ScanOptions.prefix(at.name()))),
        WRITE);
    add(
        "store.update",
        Scope.KEY_WITH_ALL_ROLES,
        at -> at.client().store().update(at.name(), old -> Update.set(BYTES)),
        READ,
        WRITE);
    add(
        "store.transact",
        Scope.KEY,
        at ->
            at.client()
                .store()
                .transact(tx -> Stream.of("a", "b").forEach(key -> tx.put(at.name() + key, BYTES))),
        WRITE);
    add(
        "store.commit without writes",
        Scope.KEY,
        at ->
            at.client()
                .store()
                .commit(
                    Map.of(
                        at.name() + "a",
                        WriteCondition.ABSENT,
                        at.name() + "b",
                        WriteCondition.ABSENT),
                    List.of()),
        READ);
    add(
        "store.commit",
        Scope.KEY_WITH_ALL_ROLES,
        at ->
            at.client()
                .store()
                .commit(
                    Map.of(at.name() + "a", WriteCondition.ABSENT),
                    List.of(StoreWrite.put(at.name(), BYTES))),
        READ,
        WRITE);
  }

  private static CompletionStage<?> stored(Caller at, Supplier<CompletionStage<?>> then) {
    return at.member().store().put(at.name() + "/k", "\"v\"").thenCompose(done -> then.get());
  }

  private static KringleMap<String> map(Caller at) {
    return at.client().store().map(at.name(), String.class);
  }

  private void map(
      String title, Function<KringleMap<String>, CompletionStage<?>> run, Role... roles) {
    add("map." + title, Scope.KEY, at -> run.apply(map(at)), roles);
  }

  private void maps() {
    map("getEntry", map -> map.getEntry("k"), READ);
    map("getStale", map -> map.getStale("k"), READ);
    map("getAll", map -> map.getAll(List.of("k")), READ);
    map("getEach", map -> each(map.getEach(List.of("k"))), READ);
    map("scan", map -> map.scan(ScanOptions.prefix("")), READ);
    map("scanKeys", map -> map.scanKeys(ScanOptions.prefix("")), READ, WRITE);
    map("count", map -> map.count(""), READ);
    map("forEach", map -> map.forEach(entry -> {}), READ);
    map("watch", map -> closed(map.watch("k", change -> {})), READ);
    map("watchPrefix", map -> closed(map.watchPrefix("", change -> {})), READ);
    map(
        "nearCache",
        map -> {
          KringleMap.Cached<String> cache = map.nearCache(NearCacheOptions.DEFAULT);
          return cache.get("k").thenRun(cache::close);
        },
        READ);
    map("put", map -> map.guardedBy(1).put("k", "v"), WRITE);
    map("putAll", map -> map.putAll(Map.of("k", "v")), WRITE);
    map("putEach", map -> each(map.putEach(Map.of("k", "v"))), WRITE);
    map("delete", map -> map.delete("k"), WRITE);
    map("deleteIfVersion", map -> map.deleteIfVersion("k", 1), WRITE);
    map("increment", map -> map.increment("k", 1), WRITE);
    map("increment with expiry", map -> map.increment("k", 1, TIME), WRITE);
    map("setExpiry", map -> map.persist("k"), WRITE);
    map("raiseFence", map -> map.raiseFence("k", 1), WRITE);
    map("removeFence", map -> map.removeFence("k"), WRITE);
    add("map.deleteByPrefix", Scope.KEY, at -> stored(at, () -> map(at).clear()), WRITE);
    add(
        "map.update",
        Scope.KEY_WITH_ALL_ROLES,
        at -> map(at).update("k", old -> Update.set("v")),
        READ,
        WRITE);
  }

  /** Adds an operation on a map that a member has given the index {@code i}. */
  private void index(
      String title, Function<KringleMap<String>, CompletionStage<?>> run, Role... roles) {
    add(
        "map." + title,
        Scope.KEY,
        at ->
            at.member()
                .store()
                .map(at.name(), String.class)
                .index("i", IndexField.text("f"))
                .thenCompose(_ -> run.apply(map(at))),
        roles);
  }

  private void indexes() {
    map("index", map -> map.index("i", IndexField.text("f")), WRITE);
    map("dropIndex", map -> map.dropIndex("i"), WRITE);
    map("indexes", KringleMap::indexes, READ, WRITE);
    index("query", map -> map.query(IndexQuery.on("i")), READ);
    index("count of a query", map -> map.count(IndexQuery.on("i")), READ);
    index("mismatches", map -> map.mismatches("i", Optional.empty()), READ);
  }

  /** Returns the rows that need a member whose handles are no proxies. */
  static List<Operation> ofEffects() {
    Operations table = new Operations();
    table.effects();
    return table.rows;
  }

  private void effects() {
    add(
        "transaction.publish",
        Scope.NAME,
        at ->
            at.client()
                .store()
                .transact(
                    tx -> tx.publish(at.member().topics().topic(at.name(), String.class), "m")),
        Role.PUBLISH);
    add(
        "transaction.enqueue",
        Scope.NAME,
        at ->
            at.client()
                .store()
                .transact(
                    tx -> tx.enqueue(at.member().tasks().queue(at.name(), String.class), "t")),
        Role.PUBLISH);
  }

  /** Adds an operation on a blob that a member has stored under the caller's name. */
  private void blob(
      String title,
      Scope scope,
      BiFunction<KringleBlobs, BlobInfo, CompletionStage<?>> run,
      Role... roles) {
    add(
        "blobs." + title,
        scope,
        at -> put(at.member(), at.name()).thenCompose(blob -> run.apply(at.client().blobs(), blob)),
        roles);
  }

  static CompletionStage<BlobInfo> put(Kringle node, String name) {
    return node.blobs().put(Path.of(name), BlobOptions.DEFAULT.name(name).copies(1));
  }

  private void blobs() {
    Path file = Path.of("target");
    // The simulated engine cannot push, so the member has the content, under a foreign name.
    add(
        "blobs.put",
        Scope.KEY,
        at ->
            at.member()
                .blobs()
                .put(Path.of(at.name()), BlobOptions.DEFAULT.name("foreign-" + at.name()).copies(1))
                .thenCompose(stored -> put(at.client(), at.name())),
        WRITE);
    blob("get by name", Scope.KEY, (blobs, blob) -> blobs.get(blob.names().get(0), file), READ);
    blob("get by id", Scope.KEY, (blobs, blob) -> blobs.get(blob.id(), file), READ);
    blob("stat", Scope.KEY, (blobs, blob) -> blobs.stat(blob.id()), READ);
    blob("info", Scope.KEY, (blobs, blob) -> blobs.info(blob.id()), READ, WRITE);
    blob("resolve", Scope.KEY, (blobs, blob) -> blobs.resolve(blob.names().get(0)), READ, WRITE);
    blob(
        "pin",
        Scope.KEY,
        (blobs, blob) -> blobs.pin(blob.id()).thenCompose(pinned -> blobs.unpin(blob.id())),
        READ);
    blob(
        "distribute",
        Scope.KEY,
        (blobs, blob) ->
            blobs
                .distribute(blob.id())
                .thenAccept(
                    all -> assertThat(all).isNotEmpty().allMatch(each -> each.failure().isEmpty())),
        WRITE);
    blob(
        "distribute by tag", Scope.KEY, (blobs, blob) -> blobs.distribute(blob.id(), "gpu"), WRITE);
    blob(
        "name",
        Scope.KEY,
        (blobs, blob) ->
            blobs.compareAndSetName(
                blob.names().get(0) + "2", Optional.empty(), Optional.of(blob.id())),
        WRITE);
    add("blobs.list", Scope.RING, at -> at.client().blobs().list("", 1), READ);
    blob("delete", Scope.RING, (blobs, blob) -> blobs.delete(blob.names().get(0)), WRITE);
  }

  private void ring() {
    add("members.list", Scope.RING, at -> at.client().members().list(), MONITOR);
    add("members.page", Scope.RING, at -> at.client().members().page(Optional.empty(), 1), MONITOR);
    add("members.clients", Scope.RING, at -> at.client().members().clients(), MONITOR);
    add("members.slowOperations", Scope.RING, at -> at.client().members().slowOperations(), ADMIN);
    add("members.hosts", Scope.ANY, at -> at.client().members().hosts(), MONITOR);
    add("locate", Scope.ANY, at -> at.client().locate(at.name()), Role.values());
    add(
        "members.listen",
        Scope.ANY,
        at -> {
          CompletableFuture<MemberChange> first = new CompletableFuture<>();
          Registration listener = at.client().members().listen(first::complete);
          return first.thenRun(listener::close);
        },
        Role.values());
    add("broadcast", Scope.RING, at -> at.client().broadcasts().broadcast(BYTES, TIME), PUBLISH);
    add("flood", Scope.RING, at -> at.client().broadcasts().flood(BYTES, 2), PUBLISH);
    add(
        "peers.connect",
        Scope.RING,
        at ->
            at.client()
                .peers()
                .connect(at.member().id())
                .thenCompose(channel -> channel.request(BYTES, TIME).thenRun(channel::close)),
        PUBLISH);
  }

  static CompletionStage<?> closed(CompletionStage<? extends Registration> opening) {
    return opening.thenAccept(Registration::close);
  }

  /** Fails with the first failure of a batch. */
  private static <T> CompletionStage<?> each(CompletionStage<List<KeyResult<T>>> batch) {
    return batch.thenAccept(results ->
        results.stream()
            .flatMap(result -> result.failure().stream())
            .findFirst()
            .ifPresent(failure -> {
              throw failure;
            }));
  }
}
