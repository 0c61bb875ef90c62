package io.kringle.tasks.internal.origin;

import io.kringle.replication.collection.CollectionContext;
import io.kringle.ring.Failure;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.tasks.internal.Shards;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Asks the leaders of a queue, of one shard or of all. */
public final class ShardClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final CollectionContext node;

  public ShardClient(CollectionContext node) {
    this.node = node;
  }

  /**
   * Asks the leader of one shard.
   *
   * @param type of the answer
   */
  public <R extends TaskMessage> void one(
      String queue, int shard, TaskMessage request, Class<R> type, Consumer<Result<R>> done) {
    node.collections()
        .request(
            Shards.collection(queue, shard),
            request,
            TIMEOUT,
            result -> done.accept(result.then(answer -> as(type, answer))));
  }

  private static <R extends TaskMessage> Result<R> as(Class<R> type, Message answer) {
    if (type.isInstance(answer)) {
      return Result.ok(type.cast(answer));
    }
    return answer instanceof TaskMessage.NotNow notNow
        ? Result.failed(notNow.kind(), notNow.reason())
        : Result.failed(Failure.Kind.REFUSED, "the queue answered by " + answer);
  }

  /** Reads the layout of a queue from its first partition. */
  public void layout(String queue, Consumer<Result<TaskItem.Layout>> done) {
    one(
        queue,
        0,
        new TaskMessage.GetLayout(),
        TaskMessage.CurrentLayout.class,
        result -> done.accept(result.map(TaskMessage.CurrentLayout::layout)));
  }

  /**
   * Asks the leaders of all partitions; fails if one of them does not answer. The layout is read
   * after the first partition has answered, so a request that creates the queue has fixed it.
   */
  public <R extends TaskMessage> void all(
      String queue, TaskMessage request, Class<R> type, Consumer<Result<List<R>>> done) {
    one(
        queue,
        0,
        request,
        type,
        first -> {
          if (first instanceof Result.Ok<R> answer) {
            layout(
                queue,
                layout -> {
                  if (layout instanceof Result.Ok<TaskItem.Layout> ok) {
                    others(queue, ok.value().partitions(), request, type, answer, done);
                  } else {
                    done.accept(layout.map(none -> List.of()));
                  }
                });
          } else {
            done.accept(first.map(List::of));
          }
        });
  }

  private <R extends TaskMessage> void others(
      String queue,
      int partitions,
      TaskMessage request,
      Class<R> type,
      Result<R> first,
      Consumer<Result<List<R>>> done) {
    List<R> answers = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    Consumer<Result<R>> collect =
        result -> {
          result.fold(answers::add, failures::add);
          if (answers.size() + failures.size() == partitions) {
            done.accept(failures.isEmpty() ? Result.ok(answers) : Result.failed(failures.get(0)));
          }
        };
    collect.accept(first);
    for (int shard = 1; shard < partitions; shard++) {
      one(queue, shard, request, type, collect);
    }
  }
}
