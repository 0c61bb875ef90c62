package io.kringle.node.tokens;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.auth.Claim;
import io.kringle.auth.InitialTokens;
import io.kringle.auth.TokenService;
import io.kringle.auth.Tokens;
import io.kringle.common.Sha256;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.VirtualRing;
import io.kringle.ring.Id;
import io.kringle.ring.TimeOfDay;
import io.kringle.transport.identity.AccessTokens.Verdict;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member verifies the tokens of clients, and a client verifies proofs through a member. */
final class PeerTokensTest {
  private static final String ID = "0123456789abcdef";
  private static final String TOKEN = "kringle_" + ID + "_" + "a".repeat(43);
  private static final String FORGED = "kringle_" + ID + "_" + "b".repeat(43);
  private static final Claim CLAIM = Claim.ofToken(TOKEN).orElseThrow();
  private static final String HASH =
      Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(Sha256.newDigest().digest(TOKEN.getBytes(UTF_8)));
  private static final Id CALLER = Id.ofKey("caller");

  private final VirtualRing ring = new VirtualRing(2);
  private final Kringle client = ring.addClient();
  private final TimeOfDay time = new TimeOfDay(System::currentTimeMillis, System::nanoTime);

  @BeforeEach
  void issue() {
    ring.put(
        CLAIM.key(),
        "{'id':'%s','name':'app','created':'2026-01-01T00:00:00Z','hash':'%s'}"
            .formatted(ID, HASH)
            .replace('\'', '"'));
  }

  private PeerTokens tokens(Id self, Optional<String> own, int node) {
    return tokens(self, own, InitialTokens.NONE, node);
  }

  private PeerTokens tokens(Id self, Optional<String> own, InitialTokens initial, int node) {
    return new PeerTokens(
        self, () -> own, initial, step -> step.run(ring.stack(node)), (token, why) -> {}, time);
  }

  private Verdict verify(PeerTokens tokens, String presented, Id from) {
    return ring.get(tokens.verify(presented, from, InetAddress.getLoopbackAddress()));
  }

  @Test
  void defersATokenThatSeemsExpiredUntilTheClockIsChecked() {
    ring.put(
        CLAIM.key(),
        "{'id':'%s','name':'app','created':'2026-01-01T00:00:00Z','expires':'%s','hash':'%s'}"
            .formatted(ID, "2026-01-02T00:00:00Z", HASH)
            .replace('\'', '"'));
    PeerTokens member = tokens(ring.id(0), Optional.empty(), 0);

    time.setChecked(false);
    assertThat(verify(member, TOKEN, CALLER)).isInstanceOf(Verdict.Deferred.class);
    time.setChecked(true);
    assertThat(verify(member, TOKEN, CALLER)).isInstanceOf(Verdict.Rejected.class);
  }

  @Test
  void aMemberAcceptsOnlyAnIssuedToken() {
    PeerTokens member = tokens(ring.id(0), Optional.empty(), 0);

    assertThat(verify(member, FORGED, CALLER)).isInstanceOf(Verdict.Rejected.class);
    assertThat(verify(member, CLAIM.proofOf(CALLER.toString()).text(), CALLER))
        .isInstanceOf(Verdict.Rejected.class);
    Grant grant = ((Verdict.Accepted) verify(member, TOKEN, CALLER)).grant();
    assertThat(grant.name()).isEqualTo("app");
    assertThat(member.isValid(grant)).isTrue();
    assertThat(member.isValid(Grant.OPEN)).isFalse();
  }

  @Test
  void anInitialTokenIsAcceptedBeforeItIsStoredButNotOnceItIsRevoked() {
    Tokens.Created created = InitialTokens.generate("client", Set.of(Role.READ), Instant.EPOCH);
    InitialTokens initial = new InitialTokens(List.of(created.issued()));
    PeerTokens early = tokens(ring.id(0), Optional.empty(), initial, 0);
    PeerTokens late = tokens(ring.id(1), Optional.empty(), initial, 1);

    assertThat(verify(early, created.text(), CALLER)).isInstanceOf(Verdict.Accepted.class);
    ring.put(Claim.ofToken(created.text()).orElseThrow().key(), "revoked");
    assertThat(verify(late, created.text(), CALLER)).isInstanceOf(Verdict.Rejected.class);
  }

  @Test
  void aClientShowsItsTokenToMembersAndAProofOfItsIdToClients() {
    PeerTokens caller = tokens(CALLER, Optional.of(TOKEN), 2);
    PeerTokens callee = tokens(ring.id(2), Optional.of(TOKEN), 2);
    String proof = caller.present(false).orElseThrow();

    assertThat(caller.present(true)).contains(TOKEN);
    assertThat(proof).doesNotContain(TOKEN, HASH);
    assertThat(verify(callee, proof, CALLER)).isInstanceOf(Verdict.Accepted.class);
    assertThat(verify(callee, proof, Id.MAX)).isInstanceOf(Verdict.Rejected.class);
    assertThat(verify(callee, TOKEN, CALLER)).isInstanceOf(Verdict.Rejected.class);
  }

  @Test
  void anOutageYieldsNoVerdictAndSoNeverRejectsAToken() {
    ring.crash(1);
    ring.run(30);

    PeerTokens member = tokens(ring.id(0), Optional.empty(), 0);

    assertThat(ring.failure(member.verify(TOKEN, CALLER, InetAddress.getLoopbackAddress())))
        .hasMessageContaining("no leader");
  }

  @Test
  void aClientLearnsATokenWithoutItsHashUntilItIsRevoked() {
    TokenService service = client.feature(TokenService.class);
    assertThat(service.isClient()).isTrue();
    assertThat(ring.node(0).feature(TokenService.class).isClient()).isFalse();

    assertThat(new String(ring.get(service.verify(CLAIM)).orElseThrow(), UTF_8))
        .contains("app")
        .doesNotContain(HASH);
    assertThat(ring.get(service.verify(Claim.ofToken(FORGED).orElseThrow()))).isEmpty();
    ring.delete(CLAIM.key());
    assertThat(ring.get(service.verify(CLAIM))).isEmpty();
  }
}
