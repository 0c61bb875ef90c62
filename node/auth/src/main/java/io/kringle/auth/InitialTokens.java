package io.kringle.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleStore;
import io.kringle.WriteCondition;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The access tokens that are created with a ring's configuration, before the ring runs. Each
 * founding node has their hashes in a file, and stores them once it has joined. From then on they
 * are ordinary tokens. Thread-safe.
 *
 * <p>A revoked token does not return, even if a node starts late or from a copy of its first
 * directory: the node writes only absent records, and {@link Tokens#revoke} leaves a record.
 */
public final class InitialTokens {
  /** The name of the file in a data directory. */
  public static final String FILE = "initial-tokens.jsonl";

  /** The tokens of a node that did not found its ring, or has restarted since. */
  public static final InitialTokens NONE = new InitialTokens(List.of());

  /** Marks the ids of initial tokens, so that nodes without the file recognize them too. */
  private static final String ID_PREFIX = "1717a1";

  private static final int RANDOM_ID_BYTES = 5;

  private final List<IssuedToken> tokens;

  private final Optional<Path> file;
  private volatile boolean areStored;

  public InitialTokens(List<IssuedToken> tokens) {
    this(tokens, Optional.empty());
  }

  private InitialTokens(List<IssuedToken> tokens, Optional<Path> file) {
    this.tokens = List.copyOf(tokens);
    this.file = file;
  }

  /** Makes a token for all keys and topics that does not expire. */
  public static Tokens.Created generate(String name, Set<Role> roles, Instant now) {
    SecureRandom random = new SecureRandom();
    byte[] suffix = new byte[RANDOM_ID_BYTES];
    random.nextBytes(suffix);
    String id = ID_PREFIX + HexFormat.of().formatHex(suffix);
    String text = Token.generate(id, random);
    Grant grant = new Grant(id, name, roles, Grant.ALL, Grant.ALL, Optional.empty());
    return new Tokens.Created(
        text, new IssuedToken(grant, Token.parse(text).orElseThrow().hash(), now));
  }

  static boolean isInitial(String id) {
    return id.startsWith(ID_PREFIX);
  }

  /**
   * Reads the file of a data directory; a directory without the file has no tokens.
   *
   * @throws IOException if the file is unreadable or damaged
   */
  public static InitialTokens in(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    List<IssuedToken> parsed =
        lines.stream()
            .flatMap(line -> IssuedToken.parse(line.getBytes(UTF_8)).stream())
            .filter(token -> isInitial(token.grant().id()))
            .toList();
    if (parsed.size() < lines.size()) {
      throw new IOException(file + " is damaged: copy it again from another node, or delete it");
    }
    return parsed.isEmpty() ? NONE : new InitialTokens(parsed, Optional.of(file));
  }

  /**
   * Returns the tokens that stand in for absent records in a lookup that begins now. There are none
   * once the node has stored them and deleted their file: an absent record has then been lost, and
   * may have been a revocation.
   */
  public InitialTokens unstored() {
    if (!areStored && file.filter(path -> !Files.exists(path)).isPresent()) {
      areStored = true;
    }
    return areStored ? NONE : this;
  }

  public boolean isEmpty() {
    return tokens.isEmpty();
  }

  /** Returns the content of the file. */
  public String text() {
    return tokens.stream()
        .map(token -> new String(token.toBytes(), UTF_8) + "\n")
        .collect(Collectors.joining());
  }

  Optional<IssuedToken> find(String id) {
    return tokens.stream().filter(token -> token.grant().id().equals(id)).findFirst();
  }

  /** Returns the record that {@link #storeIn} writes under a key, if any. */
  public Optional<byte[]> record(String key) {
    return tokens.stream()
        .filter(token -> key.equals(Tokens.KEY_PREFIX + token.grant().id()))
        .findFirst()
        .map(IssuedToken::toBytes);
  }

  /** Stores each token that the ring has never had. May be repeated. */
  public CompletionStage<Void> storeIn(KringleStore store) {
    return CompletableFuture.allOf(
        tokens.stream()
            .map(token ->
                store
                    .put(
                        Tokens.KEY_PREFIX + token.grant().id(),
                        token.toBytes(),
                        WriteCondition.ABSENT,
                        Optional.empty())
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }
}
