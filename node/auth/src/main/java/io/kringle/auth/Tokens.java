package io.kringle.auth;

import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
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

/**
 * Creates, lists and revokes the access tokens of a ring. Each token is a record under a reserved
 * key, so it is replicated and expires like any other record. Thread-safe.
 */
public final class Tokens {
  static final String KEY_PREFIX = Names.TOKENS;
  private static final int PAGE_SIZE = 100;

  /** Replaces the record of a revoked {@linkplain InitialTokens initial token}. */
  private static final String REVOKED = "revoked";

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

  /**
   * Creates a token.
   *
   * @param requested the name, roles, prefixes and expiry; the id is ignored
   * @param now the time of creation, before the expiry
   */
  public CompletionStage<Created> issue(Grant requested, Instant now) {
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
    IssuedToken issued = new IssuedToken(grant, token.hash(), now);
    // Rounded up: the shortest time to live of a record is a millisecond.
    Optional<Duration> ttl =
        grant.expires().map(end -> Duration.ofMillis(Duration.between(now, end).toMillis() + 1));
    return store
        .put(KEY_PREFIX + token.id(), issued.toBytes(), WriteCondition.NONE, ttl)
        .thenApply(written -> new Created(text, issued));
  }

  /**
   * Revokes a token. This node rejects it immediately, other nodes within {@link TokenCache#TTL}.
   *
   * @return whether the token existed
   */
  public CompletionStage<Boolean> revoke(String id) {
    CompletionStage<Boolean> existed =
        InitialTokens.isInitial(id)
            ? markRevoked(id)
            : store.delete(KEY_PREFIX + id).thenApply(WriteResult::written);
    return existed.thenApply(result -> {
      recent.invalidate(id);
      return result;
    });
  }

  private CompletionStage<Boolean> markRevoked(String id) {
    return read(id)
        .thenCompose(found ->
            found.isPresent()
                ? store.put(KEY_PREFIX + id, REVOKED).thenApply(written -> true)
                : CompletableFuture.completedFuture(false));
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
