package io.kringle.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.io.Pem;
import io.kringle.ring.Id;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.RingKey.Admitted;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTest {
  private static final String NOT_ON_CURVE =
      "0000000000000000000000000000000000000000000000000000000000000001";
  private static final Instant NOW = Instant.parse("2050-01-02T03:04:05Z");

  private final RingKey ring = RingKey.create("bakery", NOW);
  private final SigningKey node = SigningKey.create();

  private Admitted admit(Optional<Id> kept) {
    return ring.admit(
        new Admission(
            node.publicHalf(),
            kept,
            "oven-1",
            Duration.ofDays(90),
            List.of("zone=a"),
            List.of("localhost", "127.0.0.1", "::1")),
        NOW);
  }

  private static CertificateVerdict check(Credentials shown, Credentials by, Instant now) {
    return by.issuers().check(shown.chain(), new Revocations(), now);
  }

  @Test
  void admissionAssignsRandomIdOrKeepsRequestedId() {
    assertThat(admit(Optional.empty()).id()).isNotEqualTo(admit(Optional.empty()).id());
    assertThat(admit(Optional.of(Id.MAX)).id()).isEqualTo(Id.MAX);
  }

  @Test
  void membersOfARingProveTheirIdsToEachOther() {
    Admitted admitted = admit(Optional.empty());
    Credentials credentials = Credentials.admitted(node, admitted.pem());

    assertThat(credentials.id()).isEqualTo(admitted.id());
    assertThat(check(credentials, credentials, NOW))
        .isEqualTo(
            new Proven(
                admitted.id(),
                "oven-1",
                node.publicText(),
                Optional.of(ring.certificate()),
                NOW.plus(Duration.ofDays(90))));
  }

  @Test
  void aCertificateNamesTheHostsOfItsNode() throws CertificateParsingException {
    X509Certificate certificate = Pem.certificates(admit(Optional.empty()).pem()).get(0);

    assertThat(certificate.getSubjectAlternativeNames())
        .contains(List.of(2, "localhost"), List.of(7, "127.0.0.1"), List.of(7, "0:0:0:0:0:0:0:1"));
  }

  /** {@code openssl verify -x509_strict} rejects a chain without them. */
  @Test
  void theAuthorityKeyIdentifierOfANodeIsTheSubjectKeyIdentifierOfItsRing() {
    List<X509Certificate> chain = Pem.certificates(admit(Optional.empty()).pem());
    byte[] ringId = Certificates.idOf(chain.get(1).getPublicKey()).toBytes();

    assertThat(chain.get(1).getExtensionValue("2.5.29.14")).endsWith(ringId);
    assertThat(chain.get(0).getExtensionValue("2.5.29.35")).endsWith(ringId);
    assertThat(chain.get(0).getExtensionValue("2.5.29.14")).endsWith(node.id().toBytes());
  }

  @Test
  void onlyP256KeysAreAdmitted() throws IOException {
    PublicKey rsa = Pem.certificates(resource("node-2.pem")).get(0).getPublicKey();

    assertThatThrownBy(() -> Admission.of(rsa, Optional.empty(), "node", Duration.ofDays(1)))
        .hasMessageContaining("must be a valid P-256 key");
  }

  /** Chromium accepts neither keys nor signatures of the type Ed25519. */
  @Test
  void theWholeChainHasAlgorithmsThatBrowsersAccept() {
    assertThat(Pem.certificates(admit(Optional.empty()).pem()))
        .hasSize(2)
        .allMatch(certificate -> P256.isCurveOf(certificate.getPublicKey()))
        .allMatch(certificate -> certificate.getSigAlgName().equals("SHA256withECDSA"));
  }

  @Test
  void aRevocationCoversAllCertificatesOfItsSignerAndOfOlderRingKeys() {
    RingKey newer = RingKey.create("bakery", NOW.plusSeconds(1));
    Admission again =
        Admission.of(node.publicHalf(), Optional.empty(), "other", Duration.ofDays(1));
    List<Credentials> certificates =
        Stream.of(admit(Optional.empty()), ring.admit(again, NOW), newer.admit(again, NOW))
            .map(admitted -> Credentials.admitted(node, admitted.pem()))
            .toList();
    Issuers both = certificates.get(0).trusting(newer.certificatePem()).issuers();
    Function<RingKey, List<Boolean>> validAfterRevocationBy =
        signer -> {
          Revocations revocations = new Revocations();
          revocations.add(List.of(signer.revoke(node.publicHalf(), NOW)), both);
          return certificates.stream()
              .map(shown -> both.check(shown.chain(), revocations, NOW) instanceof Proven)
              .toList();
        };

    assertThat(validAfterRevocationBy.apply(ring)).containsExactly(false, false, true);
    assertThat(validAfterRevocationBy.apply(newer)).containsExactly(false, false, false);
  }

  @Test
  void keysRoundTripThroughPemAndText() {
    SigningKey read = SigningKey.ofPem(node.toPem());

    assertThat(read.id()).isEqualTo(node.id());
    assertThat(SigningKey.publicKey(node.publicText())).isEqualTo(node.publicHalf());
    assertThat(node.toString()).isEqualTo(node.publicText());
    assertThat(RingKey.ofPem(ring.toPem()).certificatePem()).isEqualTo(ring.certificatePem());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "short", "not base64!", "AAAA", NOT_ON_CURVE})
  void rejectsMalformedPublicKey(String text) {
    assertThatThrownBy(() -> SigningKey.publicKey(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void rejectsPemWithMismatchedPublicKey() {
    String mixed =
        node.toPem().substring(0, node.toPem().indexOf("-----BEGIN PUBLIC"))
            + SigningKey.create().toPem();

    assertThatThrownBy(() -> SigningKey.ofPem(mixed)).hasMessageContaining("another private key");
  }

  @Test
  void theCertificateOfAnotherNodeIsRefused() {
    assertThatThrownBy(
            () -> Credentials.admitted(SigningKey.create(), admit(Optional.empty()).pem()))
        .hasMessage("its certificate belongs to another key");
  }

  @Test
  void rejectsCredentialsWithoutRingCertificate() {
    String pem = admit(Optional.empty()).pem();
    String first = pem.substring(0, pem.indexOf("-----BEGIN", 1));

    assertThatThrownBy(() -> Credentials.admitted(node, first))
        .hasMessage("the credentials lack the certificate of the ring key that issued them");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "two words", "a\nb", "ü"})
  void rejectsInvalidRingName(String name) {
    assertThatThrownBy(() -> RingKey.create(name, NOW))
        .hasMessageContaining("the name must have 1 to 64");
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(CredentialsTest.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  /** They were made by OpenSSL, with keys on an elliptic curve and of RSA. */
  @Test
  void externalCertificateDerivesNodeIdFromHostName() throws IOException {
    String authority = resource("authority.pem");
    Credentials first =
        Credentials.issued(resource("node-1.pem"), resource("node-1.pem"), authority);
    Credentials second =
        Credentials.issued(resource("node-2.pem"), resource("node-2.pem"), authority);

    assertThat(first.id()).isEqualTo(Id.ofHex("b698b003bcb8691ce7c219e86adba7e89d667881"));
    assertThat(check(second, first, Instant.parse("2030-01-01T00:00:00Z")))
        .isInstanceOfSatisfying(
            Proven.class, proven -> assertThat(proven.id()).isEqualTo(second.id()));
    assertThat(check(Credentials.admitted(node, admit(Optional.empty()).pem()), first, NOW))
        .isInstanceOfSatisfying(
            Unproven.class, unproven -> assertThat(unproven.reason()).contains("another ring"));
    assertThatThrownBy(
            () -> Credentials.issued(resource("node-2.pem"), resource("node-1.pem"), authority))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void revocationRoundTripsAndRequiresRingKeySignature() {
    Admitted admitted = admit(Optional.empty());
    Issuers issuers = Credentials.admitted(node, admitted.pem()).issuers();
    Revocation revocation = ring.revoke(node.publicHalf(), NOW);
    Revocation changed =
        new Revocation(SigningKey.create().publicText(), NOW, revocation.signature());

    assertThat(Revocation.parse(revocation.toString())).isEqualTo(revocation);
    assertThat(revocation.signer(issuers)).contains(ring.certificate());
    assertThat(changed.signer(issuers)).isEmpty();
    String noTime = revocation.toString().replace(NOW.toString(), "2050-99-99T99:99:99Z");
    assertThat(Revocation.findAll(noTime + revocation)).containsExactly(revocation);
    assertThatThrownBy(() -> Revocation.parse(noTime)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Revocation.parse("revoked everything"))
        .hasMessageContaining("not a revocation");
  }

  @Test
  void aClientsKeyProvesOnlyAnIdThatNoMemberDerivesFromIt() {
    Credentials client = Credentials.ofClient(node, ring.certificatePem());

    assertThat(client.id()).isNotEqualTo(node.id());
    assertThat(check(client, client, NOW)).isEqualTo(new CertificateVerdict.ClientKey(client.id()));
  }

  @Test
  void aMalformedIdInACertificateAdmitsNobody() {
    assertThat(Certificates.admittedId(withUris("kringle:node:client"))).isEmpty();
  }

  private X509Certificate withUris(String... uris) {
    return Certificates.sign(
        new Certificates.Content(
            "ca", "app", node.publicHalf(), NOW, NOW, false, List.of(uris), List.of("app.example")),
        node);
  }
}
