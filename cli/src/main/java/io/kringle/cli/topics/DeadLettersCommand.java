package io.kringle.cli.topics;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.TerminalEscapes;
import java.net.http.HttpRequest;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code topic dead-letters}: what no member of a group could handle. */
@Command(
    name = "dead-letters",
    description = {
      "List the messages of a topic that no member of a group could handle, a line each: the"
          + " number of the dead letter, and what it says, with escapes for what would break the"
          + " line.",
      "With --republish one is published on the topic again, as it was. Exit 3 if it is not"
          + " there."
    },
    mixinStandardHelpOptions = true)
final class DeadLettersCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "T", description = "The topic.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "GROUP", description = "The group.")
  private String group = "";

  @Option(
      names = "--republish",
      paramLabel = "N",
      description = "Publish the dead letter of this number again.")
  private Optional<Long> republish = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("topic", topic);
    ArgumentChecks.name("group", group);
    republish.ifPresent(number -> ArgumentChecks.atLeast(1, "--republish", number));
    NodeClient http = node.connect();
    String path =
        NodeClient.topic(topic) + "/groups/" + NodeClient.segment(group) + "/dead-letters";
    if (republish.isPresent()) {
      HttpRequest request =
          http.request(path + "?message=" + republish.get())
              .POST(HttpRequest.BodyPublishers.noBody())
              .build();
      JsonNode published = NodeClient.json(NodeClient.expect(http.send(request), 200));
      System.out.println(
          node.json()
              ? published.toString()
              : "published: message " + published.path("sequence").asLong());
    } else {
      list(http, path);
    }
    return Exit.DONE;
  }

  private void list(NodeClient http, String path) throws InterruptedException {
    long after = 0;
    JsonNode page = page(http, path, after);
    while (!page.path("messages").isEmpty()) {
      for (JsonNode message : page.path("messages")) {
        after = message.path("message").asLong();
        System.out.println(node.json() ? message.toString() : line(message));
      }
      page = page(http, path, after);
    }
  }

  private static JsonNode page(NodeClient http, String path, long after)
      throws InterruptedException {
    HttpRequest request = http.request(path + "?after=" + after).GET().build();
    return NodeClient.json(NodeClient.expect(http.send(request), 200));
  }

  private static String line(JsonNode message) {
    JsonNode value = message.has("value") ? message.path("value") : message.path("base64");
    return message.path("message").asLong() + "\t" + TerminalEscapes.text(value.asText());
  }
}
