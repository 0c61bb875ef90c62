package io.kringle.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.auth.Authenticator.Verdict;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ClientAuthenticatorTest {
  private static final InetAddress FROM = InetAddress.getLoopbackAddress();
  private static final String NODE = "a".repeat(40);
  private static final String OTHER_NODE = "b".repeat(40);

  private final Map<String, byte[]> records = new HashMap<>();
  private boolean isDown;
  private long now;
  private final ClientAuthenticator clients =
      new ClientAuthenticator(this::lookUp, () -> now, InstantSource.system());

  private CompletionStage<Optional<byte[]>> lookUp(Claim claim) {
    return isDown
        ? CompletableFuture.failedFuture(new IllegalStateException("no majority"))
        : CompletableFuture.completedFuture(
            Optional.ofNullable(records.get(claim.key())).flatMap(claim::disclose));
  }

  private static String unknown() {
    return Token.generate(new SecureRandom());
  }

  private String issue(Optional<Instant> expires) {
    String text = unknown();
    Token token = Token.parse(text).orElseThrow();
    Grant grant = new Grant(token.id(), "app", Set.of(Role.READ), Grant.ALL, Grant.ALL, expires);
    records.put(
        Tokens.KEY_PREFIX + token.id(),
        new IssuedToken(grant, token.hash(), Instant.EPOCH).toBytes());
    return text;
  }

  private CompletableFuture<Verdict> present(String token) {
    return clients.authenticateToken(token, FROM).toCompletableFuture();
  }

  private Grant accept(String token) {
    return ((Verdict.Accepted) present(token).join()).grant();
  }

  private void recheckLater() {
    now += TokenCache.TTL.toNanos();
    clients.recheck();
  }

  @Test
  void anOutageKeepsTokensInUseAndRejectsNoOther() {
    String token = issue(Optional.empty());
    Grant grant = accept(token);

    isDown = true;
    recheckLater();

    assertThat(clients.isValid(grant)).isTrue();
    assertThat(accept(token)).isEqualTo(grant);
    assertThat(present(issue(Optional.empty()))).isCompletedExceptionally();
    assertThat(present(Token.generate(grant.id(), new SecureRandom()))).isCompletedExceptionally();
  }

  @Test
  void aTokenThatIsNoLongerCheckedIsNotAcceptedDuringAnOutage() {
    String token = issue(Optional.empty());
    accept(token);

    now += ClientAuthenticator.KEPT.toNanos();
    isDown = true;
    recheckLater();

    assertThat(present(token)).isCompletedExceptionally();
  }

  @Test
  void anExpiredTokenIsRejectedWhileItsRecordExists() {
    assertThat(present(issue(Optional.of(Instant.EPOCH))).join())
        .isInstanceOf(Verdict.Rejected.class);
  }

  @Test
  void allProcessesBehindOneAddressLearnOfARevocationAndBlockNoOther() {
    String token = issue(Optional.empty());
    Grant grant = accept(token);

    records.clear();
    recheckLater();

    assertThat(clients.isValid(grant)).isFalse();
    for (int process = 0; process < 3 * AuthFailureLimiter.MAX_FAILURES; process++) {
      assertThat(present(token).join().failure())
          .contains("the token " + grant.id() + " was revoked");
    }
    assertThat(present(issue(Optional.empty())).join()).isInstanceOf(Verdict.Accepted.class);
  }

  @Test
  void guessesThrottleAnAddressExceptForTokensInUse() {
    String token = issue(Optional.empty());
    Grant grant = accept(token);

    for (int guess = 0; guess < AuthFailureLimiter.MAX_FAILURES; guess++) {
      assertThat(present(unknown()).join()).isInstanceOf(Verdict.Rejected.class);
    }

    assertThat(present(unknown()).join()).isInstanceOf(Verdict.Throttled.class);
    assertThat(accept(token)).isEqualTo(grant);
  }

  @Test
  void aProofAdmitsOnlyItsHolderAndOnlyToAClient() {
    Claim claim = Claim.ofToken(issue(Optional.empty())).orElseThrow();
    String proof = claim.proofOf(NODE).text();

    assertThat(prove(proof, NODE)).isInstanceOf(Verdict.Accepted.class);
    assertThat(prove(proof, OTHER_NODE)).isInstanceOf(Verdict.Rejected.class);
    assertThat(prove(proof.replace(NODE, OTHER_NODE), OTHER_NODE))
        .isInstanceOf(Verdict.Rejected.class);
    assertThat(present(proof).join()).isInstanceOf(Verdict.Rejected.class);
    assertThat(present(claim.text()).join()).isInstanceOf(Verdict.Rejected.class);
  }

  private Verdict prove(String proof, String node) {
    return clients.authenticateProof(proof, node, FROM).toCompletableFuture().join();
  }

  @Test
  void theResponseToAProofLacksTheHash() {
    String text = issue(Optional.empty());
    Claim proof = Claim.ofToken(text).orElseThrow().proofOf(NODE);

    assertThat(proof.disclose(records.get(proof.key())).orElseThrow())
        .asString(UTF_8)
        .doesNotContain(Token.parse(text).orElseThrow().hash());
  }
}
