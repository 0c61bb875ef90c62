package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.JsonValues;
import io.kringle.cli.support.Terminal;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.ServiceErrorJson;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The options of every command that talks to a node: address, credentials and output format. */
public final class ClientOptions {
  @Option(
      names = "--profile",
      paramLabel = "FILE",
      description =
          "File that names the nodes, CA and token of a ring, from 'kringle init'. It replaces the"
              + " variables. Default: $$KRINGLE_PROFILE.")
  private Optional<Path> profile = Optional.empty();

  @Option(
      names = "--node",
      paramLabel = "URL",
      description =
          "HTTP address of the node, as host:port or an http(s) URL. Given a"
              + " comma-separated list, the first address that accepts a connection is used."
              + " Default: $$KRINGLE_NODE, or "
              + NodeTarget.DEFAULT_URL
              + ".")
  private List<String> urls = new ArrayList<>();

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description =
          "Access token. Other users can see it in the process list, so prefer --token-file."
              + " Default: $$KRINGLE_TOKEN.")
  private Optional<String> token = Optional.empty();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with the access token, readable by its owner only.")
  private Optional<Path> tokenFile = Optional.empty();

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "Trusted CA certificates, in PEM. Default: $$KRINGLE_CA, or the JDK's trust store.")
  private Optional<Path> issuers = Optional.empty();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /** Creates a client for the selected nodes. No connection is opened yet. */
  public NodeClient client() {
    Optional<String> nodes = Optional.of(String.join(",", urls)).filter(any -> !urls.isEmpty());
    return client(
        NodeTarget.of(
            new NodeTarget.Options(nodes, issuers, TokenResolver.find(token, tokenFile), profile),
            System.getenv()));
  }

  /** Creates a client for the nodes of a profile, whatever the environment says. */
  public static NodeClient clientOf(Path profile) {
    return client(
        NodeTarget.of(
            new NodeTarget.Options(
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(profile)),
            Map.of()));
  }

  private static NodeClient client(NodeTarget target) {
    boolean usesTls = target.nodes().stream().anyMatch(node -> node.getScheme().equals("https"));
    Optional<SSLContext> tls =
        usesTls ? Optional.of(TrustedIssuers.context(target.ca())) : Optional.empty();
    return new NodeClient(target.nodes(), tls, new Bearer(target.token(), target.ringKey()));
  }

  /** Creates a client for a command that acts on the node itself, and so must not fail over. */
  public NodeClient singleClient() {
    NodeClient client = client();
    if (client.size() > 1) {
      throw CommandFailure.usage(
          "this command acts on one particular node, but several are given: name it with --node"
              + " URL");
    }
    return client;
  }

  public boolean json() {
    return json;
  }

  /** Sends a request and prints the response: unchanged with {@code --json}, otherwise as text. */
  public <T> void print(NodeRequest request, Class<T> type, Function<T, String> format) {
    NodeResponse response = request.send();
    System.out.println(json ? response.text().strip() : format.apply(response.as(type)));
  }

  /** Prints a record of the HTTP API with {@code --json}, and otherwise its text. */
  public void print(Object document, String text) {
    System.out.println(json ? new String(HttpJson.write(document), StandardCharsets.UTF_8) : text);
  }

  /** Prints a value byte for byte or, with {@code --json}, in an object after the given fields. */
  public void printValue(byte[] value, Consumer<ObjectNode> fields) {
    if (json) {
      ObjectNode object = CommandJson.MAPPER.createObjectNode();
      fields.accept(object);
      System.out.println(JsonValues.put(object, value));
    } else {
      Terminal.printRaw(value);
    }
  }

  /** Returns the successful response of a handler. Prints an expected error, and fails with it. */
  public NodeResponse requireHandled(NodeResponse response, Consumer<ObjectNode> fields) {
    if (response.status() == 422) {
      ServiceErrorJson error = response.as(ServiceErrorJson.class);
      if (error.code() != null) {
        printValue(
            error.content().bytes().orElse(new byte[0]),
            fields.andThen(json -> json.put("code", error.code())));
        throw new CommandFailure(Exit.SERVICE_ERROR, response.problem());
      }
    }
    return response.requireSuccess();
  }
}
