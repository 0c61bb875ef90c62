package io.kringle.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.ring.Id;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import io.kringle.transport.identity.RingKey.Admission;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** The signature says nothing: R is the neutral point, and S is zero. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0000000000000000000000000000000000000000000000000000000000000000",
        "0000000000000000000000000000000000000000000000000000000000000080",
        "0100000000000000000000000000000000000000000000000000000000000000",
        "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
        "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
        "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
        "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
        "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"
      })
  void rejectsWeakKeyWithForgeableSignatures(String shared) {
    PublicKey anybodys = SigningKey.publicKey(shared);
    byte[] signature = HexFormat.of().parseHex("01" + "00".repeat(63));

    assertThat(
            IntStream.range(0, 256)
                .mapToObj(message -> new byte[] {(byte) message})
                .anyMatch(message -> SigningKey.isSigned(anybodys, message, signature)))
        .isTrue();
    assertThat(reason(new ProofOfWork(0).check(anybodys, 1)))
        .contains("anyone can forge its signatures");
    assertThat(SigningKey.isStrong(key.publicHalf())).isTrue();
  }
}
