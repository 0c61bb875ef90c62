package io.kringle.cli.security;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.TokenJson;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates, lists and revokes access tokens for the HTTP API. */
@Command(name = "token", description = "Create, list and revoke access tokens for the HTTP API.")
public final class TokenCommand {

  @Command(
      description = {
        "Create a token and print it. The token is not stored and cannot be shown again.",
        "An access token created with only --keys cannot access topics, and one with only"
            + " --topics cannot access the store."
      })
  void create(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "NAME", description = "The name of the token in logs and lists.")
          String name,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              split = ",",
              required = true,
              description = "Roles to grant: read, write, publish, work, monitor, admin.")
          List<String> roles,
      @Option(
              names = "--keys",
              paramLabel = "PREFIX[,PREFIX...]",
              description = "Restrict the token to keys with these prefixes.")
          @Nullable List<String> keys,
      @Option(
              names = "--topics",
              paramLabel = "PREFIX[,PREFIX...]",
              description =
                  "Restrict the token to topics, queues and services with these prefixes.")
          @Nullable List<String> topics,
      @Option(
              names = "--expires",
              paramLabel = "TIME",
              description =
                  "Lifetime of the new token, such as 90d. The default and maximum is the remaining"
                      + " lifetime of the access token used for this command.")
          Optional<String> lifetime) {
    var creation = new TokenJson.Creation(name, roles, split(keys), split(topics), lifetime);
    node.print(
        node.client().post(AdminPaths.TOKENS).json(creation),
        TokenJson.Description.class,
        created -> created.token().orElseThrow());
  }

  /** Keeps empty prefixes, which picocli's split would drop, so that the node rejects them. */
  private static Optional<List<String>> split(@Nullable List<String> arguments) {
    return arguments == null
        ? Optional.empty()
        : Optional.of(List.of(String.join(",", arguments).split(",", -1)));
  }

  @Command(description = "List the tokens with their roles and prefixes, but not their secrets.")
  void list(@Mixin ClientOptions node) {
    NodeClient client = node.client();
    new Pager<>(() -> client.get(AdminPaths.TOKENS), TokenJson.Page.class, TokenJson.Page::next)
        .noTimeout()
        .forEach(page -> page.tokens().forEach(token -> node.print(token, format(token))));
  }

  static String format(TokenJson.Description token) {
    return "%s %s: %s; keys %s; topics %s; until %s"
        .formatted(
            token.id(),
            token.name(),
            String.join(", ", token.roles()),
            prefixes(token.keys()),
            prefixes(token.topics()),
            token.expires().map(Object::toString).orElse("it is revoked"));
  }

  private static String prefixes(List<String> prefixes) {
    if (prefixes.isEmpty() || prefixes.contains("")) {
      return prefixes.isEmpty() ? "none" : "all";
    }
    return TerminalEscapes.text(String.join("…, ", prefixes)) + "…";
  }

  @Command(
      description = {
        "Revoke a token, and those that it has created; exit 3 if there is none.",
        "All nodes reject them within 10 s. Their schedules go on, and the command lists both."
      })
  void revoke(
      @Mixin ClientOptions node,
      @Parameters(
              paramLabel = "ID",
              description = "The token id, from 'token list', or the whole token.")
          String token,
      @Option(
              names = "--keep-created",
              description = "Keep the tokens that it has created, as in a rotation.")
          boolean keepsCreated) {
    // URLs end up in the logs of proxies, so the secret is not sent.
    String id = token.replaceFirst("(?s)^\\s*kringle_([^_]+)_.*", "$1");
    new TokenRevocation(node, id.strip(), keepsCreated).run();
  }
}
