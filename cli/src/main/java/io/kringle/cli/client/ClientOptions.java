package io.kringle.cli.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.JsonValues;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.HttpJson;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;

/** The options of every command that talks to a node: address, credentials and output format. */
public final class ClientOptions {
  private static final String DEFAULT_URL = "http://127.0.0.1:7070";
  private static final int MAX_PORT = 0xFFFF;

  @Option(
      names = "--node",
      paramLabel = "URL",
      description =
          "HTTP address of the node, as host:port or an http(s) URL. Default: $$KRINGLE_NODE, or "
              + DEFAULT_URL
              + ".")
  private Optional<String> url = Optional.empty();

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
      description = "Trusted CA certificates, in PEM. Default: the JDK's trust store.")
  private Optional<Path> issuers = Optional.empty();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /** Creates a client for the selected node. No connection is opened yet. */
  public NodeClient client() {
    Optional<String> variable =
        Optional.ofNullable(System.getenv("KRINGLE_NODE")).filter(text -> !text.isEmpty());
    return client(url.or(() -> variable).orElse(DEFAULT_URL));
  }

  /** Creates a client for another node, with the same credentials. */
  public NodeClient client(String node) {
    URI address = parse(node);
    SSLContext tls =
        address.getScheme().equals("https") ? TrustedIssuers.context(issuers) : new NoTlsContext();
    return new NodeClient(address, tls, TokenResolver.find(token, tokenFile));
  }

  private static URI parse(String text) {
    try {
      URI uri = URI.create(text.contains("://") ? text : "http://" + text);
      boolean isHttp = List.of("http", "https").contains(String.valueOf(uri.getScheme()));
      if (isHttp && uri.getHost() != null && uri.getPort() <= MAX_PORT) {
        return uri;
      }
    } catch (IllegalArgumentException malformed) {
      // Reported below.
    }
    throw CommandFailure.usage(
        "the node address must be host:port or an http(s) URL, was '"
            + TerminalEscapes.text(text)
            + "'");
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
}
