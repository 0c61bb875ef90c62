package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The nodes that a command talks to, their certificate authority, and the access token.
 *
 * <p>Options take precedence. The rest comes either from a {@link Profile} or from variables, never
 * from both, and the token of a profile goes only to the nodes of that profile. So a setting that
 * was meant for one ring sends no token to another.
 *
 * @param ringKey may stand in for the token of a profile, but not for one from an option
 */
record NodeTarget(
    List<URI> nodes, Optional<Path> ca, Optional<String> token, Optional<Path> ringKey) {
  static final String DEFAULT_URL = "http://127.0.0.1:7070";

  private static final String NODE_VARIABLE = "KRINGLE_NODE";
  private static final String CA_VARIABLE = "KRINGLE_CA";
  private static final int MAX_PORT = 0xFFFF;

  /** The options of a command; {@code nodes} are separated by commas. */
  record Options(
      Optional<String> nodes, Optional<Path> ca, Optional<String> token, Optional<Path> profile) {}

  static NodeTarget of(Options given, Map<String, String> environment) {
    Optional<Path> profile = given.profile().or(() -> profileIn(environment));
    if (profile.isPresent()) {
      return of(given, Profile.read(profile.get()));
    }
    String nodes = given.nodes().or(() -> variable(environment, NODE_VARIABLE)).orElse(DEFAULT_URL);
    Optional<Path> ca = given.ca().or(() -> variable(environment, CA_VARIABLE).map(Path::of));
    return new NodeTarget(
        addresses(nodes).stream().map(address -> url(address, ca)).toList(),
        ca,
        given
            .token()
            .or(() -> variable(environment, TokenResolver.VARIABLE).map(TokenResolver::checked)),
        Optional.empty());
  }

  private static NodeTarget of(Options given, Profile profile) {
    Optional<Path> ca = given.ca().or(profile::ca);
    List<URI> nodes =
        given
            .nodes()
            .map(list ->
                addresses(list).stream()
                    .map(address -> profile.find(address).orElseGet(() -> url(address, ca)))
                    .toList())
            .orElse(profile.nodes());
    if (given.token().isEmpty() && !profile.nodes().containsAll(nodes)) {
      throw CommandFailure.usage(
          ("the profile %s is only for %s: add the node to the profile, or pass a token for it with"
                  + " --token-file")
              .formatted(profile.file(), profile.nodes()));
    }
    return new NodeTarget(
        nodes,
        ca,
        given.token().or(() -> TokenResolver.find(Optional.empty(), profile.tokenFile())),
        profile.ringKey().filter(any -> given.token().isEmpty()));
  }

  private static Optional<Path> profileIn(Map<String, String> environment) {
    Optional<Path> profile = variable(environment, TokenResolver.PROFILE_VARIABLE).map(Path::of);
    for (String other : List.of(NODE_VARIABLE, CA_VARIABLE, TokenResolver.VARIABLE)) {
      if (profile.isPresent() && variable(environment, other).isPresent()) {
        throw CommandFailure.usage(
            "both $%s and $%s are set, and may be for different rings: unset one"
                .formatted(TokenResolver.PROFILE_VARIABLE, other));
      }
    }
    return profile;
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(text -> !text.isEmpty());
  }

  static List<String> addresses(String list) {
    return Stream.of(list.split(",", -1)).map(String::strip).toList();
  }

  /** With an authority, an address without a scheme means HTTPS, which protects the token. */
  static URI url(String text, Optional<Path> ca) {
    try {
      String scheme = ca.isPresent() ? "https://" : "http://";
      URI uri = URI.create(text.contains("://") ? text : scheme + text);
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

  /** Omits the token. */
  @Override
  public String toString() {
    return nodes.toString();
  }
}
