package io.kringle.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EnqueuedTask;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The ways in which Kringle hands work to an application. A job is a text, and also its key. */
enum WorkKind {
  TASK {
    @Override
    void register(Kringle node, Limits limits, Consumer<String> handler, Runnable onCancel) {
      queue(node)
          .work(
              (job, task) -> {
                try {
                  handler.accept(job);
                } finally {
                  if (!task.heartbeat()) {
                    onCancel.run();
                  }
                }
              },
              CONCURRENCY);
    }

    @Override
    CompletionStage<?> submit(Kringle node, String job, Limits limits) {
      return queue(node)
          .enqueue(
              job, TaskOptions.DEFAULT.timeout(limits.timeout()).maxAttempts(limits.attempts()));
    }

    @Override
    void cancel(Kringle node, CompletableFuture<?> submitted) {
      var _ = submitted.thenAccept(task -> queue(node).cancel(((EnqueuedTask) task).id()));
    }
  },
  MESSAGE {
    @Override
    void register(Kringle node, Limits limits, Consumer<String> handler, Runnable onCancel) {
      GroupOptions options =
          GroupOptions.DEFAULT
              .from(new SubscribeOptions.Start.Oldest())
              .parallelism(CONCURRENCY)
              .ackTimeout(limits.timeout())
              .maxAttempts(limits.attempts());
      var _ =
          node.topics()
              .join(
                  NAME,
                  NAME,
                  message -> handler.accept(new String(message.payload(), UTF_8)),
                  options);
    }

    @Override
    CompletionStage<?> submit(Kringle node, String job, Limits limits) {
      return node.topics().publish(NAME, job);
    }
  },
  CALL {
    @Override
    void register(Kringle node, Limits limits, Consumer<String> handler, Runnable onCancel) {
      service(node)
          .handle((job, call) -> {
            var _ = call.cancelled().thenRun(onCancel);
            handler.accept(job);
            return job;
          });
    }

    @Override
    CompletionStage<?> submit(Kringle node, String job, Limits limits) {
      return service(node).call(job, job, CallOptions.timeout(limits.timeout()));
    }
  },
  COMMAND {
    @Override
    void register(Kringle node, Limits limits, Consumer<String> handler, Runnable onCancel) {
      node.entities()
          .register(
              DurableEntity.of(
                  TYPE,
                  String.class,
                  "",
                  (state, job, none) -> {
                    handler.accept(job);
                    return none.reply(job);
                  }));
    }

    @Override
    CompletionStage<?> submit(Kringle node, String job, Limits limits) {
      return node.entities().of(TYPE).ref(job).ask(job, CallOptions.timeout(limits.timeout()));
    }
  },
  SAGA_STEP {
    @Override
    void register(Kringle node, Limits limits, Consumer<String> handler, Runnable onCancel) {
      node.sagas()
          .define(NAME, String.class)
          .step("only", (job, step) -> handler.accept(job))
          .timeout(limits.timeout())
          .maxAttempts(limits.attempts())
          .register();
    }

    @Override
    CompletionStage<?> submit(Kringle node, String job, Limits limits) {
      return node.sagas().saga(NAME, String.class).start(job, job);
    }
  };

  static final String NAME = "jobs";
  static final int CONCURRENCY = 4;

  private static final EntityType<String, String> TYPE =
      EntityType.of(NAME, String.class, String.class);

  /** Some kinds take the limits from their handler, and others from the caller. */
  abstract void register(Kringle node, Limits limits, Consumer<String> handler, Runnable onCancel);

  /** The result of stored work completes when it is stored. */
  abstract CompletionStage<?> submit(Kringle node, String job, Limits limits);

  void cancel(Kringle node, CompletableFuture<?> submitted) {
    submitted.cancel(false);
  }

  /** Whether the ring keeps and retries the work, instead of a caller waiting for it. */
  boolean isStored() {
    return this != CALL && this != COMMAND;
  }

  private static KringleQueue<String> queue(Kringle node) {
    return node.tasks().queue(NAME, String.class);
  }

  private static KringleService<String, String> service(Kringle node) {
    return node.services().service(NAME, String.class, String.class);
  }
}
