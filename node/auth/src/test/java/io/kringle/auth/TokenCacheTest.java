package io.kringle.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.access.Grant;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How long a node goes by what the ring has said of a token. */
class TokenCacheTest {
  private static final Optional<IssuedToken> GOOD =
      Optional.of(new IssuedToken(Grant.OPEN, "hash", Instant.EPOCH));

  private final List<CompletableFuture<Optional<IssuedToken>>> lookup = new ArrayList<>();
  private long now = -5;

  private final TokenCache tokens =
      new TokenCache(
          id -> {
            CompletableFuture<Optional<IssuedToken>> answer = new CompletableFuture<>();
            lookup.add(answer);
            return answer;
          },
          () -> now);

  private void pass(Duration time) {
    now += time.toNanos();
  }

  private void ask() {
    var _ = tokens.find("1");
  }

  @Test
  void concurrentCallersShareOneLookup() {
    var first = tokens.find("1");
    var second = tokens.find("1");
    lookup.get(0).complete(GOOD);

    assertThat(lookup).hasSize(1);
    assertThat(first.join()).isEqualTo(GOOD);
    assertThat(second.join()).isEqualTo(GOOD);
  }

  /** The ring may have read the record at any time since, so a slow answer is good for less. */
  @Test
  void cacheEntryAgesFromStartOfLookup() {
    ask();
    pass(TokenCache.TTL.minusNanos(1));
    lookup.get(0).complete(GOOD);
    assertThat(tokens.find("1").join()).isEqualTo(GOOD);
    pass(Duration.ofNanos(1));
    ask();

    assertThat(lookup).hasSize(2);
    assertThat(tokens.last("1")).as("while the ring is asked again").isEqualTo(GOOD);
    lookup.get(1).complete(Optional.empty());
    assertThat(tokens.last("1")).isEmpty();
  }

  @Test
  void failedLookupIsNotCached() {
    lookup.clear();
    var failed = tokens.find("1");
    lookup.get(0).completeExceptionally(new IllegalStateException("no majority"));
    assertThat(failed).isCompletedExceptionally();

    var next = tokens.find("1");
    lookup.get(1).complete(GOOD);
    assertThat(next.join()).isEqualTo(GOOD);
  }

  @Test
  void aTokenThatThisNodeRevokesIsForgottenAtOnce() {
    ask();
    lookup.get(0).complete(GOOD);
    tokens.invalidate("1");

    assertThat(tokens.last("1")).isEmpty();
    assertThat(tokens.find("1")).isNotDone();
  }
}
