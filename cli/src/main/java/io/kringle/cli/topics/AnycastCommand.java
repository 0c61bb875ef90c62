package io.kringle.cli.topics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.DurationConverter;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.JsonValues;
import io.kringle.cli.support.RawOutput;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code anycast T M}: to one subscriber that accepts, or to some. */
@Command(
    name = "anycast",
    description =
        "Hand a message to one subscriber of a topic that accepts it, and print the reply; exit 3"
            + " if no subscriber takes it.",
    mixinStandardHelpOptions = true)
final class AnycastCommand implements Callable<Integer> {
  private static final List<String> ORDERS = List.of("near", "random", "round-robin");

  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "T", description = "The topic.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "M", description = "The message.")
  private String message = "";

  @Option(
      names = "--order",
      paramLabel = "ORDER",
      description = "Which are asked first: near (and idle; the default), random, or round-robin.")
  private String order = "near";

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "How long acceptors are looked for, such as 500ms or 5s (the default).")
  private Duration timeout = Duration.ofSeconds(5);

  @Option(
      names = "--idempotent",
      description =
          "It does no harm if it is handled twice: it is offered on when an acceptor dies or is"
              + " silent.")
  private boolean idempotent;

  @Option(
      names = "--acceptors",
      paramLabel = "N",
      description = "To the first N that accept; a line for each reply, exit 3 if they are fewer.")
  private Optional<Integer> acceptors = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("topic", topic);
    if (!ORDERS.contains(order)) {
      throw CommandFailure.usage(
          "--order must be near, random or round-robin, was '" + order + "'");
    }
    acceptors.ifPresent(count -> ArgumentChecks.atLeast(1, "--acceptors", count));
    NodeClient http = node.connect();
    HttpRequest request =
        http.request(NodeClient.topic(topic) + "/anycast" + query())
            .timeout(timeout.plus(NodeClient.ANSWER_TIMEOUT))
            .POST(HttpRequest.BodyPublishers.ofByteArray(message.getBytes(StandardCharsets.UTF_8)))
            .build();
    HttpResponse<byte[]> reply = NodeClient.expect(http.send(request), 200);
    if (acceptors.isPresent()) {
      return replies(NodeClient.json(reply), acceptors.get());
    } else if (node.json()) {
      ObjectNode object = CommandJson.MAPPER.createObjectNode().put("topic", topic);
      JsonValues.putValue(object, reply.body());
      System.out.println(object);
    } else {
      RawOutput.print(reply.body());
    }
    return Exit.DONE;
  }

  private String query() {
    return "?order="
        + NodeClient.segment(order)
        + "&timeout="
        + timeout.toMillis()
        + "ms"
        + (idempotent ? "&idempotent" : "")
        + acceptors.map(count -> "&acceptors=" + count).orElse("");
  }

  private int replies(JsonNode answer, int wanted) {
    if (node.json()) {
      System.out.println(answer);
    } else {
      answer.path("replies").forEach(each -> System.out.println(text(each)));
      System.err.println(
          answer.path("replies").size()
              + " of "
              + wanted
              + " took it, "
              + answer.path("refused").asInt()
              + " refused, "
              + answer.path("unknown").asInt()
              + " unknown");
    }
    return answer.path("replies").size() == wanted ? Exit.DONE : Exit.NOT_FOUND;
  }

  private static String text(JsonNode reply) {
    return reply.path("value").asText(reply.path("base64").asText());
  }
}
