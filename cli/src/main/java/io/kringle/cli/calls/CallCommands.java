package io.kringle.cli.calls;

import io.kringle.calls.http.CallPaths;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.HeaderOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.Payloads;
import io.kringle.cli.worker.CommandWorker;
import io.kringle.cli.worker.WorkerOptions;
import io.kringle.http.model.WorkJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Calls a service, or provides one by running a program for each request. */
public final class CallCommands {

  private CallCommands() {}

  @Command(
      description = {
        "Call a service on the node that owns a key.",
        "Prints the response. Exits with 3 if that node has no such service. If the service"
            + " reports an expected (application-level) error, prints the error's body and exits"
            + " with 6."
      })
  static void call(
      @Mixin ClientOptions node,
      @Mixin HeaderOptions headers,
      @Parameters(index = "0", paramLabel = "SERVICE", description = "The name of the service.")
          String service,
      @Parameters(
              index = "1",
              paramLabel = "KEY",
              description = "The key: 1 to 1024 bytes of UTF-8.")
          String key,
      @Parameters(
              index = "2",
              arity = "0..1",
              paramLabel = "BODY",
              description = "The request. Default: standard input.")
          Optional<String> body,
      @Option(
              names = "--timeout",
              paramLabel = "TIME",
              defaultValue = "5s",
              description = "Maximum time to wait for the response. Default: 5s.")
          Duration timeout,
      @Option(
              names = "--idempotency-key",
              paramLabel = "NAME",
              description =
                  "Idempotency key: calls with the same KEY and the same idempotency key are"
                      + " handled only once. Requires a service that deduplicates requests.")
          Optional<String> idempotencyKey) {
    NodeResponse response =
        headers
            .addTo(node.client().post(CallPaths.CALL, service, key))
            .serverTimeout(timeout)
            .idempotencyKey(idempotencyKey)
            .body(Payloads.read(body))
            .exchange();
    Consumer<ObjectNode> fields = json -> json.put("service", service).put("key", key);
    node.printValue(node.requireHandled(response, fields).body(), fields);
  }

  @Command(
      description = {
        "Provide a service by running a command for each request.",
        "Runs until interrupted.",
        "The command reads the request from standard input and writes the response to standard"
            + " output. If it exits with a non-zero code, the caller gets an error with the end of"
            + " its standard error.",
        "To report an expected (application-level) error to the caller, the command exits"
            + " with 65. The first line of its standard output is then the error code, and the"
            + " rest is the error body.",
        "A command that outlasts the caller's timeout gets SIGTERM, and SIGKILL five"
            + " seconds later. With --deduplicate, SIGTERM is sent one hour after that timeout.",
        "$$KRINGLE_KEY holds the request's routing key, $$KRINGLE_REQUEST the request id, and"
            + " $$KRINGLE_HEADERS its headers as JSON. The"
            + " command inherits the environment, except for $$KRINGLE_TOKEN and"
            + " $$KRINGLE_PROFILE.",
        "One 'serve' at any node serves the whole ring."
      })
  static int serve(
      @Mixin ClientOptions node,
      @Mixin WorkerOptions worker,
      @Option(
              names = "--deduplicate",
              paramLabel = "TIME",
              description =
                  "Handle each request only once, and keep its response for this long, such as 24h."
                      + " A retry gets the stored response.")
          Optional<String> deduplicate,
      @Option(
              names = "--idempotent",
              description =
                  "With --deduplicate: allow a request to be handled again if its node or this"
                      + " process fails.")
          boolean isIdempotent,
      @Option(
              names = "--anywhere",
              description =
                  "Let other nodes handle a request when this node lacks the resources given in"
                      + " --needs.")
          boolean isAnywhere)
      throws IOException, InterruptedException {
    NodeClient client = node.client();
    return new CommandWorker(client, CommandWorker.Kind.CALLS, worker, CallCommands::input)
        .run(() ->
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
        Map.of(
            "KRINGLE_KEY",
            call.key(),
            "KRINGLE_REQUEST",
            call.request(),
            HeaderOptions.VARIABLE,
            HeaderOptions.json(call.headers())),
        Duration.ofMillis(call.timeoutMillis()),
        false);
  }
}
