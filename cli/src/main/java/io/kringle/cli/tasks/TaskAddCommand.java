package io.kringle.cli.tasks;

import io.kringle.EnqueuedTask;
import io.kringle.KringleQueue;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.Payloads;
import io.kringle.tasks.http.TaskPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a task to a queue. */
@Command(name = "add", description = "Add a task to a queue and print its id.")
final class TaskAddCommand implements Runnable {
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
          "Unique key of the task: it is not added if the queue already has a task with this key.")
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
