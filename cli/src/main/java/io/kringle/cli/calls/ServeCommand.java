package io.kringle.cli.calls;

import io.kringle.calls.http.CallPaths;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.worker.CommandWorker;
import io.kringle.cli.worker.WorkerOptions;
import io.kringle.http.model.WorkJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Provides a service by running a program for each request. */
@Command(
    name = "serve",
    description = {
      "Provide a service by running a command for each request, until interrupted.",
      "The command reads the request from standard input and writes the response to standard"
          + " output. If it exits with a non-zero code, the caller gets an error with the end of"
          + " its standard error.",
      "To report an expected (application-level) error to the caller, the command exits"
          + " with 65. The first line of its standard output is then the error code, and the"
          + " rest is the error body.",
      "A command that outlasts the caller's timeout gets SIGTERM, and SIGKILL five"
          + " seconds later. With --deduplicate, SIGTERM is sent one hour after that timeout.",
      "$$KRINGLE_KEY holds the request's routing key and $$KRINGLE_REQUEST the request"
          + " id. The command inherits the environment, except for $$KRINGLE_TOKEN.",
      "A request goes to the node that owns its key, so run 'serve' at every node."
    })
final class ServeCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Mixin private final WorkerOptions worker = new WorkerOptions();

  @Option(
      names = "--deduplicate",
      paramLabel = "TIME",
      description =
          "Handle each request only once, and keep its response for this long, such as 24h."
              + " A retry gets the stored response.")
  private Optional<String> deduplicate = Optional.empty();

  @Option(
      names = "--idempotent",
      description =
          "With --deduplicate: allow a request to be handled again if its node or this process"
              + " fails.")
  private boolean isIdempotent;

  @Option(
      names = "--anywhere",
      description =
          "Let other nodes handle a request when this node lacks the resources given in --needs.")
  private boolean isAnywhere;

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeClient client = node.client();
    return new CommandWorker(client, CommandWorker.Kind.CALLS, worker, ServeCommand::input)
        .run(
            () ->
                client
                    .get(CallPaths.SERVICE, worker.name())
                    .param("deduplicate", deduplicate)
                    .flag("idempotent", isIdempotent)
                    .flag("anywhere", isAnywhere));
  }

  private static CommandWorker.Input input(EventStreamReader.Event event) {
    WorkJson.Call call = event.as(WorkJson.Call.class);
    return new CommandWorker.Input(
        call.content(),
        Map.of("KRINGLE_KEY", call.key(), "KRINGLE_REQUEST", call.request()),
        Duration.ofMillis(call.timeoutMillis()),
        false);
  }
}
