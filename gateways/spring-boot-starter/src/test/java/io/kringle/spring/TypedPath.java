package io.kringle.spring;

import io.kringle.CacheLookup;
import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleMap;
import io.kringle.KringleQueue;
import io.kringle.KringleSchedules;
import io.kringle.KringleService;
import io.kringle.KringleTopic;
import io.kringle.SagaDefinition;
import io.kringle.Schedule;
import io.kringle.ServiceException;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.Update;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** A way on which a value travels through the API, with the methods that it passes. */
enum TypedPath {
  MAP_PUT("KringleStore.map", "KringleMap.put"),
  MAP_PUT_ALL("KringleMap.putAll"),
  MAP_PUT_EACH("KringleMap.putEach"),
  MAP_UPDATE("KringleMap.update", "Update.set"),
  MAP_REPLACE("Update.replace"),
  TRANSACTION_PUT("Transaction.map", "TransactionalMap.put"),
  TRANSACTION_UPDATE("TransactionalMap.update"),
  CACHE_PUT("KringleCaches.cache", "KringleCache.put"),
  CACHE_PUT_IF_ABSENT("KringleCache.putIfAbsent"),
  CACHE_FILL("Miss.fill"),
  CACHE_LOAD("KringleCache.get"),
  CACHE_LOAD_ASYNC("KringleCache.getAsync"),
  ENTITY_INITIAL_STATE("DurableEntity.of", "KringleEntities.register", "KringleEntities.of"),
  ENTITY_STATE("EntityEffect.persist"),
  ENTITY_REPLACE("EntityEffect.replace"),
  ENTITY_ASK("EntityType.of", "EntityRef.ask"),
  ENTITY_TELL("EntityRef.tell"),
  ENTITY_REPLY("EntityEffect.reply"),
  ENTITY_ERROR,
  ENTITY_MESSAGE("EntityEffect.send"),
  ENTITY_TIMER("EntityEffect.startTimer"),
  ENTITY_TASK("EntityEffect.enqueue"),
  ENTITY_PUBLICATION("EntityEffect.publish"),
  TASK("KringleTasks.queue", "KringleQueue.enqueue"),
  TASK_BATCH("KringleQueue.enqueueAll", "TaskRequest.new"),
  TASK_OF_TRANSACTION("Transaction.enqueue"),
  TOPIC_OF_TRANSACTION("Transaction.publish"),
  TASK_SCHEDULE("KringleSchedules.put"),
  TOPIC("KringleTopics.topic", "KringleTopic.publish", "KringleTopic.subscribe"),
  TOPIC_GROUP("KringleTopic.publishOnce", "KringleTopic.join"),
  CALL_REQUEST("KringleServices.service", "KringleService.call"),
  CALL_RESPONSE("KringleService.handle"),
  CALL_RESPONSE_ASYNC("KringleService.handleAsync"),
  CALL_ERROR("ServiceException.new", "ServiceException.body"),
  SAGA_INPUT("KringleSagas.define", "KringleSagas.saga", "KringleSaga.start"),
  SAGA_RESULT("SagaDefinition.stepWithResult", "SagaDefinition.step", "SagaContext.result");

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final CallOptions PATIENT = CallOptions.timeout(MINUTE);
  private static final String KEY = "key";

  @SuppressWarnings("ImmutableEnumChecker") // Justification: the list is immutable.
  final List<String> methods;

  TypedPath(String... methods) {
    this.methods = List.of(methods);
  }

  /**
   * Writes a value, and then completes with what a reader gets. A failure of the reader is a value,
   * so the stage fails only if the write does.
   */
  <T> CompletionStage<Object> roundTrip(Kringle node, AwkwardValue<T> awkward) {
    Trip<T> trip = new Trip<>(node, name() + "-" + awkward.name(), awkward);
    return CompletableFuture.completedFuture(trip)
        .thenCompose(each -> each.write(this))
        .thenCompose(written -> trip.read(this).exceptionally(unreadable -> unreadable));
  }

  /** The outcome of a cache's load whose value was returned, but not stored. */
  static final String NOT_CACHED = "not cached";

  private static final class Trip<T> {
    private final Kringle node;
    private final String name;
    private final Class<T> type;
    private final T value;
    private final CompletableFuture<Object> received = new CompletableFuture<>();

    Trip(Kringle node, String name, AwkwardValue<T> awkward) {
      this.node = node;
      this.name = name;
      this.type = awkward.type();
      this.value = awkward.value();
    }

    CompletionStage<Object> read(TypedPath path) {
      return switch (path.name().split("_", 2)[0]) {
        case "MAP", "TRANSACTION" -> map().get(KEY).thenApply(Optional::orElseThrow);
        case "CACHE" -> cache().get(KEY).thenApply(hit -> hit.isPresent() ? hit.get() : NOT_CACHED);
        default -> received;
      };
    }

    private KringleMap<T> map() {
      return node.store().map(name, type);
    }

    private KringleCache<T> cache() {
      return node.caches().cache(name, type);
    }

    CompletionStage<?> write(TypedPath path) {
      return switch (path) {
        case MAP_PUT -> map().put(KEY, value);
        case MAP_PUT_ALL -> map().putAll(Map.of(KEY, value));
        case MAP_PUT_EACH -> map().putEach(Map.of(KEY, value));
        case MAP_UPDATE -> map().update(KEY, old -> Update.set(value));
        case MAP_REPLACE -> map().update(KEY, old -> Update.replace(value));
        case TRANSACTION_PUT -> node.store().transact(tx -> tx.map(map()).put(KEY, value));
        case TRANSACTION_UPDATE ->
            node.store().transact(tx -> tx.map(map()).update(KEY, old -> Update.set(value)));
        case CACHE_PUT -> cache().put(KEY, value);
        case CACHE_PUT_IF_ABSENT -> cache().putIfAbsent(KEY, value);
        case CACHE_FILL ->
            cache().lookUp(KEY).thenCompose(miss -> ((CacheLookup.Miss<T>) miss).fill(value));
        case CACHE_LOAD -> cache().get(KEY, key -> value);
        case CACHE_LOAD_ASYNC ->
            cache().getAsync(KEY, key -> CompletableFuture.completedFuture(value));
        case ENTITY_INITIAL_STATE -> initialState();
        case ENTITY_STATE, ENTITY_REPLACE -> state(path == ENTITY_REPLACE);
        case ENTITY_ASK -> receiver().ask(value, PATIENT);
        case ENTITY_TELL -> receiver().tell(value, PATIENT);
        case ENTITY_REPLY -> reply();
        case ENTITY_ERROR -> entityError();
        case ENTITY_MESSAGE -> message();
        case ENTITY_TIMER -> timer();
        case ENTITY_TASK -> task();
        case ENTITY_PUBLICATION ->
            topic().subscribe(received::complete).thenCompose(s -> publication());
        case TASK -> queue().enqueue(value);
        case TASK_BATCH ->
            queue().enqueueAll(List.of(new TaskRequest<>(value, TaskOptions.DEFAULT))).get(0);
        case TASK_OF_TRANSACTION -> {
          KringleQueue<T> queue = queue();
          yield node.store().transact(tx -> tx.enqueue(queue, value));
        }
        case TOPIC_OF_TRANSACTION ->
            topic()
                .subscribe(received::complete)
                .thenCompose(_ -> node.store().transact(tx -> tx.publish(topic(), value)));
        case TASK_SCHEDULE -> schedule();
        case TOPIC ->
            topic().subscribe(received::complete).thenCompose(s -> topic().publish(value));
        case TOPIC_GROUP ->
            topic()
                .join(KEY, (each, message) -> received.complete(each), GroupOptions.DEFAULT)
                .thenCompose(joined -> topic().publishOnce(KEY, value));
        case CALL_REQUEST -> request();
        case CALL_RESPONSE, CALL_RESPONSE_ASYNC, CALL_ERROR -> response(path);
        case SAGA_INPUT -> sagaInput();
        case SAGA_RESULT -> sagaResult();
      };
    }

    private <S, C, R> EntityRef<C, R> entity(
        EntityType<C, R> entity, Class<S> states, S initial, DurableEntity.Handler<S, C, R> code) {
      node.entities().register(DurableEntity.of(entity, states, initial, code));
      return node.entities().of(entity).ref(KEY);
    }

    private EntityType<T, Boolean> receivers() {
      return EntityType.of(name, type, Boolean.class);
    }

    private EntityType<String, Boolean> triggered() {
      return EntityType.of(name + "-trigger", String.class, Boolean.class);
    }

    private EntityRef<T, Boolean> receiver() {
      return entity(
          receivers(), String.class, "", (s, command, e) -> e.reply(received.complete(command)));
    }

    private CompletionStage<?> initialState() {
      return entity(triggered(), type, value, (state, c, e) -> e.reply(received.complete(state)))
          .ask("", PATIENT);
    }

    private CompletionStage<?> state(boolean replaces) {
      EntityRef<String, Boolean> ref =
          entity(
              triggered(),
              type,
              value,
              (state, command, effect) ->
                  command.isEmpty()
                      ? (replaces ? effect.replace(value) : effect.persist(value)).reply(true)
                      : effect.reply(received.complete(state)));
      return ref.ask("", PATIENT).thenAccept(stored -> ref.ask("read", PATIENT));
    }

    private CompletionStage<?> reply() {
      EntityType<String, T> replying = EntityType.of(name, String.class, type);
      return entity(replying, String.class, "", (state, command, effect) -> effect.reply(value))
          .ask("", PATIENT)
          .thenAccept(received::complete);
    }

    private CompletionStage<?> entityError() {
      DurableEntity.Handler<String, String, T> failing =
          (state, command, effect) -> {
            throw new ServiceException("e", value);
          };
      return entity(EntityType.of(name, String.class, type), String.class, "", failing)
          .ask("", PATIENT)
          .exceptionally(this::body)
          .thenAccept(received::complete);
    }

    private CompletionStage<?> message() {
      receiver();
      return entity(triggered(), String.class, "", (s, c, e) -> e.send(receivers(), KEY, value))
          .tell("", PATIENT);
    }

    private CompletionStage<?> task() {
      queue();
      return entity(triggered(), String.class, "", (s, c, e) -> e.enqueue(name, type, value))
          .tell("", PATIENT);
    }

    private CompletionStage<?> publication() {
      return entity(triggered(), String.class, "", (s, c, e) -> e.publish(name, type, value))
          .tell("", PATIENT);
    }

    private CompletionStage<?> timer() {
      return entity(
              receivers(),
              Boolean.class,
              false,
              (hasStarted, command, effect) ->
                  hasStarted
                      ? effect.reply(received.complete(command))
                      : effect.persist(true).startTimer(KEY, Duration.ZERO, value))
          .tell(value, PATIENT);
    }

    private KringleQueue<T> queue() {
      KringleQueue<T> queue = node.tasks().queue(name, type);
      queue.work(received::complete);
      return queue;
    }

    private CompletionStage<?> schedule() {
      KringleSchedules<T> schedules = queue().schedules();
      return schedules
          .put(KEY, Schedule.every("1s"), value)
          .thenCompose(stored -> received)
          .thenCompose(task -> schedules.remove(KEY));
    }

    private KringleTopic<T> topic() {
      return node.topics().topic(name, type);
    }

    private CompletionStage<?> request() {
      KringleService<T, Boolean> service = node.services().service(name, type, Boolean.class);
      service.handle(request -> received.complete(request));
      return service.call(KEY, value, PATIENT);
    }

    private CompletionStage<?> response(TypedPath path) {
      KringleService<String, T> service = node.services().service(name, String.class, type);
      switch (path) {
        case CALL_RESPONSE -> service.handle(request -> value);
        case CALL_RESPONSE_ASYNC ->
            service.handleAsync((request, call) -> CompletableFuture.completedFuture(value));
        default ->
            service.handleAsync((request, call) ->
                CompletableFuture.failedFuture(new ServiceException("e", value)));
      }
      return service
          .call(KEY, "", PATIENT)
          .exceptionally(this::body)
          .thenAccept(received::complete);
    }

    private T body(Throwable thrown) {
      Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
      if (cause instanceof ServiceException error) {
        return error.body(type);
      }
      throw new CompletionException(cause);
    }

    private CompletionStage<?> sagaInput() {
      node.sagas().define(name, type).step(KEY, (input, c) -> received.complete(input)).register();
      return node.sagas().saga(name, type).start(KEY, value);
    }

    private CompletionStage<?> sagaResult() {
      SagaDefinition<String> saga = node.sagas().define(name, String.class);
      saga.stepWithResult("write", (input, context) -> value)
          .step("read", (input, context) -> received.complete(context.result("write", type)))
          .maxAttempts(1)
          .register();
      return node.sagas()
          .saga(name, String.class)
          .start(KEY, "")
          .thenCompose(started -> node.sagas().saga(name, String.class).outcome(KEY, MINUTE))
          .thenAccept(status -> {
            if (!received.isDone()) {
              throw new IllegalStateException(status.toString());
            }
          });
    }
  }
}
