package io.kringle.cli.tasks;

import io.kringle.TaskState;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.JsonBytes;
import io.kringle.tasks.http.TaskJson;
import io.kringle.tasks.http.TaskPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds, inspects, cancels and runs tasks. */
@Command(
    name = "task",
    description = "Add, inspect, cancel and run tasks.",
    subcommands = {
      TaskAddCommand.class,
      TaskLoadCommand.class,
      TaskListCommand.class,
      TaskWorkCommand.class
    })
final class TaskCommand {
  /** Selects one dead task, or all dead tasks of a queue. */
  static final class DeadTasks {
    @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
    private String queue = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "The task id.")
    private Optional<String> id = Optional.empty();

    @Option(
        names = "--all",
        description =
            "Select all dead tasks of the queue (those with no attempts left), instead of one ID.")
    private boolean isAll;

    boolean isAll() {
      if (isAll == id.isPresent()) {
        throw CommandFailure.usage("give either the ID of a dead task or --all");
      }
      return isAll;
    }
  }

  @Command(description = "Show the state of a task; exit 3 if the task is unknown.")
  void show(
      @Mixin ClientOptions node,
      @Mixin QueueName queue,
      @Parameters(index = "1", paramLabel = "ID", description = "The task id.") String id,
      @Option(names = "--body", description = "Print only the body, unchanged.") boolean bodyOnly) {
    NodeRequest request = node.client().get(TaskPaths.TASK, queue.name, id);
    if (bodyOnly) {
      Terminal.printRaw(body(request.read(TaskJson.Task.class)));
    } else {
      node.print(request, TaskJson.Task.class, TaskCommand::format);
    }
  }

  private static String format(TaskJson.Task task) {
    return TaskListCommand.summary(task)
        + field("reason", task.reason())
        + field("body", task.body().orElse(""))
        + field("result", task.result().orElse(""))
        + field("base64", task.base64().orElse(""));
  }

  private static String field(String name, String value) {
    return value.isEmpty() ? "" : "\n" + name + ": " + TerminalEscapes.text(value);
  }

  private static byte[] body(TaskJson.Task task) {
    // For a completed task, base64 holds the result.
    Optional<String> base64 = task.state() == TaskState.DONE ? Optional.empty() : task.base64();
    String missing =
        "the task is " + TaskListCommand.state(task) + ", so its body is no longer stored";
    return new JsonBytes(task.body(), base64)
        .bytes()
        .orElseThrow(() -> new CommandFailure(Exit.NOT_FOUND, missing));
  }

  @Command(description = "Cancel a waiting or running task; exit 3 if there is no such task.")
  void cancel(
      @Mixin ClientOptions node,
      @Mixin QueueName queue,
      @Parameters(index = "1", paramLabel = "ID", description = "The task id.") String id) {
    node.client().delete(TaskPaths.TASK, queue.name, id).send();
  }

  @Command(
      description =
          "Retry one or all dead tasks (those with no attempts left); exit 3 if no task has that"
              + " ID.")
  void retry(@Mixin ClientOptions node, @Mixin DeadTasks tasks) {
    if (tasks.isAll()) {
      node.print(
          node.client().post(TaskPaths.RETRY_DEAD, tasks.queue).noTimeout(),
          TaskJson.Retried.class,
          result -> "retried " + Plural.of(result.retried(), "task"));
    } else {
      node.client().post(TaskPaths.RETRY, tasks.queue, tasks.id.orElseThrow()).send();
    }
  }

  @Command(
      description =
          "Remove one or all dead tasks (those with no attempts left); exit 3 if no dead task has"
              + " that ID.")
  void remove(@Mixin ClientOptions node, @Mixin DeadTasks tasks) {
    if (tasks.isAll()) {
      printRemoved(node, node.client().delete(TaskPaths.DEAD_TASKS, tasks.queue));
    } else {
      node.client().delete(TaskPaths.DEAD_TASK, tasks.queue, tasks.id.orElseThrow()).send();
    }
  }

  static void printRemoved(ClientOptions node, NodeRequest request) {
    node.print(
        request.noTimeout(),
        TaskJson.Removed.class,
        result -> "removed " + Plural.of(result.removed(), "task"));
  }
}
