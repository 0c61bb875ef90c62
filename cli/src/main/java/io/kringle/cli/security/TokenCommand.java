package io.kringle.cli.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.TerminalEscapes;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code token}: what callers of the nodes over HTTP may do. */
@Command(
    name = "token",
    description = "Make, list and revoke the tokens by which callers get into the ring over HTTP.",
    mixinStandardHelpOptions = true,
    subcommands = {
      TokenCommand.Create.class,
      TokenCommand.ListTokens.class,
      TokenCommand.Revoke.class
    })
final class TokenCommand implements Runnable {
  private static final String PATH = "/v1/tokens";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "say what to do: create, list, or revoke");
  }

  /** {@code token create}. */
  @Command(
      name = "create",
      description = {
        "Make a token, and print it. It is shown this once, and kept nowhere.",
        "With prefixes of one kind only, it is for nothing of the other kind."
      },
      mixinStandardHelpOptions = true)
  static final class Create implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "What the token is called in logs and lists.")
    private String name = "";

    @Option(
        names = "--role",
        paramLabel = "ROLE",
        split = ",",
        required = true,
        description = "What it is for: read, write, publish, work, monitor, admin.")
    private List<String> roles = List.of();

    @Option(
        names = "--keys",
        paramLabel = "PREFIX[,PREFIX...]",
        description = "It is for records whose keys begin like this (default: all).")
    private List<String> keys = List.of();

    @Option(
        names = "--topics",
        paramLabel = "PREFIX[,PREFIX...]",
        description =
            "It is for topics, queues and services whose names begin like this (default: all).")
    private List<String> topics = List.of();

    @Option(
        names = "--expires",
        paramLabel = "TIME",
        description =
            "Its lifetime, such as 90d. The default and the maximum is that of the calling token.")
    private Optional<String> life = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
      ObjectNode wanted = CommandJson.MAPPER.createObjectNode().put("name", name);
      roles.forEach(wanted.putArray("roles")::add);
      addPrefixes(wanted, "keys", keys);
      addPrefixes(wanted, "topics", topics);
      life.ifPresent(time -> wanted.put("expires", time));
      NodeClient http = node.connect();
      HttpRequest request =
          http.request(PATH)
              .POST(HttpRequest.BodyPublishers.ofByteArray(CommandJson.bytes(wanted)))
              .build();
      JsonNode made = NodeClient.json(NodeClient.expect(http.send(request), 201));
      System.out.println(node.json() ? made.toString() : made.path("token").asText());
      return Exit.DONE;
    }

    /** Keeps empty prefixes, which picocli's split would drop, so that the node rejects them. */
    private static void addPrefixes(ObjectNode request, String field, List<String> arguments) {
      for (String argument : arguments) {
        for (String prefix : argument.split(",", -1)) {
          request.withArray(field).add(prefix);
        }
      }
    }
  }

  /** {@code token list}. */
  @Command(
      name = "list",
      description =
          "Show the tokens of the ring: what they are for, and not the tokens themselves.",
      mixinStandardHelpOptions = true)
  static final class ListTokens implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Override
    public Integer call() throws InterruptedException {
      NodeClient http = node.connect();
      Optional<String> after = Optional.of("");
      while (after.isPresent()) {
        Query query = new Query();
        query.add("after", after.filter(text -> !text.isEmpty()));
        JsonNode page = http.getJson(PATH + query);
        for (JsonNode token : page.path("tokens")) {
          System.out.println(node.json() ? token.toString() : line(token));
        }
        after = Optional.ofNullable(page.get("next")).map(JsonNode::asText);
      }
      return Exit.DONE;
    }

    private static String line(JsonNode token) {
      return "%s %s: %s; keys %s; topics %s; %s"
          .formatted(
              token.path("id").asText(),
              token.path("name").asText(),
              String.join(", ", texts(token.path("roles"))),
              prefixes(token.path("keys")),
              prefixes(token.path("topics")),
              token.has("expires")
                  ? "until " + token.path("expires").asText()
                  : "until it is revoked");
    }

    private static String prefixes(JsonNode json) {
      List<String> texts = texts(json);
      return texts.isEmpty()
          ? "none"
          : texts.contains("")
              ? "all"
              : texts.stream()
                  .map(text -> TerminalEscapes.text(text) + "…")
                  .collect(Collectors.joining(", "));
    }

    private static List<String> texts(JsonNode json) {
      List<String> texts = new ArrayList<>();
      json.forEach(each -> texts.add(each.asText()));
      return texts;
    }
  }

  /** {@code token revoke}. */
  @Command(
      name = "revoke",
      description = "End a token; every node refuses it within 10 s. Exit 3 if there is none such.",
      mixinStandardHelpOptions = true)
  static final class Revoke implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "ID", description = "Its id, as the list shows it.")
    private String id = "";

    @Override
    public Integer call() throws InterruptedException {
      ArgumentChecks.name("id", id);
      NodeClient http = node.connect();
      HttpRequest.Builder request = http.request(PATH + "/" + NodeClient.segment(id));
      NodeClient.expect(http.send(request.DELETE().build()), 204);
      return Exit.DONE;
    }
  }
}
