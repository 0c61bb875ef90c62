package io.kringle.node.fuzz;

import io.kringle.CacheOptions;
import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleLeases;
import io.kringle.KringleQueue;
import io.kringle.KringleSaga;
import io.kringle.KringleService;
import io.kringle.KringleStore;
import io.kringle.KringleTopics;
import io.kringle.QueueLimits;
import io.kringle.Retention;
import io.kringle.RetryPolicy;
import io.kringle.SagaState;
import io.kringle.ScanOptions;
import io.kringle.Schedule;
import io.kringle.StoreWrite;
import io.kringle.SubscribeOptions;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.WriteCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Uses every feature under one name, as an honest application does. Its messages are the templates
 * of the fuzzer, and its data is what the fuzzer attacks.
 */
record Workload(String name) {
  private static final Duration TIME = Duration.ofSeconds(10);
  private static final byte[] BYTES = {1};

  private static final class Acceptor implements TopicHandler {
    @Override
    public void received(TopicMessage message) {}

    @Override
    public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
      return CompletableFuture.completedFuture(Optional.of(BYTES));
    }
  }

  /** Registers the handlers of one node. */
  List<CompletionStage<?>> serve(Kringle node, boolean isClient) {
    queue(node, "").workAsync((task, context) -> outcome(task), 4);
    node.sagas()
        .define(name, String.class)
        .stepWithResult("first", (input, saga) -> input)
        .compensate((input, saga) -> outcome(input))
        .maxAttempts(1)
        .step("second", (input, saga) -> outcome(input))
        .maxAttempts(1)
        .register();
    node.singletons().run(name, 2, slot -> () -> {});
    if (!isClient) {
      service(node).deduplicated(TIME).handle(request -> request);
      node.entities().register(DurableEntity.of(entityType(""), String.class, "", this::handle));
    }
    SubscribeOptions options =
        isClient ? SubscribeOptions.DEFAULT.durable(name) : SubscribeOptions.DEFAULT;
    return List.of(
        node.topics().subscribe(name, new Acceptor(), options),
        node.topics().join(name, name, message -> {}, GroupOptions.DEFAULT),
        node.store().watchPrefix(name, change -> {}));
  }

  /** Leaves a cursor, a timer and an undeliverable message in the attachments. */
  private EntityEffect<String, String, String> handle(
      String last, String command, EntityEffect<String, String, String> effect) {
    EntityEffect<String, String, String> stored = effect.persist(command).reply(last);
    return command.equals("spreads")
        ? stored
            .send(entityType(""), "receiver", "message")
            .send(entityType("-undefined"), "receiver", "message")
            .startTimer("soon", Duration.ofMillis(300), "timer")
            .startTimer("later", TIME, "timer")
        : stored;
  }

  private static CompletionStage<Optional<?>> outcome(String input) {
    if (input.equals("fails")) {
      throw new IllegalStateException("as planned");
    }
    return input.equals("hangs")
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(Optional.of(input));
  }

  /** Starts operations of every feature. */
  List<CompletionStage<?>> write(Kringle node) {
    List<CompletionStage<?>> all = new ArrayList<>();
    KringleStore store = node.store();
    all.add(store.put(name, "value", TIME));
    all.add(store.increment(name + "/counter", 1));
    all.add(store.putAll(Map.of(name + "/batch", BYTES)));
    all.add(store.guardedBy(1).put(name + "/fenced", "value"));
    // The second conflicts with the first, and takes turns.
    for (String first : List.of("/from", "/other")) {
      all.add(
          store.commit(
              Map.of(name + "/guard", WriteCondition.ABSENT),
              List.of(StoreWrite.put(name + first, BYTES), StoreWrite.put(name + "/to", BYTES))));
    }
    KringleTopics topics = node.topics();
    all.add(topics.publish(name, "message"));
    all.add(topics.publishOnce(name + "/other", "key", BYTES));
    all.add(topics.setRetention(name, new Retention(100, 1 << 20, Duration.ofHours(1))));
    all.add(topics.anycast(name, BYTES, TIME));
    all.add(node.broadcasts().broadcast(BYTES, TIME));
    all.add(node.broadcasts().flood(BYTES, 2));
    all.add(service(node).call(name, "request", CallOptions.timeout(TIME).idempotencyKey(name)));
    all.addAll(tasks(queue(node, "")));
    all.addAll(tasks(queue(node, "/idle")));
    KringleQueue<String> deleted = queue(node, "/deleted");
    all.add(
        deleted
            .create(2)
            .thenCompose(done -> deleted.enqueue("task"))
            .thenCompose(done -> deleted.delete()));
    all.add(
        saga(node)
            .start("succeeds", "succeeds")
            .thenCompose(done -> saga(node).outcome("succeeds", TIME)));
    all.add(saga(node).start("fails", "fails"));
    all.add(node.sagas().saga(name + "/undefined", String.class).start("waits", "waits"));
    KringleLeases leases = node.leases();
    all.add(leases.tryAcquire(name, TIME));
    all.add(
        leases
            .acquireDetached(name + "/detached", name, TIME, TIME)
            .thenCompose(lease -> leases.renew(name + "/detached", lease.token()))
            .thenCompose(lease -> leases.release(name + "/detached", lease.token())));
    all.add(
        leases
            .pool(name + "/pool")
            .add("resource")
            .thenCompose(done -> leases.pool(name + "/pool").tryAcquire(TIME)));
    all.addAll(caches(node));
    EntityRef<String, String> entity = node.entities().of(entityType("")).ref(name);
    all.add(entity.ask("spreads"));
    all.add(entity.tell("once", CallOptions.timeout(TIME).idempotencyKey(name)));
    return all;
  }

  private List<CompletionStage<?>> caches(Kringle node) {
    KringleCache<String> cache = cache(node);
    CompletableFuture<String> slow = new CompletableFuture<>();
    node.clock().after(Duration.ofMillis(1_200), () -> slow.complete("value"));
    return List.of(
        cache.put("stored", "value"),
        cache.putIfAbsent("stored", "other"),
        cache.invalidate("loaded").thenCompose(done -> cache.get("loaded", key -> "value")),
        cache.getAsync("slow", key -> slow),
        cache
            .getAsync("fails", key -> CompletableFuture.failedFuture(new IllegalStateException()))
            .exceptionally(planned -> "failed"));
  }

  private static List<CompletionStage<?>> tasks(KringleQueue<String> queue) {
    TaskOptions options = TaskOptions.DEFAULT.maxAttempts(2).timeout(TIME);
    return List.of(
        queue.limit(QueueLimits.NONE.withMaxRunning(8).withRate(50, Duration.ofSeconds(1))),
        queue.retryPolicy(RetryPolicy.fixed(Duration.ofMillis(100))),
        queue.resume(),
        queue.enqueue("succeeds", options.unique("key").tenant("tenant")),
        queue.enqueue("fails", options.retryPolicy(RetryPolicy.DEFAULT).expireAfter(TIME)),
        queue.enqueue("hangs", options.lane("lane")),
        queue.enqueue("follows", options.lane("lane")).thenCompose(task -> queue.find(task.id())),
        queue
            .enqueue("later", options.at(Instant.parse("2030-01-01T00:00:00Z")))
            .thenCompose(task -> queue.cancel(task.id())),
        queue.schedules().put("often", Schedule.every("2s"), "succeeds"),
        queue.schedules().put("daily", Schedule.cron("0 0 * * *", "UTC"), "succeeds"),
        queue.schedules().resume("daily"));
  }

  /** Starts reads of health, metrics and the listings of every feature. */
  List<CompletionStage<?>> read(Kringle node) {
    List<CompletionStage<?>> all = new ArrayList<>();
    all.addAll(List.of(node.health(), node.metrics(), node.describe(), node.members().list()));
    KringleStore store = node.store();
    all.addAll(
        List.of(store.get(name), store.getStale(name), store.getAll(List.of(name, "other"))));
    all.addAll(List.of(store.scan(ScanOptions.prefix("")), store.count(name)));
    all.addAll(List.of(node.topics().list("", ""), node.topics().describe(name)));
    all.addAll(List.of(node.tasks().queues(), node.sagas().names(), node.peers().list()));
    for (KringleQueue<String> queue : List.of(queue(node, ""), queue(node, "/idle"))) {
      all.addAll(List.of(queue.status(), queue.schedules().list()));
      EnumSet.allOf(TaskFilter.class).forEach(filter -> all.add(queue.list(filter, "", 100)));
    }
    all.add(saga(node).list(EnumSet.allOf(SagaState.class), "", 100));
    all.addAll(List.of(saga(node).find("fails"), saga(node).counts()));
    all.addAll(List.of(node.leases().list("", "", 100), node.leases().pools("", "", 100)));
    all.add(node.leases().pool(name + "/pool").status("", 100));
    all.add(node.singletons().list("", "", 100));
    all.addAll(List.of(cache(node).get("stored"), node.caches().list("")));
    return all;
  }

  private KringleQueue<String> queue(Kringle node, String suffix) {
    return node.tasks().queue(name + suffix, String.class);
  }

  private KringleCache<String> cache(Kringle node) {
    return node.caches().cache(name, String.class, CacheOptions.DEFAULT.withMaxBytes(1 << 20));
  }

  private EntityType<String, String> entityType(String suffix) {
    return EntityType.of(name + suffix, String.class, String.class);
  }

  private KringleSaga<String> saga(Kringle node) {
    return node.sagas().saga(name, String.class);
  }

  private KringleService<String, String> service(Kringle node) {
    return node.services().service(name, String.class, String.class);
  }
}
