package io.kringle.services.internal.origin;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import io.kringle.ring.UnknownFields;
import io.kringle.services.internal.ServicesContext;
import io.kringle.services.messages.TaskMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Adds the tasks of this node to queues; at most {@value #MOST} at a time. */
public final class Enqueuing {
  private static final int MOST = 65_536;

  /** Above this number of producers, the idle ones are dropped. */
  private static final int MAX_IDLE_PRODUCERS = 1_024;

  /** Shards count whole milliseconds, and no task may be early by a part of one. */
  private static final Duration ROUNDING_UP = Duration.ofMillis(1).minusNanos(1);

  private final ServicesContext node;
  private final Questions questions;
  private final Map<String, QueueProducer> producers = new HashMap<>();
  private int underWay;

  /** No tasks yet. */
  public Enqueuing(ServicesContext node, Questions questions) {
    this.node = node;
    this.questions = questions;
  }

  /** Adds a task; the caller has checked the name and the size. */
  public void add(
      String queue, Bytes body, TaskOptions options, Consumer<Result<EnqueuedTask>> done) {
    if (underWay >= MOST) {
      node.world()
          .after(
              Duration.ZERO,
              () ->
                  done.accept(
                      Result.failed(
                          Failure.Kind.OVERLOADED, MOST + " tasks are being enqueued here")));
      return;
    }
    underWay++;
    TaskMessage.NewTask task = task(body, options);
    Consumer<Result<EnqueuedTask>> ended =
        result -> {
          underWay--;
          done.accept(result);
        };
    if (producers.size() > MAX_IDLE_PRODUCERS) {
      producers.values().removeIf(QueueProducer::isIdle);
    }
    producers
        .computeIfAbsent(queue, none -> new QueueProducer(node, questions, queue))
        .add(new QueueProducer.Pending(task, ended));
  }

  /** A task as it is told to its shard. */
  public static TaskMessage.NewTask task(Bytes body, TaskOptions options) {
    return new TaskMessage.NewTask(
        body,
        options.unique(),
        options.tenant(),
        options.priority(),
        options.attempts(),
        options.delay().plus(ROUNDING_UP).toMillis(),
        options.at().map(time -> time.plus(ROUNDING_UP).toEpochMilli()).orElse(0L),
        options.startWithin().map(time -> Math.max(1, time.toMillis())).orElse(0L),
        options.runWithin().toMillis(),
        options.lane().orElse(""),
        UnknownFields.NONE);
  }
}
