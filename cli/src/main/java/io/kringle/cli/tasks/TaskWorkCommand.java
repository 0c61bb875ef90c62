package io.kringle.cli.tasks;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.HeaderOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.worker.CommandWorker;
import io.kringle.cli.worker.WorkerOptions;
import io.kringle.http.model.WorkJson;
import io.kringle.tasks.http.TaskPaths;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a program for each task of a queue. */
@Command(
    name = "work",
    description = {
      "Run a command for each task of a queue, until interrupted.",
      "The command reads the task from standard input. If it exits with 0, the task is done and its"
          + " standard output is the result. Otherwise the task is retried later, and 'task show'"
          + " prints the end of its standard error. A task whose command prints more than 64 KiB to"
          + " standard output fails, and is not retried.",
      "If the command exits with 65, the task is not retried. If it exits with 75, the"
          + " last line of its standard output gives the retry delay, such as 90s.",
      "If the attempt times out or the task is cancelled, the command gets SIGTERM, and SIGKILL"
          + " five seconds later. If this process is killed, its commands get SIGTERM, and SIGKILL"
          + " after 300 ms.",
      "$$KRINGLE_TASK holds the task id, $$KRINGLE_ATTEMPT the attempt number, and"
          + " $$KRINGLE_HEADERS the headers as JSON. The command"
          + " inherits the environment, except for $$KRINGLE_TOKEN and $$KRINGLE_PROFILE."
    })
final class TaskWorkCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Mixin private final WorkerOptions worker = new WorkerOptions();

  @Option(
      names = "--heartbeat-on-output",
      description = "Restart the timeout of a task whenever its command prints something.")
  private boolean heartbeatsOnOutput;

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeClient client = node.client();
    return new CommandWorker(client, CommandWorker.Kind.TASKS, worker, this::input)
        .run(() -> client.get(TaskPaths.WORK, worker.name()));
  }

  private CommandWorker.Input input(EventStreamReader.Event event) {
    WorkJson.Attempt attempt = event.as(WorkJson.Attempt.class);
    return new CommandWorker.Input(
        attempt.content(),
        Map.of(
            "KRINGLE_TASK",
            attempt.task(),
            "KRINGLE_ATTEMPT",
            String.valueOf(attempt.attempt()),
            HeaderOptions.VARIABLE,
            HeaderOptions.json(attempt.headers())),
        Duration.ofMillis(attempt.timeoutMillis()),
        heartbeatsOnOutput);
  }
}
