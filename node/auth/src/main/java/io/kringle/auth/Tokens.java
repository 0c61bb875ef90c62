package io.kringle.auth;

import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.common.access.Grant;
import io.kringle.common.io.FileFailures;
import io.kringle.spi.FrontendContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * Creates, lists and revokes the access tokens of a ring. Each token is a record under a reserved
 * key, so it is replicated and expires like any other record. Thread-safe.
 *
 * <p>Invariant: a revocation misses no token that descends from the revoked one. It removes that
 * token and then looks for descendants, while a creation stores its token and then looks at all
 * creators. So one of the two sees the other.
 */
public final class Tokens {
  static final String KEY_PREFIX = Names.TOKENS;
  private static final int PAGE_SIZE = 100;

  /** Replaces the record of a revoked {@linkplain InitialTokens initial token}. */
  private static final String REVOKED = "revoked";

  /** Replaces the record of a revoked token whose descendants stay. */
  private static final String SUCCEEDED = "succeeded";

  private static final int MAX_CREATORS = 256;

  private final KringleStore store;
  private final InitialTokens initial;
  private final TokenCache recent;
  private final SecureRandom random = new SecureRandom();

  public Tokens(KringleStore store) {
    this(store, InitialTokens.NONE);
  }

  Tokens(KringleStore store, InitialTokens initial) {
    this.store = store;
    this.initial = initial;
    recent = new TokenCache(this::read, System::nanoTime);
  }

  /** Returns the instance that all front ends of a node share. */
  public static Tokens of(FrontendContext context) {
    return context.shared(Tokens.class, () -> in(context.data(), context.node().store().onLoop()));
  }

  static Tokens in(Optional<Path> data, KringleStore store) {
    try {
      InitialTokens initial = data.isPresent() ? InitialTokens.in(data.get()) : InitialTokens.NONE;
      return new Tokens(store, initial);
    } catch (IOException unusable) {
      throw new IllegalArgumentException(
          "cannot read the initial tokens: " + FileFailures.explain(unusable), unusable);
    }
  }

  /** Returns the id in a text that is a token or an id; empty if the text is neither. */
  public static Optional<String> idOf(String text) {
    Matcher token = Token.ANY_SECRET.matcher(text.strip());
    return token.matches()
        ? Optional.of(token.group(1))
        : Optional.of(text.strip()).filter(Token.ID.asMatchPredicate());
  }

  /** Masks the secret of every token in a text. */
  public static String redact(String text) {
    return Token.ANY_SECRET.matcher(text).replaceAll("kringle_$1_***");
  }

  /** A new token; {@code text} is the secret, which is stored nowhere. */
  public record Created(String text, IssuedToken issued) {
    /** Omits the secret. */
    @Override
    public String toString() {
      return "a new token with the id " + issued.grant().id();
    }
  }

  /** A page of tokens, and the cursor of the next page. */
  public record Page(List<IssuedToken> tokens, Optional<String> next) {}

  /** Creates a token on behalf of no stored token. */
  public CompletionStage<Created> issue(Grant requested, Instant now) {
    return issue(requested, now, List.of());
  }

  /**
   * Creates a token that ends with its creator.
   *
   * @param requested the name, roles, prefixes and expiry; the id is ignored
   * @param now the time of creation, before the expiry
   * @return fails with {@code PERMISSION_DENIED} if the creator has just been revoked
   */
  public CompletionStage<Created> issue(Grant requested, Instant now, Grant creator) {
    if (!Token.ID.matcher(creator.id()).matches() || creator.id().equals(Token.LOCAL)) {
      return issue(requested, now);
    }
    return read(creator.id())
        .thenCompose(found -> {
          List<String> earlier = found.orElseThrow(Tokens::creatorRevoked).creators();
          if (earlier.size() >= MAX_CREATORS) {
            throw new KringleException(
                KringleException.Kind.PERMISSION_DENIED,
                "the token has too many creators; use a node's own token, from the file"
                    + " admin-token");
          }
          return issue(
              requested, now, Stream.concat(Stream.of(creator.id()), earlier.stream()).toList());
        })
        .thenCompose(this::confirm);
  }

  private static KringleException creatorRevoked() {
    return new KringleException(
        KringleException.Kind.PERMISSION_DENIED, "the token, or one that created it, is revoked");
  }

  /** The caller never learns the secret of a token that fails here. */
  private CompletionStage<Created> confirm(Created token) {
    CompletionStage<Boolean> stands = CompletableFuture.completedFuture(true);
    for (String creator : token.issued().creators()) {
      stands = stands.thenCombine(stands(creator), Boolean::logicalAnd);
    }
    return stands.thenCompose(isConfirmed ->
        isConfirmed
            ? CompletableFuture.completedFuture(token)
            : remove(token.issued().grant().id())
                .thenCompose(_ -> CompletableFuture.failedFuture(creatorRevoked())));
  }

  /** Returns whether a token exists, or was revoked without its descendants. */
  private CompletionStage<Boolean> stands(String id) {
    boolean isUnstored = initial.unstored().find(id).isPresent();
    return store
        .get(KEY_PREFIX + id)
        .thenApply(entry -> entry.text().map(text -> !text.equals(REVOKED)).orElse(isUnstored));
  }

  private CompletionStage<Created> issue(Grant requested, Instant now, List<String> creators) {
    String text = Token.generate(random);
    Token token = Token.parse(text).orElseThrow();
    Grant grant =
        new Grant(
            token.id(),
            requested.name(),
            requested.roles(),
            requested.keys(),
            requested.topics(),
            requested.expires());
    IssuedToken issued = new IssuedToken(grant, token.hash(), now, creators);
    // Rounded up: the shortest time to live of a record is a millisecond.
    Optional<Duration> ttl =
        grant.expires().map(end -> Duration.ofMillis(Duration.between(now, end).toMillis() + 1));
    return store
        .put(KEY_PREFIX + token.id(), issued.toBytes(), WriteCondition.NONE, ttl)
        .thenApply(written -> new Created(text, issued));
  }

  /**
   * Revokes a token and its descendants. This node rejects them immediately, other nodes within
   * {@link TokenCache#TTL}. A repetition continues after a failure.
   *
   * @return whether the token or a descendant existed
   */
  public CompletionStage<Boolean> revoke(String id) {
    return remove(id).thenCompose(existed -> removeDescendants(id, Optional.empty(), existed));
  }

  /** Revokes a token but not its descendants, as {@link #revoke} still can. */
  public CompletionStage<Boolean> revokeAlone(String id) {
    return read(id)
        .thenCompose(found ->
            found.isPresent() ? mark(id, SUCCEEDED) : CompletableFuture.completedFuture(false));
  }

  private CompletionStage<Boolean> removeDescendants(
      String id, Optional<String> after, boolean existed) {
    return list(after)
        .thenCompose(page -> {
          CompletionStage<Boolean> removed = CompletableFuture.completedFuture(existed);
          for (IssuedToken each : page.tokens()) {
            if (each.creators().contains(id)) {
              removed = removed.thenCompose(_ -> remove(each.grant().id())).thenApply(_ -> true);
            }
          }
          return page.next().isEmpty()
              ? removed
              : removed.thenCompose(any -> removeDescendants(id, page.next(), any));
        });
  }

  private CompletionStage<Boolean> remove(String id) {
    if (!InitialTokens.isInitial(id)) {
      return store.delete(KEY_PREFIX + id).thenApply(result -> forget(id, result.written()));
    }
    return stands(id)
        .thenCompose(
            stands -> stands ? mark(id, REVOKED) : CompletableFuture.completedFuture(false));
  }

  private CompletionStage<Boolean> mark(String id, String marker) {
    return store.put(KEY_PREFIX + id, marker).thenApply(_ -> forget(id, true));
  }

  private boolean forget(String id, boolean existed) {
    recent.invalidate(id);
    return existed;
  }

  /** Lists tokens, ordered by id. */
  public CompletionStage<Page> list(Optional<String> after) {
    return store
        .scan(after, KEY_PREFIX, PAGE_SIZE)
        .thenApply(page ->
            new Page(
                page.entries().stream().flatMap(entry -> parse(entry).stream()).toList(),
                page.next()));
  }

  /** A node serves requests while it is still storing its initial tokens. */
  private CompletionStage<Optional<IssuedToken>> read(String id) {
    Optional<IssuedToken> unstored = initial.unstored().find(id);
    return store
        .get(KEY_PREFIX + id)
        .thenApply(entry -> entry.value().isPresent() ? parse(entry) : unstored);
  }

  /** A record that names another id permits nothing, since that id would not revoke it. */
  static Optional<IssuedToken> parse(StoreEntry entry) {
    return entry
        .value()
        .flatMap(IssuedToken::parse)
        .filter(issued -> entry.key().equals(KEY_PREFIX + issued.grant().id()));
  }

  /** Returns the view of the stored tokens that a member authenticates with. */
  TokenSource source() {
    return new TokenSource() {
      @Override
      public CompletableFuture<Optional<IssuedToken>> verify(Claim claim) {
        return find(claim.id()).thenApply(found -> found.filter(claim::matches));
      }

      @Override
      public CompletableFuture<Optional<IssuedToken>> find(String id) {
        return recent.find(id);
      }

      @Override
      public CompletionStage<Boolean> isLost(Claim claim) {
        return InitialTokens.isInitial(claim.id())
            ? store
                .get(claim.key())
                .handle((entry, failure) -> failure == null && entry.value().isEmpty())
            : CompletableFuture.completedFuture(false);
      }

      @Override
      public boolean wasValid(Claim claim) {
        return recent.last(claim.id()).filter(claim::matches).isPresent();
      }
    };
  }
}
