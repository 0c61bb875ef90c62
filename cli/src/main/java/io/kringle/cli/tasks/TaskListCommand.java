package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.TerminalEscapes;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code task list Q}. */
@Command(
    name = "list",
    description = "Show tasks of a queue, and why they wait.",
    mixinStandardHelpOptions = true)
final class TaskListCommand implements Callable<Integer> {
  private static final int PAGE = 100;

  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "Q", description = "The queue.")
  private String queue = "";

  @Option(
      names = "--kind",
      paramLabel = "open|ended|dead",
      description = "Those without an outcome (default), with one, or without attempts left.")
  private String kind = "open";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "So many at the most. Default: ${DEFAULT-VALUE}.")
  private long limit = PAGE;

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("queue", queue);
    ArgumentChecks.atLeast(1, "--limit", limit);
    NodeClient http = node.connect();
    Optional<String> after = Optional.empty();
    long left = limit;
    int listed = PAGE;
    while (left > 0 && listed == PAGE) {
      Query query = new Query();
      query.add("kind", Optional.of(kind));
      query.add("after", after);
      query.add("limit", Optional.of(Math.min(left, PAGE)));
      JsonNode tasks = http.getJson(NodeClient.tasks(queue) + query).path("tasks");
      for (JsonNode task : tasks) {
        System.out.println(node.json() ? task.toString() : line(task));
        after = Optional.of(task.path("id").asText());
      }
      listed = tasks.size();
      left -= listed;
    }
    return Exit.DONE;
  }

  private static String line(JsonNode task) {
    return "%s %s, attempt %d of %d%s"
        .formatted(
            task.path("id").asText(),
            task.path("state").asText(),
            task.path("attempt").asInt(),
            task.path("maxAttempts").asInt(),
            task.path("reason").asText().isEmpty()
                ? ""
                : ": " + TerminalEscapes.text(task.path("reason").asText()));
  }
}
