package io.kringle.node.files;

import io.kringle.auth.Claim;
import io.kringle.auth.Tokens;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.common.io.TextInput;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.TokenSettings;
import io.kringle.node.spi.ApiFailures;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;

/** Holds the access token of a client, and reloads it from its file. No message quotes it. */
final class ClientToken {
  private static final Logger LOG = Logs.get(ClientToken.class);

  private final TokenSettings settings;
  private volatile String text;
  private volatile Optional<String> warning = Optional.empty();

  private ClientToken(TokenSettings settings) {
    this.settings = settings;
    text = read(settings);
  }

  /**
   * Loads the token; empty if the node is a member or has none.
   *
   * @throws io.kringle.KringleException of kind {@code CANNOT_START} if it could not be enforced
   */
  static Optional<ClientToken> of(NodeConfig config, boolean hasCertificate) {
    NodeConfig.Security security = config.security();
    boolean isSet = security.token().isSet();
    if (!config.client()) {
      // The commands read the same variable, so a member may inherit it.
      if (isSet) {
        LOG.info("ignoring kringle.token, because this node is a member; see kringle.client");
      }
      return Optional.empty();
    }
    try {
      check(security, hasCertificate);
      return isSet ? Optional.of(new ClientToken(security.token())) : Optional.empty();
    } catch (IllegalArgumentException unusable) {
      throw ApiFailures.cannotStart(String.valueOf(unusable.getMessage()));
    }
  }

  private static void check(NodeConfig.Security security, boolean hasCertificate) {
    String orUnset = ", or remove the token (kringle.token, KRINGLE_TOKEN)";
    if (!security.token().isSet()) {
      require(
          hasCertificate || security.issuers().isEmpty(),
          "the client has the ring's certificate, but no access token: create one with 'kringle"
              + " token create', and set kringle.token or kringle.token-file (--token-file)");
      return;
    }
    require(
        !hasCertificate,
        "the client has both a member's certificate, which permits everything, and an access"
            + " token: remove the certificate"
            + orUnset);
    require(
        security.issuers().isPresent(),
        "the client has an access token, but cannot verify the members that receive it: save the"
            + " output of 'kringle ring-key certificate' in a file, and name it in"
            + " kringle.security.issuers (--ca). A ring without certificates enforces no token:"
            + " admit its members"
            + orUnset);
    require(
        security.mode().orElse(Mode.REQUIRE) == Mode.REQUIRE,
        "a client sends its access token only to verified members: remove kringle.security.mode"
            + " (--insecure)"
            + orUnset);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  private static String read(TokenSettings settings) {
    String source = settings.file().map(Tokens::redact).orElse("kringle.token");
    String read = settings.file().map(ClientToken::content).or(settings::text).orElseThrow();
    Optional<Claim> claim = Claim.ofToken(read);
    String remedy = ": use the output of 'kringle token create'";
    require(claim.isPresent(), source + " contains no access token (kringle_ID_SECRET)" + remedy);
    require(
        !claim.orElseThrow().isLocal(),
        source + " contains the admin-token of one node, which admits no client" + remedy);
    return read;
  }

  private static String content(String file) {
    try {
      return TextInput.read(Path.of(file)).strip();
    } catch (IOException unreadable) {
      // Without its cause: the name may be a token that was given in the wrong setting.
      throw new IllegalArgumentException(
          Tokens.redact(
              "cannot read the access token from %s (kringle.token-file): %s"
                  .formatted(file, FileFailures.explain(unreadable))));
    }
  }

  /** Returns the token. Thread-safe. */
  String text() {
    return text;
  }

  /** Reads the token again, and returns whether it has changed. An unusable one is ignored. */
  boolean reload() {
    String before = text;
    try {
      text = read(settings);
      warning = Optional.empty();
    } catch (IllegalArgumentException unusable) {
      Optional<String> problem =
          Optional.of("keeping the previous token: " + unusable.getMessage());
      problem.filter(any -> warning.isEmpty()).ifPresent(LOG::warn);
      warning = problem;
    }
    return !text.equals(before);
  }

  /** Returns why the file cannot be used at present. Thread-safe. */
  Optional<String> warning() {
    return warning;
  }
}
