package io.kringle.cli.calls;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.DurationConverter;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.JsonValues;
import io.kringle.cli.support.Payloads;
import io.kringle.cli.support.RawOutput;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code call S K [BODY]}: asks a service, and prints its answer. */
@Command(
    name = "call",
    description =
        "Ask a service at the node that owns a key, and print the answer; exit 3 if that node has"
            + " no such service.",
    mixinStandardHelpOptions = true)
final class CallCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "SERVICE", description = "The name of the service.")
  private String service = "";

  @Parameters(index = "1", paramLabel = "K", description = "The key: 1 to 1024 bytes of UTF-8.")
  private String key = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "BODY",
      description = "The request; read from standard input if it is left out.")
  private Optional<String> body = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "How long to wait for the answer, such as 500ms or 5s (the default).")
  private Duration timeout = Duration.ofSeconds(5);

  @Option(
      names = "--once",
      paramLabel = "NAME",
      description =
          "Have the request handled once, of all with this name and key; the service has to"
              + " remember its answers.")
  private Optional<String> once = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("service", service);
    ArgumentChecks.name("key", key);
    NodeClient http = node.connect();
    String path = NodeClient.service(service) + "/" + NodeClient.segment(key);
    HttpRequest.Builder request =
        http.request(path + "?timeout=" + timeout.toMillis() + "ms")
            .timeout(timeout.plus(NodeClient.ANSWER_TIMEOUT))
            .POST(HttpRequest.BodyPublishers.ofByteArray(Payloads.of(body)));
    once.ifPresent(
        name -> request.header("Idempotency-Key", ArgumentChecks.header("--once", name)));
    HttpResponse<byte[]> answer = NodeClient.expect(http.send(request.build()), 200);
    if (node.json()) {
      ObjectNode object =
          CommandJson.MAPPER.createObjectNode().put("service", service).put("key", key);
      JsonValues.putValue(object, answer.body());
      System.out.println(object);
    } else {
      RawOutput.print(answer.body());
    }
    return Exit.DONE;
  }
}
