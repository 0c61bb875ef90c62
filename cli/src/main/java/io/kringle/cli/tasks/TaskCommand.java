package io.kringle.cli.tasks;

import static io.kringle.cli.support.TerminalEscapes.field;

import io.kringle.EnqueuedTask;
import io.kringle.KringleQueue;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.HeaderOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Payloads;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.JsonBytes;
import io.kringle.tasks.http.TaskJson;
import io.kringle.tasks.http.TaskPaths;
import java.time.Instant;
import java.util.Locale;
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
      TaskCommand.Add.class,
      TaskLoadCommand.class,
      TaskCommand.Listing.class,
      TaskWorkCommand.class
    })
public final class TaskCommand {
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
      Terminal.printRaw(body(request.read(TaskStatus.class)));
    } else {
      node.print(request, TaskStatus.class, TaskCommand::format);
    }
  }

  private static String format(TaskStatus task) {
    JsonBytes body = JsonBytes.of(task.body());
    JsonBytes result = JsonBytes.of(task.output());
    boolean isOpen = task.state() == TaskState.WAITING || task.state() == TaskState.RUNNING;
    return Listing.summary(task)
        + field("reason", task.reason())
        + field("enqueued", task.enqueued().toString())
        + field(isOpen ? "last failure" : "ended", task.ended().map(Instant::toString).orElse(""))
        + field("worker", task.worker())
        + HeaderOptions.fields(task.headers())
        + field("body", body.value().orElse(""))
        + field("result", result.value().orElse(""))
        + field("base64", body.base64().or(result::base64).orElse(""));
  }

  private static byte[] body(TaskStatus task) {
    String missing = "the task is " + Listing.state(task) + ", so its body is no longer stored";
    return task.body().orElseThrow(() -> new CommandFailure(Exit.NOT_FOUND, missing));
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

  @Command(name = "add", description = "Add a task to a queue and print its id.")
  static final class Add implements Runnable {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final QueueName queue = new QueueName();
    @Mixin private final TaskOptionsMixin.Enqueue options = new TaskOptionsMixin.Enqueue();

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "BODY",
        description = "The body of the task. Default: standard input.")
    private Optional<String> body = Optional.empty();

    @Option(
        names = "--unique",
        paramLabel = "KEY",
        description =
            "Unique key of the task: it is not added if a task with this key and lane is waiting,"
                + " running or done, and fails if that task has another body.")
    private Optional<String> unique = Optional.empty();

    @Override
    public void run() {
      NodeRequest request =
          node.client()
              .post(TaskPaths.TASKS, queue.name)
              .param("unique", unique)
              .body(Payloads.read(body, "task", KringleQueue.MAX_TASK_BYTES));
      node.print(options.addTo(request), EnqueuedTask.class, EnqueuedTask::id);
    }
  }

  @Command(name = "list", description = "List the tasks of a queue, with the reason why they wait.")
  static final class Listing implements Runnable {
    private static final int PAGE_SIZE = 100;

    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final QueueName queue = new QueueName();

    @Option(
        names = "--state",
        paramLabel = "open|ended|dead",
        description =
            "List tasks that are waiting or running (open), have an outcome (ended), or have no"
                + " attempts left (dead). Default: open.")
    private String state = "open";

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "Maximum number of tasks to list. Default: ${DEFAULT-VALUE}.")
    private long limit = PAGE_SIZE;

    @Override
    public void run() {
      ArgumentChecks.matches("open|ended|dead", "--state", "open, ended or dead", state);
      ArgumentChecks.atLeast(1, "--limit", limit);
      NodeClient client = node.client();
      new Pager<>(
              () -> client.get(TaskPaths.TASKS, queue.name).param("kind", state),
              TaskJson.TaskList.class,
              page -> Pager.afterLast(page.tasks(), PAGE_SIZE, TaskStatus::id))
          .limit(limit, PAGE_SIZE, TaskJson.TaskList::tasks)
          .forEach(page -> page.tasks().forEach(this::print));
    }

    private void print(TaskStatus task) {
      String reason = task.reason().isEmpty() ? "" : ": " + TerminalEscapes.text(task.reason());
      String death =
          task.state() == TaskState.DEAD
              ? task.ended()
                  .map(time -> ", at " + time + " on " + TerminalEscapes.text(task.worker()))
                  .orElse("")
              : "";
      node.print(task, task.id() + " " + summary(task) + death + reason);
    }

    static String summary(TaskStatus task) {
      return state(task) + ", attempt " + task.attempt() + " of " + task.maxAttempts();
    }

    static String state(TaskStatus task) {
      return task.state().name().toLowerCase(Locale.ROOT);
    }
  }
}
