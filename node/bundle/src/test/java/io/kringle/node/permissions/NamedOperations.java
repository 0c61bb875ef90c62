package io.kringle.node.permissions;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.node.permissions.Operations.BYTES;
import static io.kringle.node.permissions.Operations.TIME;
import static io.kringle.node.permissions.Operations.closed;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.AnycastOptions;
import io.kringle.CallOptions;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleSaga;
import io.kringle.KringleTopics;
import io.kringle.NonRetryableException;
import io.kringle.QueueLimits;
import io.kringle.Registration;
import io.kringle.Retention;
import io.kringle.RetryPolicy;
import io.kringle.SagaState;
import io.kringle.Schedule;
import io.kringle.Seek;
import io.kringle.SubscribeOptions;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TopicEvent;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import io.kringle.common.access.Role;
import io.kringle.node.permissions.Operation.Caller;
import io.kringle.node.permissions.Operation.Scope;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The rows of the permission matrix for topics, services, queues and sagas. */
record NamedOperations(Operations table) {
  /** Marks an operation that has no result, and reports a denial in the log. */
  static final String BACKGROUND = " in the background";

  private static final String TASK = "0-" + "0".repeat(29);

  /** Accepts every anycast. */
  static final class Acceptor implements TopicHandler {
    @Override
    public void received(TopicMessage message) {}

    @Override
    public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
      return CompletableFuture.completedFuture(Optional.of(BYTES));
    }
  }

  void add() {
    publishing();
    consuming();
    managingTopics();
    services();
    tasks();
    queues();
    sagas();
  }

  private void add(String title, Function<Caller, CompletionStage<?>> run, Role... roles) {
    table.add(title, Scope.NAME, run, roles);
  }

  private void topics(
      String title, BiFunction<KringleTopics, String, CompletionStage<?>> run, Role... roles) {
    add("topics." + title, at -> run.apply(at.client().topics(), at.name()), roles);
  }

  /** Adds an operation that runs while a member has a durable subscription and a group. */
  private void used(
      String title, BiFunction<KringleTopics, String, CompletionStage<?>> run, Role... roles) {
    add(
        "topics." + title,
        at -> {
          KringleTopics member = at.member().topics();
          return closed(member.join(at.name(), "g", message -> {}, GroupOptions.DEFAULT))
              .thenCompose(joined ->
                  member.subscribe(
                      at.name(), new Acceptor(), SubscribeOptions.DEFAULT.durable("d")))
              .thenCompose(open ->
                  run.apply(at.client().topics(), at.name())
                      .whenComplete((value, failure) -> open.close()));
        },
        roles);
  }

  private void publishing() {
    topics("publish", (topics, name) -> topics.publish(name, BYTES), PUBLISH);
    topics("publishOnce", (topics, name) -> topics.publishOnce(name, "k", BYTES), PUBLISH);
    topics("publish in chunks", (topics, name) -> topics.publish(name, chunked()), PUBLISH);
    topics(
        "typed publish",
        (topics, name) ->
            topics
                .topic(name, String.class)
                .publish("m")
                .thenCompose(done -> topics.topic(name, String.class).publishOnce("k", "m")),
        PUBLISH);
    used(
        "anycast",
        (topics, name) ->
            topics
                .anycast(name, BYTES, TIME)
                .thenCompose(reply -> topics.anycast(name, BYTES, AnycastOptions.DEFAULT))
                .thenCompose(reply -> topics.manycast(name, BYTES, 1, AnycastOptions.DEFAULT)),
        PUBLISH);
    add(
        "topics.republish",
        at ->
            at.member()
                .topics()
                .publish(at.member().topics().deadLetterTopic(at.name(), "g"), BYTES)
                .thenCompose(dead -> at.client().topics().republish(at.name(), "g", 1))
                .thenAccept(again -> assertThat(again).isPresent()),
        PUBLISH);
  }

  /** A message that begins like a manifest is stored in chunks, however short it is. */
  private static byte[] chunked() {
    return "\0kringle:pieces\0".getBytes(StandardCharsets.US_ASCII);
  }

  /** Adds a consumer that must receive a chunked message which a member has published. */
  private void consumer(
      String title,
      BiFunction<Caller, Runnable, CompletionStage<? extends Registration>> open,
      Role... roles) {
    // A node publishes only a few chunked messages at once.
    List<CompletionStage<?>> published = new ArrayList<>();
    published.add(CompletableFuture.completedFuture(null));
    add(
        "topics." + title,
        at -> {
          CompletableFuture<Void> received = new CompletableFuture<>();
          CompletionStage<?> publication =
              published
                  .get(published.size() - 1)
                  .thenCompose(previous -> at.member().topics().publish(at.name(), chunked()));
          published.add(publication);
          return publication
              .thenCompose(stored -> open.apply(at, () -> received.complete(null)))
              .thenCompose(consumer -> received.thenRun(consumer::close));
        },
        roles);
  }

  private void consuming() {
    SubscribeOptions oldest = SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest());
    GroupOptions group = GroupOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest());
    consumer(
        "subscribe",
        (at, got) -> at.client().topics().subscribe(at.name(), message -> got.run(), oldest),
        READ,
        WORK);
    consumer(
        "durable",
        (at, got) ->
            at.client().topics().subscribe(at.name(), message -> got.run(), oldest.durable("d")),
        WORK);
    consumer(
        "join",
        (at, got) -> at.client().topics().join(at.name(), "g", message -> got.run(), group),
        WORK);
    topics(
        "filtered subscribe",
        (topics, name) -> closed(topics.subscribe(name, message -> {}, oldest.keyPrefix("k"))),
        READ,
        WORK);
    topics(
        "typed subscribe",
        (topics, name) -> closed(topics.topic(name, String.class).subscribe(message -> {})),
        READ,
        WORK);
    topics(
        "typed join",
        (topics, name) ->
            closed(topics.topic(name, String.class).join("g", (text, message) -> {}, group)),
        WORK);
    topics("deadLetters", (topics, name) -> topics.deadLetters(name, "g", 0), READ, WORK);
    add(
        "topics.publisher",
        at ->
            at.member()
                .topics()
                .publish(at.name(), BYTES)
                .thenCompose(published -> first(at.client().topics().publisher(at.name(), oldest))),
        READ,
        WORK);
  }

  private static CompletionStage<?> first(Flow.Publisher<TopicEvent> events) {
    CompletableFuture<Object> first = new CompletableFuture<>();
    events.subscribe(
        new Flow.Subscriber<TopicEvent>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            var _ = first.thenRun(subscription::cancel);
            subscription.request(1);
          }

          @Override
          public void onNext(TopicEvent event) {
            first.complete(event);
          }

          @Override
          public void onError(Throwable failure) {
            first.completeExceptionally(failure);
          }

          @Override
          public void onComplete() {}
        });
    return first;
  }

  private void managingTopics() {
    used("describe", KringleTopics::describe, READ, MONITOR);
    add(
        "topics.describe with a filter",
        at -> {
          KringleTopics member = at.member().topics();
          SubscribeOptions filtered = SubscribeOptions.DEFAULT.durable("f").keyPrefix("k");
          return member
              .subscribe(at.name(), message -> {}, filtered)
              .thenCompose(TopicSubscription::cancel)
              .thenCompose(left -> member.publish(at.name(), BYTES))
              .thenCompose(published -> at.client().topics().describe(at.name()));
        },
        READ,
        MONITOR);
    used("list", (topics, name) -> topics.list(name, ""), MONITOR);
    used("deleteSubscription", (topics, name) -> topics.deleteSubscription(name, "d"), ADMIN);
    used(
        "seek",
        (topics, name) ->
            topics.seek(name, Seek.subscription("d", new SubscribeOptions.Start.Oldest())),
        ADMIN);
    used("deleteGroup", (topics, name) -> topics.deleteGroup(name, "unused"), ADMIN);
    used("delete", KringleTopics::delete, ADMIN);
    topics("setRetention", (topics, name) -> topics.setRetention(name, Retention.DEFAULT), ADMIN);
  }

  private void services() {
    add(
        "services.call",
        at ->
            served(
                at,
                () ->
                    at.client()
                        .services()
                        .service(at.name())
                        .call("k", BYTES, CallOptions.timeout(TIME).idempotencyKey("once"))),
        PUBLISH);
    add(
        "services.askMember",
        at ->
            served(
                at,
                () -> at.client().services().askMember(at.member().id(), at.name(), BYTES, TIME)),
        PUBLISH);
    add(
        "services.askId",
        at ->
            served(
                at, () -> at.client().services().askId(at.member().id(), at.name(), BYTES, TIME)),
        PUBLISH);
  }

  private static CompletionStage<?> served(Caller at, Supplier<CompletionStage<?>> call) {
    Registration service =
        at.member().services().service(at.name()).deduplicated(TIME).handle(request -> request);
    return call.get().whenComplete((reply, failure) -> service.close());
  }

  private static KringleQueue<String> queue(Kringle node, Caller at) {
    return node.tasks().queue(at.name(), String.class);
  }

  private void queue(
      String title, Function<KringleQueue<String>, CompletionStage<?>> run, Role... roles) {
    add("queue." + title, at -> run.apply(queue(at.client(), at)), roles);
  }

  /** Adds an operation on a queue that has two partitions and a task. */
  private void filled(
      String title, Function<KringleQueue<String>, CompletionStage<?>> run, Role... roles) {
    add(
        "queue." + title,
        at ->
            queue(at.member(), at)
                .create(2)
                .thenCompose(created -> queue(at.member(), at).enqueue("task"))
                .thenCompose(added -> run.apply(queue(at.client(), at))),
        roles);
  }

  private void tasks() {
    filled("enqueue", queue -> queue.enqueue("task"), PUBLISH);
    queue(
        "enqueueAll",
        queue -> queue.enqueueAll(List.of(new TaskRequest<>("task", TaskOptions.DEFAULT))).get(0),
        PUBLISH);
    queue("find", queue -> queue.find(TASK), READ);
    filled("list", queue -> queue.list(TaskFilter.OPEN, "", 10), READ);
    queue("cancel", queue -> queue.cancel(TASK), PUBLISH);
    queue("retry", queue -> queue.retry(TASK), PUBLISH);
    queue("removeDead", queue -> queue.removeDead(TASK), PUBLISH);
    filled(
        "workWithResult" + BACKGROUND,
        queue -> {
          CompletableFuture<String> ran = new CompletableFuture<>();
          return ran.thenRun(queue.work(ran::complete)::close);
        },
        WORK);
    filled(
        "workAsync" + BACKGROUND,
        queue -> {
          CompletableFuture<String> ran = new CompletableFuture<>();
          return ran.thenRun(
              queue.workAsync(
                      (task, run) ->
                          CompletableFuture.completedFuture(Optional.of(ran.complete(task))),
                      1)
                  ::close);
        },
        WORK);
    queue(
        "schedules.put",
        queue -> queue.schedules().put("s", Schedule.every("1h"), "task"),
        PUBLISH);
    queue("schedules.find", queue -> queue.schedules().find("s"), READ);
    queue("schedules.list", queue -> queue.schedules().list(), READ, MONITOR);
    queue("schedules.pause", queue -> queue.schedules().pause("s"), PUBLISH);
    queue("schedules.resume", queue -> queue.schedules().resume("s"), PUBLISH);
    queue("schedules.remove", queue -> queue.schedules().remove("s"), PUBLISH);
  }

  private void queues() {
    table.add("entities.list", Scope.ANY, at -> at.client().entities().list(), MONITOR);
    table.add("tasks.queues", Scope.ANY, at -> at.client().tasks().queues(), MONITOR);
    queue("status", KringleQueue::status, READ, MONITOR);
    filled("retryDead", KringleQueue::retryDead, PUBLISH);
    filled("removeDead all", KringleQueue::removeDead, ADMIN);
    filled("purge", KringleQueue::purge, ADMIN);
    filled("delete", KringleQueue::delete, ADMIN);
    queue("create", queue -> queue.create(2), ADMIN);
    queue("pause", KringleQueue::pause, ADMIN);
    queue("resume", KringleQueue::resume, ADMIN);
    queue("limit", queue -> queue.limit(QueueLimits.NONE), ADMIN);
    queue("retryPolicy", queue -> queue.retryPolicy(RetryPolicy.DEFAULT), ADMIN);
    queue("removeRetryPolicy", KringleQueue::removeRetryPolicy, ADMIN);
  }

  private static KringleSaga<String> saga(Kringle node, Caller at) {
    return node.sagas().saga(at.name(), String.class);
  }

  /** Defines a saga whose second step fails, and whose compensation fails too. */
  private static Registration doomed(Kringle node, Caller at) {
    return node.sagas()
        .define(at.name(), String.class)
        .step("first", (input, saga) -> {})
        .compensate((input, saga) -> {
          throw new NonRetryableException("as planned");
        })
        .step(
            "second",
            (input, saga) -> {
              throw new NonRetryableException("as planned");
            })
        .register();
  }

  /** Adds an operation on a saga that is stuck. */
  private void stuck(
      String title, Function<KringleSaga<String>, CompletionStage<?>> run, Role... roles) {
    add(
        "saga." + title,
        at -> becomeStuck(at.member(), at).thenCompose(status -> run.apply(saga(at.client(), at))),
        roles);
  }

  private static CompletionStage<?> becomeStuck(Kringle worker, Caller at) {
    Registration steps = doomed(worker, at);
    return saga(at.member(), at)
        .start("id", "input")
        .thenCompose(started -> saga(at.member(), at).outcome("id", Duration.ofHours(1)))
        .thenRun(steps::close);
  }

  private void sagas() {
    table.add("sagas.names", Scope.ANY, at -> at.client().sagas().names(), READ);
    add("saga.start", at -> saga(at.client(), at).start("id", "input"), PUBLISH);
    add("saga.find", at -> saga(at.client(), at).find("id"), READ);
    add(
        "saga.list",
        at -> saga(at.client(), at).list(EnumSet.allOf(SagaState.class), "", 10),
        READ);
    add("saga.counts", at -> saga(at.client(), at).counts(), READ);
    stuck("outcome", saga -> saga.outcome("id", TIME), READ);
    stuck("retry", saga -> saga.retry("id"), ADMIN);
    stuck("skip", saga -> saga.skip("id"), ADMIN);
    add("saga.define" + BACKGROUND, at -> becomeStuck(at.client(), at), WORK);
  }
}
