package io.kringle.cli.tasks;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.worker.CommandWorker;
import io.kringle.cli.worker.Executables;
import io.kringle.cli.worker.GraceOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code task work Q -- COMMAND}: runs a command for each task. */
@Command(
    name = "work",
    description = {
      "Run a command for each task of a queue, until interrupted. Its standard input is the task."
          + " If it exits with 0 the task is done, and what it has printed is the result; if not,"
          + " the task is tried again later, and task show has the end of its standard error.",
      "A command whose attempt is over, as its time is up or the task was cancelled, gets a signal"
          + " to end (SIGTERM), and is killed if it has not ended five seconds later.",
      "The command finds the id of the task in $$KRINGLE_TASK, and the number of the attempt in"
          + " $$KRINGLE_ATTEMPT. It inherits the environment, except for $$KRINGLE_TOKEN."
    },
    mixinStandardHelpOptions = true)
final class TaskWorkCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final GraceOption grace = new GraceOption();

  @Parameters(index = "0", paramLabel = "Q", description = "The queue.")
  private String queue = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command and its arguments, after --.")
  private List<String> command = List.of();

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "So many tasks are run at a time. Default: as many as processors.")
  private int concurrency = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--needs",
      paramLabel = "AMOUNTS",
      description = "What each task takes of the node's capacity, such as cpu=1,memory=64MB.")
  private Optional<String> needs = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("queue", queue);
    ArgumentChecks.atLeast(1, "--concurrency", concurrency);
    Query query = new Query();
    query.add("needs", needs);
    Executables.require(command.get(0));
    return new CommandWorker(
            node.connect(),
            CommandWorker.Kind.WORKING_ON,
            queue,
            concurrency,
            command,
            task ->
                Map.of(
                    "KRINGLE_TASK", task.path("task").asText(),
                    "KRINGLE_ATTEMPT", task.path("attempt").asText()))
        .forever(NodeClient.queue(queue) + "/work", query, grace.time());
  }
}
