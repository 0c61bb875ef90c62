package io.kringle.cli.tasks;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.tasks.http.TaskJson;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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
    long remaining = ArgumentChecks.atLeast(1, "--limit", limit);
    NodeClient client = node.client();
    Optional<String> after = Optional.empty();
    List<TaskJson.Task> page;
    do {
      page =
          client
              .get(QueueName.PATH + "/tasks", queue.name)
              .param("kind", state)
              .param("after", after)
              .param("limit", Math.min(remaining, PAGE_SIZE))
              .read(TaskJson.TaskList.class)
              .tasks();
      for (TaskJson.Task task : page) {
        String reason = task.reason().isEmpty() ? "" : ": " + TerminalEscapes.text(task.reason());
        node.print(task, task.id() + " " + summary(task) + reason);
        after = Optional.of(task.id());
      }
      remaining -= page.size();
    } while (remaining > 0 && page.size() == PAGE_SIZE);
  }

  static String summary(TaskJson.Task task) {
    return state(task) + ", attempt " + task.attempt() + " of " + task.maxAttempts();
  }

  static String state(TaskJson.Task task) {
    return task.state().name().toLowerCase(Locale.ROOT);
  }
}
