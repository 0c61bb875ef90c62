package io.kringle.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.ring.Id;
import io.kringle.transport.identity.RingKey.Admission;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The certificate of a node that moves to another id. */
class MovedCertificateTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Id TARGET = Id.ofKey("target");

  private final Instant now = Instant.now();
  private final RingKey ring = RingKey.create("ring", now);
  private final RingKey otherRing = RingKey.create("other", now);
  private final SigningKey key = SigningKey.create();
  private final Admission moved = admission(TARGET);
  private final String current = ring.admit(admission(Id.ofKey("before")), now).pem();

  private Admission admission(Id id) {
    return new Admission(
        key.publicHalf(), Optional.of(id), "a", DAY, List.of("gpu"), List.of("a.test", "10.0.0.1"));
  }

  @Test
  void reissuingChangesOnlyIdAndRequiresOriginalIssuer() {
    assertThat(ring.moved(current, TARGET, DAY, now)).isEqualTo(moved);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> otherRing.moved(current, TARGET, DAY, now));
  }

  @Test
  void acceptsOnlyReissuedMemberCertificateForOwnKeyAndRing() {
    Credentials own = Credentials.admitted(key, current);
    Admission stranger = Admission.of(SigningKey.create().publicHalf(), Optional.empty(), "b", DAY);

    assertThat(own.reissued(ring.admit(moved, now).pem(), now).id()).isEqualTo(TARGET);
    for (String pem :
        List.of(
            "no certificate",
            otherRing.admit(moved, now).pem(),
            ring.admit(moved, now).pem() + otherRing.certificatePem(),
            ring.admit(moved, now.minus(Duration.ofDays(2))).pem(),
            ring.admitClient(moved, now).pem(),
            ring.admit(stranger, now).pem())) {
      assertThatIllegalArgumentException().isThrownBy(() -> own.reissued(pem, now));
    }
  }
}
