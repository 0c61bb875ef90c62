package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of every command that talks to a node. */
public final class ClientOptions {
  private static final String DEFAULT = "http://127.0.0.1:7070";

  private static final int MAX_PORT = 0xFFFF;

  @Option(
      names = "--node",
      paramLabel = "URL",
      description =
          "HTTP address of the node to talk to, host:port or a URL with http or https (default:"
              + " $$KRINGLE_NODE, else "
              + DEFAULT
              + ").")
  private Optional<String> url = Optional.empty();

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description =
          "Token to show to the node (default: $$KRINGLE_TOKEN). Other users of this machine can"
              + " read it in the list of processes; a file or the variable is safer.")
  private Optional<String> token = Optional.empty();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with the token, which other users must not be able to read.")
  private Optional<Path> tokenFile = Optional.empty();

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "Certificates, in PEM, of the issuers that the node's may come from (default: those that"
              + " the JDK trusts).")
  private Optional<Path> issuers = Optional.empty();

  @Option(names = "--json", description = "Print JSON, for machines.")
  private boolean json;

  public NodeClient connect() {
    String text = url.or(ClientOptions::inEnvironment).orElse(DEFAULT);
    URI address = parse(text);
    HttpClient client =
        address.getScheme().equals("https")
            ? NodeClient.newClient(TrustedIssuers.context(issuers))
            : NodeClient.newClient();
    return new NodeClient(address, client, TokenResolver.find(token, tokenFile));
  }

  /** An empty variable is as good as none. */
  private static Optional<String> inEnvironment() {
    return Optional.ofNullable(System.getenv("KRINGLE_NODE")).filter(text -> !text.isEmpty());
  }

  /** An address, with or without {@code http://} before it. */
  private static URI parse(String text) {
    try {
      URI uri = URI.create(text.contains("://") ? text : "http://" + text);
      boolean isHttp = List.of("http", "https").contains(String.valueOf(uri.getScheme()));
      if (isHttp && uri.getHost() != null && uri.getPort() <= MAX_PORT) {
        return uri;
      }
    } catch (IllegalArgumentException malformed) {
      // Said below, in words of the command line.
    }
    throw CommandFailure.usage(
        "not a node's address, host:port or a URL with http or https: '"
            + TerminalEscapes.text(text)
            + "'");
  }

  public boolean json() {
    return json;
  }
}
