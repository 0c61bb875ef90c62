package io.kringle.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

  private final String text = Token.generate(new SecureRandom());

  @Test
  void tokenIsVerifiedByHashThatHidesSecret() {
    Token token = Token.parse(text).orElseThrow();
    String changed = text.substring(0, text.length() - 1) + (text.endsWith("A") ? "B" : "A");

    Grant grant = new Grant(token.id(), "app", Set.of(), Grant.ALL, Grant.ALL, Optional.empty());
    IssuedToken issued = new IssuedToken(grant, token.hash(), NOW);

    assertThat(Claim.ofToken(text).orElseThrow().matches(issued)).isTrue();
    assertThat(Claim.ofToken(changed).orElseThrow().matches(issued)).isFalse();
    assertThat(token).hasToString(token.id());
    assertThat(token.hash()).doesNotContain(text.substring(text.length() - 20));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kringle_", "kringle_0123456789abcdef_short", "a b", "kringle_local_"})
  void rejectsMalformedToken(String other) {
    assertThat(Token.parse(other)).isEmpty();
    assertThat(Token.parse(other + text)).isEmpty();
    assertThat(Token.parse(text + " ")).isEmpty();
  }

  private static IssuedToken issued(Optional<Duration> ttl) {
    Grant grant =
        new Grant(
            "1",
            "shop",
            EnumSet.of(Role.READ, Role.WORK),
            List.of("a", "ü"),
            List.of(),
            ttl.map(NOW::plus));
    return new IssuedToken(grant, "hash", NOW);
  }

  @Test
  void issuedTokenRoundTripsThroughBytes() {
    for (Optional<Duration> ttl :
        List.of(Optional.<Duration>empty(), Optional.of(Duration.ofDays(1)))) {
      IssuedToken token = issued(ttl);

      assertThat(IssuedToken.parse(token.toBytes())).contains(token);
    }
  }

  @Test
  void tokenExpiresExactlyAtExpiryTime() {
    IssuedToken token = issued(Optional.of(Duration.ofDays(1)));

    assertThat(token.isExpired(NOW.plus(Duration.ofDays(1)).minusMillis(1))).isFalse();
    assertThat(token.isExpired(NOW.plus(Duration.ofDays(1)))).isTrue();
    assertThat(issued(Optional.empty()).isExpired(Instant.MAX)).isFalse();
  }

  @Test
  void corruptRecordOrUnknownRoleGrantsNothing() {
    String record = new String(issued(Optional.empty()).toBytes(), StandardCharsets.UTF_8);

    assertThat(IssuedToken.parse(new byte[] {1, 2})).isEmpty();
    assertThat(IssuedToken.parse("{}".getBytes(StandardCharsets.UTF_8))).isEmpty();
    assertThat(
            IssuedToken.parse(
                record.replace("\"work\"", "\"dance\"").getBytes(StandardCharsets.UTF_8)))
        .hasValueSatisfying(token -> assertThat(token.grant().roles()).containsExactly(Role.READ));
  }
}
