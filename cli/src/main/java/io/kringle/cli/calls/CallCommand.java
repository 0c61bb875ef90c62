package io.kringle.cli.calls;

import io.kringle.calls.http.CallPaths;
import io.kringle.calls.http.ServiceErrorJson;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Payloads;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Calls a service and prints its response. */
@Command(
    name = "call",
    description =
        "Call a service on the node that owns a key, and print the response; exit 3 if"
            + " that node has no such service. If the service reports an expected"
            + " (application-level) error, print the error's body and exit 6.")
final class CallCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "SERVICE", description = "The name of the service.")
  private String service = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The key: 1 to 1024 bytes of UTF-8.")
  private String key = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "BODY",
      description = "The request. Default: standard input.")
  private Optional<String> body = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Maximum time to wait for the response. Default: 5s.")
  private Duration timeout = Duration.ofSeconds(5);

  @Option(
      names = "--idempotency-key",
      paramLabel = "NAME",
      description =
          "Idempotency key: calls with the same KEY and the same idempotency key are"
              + " handled only once. Requires a service that deduplicates requests.")
  private Optional<String> idempotencyKey = Optional.empty();

  @Override
  public void run() {
    NodeResponse response =
        node.client()
            .post(CallPaths.CALL, service, key)
            .serverTimeout(timeout)
            .idempotencyKey(idempotencyKey)
            .body(Payloads.read(body))
            .exchange();
    if (response.status() == 422) {
      ServiceErrorJson error = response.as(ServiceErrorJson.class);
      node.printValue(
          error.content().bytes().orElse(new byte[0]),
          json -> json.put("service", service).put("key", key).put("code", error.code()));
      throw new CommandFailure(Exit.SERVICE_ERROR, response.problem());
    }
    response.requireSuccess();
    node.printValue(response.body(), json -> json.put("service", service).put("key", key));
  }
}
