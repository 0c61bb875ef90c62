package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Payloads;
import java.net.http.HttpRequest;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code task add Q [BODY]}. */
@Command(
    name = "add",
    description =
        "Add a task to a queue, and print its id. Times are such as 500ms, 90s, 5m or 2h.",
    mixinStandardHelpOptions = true)
final class TaskAddCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "Q", description = "The queue.")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "BODY",
      description = "The task; read from standard input if it is left out.")
  private Optional<String> body = Optional.empty();

  @Mixin private final TaskOptionsMixin terms = new TaskOptionsMixin();

  @Option(
      names = "--unique",
      paramLabel = "KEY",
      description =
          "The queue has one task with this key; if it has one already, nothing is added.")
  private Optional<String> unique = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("queue", queue);
    NodeClient http = node.connect();
    Query query = new Query();
    terms.addTo(query);
    query.add("unique", unique);
    HttpRequest request =
        http.request(NodeClient.tasks(queue) + query)
            .POST(HttpRequest.BodyPublishers.ofByteArray(Payloads.ofTask(body)))
            .build();
    JsonNode task = NodeClient.json(NodeClient.expect(http.send(request), 200, 201));
    System.out.println(node.json() ? task.toString() : task.path("id").asText());
    return Exit.DONE;
  }
}
