package io.kringle.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.ring.Id;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import io.kringle.transport.identity.RingKey.Admission;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ProofOfWorkTest {
  private static final ProofOfWork ASKED = new ProofOfWork(10);

  private final SigningKey key = SigningKey.create();

  private static long search(SigningKey key, int bits) throws InterruptedException {
    return new ProofOfWork(bits).search(key, tried -> {});
  }

  private static CertificateVerdict check(Credentials shown) {
    Credentials own = Credentials.withProofOfWork(SigningKey.create(), 1, ASKED);
    return own.check(shown.chain(), new Revocations(), Instant.now());
  }

  private static String reason(CertificateVerdict verdict) {
    return ((Unproven) verdict).reason();
  }

  @Test
  void certificateProvesIdDerivedFromProofOfWork() throws InterruptedException {
    Credentials worked = Credentials.withProofOfWork(key, search(key, 10), ASKED);

    assertThat(check(worked))
        .isInstanceOfSatisfying(
            Proven.class, proven -> assertThat(proven.id()).isEqualTo(worked.id()));
  }

  @Test
  void errorStatesActualAndRequiredWork() throws InterruptedException {
    long nonce = search(key, 3);
    while (ASKED.isValid(key, nonce)) {
      nonce++;
    }

    assertThat(reason(check(Credentials.withProofOfWork(key, nonce, new ProofOfWork(3)))))
        .matches(
            "node .{40} has an id with \\d bits of proof of work, but this ring requires 10 .*");
  }

  /** A hash of each nonce in turn: half of the ids have no work, a quarter one bit, and so on. */
  @Test
  void eachBitDoublesTheWork() {
    long done =
        IntStream.rangeClosed(1, 1 << 14)
            .filter(nonce -> new ProofOfWork(4).isValid(key, nonce))
            .count();

    assertThat(done).isBetween(800L, 1250L);
  }

  @Test
  void noncesGiveDistinctIdsAndSearchFindsFirstValidNonce() throws InterruptedException {
    Set<Id> ids = new HashSet<>();
    for (long nonce = 1; nonce <= 1000; nonce++) {
      ids.add(ProofOfWork.id(key, nonce));
    }
    long found = search(key, 8);

    assertThat(ids).hasSize(1000);
    assertThat(found).isEqualTo(search(key, 8));
    assertThat(IntStream.range(1, (int) found)).noneMatch(n -> new ProofOfWork(8).isValid(key, n));
  }

  @Test
  void aSearchEndsWhenItsThreadIsInterrupted() {
    assertThatThrownBy(
            () -> new ProofOfWork(64).search(key, tried -> Thread.currentThread().interrupt()))
        .isInstanceOf(InterruptedException.class);
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  @Test
  void rejectsRingCertificateInPlaceOfProofOfWork() {
    RingKey ring = RingKey.create("test", Instant.now());
    Admission admission =
        Admission.of(key.publicHalf(), Optional.empty(), "oven-1", Duration.ofDays(1));
    String admitted = ring.admit(admission, Instant.now()).pem();

    assertThat(reason(check(Credentials.admitted(key, admitted))))
        .isEqualTo(
            "the certificate of 'oven-1' is not valid in a public ring"
                + " (kringle.security.mode = public)");
  }

  /** Both would have the id of the key with the same x. */
  @Test
  void rejectsAMirroredPointAndAPointBesideTheCurve() throws GeneralSecurityException {
    ECPoint own = ((ECPublicKey) key.publicHalf()).getW();
    BigInteger prime = ((ECFieldFp) P256.PARAMETERS.getCurve().getField()).getP();
    BigInteger y = own.getAffineY();

    for (BigInteger other : List.of(prime.subtract(y), y.add(BigInteger.TWO))) {
      var point = new ECPublicKeySpec(new ECPoint(own.getAffineX(), other), P256.PARAMETERS);
      PublicKey invalid = KeyFactory.getInstance("EC").generatePublic(point);

      assertThat(reason(new ProofOfWork(0).check(invalid, 1))).contains("no valid P-256 key");
    }
    assertThat(SigningKey.isValid(key.publicHalf())).isTrue();
  }
}
