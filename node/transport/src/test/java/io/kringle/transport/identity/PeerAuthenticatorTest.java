package io.kringle.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.RingKey.Admission;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two sides that shake hands in memory. */
@Tag("long")
class PeerAuthenticatorTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final int WARM_UPS = 100;
  private static final int MEASURED = 100;

  private final RingKey ring = RingKey.create("test", NOW);

  private PeerAuthenticator member(String name) {
    SigningKey key = SigningKey.create();
    Admission admission =
        Admission.of(key.publicHalf(), Optional.empty(), name, Duration.ofDays(1));
    return showing(Credentials.admitted(key, ring.admit(admission, NOW).pem()));
  }

  private static PeerAuthenticator showing(Credentials credentials) {
    return new PeerAuthenticator(Mode.REQUIRE, () -> credentials, InstantSource.fixed(NOW));
  }

  private static MemoryHandshake handshake(
      PeerAuthenticator dialling, PeerAuthenticator accepting, int port) {
    return MemoryHandshake.of(dialling.dialling("localhost", port), accepting.accepting());
  }

  /** An invitation is accepted over blocking sockets. */
  private static MemoryHandshake enrol(PeerAuthenticator invited, PeerAuthenticator inviter) {
    SSLEngine client = invited.tls().createSSLEngine();
    SSLEngine server = inviter.tls().createSSLEngine();
    client.setUseClientMode(true);
    server.setUseClientMode(false);
    return MemoryHandshake.of(client, server);
  }

  @Test
  void bothSidesProveWhichNodeTheyAre() {
    PeerAuthenticator a = member("a");
    PeerAuthenticator b = member("b");
    MemoryHandshake handshake = handshake(a, b, 1);

    assertThat(b.check(handshake.server()))
        .isInstanceOfSatisfying(
            Proven.class, proven -> assertThat(proven.id()).isEqualTo(a.credentials().id()));
    assertThat(a.check(handshake.client()))
        .isInstanceOfSatisfying(
            Proven.class, proven -> assertThat(proven.id()).isEqualTo(b.credentials().id()));
  }

  /** Each node of the ring has a certificate by the ring's key, and may read that of the ring. */
  @Test
  void onlyRingKeyHolderAuthenticatesAsInviter() {
    Invitation invitation = Invitation.to(ring, new Endpoint("localhost", 1));
    PeerAuthenticator invited = showing(Credentials.of(SigningKey.create()));
    MemoryHandshake holder = enrol(invited, showing(ring.credentials()));
    MemoryHandshake node = enrol(invited, member("hostile"));
    PeerAuthenticator thief = showing(Credentials.ofRing(SigningKey.create(), ring.certificate()));

    assertThat(invitation.isFrom(holder.client())).isTrue();
    assertThat(invitation.isFrom(node.client())).isFalse();
    assertThatThrownBy(() -> enrol(invited, thief)).hasCauseInstanceOf(SSLException.class);
  }

  private static long processorNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  @Test
  void fullHandshakeTakesUnder200MillisecondsOfCpuTime() {
    PeerAuthenticator a = member("a");
    PeerAuthenticator b = member("b");
    for (int i = 1; i <= WARM_UPS; i++) {
      handshake(a, b, i);
    }
    long before = processorNanos();
    for (int i = 1; i <= MEASURED; i++) {
      MemoryHandshake handshake = handshake(a, b, WARM_UPS + i);
      a.check(handshake.client());
      b.check(handshake.server());
    }
    double millis = (processorNanos() - before) / 1e6 / MEASURED;
    System.out.printf("a full handshake takes %.1f ms on both sides together%n", millis);
    assertThat(millis).isLessThan(200);
  }

  @Test
  void bareKeyProvesRelocatedIdOnlyInOpenRing() {
    Credentials bare = Credentials.of(SigningKey.create());
    Id moved = EvenIds.at(bare.id().fraction() + 0.5, bare.id());
    for (Mode mode : Mode.values()) {
      PeerAuthenticator node = new PeerAuthenticator(mode, () -> bare, InstantSource.fixed(NOW));
      assertThat(node.provesOwn(bare.id())).isTrue();
      assertThat(node.provesOwn(moved))
          .as("%s", mode)
          .isEqualTo(mode == Mode.OPEN || mode == Mode.PREFER);
      assertThat(node.provesOwn(moved.next())).isFalse();
    }
  }

  @Test
  void certificateProvesItsIdAtAnyPositionAndNoOtherId() {
    PeerAuthenticator node = member("oven");
    Id certified = node.credentials().id();
    Id moved = EvenIds.at(certified.fraction() + 0.5, certified);

    assertThat(node.provesOwn(moved)).isTrue();
    assertThat(node.provesOwn(moved.next())).isFalse();
  }
}
