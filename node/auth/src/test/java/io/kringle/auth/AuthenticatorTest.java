package io.kringle.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.auth.Authenticator.Verdict;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthenticatorTest {
  private static final Instant CREATED = Instant.EPOCH;
  private static final Verdict UNKNOWN =
      new Verdict.Rejected("the token is unknown, revoked or expired");

  private final SortedMap<String, byte[]> records = new TreeMap<>();
  private final Tokens tokens = new Tokens(MapStore.over(records));
  private final Authenticator authenticator = new Authenticator(tokens, Optional.empty());

  @TempDir Path data;

  private static <T> T resultOf(CompletionStage<T> completed) {
    return completed.toCompletableFuture().getNow(null);
  }

  private Tokens.Created issue(Optional<Instant> expires) {
    Grant requested =
        new Grant("", "shop", EnumSet.of(Role.READ), List.of("shop/"), List.of("orders"), expires);
    return resultOf(tokens.issue(requested, CREATED));
  }

  private static Verdict present(Authenticator to, String text) {
    return resultOf(to.authenticate(text, InetAddress.getLoopbackAddress()));
  }

  @Test
  void anIssuedTokenIsAcceptedWithItsGrantAndStoredWithoutItsSecret() {
    Tokens.Created created = issue(Optional.of(CREATED.plus(100_000, ChronoUnit.DAYS)));

    Verdict verdict = present(authenticator, created.text());

    assertThat(verdict).isEqualTo(new Verdict.Accepted(created.issued().grant()));
    assertThat(verdict.failure()).isEmpty();
    assertThat(resultOf(tokens.list(Optional.empty())).tokens()).containsExactly(created.issued());
    assertThat(new String(records.get(records.firstKey()), StandardCharsets.UTF_8))
        .doesNotContain(created.text());
  }

  private Tokens.Created issueBy(Tokens.Created creator) {
    Grant grant = creator.issued().grant();
    return resultOf(tokens.issue(grant, CREATED, grant));
  }

  private static String id(Tokens.Created token) {
    return token.issued().grant().id();
  }

  @Test
  void revocationEndsAllDescendantsAndNoOtherToken() {
    Tokens.Created root = issue(Optional.empty());
    Tokens.Created leaked = issueBy(root);
    Tokens.Created sibling = issueBy(root);
    issueBy(issueBy(leaked));

    resultOf(tokens.revoke(id(leaked)));

    assertThat(resultOf(tokens.list(Optional.empty())).tokens())
        .containsExactlyInAnyOrder(root.issued(), sibling.issued());
  }

  @Test
  void keptDescendantsWorkButCannotEscapeALaterRevocation() {
    Tokens.Created old = issue(Optional.empty());
    Tokens.Created successor = issueBy(old);

    resultOf(tokens.revokeAlone(id(old)));
    Tokens.Created later = issueBy(successor);

    assertThat(present(authenticator, old.text())).isEqualTo(UNKNOWN);
    assertThat(present(authenticator, later.text())).isInstanceOf(Verdict.Accepted.class);
    assertThat(resultOf(tokens.revoke(id(old)))).isTrue();
    assertThat(present(authenticator, later.text())).isEqualTo(UNKNOWN);
  }

  @Test
  void descendantCreatesNothingOnceARevocationHasBegun() {
    Tokens.Created leaked = issue(Optional.empty());
    Tokens.Created child = issueBy(leaked);
    records.remove(Tokens.KEY_PREFIX + id(leaked));

    assertThatThrownBy(() -> issueBy(child)).hasMessageContaining("is revoked");
    assertThat(records).containsOnlyKeys(Tokens.KEY_PREFIX + id(child));
  }

  @Test
  void aWrongSecretAnExpiredTokenAndMalformedTextAreRejected() {
    String id = issue(Optional.empty()).issued().grant().id();
    String expired = issue(Optional.of(CREATED.plusSeconds(1))).text();

    assertThat(present(authenticator, Token.generate(id, new SecureRandom()))).isEqualTo(UNKNOWN);
    assertThat(present(authenticator, expired)).isEqualTo(UNKNOWN);
    assertThat(present(authenticator, "secret").failure()).contains("the token is malformed");
  }

  @Test
  void aRevokedTokenIsRejectedAtOnce() {
    Tokens.Created created = issue(Optional.empty());
    Grant grant = created.issued().grant();
    assertThat(resultOf(authenticator.isStillValid(grant))).isTrue();

    assertThat(resultOf(tokens.revoke(grant.id()))).isTrue();

    assertThat(resultOf(authenticator.isStillValid(grant))).isFalse();
    assertThat(present(authenticator, created.text())).isEqualTo(UNKNOWN);
    assertThat(resultOf(tokens.revoke(grant.id()))).isFalse();
  }

  @Test
  void aGrantIsNoLongerValidOnceItsIdHasOtherPermissions() {
    Grant stored = issue(Optional.empty()).issued().grant();
    Grant earlier =
        new Grant(
            stored.id(),
            stored.name(),
            EnumSet.allOf(Role.class),
            stored.keys(),
            stored.topics(),
            stored.expires());

    assertThat(resultOf(authenticator.isStillValid(earlier))).isFalse();
  }

  @Test
  void aThrottledAddressCanUseOnlyTokensThatWereAcceptedBefore() {
    String used = issue(Optional.empty()).text();
    String unused = issue(Optional.empty()).text();
    present(authenticator, used);

    for (int i = 0; i < AuthFailureLimiter.MAX_FAILURES; i++) {
      assertThat(present(authenticator, "guess")).isInstanceOf(Verdict.Rejected.class);
    }

    assertThat(present(authenticator, unused).failure())
        .contains("too many invalid tokens from this address");
    assertThat(present(authenticator, used)).isInstanceOf(Verdict.Accepted.class);
  }

  @Test
  void repeatingOneWrongTokenDoesNotLockOutANewOne() {
    String wrong = InitialTokens.generate("gone", EnumSet.of(Role.READ), Instant.EPOCH).text();

    for (int i = 0; i <= AuthFailureLimiter.MAX_FAILURES; i++) {
      assertThat(present(authenticator, wrong)).isInstanceOf(Verdict.Rejected.class);
    }

    assertThat(present(authenticator, issue(Optional.empty()).text()))
        .isInstanceOf(Verdict.Accepted.class);
  }

  @Test
  void theLocalTokenSurvivesARestartAndIsValidOnlyAtItsNode() throws IOException {
    LocalToken.in(data);
    String text = Files.readString(data.resolve("admin-token")).strip();

    IssuedToken afterRestart = LocalToken.in(data);

    assertThat(present(new Authenticator(tokens, Optional.of(afterRestart)), text))
        .isEqualTo(new Verdict.Accepted(afterRestart.grant()));
    assertThat(afterRestart.grant().ringDenial(Role.ADMIN)).isEmpty();
    assertThat(present(authenticator, text)).isEqualTo(UNKNOWN);
  }

  @Test
  void aLocalTokenFileWithOtherContentIsReported() throws IOException {
    Files.writeString(data.resolve("admin-token"), issue(Optional.empty()).text());

    assertThatIOException()
        .isThrownBy(() -> LocalToken.in(data))
        .withMessageContaining("contains no valid token");
  }

  @Test
  void theIdIsFoundInATokenAndItsSecretIsRedacted() {
    Tokens.Created created = issue(Optional.empty());
    String id = created.issued().grant().id();

    assertThat(Tokens.idOf(created.text())).contains(id);
    assertThat(Tokens.idOf(id)).contains(id);
    assertThat(Tokens.idOf("not a token")).isEmpty();
    assertThat(Tokens.redact("/" + created.text())).isEqualTo("/kringle_" + id + "_***");
  }
}
