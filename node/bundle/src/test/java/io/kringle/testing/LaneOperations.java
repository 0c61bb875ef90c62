package io.kringle.testing;

import io.kringle.CacheOptions;
import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleFuture;
import io.kringle.ScanOptions;
import io.kringle.StoreWatch;
import io.kringle.StoreWrite;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.Update;
import io.kringle.common.Bytes;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.junit.platform.commons.support.ReflectionSupport;

/** An operation for each lane of the Java API. {@link PacedOperationsTest} finds the lanes. */
final class LaneOperations {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration HOUR = Duration.ofHours(1);

  /** For the calls that share messages, so that a link limits them by their size. */
  private static final String LARGE = "x".repeat(1_000);

  private static final byte[] VALUE = new byte[1];
  private static final Map<Class<?>, List<Method>> ACCESSORS = new ConcurrentHashMap<>();
  private static final EntityType<String, String> TYPE =
      EntityType.of("type", String.class, String.class);

  /** Makes the call with a given number on a node. */
  interface Operation extends BiFunction<Kringle, Integer, KringleFuture<?>> {}

  static final Map<String, Operation> ALL = new TreeMap<>();

  static {
    ALL.put("write", (node, i) -> node.store().put("key" + i, VALUE));
    ALL.put("get", (node, i) -> node.store().get("key" + i));
    ALL.put("get_stale", (node, i) -> node.store().getStale("key" + i));
    ALL.put("get_all", (node, i) -> node.store().getAll(List.of("a" + i, "b" + i)));
    ALL.put("write_all", (node, i) -> node.store().putAll(Map.of("key" + i, VALUE)));
    ALL.put("scan", (node, i) -> node.store().scan(ScanOptions.prefix("key" + i)));
    ALL.put("count", (node, i) -> node.store().count("key" + i));
    ALL.put("update", (node, i) -> node.store().update("key" + i, old -> Update.set(VALUE)));
    ALL.put("transact", LaneOperations::transact);
    ALL.put(
        "commit",
        (node, i) -> node.store().commit(Map.of(), List.of(StoreWrite.put("key" + i, VALUE))));
    ALL.put(
        "watch",
        (node, i) -> node.store().watch("key" + i, change -> {}).thenAccept(StoreWatch::close));
    ALL.put("locate", (node, i) -> node.locate("key" + i));
    ALL.put("listing", (node, i) -> node.members().list());
    ALL.put("cache_get", (node, i) -> cache(node).get("key" + i));
    ALL.put("cache_load", (node, i) -> cache(node).get("key" + i, key -> "value"));
    ALL.put("cache_put", (node, i) -> cache(node).put("key" + i, "value"));
    ALL.put("cache_invalidate", (node, i) -> cache(node).invalidate("key" + i));
    ALL.put("cache_manage", (node, i) -> node.caches().list(""));
    ALL.put("publish", (node, i) -> node.topics().publish("topic" + i % 8, LARGE));
    ALL.put("topic_manage", (node, i) -> node.topics().describe("topic" + i));
    ALL.put("anycast name", (node, i) -> node.topics().anycast("name", VALUE, TIMEOUT));
    ALL.put("broadcast", (node, i) -> node.broadcasts().broadcast(VALUE, TIMEOUT));
    ALL.put("flood", (node, i) -> node.broadcasts().flood(VALUE, 1));
    ALL.put(
        "type entity",
        (node, i) ->
            node.entities().of(TYPE).ref("key" + i).ask("command", CallOptions.timeout(TIMEOUT)));
    ALL.put("entity_manage", (node, i) -> node.entities().backlog("type", "key" + i));
    ALL.put("enqueue", (node, i) -> node.tasks().queue("queue", String.class).enqueue(LARGE));
    ALL.put("queue_manage", (node, i) -> node.tasks().queue("queue", String.class).status());
    ALL.put(
        "saga_start", (node, i) -> node.sagas().saga("saga", String.class).start("id" + i, LARGE));
    ALL.put("saga_manage", (node, i) -> node.sagas().saga("saga", String.class).find("id" + i));
    ALL.put(
        "saga_outcome",
        (node, i) ->
            node.sagas().saga("saga", String.class).outcome("id", TIMEOUT.multipliedBy(2)));
    ALL.put(
        "lease_acquire", (node, i) -> node.leases().acquireDetached("lease" + i, "me", HOUR, HOUR));
    ALL.put("lease_manage", (node, i) -> node.leases().status("lease" + i));
  }

  private LaneOperations() {}

  /** Registers what the calls of a lane need. */
  static void prepare(SimulatedRing<Kringle> ring, String lane) {
    for (int member = 0; member < 3; member++) {
      Kringle node = ring.node(member);
      switch (lane) {
        case "type entity", "entity_manage" ->
            node.entities()
                .register(
                    DurableEntity.of(
                        TYPE,
                        String.class,
                        "",
                        (state, command, effect) -> effect.persist(command).reply(command)));
        case "saga_start", "saga_manage", "saga_outcome" ->
            node.sagas()
                .define("saga", String.class)
                .step("step", (input, context) -> {})
                .register();
        case "anycast name" -> ring.get(node.topics().subscribe("name", new Acceptor()), HOUR);
        case "queue_manage" ->
            ring.get(node.tasks().queue("queue", String.class).enqueue("task"), HOUR);
        default -> {}
      }
    }
    if (lane.equals("saga_outcome")) {
      ring.get(ring.node(0).sagas().saga("saga", String.class).start("id", "input"), HOUR);
    }
  }

  /** Returns the number of payload bytes in a message, or in a part of it. */
  static long payloadBytes(Object part) {
    return switch (part) {
      case Bytes bytes -> bytes.size();
      case Optional<?> optional -> optional.map(LaneOperations::payloadBytes).orElse(0L);
      case Collection<?> all -> all.stream().mapToLong(LaneOperations::payloadBytes).sum();
      case Record _ ->
          ACCESSORS.computeIfAbsent(part.getClass(), LaneOperations::accessors).stream()
              .mapToLong(each -> payloadBytes(ReflectionSupport.invokeMethod(each, part)))
              .sum();
      default -> 0;
    };
  }

  private static List<Method> accessors(Class<?> record) {
    return Arrays.stream(record.getRecordComponents()).map(RecordComponent::getAccessor).toList();
  }

  private static final class Acceptor implements TopicHandler {
    @Override
    public void received(TopicMessage message) {}

    @Override
    public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
      return CompletableFuture.completedFuture(Optional.of(VALUE));
    }
  }

  private static KringleCache<String> cache(Kringle node) {
    return node.caches().cache("cache", String.class, CacheOptions.DEFAULT);
  }

  static KringleFuture<Void> transact(Kringle node, int number) {
    return node.store()
        .transact(transaction -> {
          transaction.put("from" + number, VALUE);
          transaction.put("to" + number, VALUE);
        });
  }
}
