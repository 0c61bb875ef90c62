package io.kringle.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.auth.Authenticator.Verdict;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets in while the arc that stores the tokens is unavailable or lost. */
final class RecoveryAccessTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final KringleStore OUTAGE =
      MapStore.failing(new KringleException(KringleException.Kind.UNAVAILABLE, "no majority"));

  private final Tokens.Created admin = InitialTokens.generate("admin", EnumSet.of(Role.ADMIN), NOW);
  private final Tokens.Created client =
      InitialTokens.generate("client", EnumSet.of(Role.READ), NOW);
  private final InitialTokens initial = new InitialTokens(List.of(admin.issued(), client.issued()));
  private final SortedMap<String, byte[]> records = new TreeMap<>();
  private final KringleStore ring = MapStore.over(records);
  private final KeyPair ringKey = newKey();
  private final List<PublicKey> trusted = new ArrayList<>(List.of(ringKey.getPublic()));

  @TempDir Path data;

  private static KeyPair newKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException missing) {
      throw new AssertionError(missing);
    }
  }

  private static String signed(KeyPair key, Instant at) {
    return RingKeyToken.sign(
        statement -> {
          try {
            Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
            signature.initSign(key.getPrivate());
            signature.update(statement);
            return signature.sign();
          } catch (GeneralSecurityException missing) {
            throw new AssertionError(missing);
          }
        },
        at);
  }

  private Authenticator start(KringleStore store) {
    Tokens tokens = Tokens.in(Optional.of(data), store);
    return new Authenticator(
        tokens::source, Optional.empty(), () -> trusted, InstantSource.fixed(NOW));
  }

  /** Starts a node that has stored the initial tokens, and has looked at none since. */
  private Authenticator startFounder() throws IOException {
    Path file = Files.writeString(data.resolve(InitialTokens.FILE), initial.text());
    Authenticator node = start(ring);
    initial.storeIn(ring).toCompletableFuture().join();
    Files.delete(file);
    return node;
  }

  private static CompletableFuture<Verdict> present(Authenticator node, String token) {
    return node.authenticate(token, InetAddress.getLoopbackAddress()).toCompletableFuture();
  }

  private void revoke(Tokens.Created token) {
    new Tokens(ring).revoke(token.issued().grant().id()).toCompletableFuture().join();
  }

  @Test
  void memberThatMissedARevocationAcceptsTheTokenNeitherInAnOutageNorAfterALostRange()
      throws IOException {
    Authenticator founder = startFounder();
    List.of(admin, client).forEach(this::revoke);
    records.clear();

    for (Tokens.Created token : List.of(admin, client)) {
      assertThat(present(start(OUTAGE), token.text())).isCompletedExceptionally();
      assertThat(present(founder, token.text()).join())
          .isEqualTo(new Verdict.Rejected(Verdict.LOST));
    }
    assertThat(records).isEmpty();
  }

  @Test
  void revokedTokenIsNotCalledLost() throws IOException {
    Authenticator founder = startFounder();
    revoke(admin);

    assertThat(present(founder, admin.text()).join().failure().orElseThrow()).contains("revoked");
  }

  @Test
  void ringKeyAdmitsWithoutTheRingForAsLongAsItIsTrusted() {
    Authenticator node = start(OUTAGE);
    String token = signed(ringKey, NOW.minus(RingKeyToken.VALIDITY));

    Grant grant = ((Verdict.Accepted) present(node, token).join()).grant();
    assertThat(grant.roles()).containsExactly(Role.ADMIN);
    assertThat(node.isStillValid(grant)).isCompletedWithValue(true);
    assertThat(Tokens.redact(token)).isEqualTo("kringle_ring-key_***");

    trusted.set(0, newKey().getPublic());
    assertThat(node.isStillValid(grant)).isCompletedWithValue(false);
    assertThat(present(node, token).join()).isInstanceOf(Verdict.Rejected.class);
  }

  @Test
  void signatureThatIsForeignOldEarlyOrRedatedIsRejectedAndThrottled() {
    Authenticator node = start(OUTAGE);
    Instant old = NOW.minus(RingKeyToken.VALIDITY).minusSeconds(1);
    List<String> invalid =
        List.of(
            signed(newKey(), NOW),
            signed(ringKey, old),
            signed(ringKey, NOW.plus(RingKeyToken.VALIDITY).plusSeconds(1)),
            signed(ringKey, old).replace("_" + old.getEpochSecond(), "_" + NOW.getEpochSecond()),
            RingKeyToken.sign(statement -> new byte[64], NOW));

    for (int round = 0; round < 2; round++) {
      invalid.forEach(
          token -> assertThat(present(node, token).join()).isInstanceOf(Verdict.Rejected.class));
    }
    assertThat(present(node, invalid.get(0)).join()).isInstanceOf(Verdict.Throttled.class);
  }
}
