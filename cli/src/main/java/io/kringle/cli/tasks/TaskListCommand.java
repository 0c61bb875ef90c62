package io.kringle.cli.tasks;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.tasks.http.TaskJson;
import io.kringle.tasks.http.TaskPaths;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the tasks of a queue. */
@Command(name = "list", description = "List the tasks of a queue, with the reason why they wait.")
final class TaskListCommand implements Runnable {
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
            page -> Pager.afterLast(page.tasks(), PAGE_SIZE, TaskJson.Task::id))
        .limit(limit, PAGE_SIZE, TaskJson.TaskList::tasks)
        .forEach(page -> page.tasks().forEach(this::print));
  }

  private void print(TaskJson.Task task) {
    String reason = task.reason().isEmpty() ? "" : ": " + TerminalEscapes.text(task.reason());
    node.print(task, task.id() + " " + summary(task) + reason);
  }

  static String summary(TaskJson.Task task) {
    return state(task) + ", attempt " + task.attempt() + " of " + task.maxAttempts();
  }

  static String state(TaskJson.Task task) {
    return task.state().name().toLowerCase(Locale.ROOT);
  }
}
