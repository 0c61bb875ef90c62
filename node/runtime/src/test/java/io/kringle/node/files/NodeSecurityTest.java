package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Health;
import io.kringle.common.io.AtomicFile;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.HealthReport;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.ProofOfWork;
import io.kringle.transport.identity.Revocation;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.RingKey.Admitted;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The identity of a node, as its settings and the files of its data directory say. */
class NodeSecurityTest {
  private static final Duration QUARTER = Duration.ofDays(90);

  private final RingKey ring = RingKey.create("test", Instant.now());

  @TempDir Path temporary;

  private NodeSecurity security(String... settings) {
    Map<String, String> all = new HashMap<>(Map.of("data", data().toString()));
    for (int i = 0; i < settings.length; i += 2) {
      all.put(settings[i], settings[i + 1]);
    }
    return new NodeSecurity(NodeConfig.load(Optional.empty(), all), InstantSource.system());
  }

  private Path data() {
    return temporary.resolve("data");
  }

  private Admitted admit(Optional<Id> kept, Duration validity) throws IOException {
    return admit(kept, validity, Instant.now());
  }

  private Admitted admit(Optional<Id> kept, Duration validity, Instant at) throws IOException {
    SigningKey key = NodeKeyFile.readOrCreate(data());
    Admitted admitted =
        ring.admit(
            Admission.of(SigningKey.publicKey(key.publicText()), kept, "node", validity), at);
    Files.writeString(CredentialFiles.admission(data()), admitted.pem());
    return admitted;
  }

  private DataDirectory open() {
    return DataDirectory.open(data(), Optional.empty(), new SplittableRandom(1));
  }

  @Test
  void loopbackNodeDefaultsToOpenMode() {
    assertThat(security().identification().mode()).isEqualTo(Mode.OPEN);
  }

  @Test
  void externallyReachableNodeRequiresSecuritySettings() {
    assertThatThrownBy(() -> security("listen", "0.0.0.0:7400", "advertise", "10.0.0.1:7400"))
        .hasMessageContaining(
            "kringle ring-key admit --node " + NodeKeyFile.readOrCreate(data()).publicText())
        .hasMessageContaining("--insecure");
    assertThatThrownBy(() -> security("advertise", "10.0.0.1:7400"))
        .hasMessageContaining("other machines can reach 10.0.0.1:7400");
    assertThatThrownBy(() ->
            security(
                "listen", "0.0.0.0:7400",
                "advertise", "10.0.0.1:7400",
                "security.mode", "require"))
        .hasMessageContaining("this node has no certificate");
    assertThat(
            security(
                    "listen", "0.0.0.0:7400",
                    "advertise", "10.0.0.1:7400",
                    "security.mode", "open")
                .identification()
                .mode())
        .isEqualTo(Mode.OPEN);
  }

  @Test
  void nodeWithCertificateRequiresCertificatesFromPeers() throws IOException {
    Admitted admitted = admit(Optional.empty(), QUARTER);

    assertThat(security().identification().mode()).isEqualTo(Mode.REQUIRE);
    assertThat(security().identification().credentials().id()).isEqualTo(admitted.id());
  }

  @Test
  void newNodeTakesIdFromItsCertificate() throws IOException {
    Admitted admitted = admit(Optional.empty(), QUARTER);
    try (DataDirectory directory = open()) {
      security().settleId(directory);

      assertThat(directory.identity().id()).isEqualTo(admitted.id());
    }
  }

  @Test
  void refusesToStartIfCertificateIdDiffersFromStoredId() throws IOException {
    try (DataDirectory directory = open()) {
      directory.joinedRing(Id.MAX);
      Id before = directory.identity().id();
      admit(Optional.empty(), QUARTER);
      assertThatThrownBy(() -> security().settleId(directory))
          .hasMessageContaining("--keep-id " + before);

      admit(Optional.of(before), QUARTER);
      security().settleId(directory);
      assertThat(directory.identity().id()).isEqualTo(before);
    }
  }

  @Test
  void aMovedNodeKeepsItsIdAndRecordsWithItsOriginalOrARenewedCertificate() throws IOException {
    Id original = admit(Optional.empty(), QUARTER).id();
    Id moved = EvenIds.at(original.fraction() + 0.25, original);
    try (DataDirectory directory = open()) {
      security().settleId(directory);
      directory.joinedRing(Id.MAX);
      directory.move(moved, new SplittableRandom(2));
      Files.createDirectory(directory.records());
    }

    try (DataDirectory directory = open()) {
      NodeSecurity security = security();
      security.settleId(directory);
      assertThat(directory.identity().id()).isEqualTo(moved);
      assertThat(directory.records()).exists();

      Admitted renewed = admit(Optional.of(moved), QUARTER.multipliedBy(2));
      touch();
      security.refresh();
      assertThat(security.certificateExpiry())
          .get()
          .isEqualTo(renewed.until().truncatedTo(ChronoUnit.SECONDS));
    }
  }

  @Test
  void requireModeRejectsChosenIdWithoutCertificate() {
    try (DataDirectory chosen =
        DataDirectory.open(data(), Optional.of(Id.MAX), new SplittableRandom(1))) {
      assertThatThrownBy(() -> security("security.mode", "require").settleId(chosen))
          .hasMessageContaining("--keep-id " + Id.MAX);
    }
  }

  @Test
  void newNodeWithoutCertificateDerivesIdFromItsKey() {
    try (DataDirectory directory = open()) {
      security("security.mode", "require").settleId(directory);

      assertThat(directory.identity().id()).isEqualTo(NodeKeyFile.readOrCreate(data()).id());
    }
  }

  private NodeSecurity inPublic(int work, String... settings) {
    List<String> all = new ArrayList<>(List.of("security.mode", "public"));
    all.addAll(List.of("security.id-work", String.valueOf(work)));
    all.addAll(List.of(settings));
    return security(all.toArray(String[]::new));
  }

  @Test
  void publicNodeComputesProofOfWorkOnceAndReusesIt() throws IOException {
    Id worked;
    try (DataDirectory directory = open()) {
      inPublic(6, "listen", "0.0.0.0:7400", "advertise", "203.0.113.7:7400").settleId(directory);
      worked = directory.identity().id();
      directory.joinedRing(Id.MAX);
    }
    Path nonce = data().resolve("node.nonce");
    assertThat(new ProofOfWork(6).isValid(NodeKeyFile.readOrCreate(data()), nonce(nonce))).isTrue();
    assertThat(PrivateFiles.close(data())).isEmpty();

    try (DataDirectory again = open()) {
      inPublic(6).settleId(again);
      assertThat(again.identity().id()).isEqualTo(worked);
      assertThatThrownBy(() -> inPublic(30).settleId(again))
          .hasMessageContaining(
              "already has the id " + worked + ", which lacks the required proof of work")
          .hasMessageContaining("use a new data directory");
      assertThat(again.identity().id()).isEqualTo(worked);

      long found = nonce(nonce);
      Files.delete(nonce);
      inPublic(6).settleId(again);
      assertThat(again.identity().id()).isEqualTo(worked);
      assertThat(nonce(nonce)).isEqualTo(found);
    }
  }

  private static long nonce(Path file) throws IOException {
    return Long.parseLong(Files.readString(file).split(" ", 2)[0]);
  }

  @Test
  void publicModeRejectsDataOrCertificateOfAnotherRing() throws IOException {
    try (DataDirectory directory = open()) {
      directory.joinedRing(Id.MAX);
      assertThatThrownBy(() -> inPublic(0).settleId(directory))
          .hasMessageContaining("use a new data directory");
    }
    admit(Optional.empty(), QUARTER);
    assertThatThrownBy(() -> inPublic(0)).hasMessageContaining("has a certificate");
  }

  @Test
  void publicNodeMustAdvertiseIpAddress() {
    assertThatThrownBy(() -> inPublic(0, "advertise", "node.example:7400"))
        .hasMessageContaining("address, not a name");
  }

  @Test
  void malformedNonceFileErrorNamesFile() throws IOException {
    PrivateFiles.createDirectory(data());
    Files.writeString(data().resolve("node.nonce"), "many");

    assertThatThrownBy(() -> inPublic(0).identification().credentials())
        .hasMessageContaining("cannot use " + data().resolve("node.nonce"));
  }

  /** Times of files may be as coarse as seconds. */
  private void touch() throws IOException {
    Files.setLastModifiedTime(
        CredentialFiles.admission(data()), FileTime.from(Instant.now().plusSeconds(10)));
  }

  @Test
  void renewedCertificateIsUsedWithoutRestart() throws IOException {
    Admitted first = admit(Optional.empty(), QUARTER);
    NodeSecurity security = security();
    assertThat(security.identification().credentials().until()).isBefore(first.until());

    Admitted renewed = admit(Optional.of(first.id()), QUARTER.multipliedBy(2));
    touch();
    security.refresh();

    assertThat(security.identification().credentials().until())
        .isAfter(first.until())
        .isBefore(renewed.until());
  }

  @Test
  void ignoresRenewedCertificateWithDifferentId() throws IOException {
    Admitted first = admit(Optional.empty(), QUARTER);
    NodeSecurity security = security();
    assertThat(security.identification().credentials().id()).isEqualTo(first.id());

    admit(Optional.empty(), QUARTER);
    touch();
    security.refresh();

    assertThat(security.identification().credentials().id()).isEqualTo(first.id());
  }

  private String issue(RingKey issuer, SigningKey key, Id id, Instant at) {
    return issuer
        .admit(
            Admission.of(SigningKey.publicKey(key.publicText()), Optional.of(id), "node", QUARTER),
            at)
        .pem();
  }

  private void install(String certificate) throws IOException {
    AtomicFile.write(
        CredentialFiles.admission(data()), certificate.getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void aMissingKeyIsNamedInsteadOfReplaced() throws IOException {
    admit(Optional.empty(), QUARTER);
    Files.delete(data().resolve("node.key"));

    assertThatThrownBy(this::open).hasMessageContaining("node.key: it is missing");
    assertThatThrownBy(() -> security().identification().credentials())
        .hasMessageContaining("node.key: it is missing");
    assertThat(data().resolve("node.key")).doesNotExist();
  }

  /** A shell creates the file before it runs the commands whose output is redirected there. */
  @Test
  void aKeyIsCreatedBesideAnEmptyCertificateFile() throws IOException {
    Files.createDirectories(data());
    Files.createFile(CredentialFiles.admission(data()));

    SigningKey key = NodeKeyFile.readOrCreate(data());

    assertThat(data().resolve("node.key")).hasContent(key.toPem());
  }

  @Test
  void aReloadRefusesWhatCannotWorkAndSaysSoUntilItIsMended() throws IOException {
    Admitted first = admit(Optional.empty(), QUARTER);
    NodeSecurity security = security();
    security.refresh();
    Credentials before = security.identification().credentials();
    SigningKey key = NodeKeyFile.readOrCreate(data());
    Instant now = Instant.now();
    String good = issue(ring, key, first.id(), now);
    Map<String, String> unusable =
        Map.of(
            "another key", issue(ring, SigningKey.create(), first.id(), now),
            "another ring", issue(RingKey.create("old", now), key, first.id(), now),
            "no longer trust", issue(ring.successor(now), key, first.id(), now),
            "expired at", issue(ring, key, first.id(), now.minus(QUARTER.plusDays(1))),
            "not valid before", issue(ring, key, first.id(), now.plus(QUARTER)),
            "--keep-id", issue(ring, key, Id.ZERO, now),
            "incomplete", good.substring(0, good.length() - 100),
            "no certificate", "");

    for (Map.Entry<String, String> each : unusable.entrySet()) {
      install(each.getValue());
      security.refresh();
      assertThat(security.identification().credentials()).as(each.getKey()).isSameAs(before);
      assertThat(healthOf(security).actions())
          .singleElement()
          .asString()
          .contains(each.getKey(), "[certificate-refused]");
    }
    Files.delete(CredentialFiles.admission(data()));
    security.refresh();
    assertThat(healthOf(security).actions()).singleElement().asString().contains("is gone");

    install(good);
    security.refresh();
    assertThat(security.identification().credentials()).isNotSameAs(before);
    assertThat(healthOf(security).actions()).isEmpty();
  }

  /** The files could be of any authority; this one signs with the key of a ring. */
  @Test
  void loadsCertificatesOfExternalAuthorityFromFiles() throws IOException {
    Admitted admitted = admit(Optional.empty(), QUARTER);
    Path key = temporary.resolve("key.pem");
    Path certificate = temporary.resolve("certificate.pem");
    Path issuers = temporary.resolve("issuers.pem");
    Files.move(data().resolve("node.key"), key);
    Files.move(CredentialFiles.admission(data()), certificate);
    Files.writeString(issuers, ring.certificatePem());

    assertThatThrownBy(() -> security("security.certificate", certificate.toString()))
        .hasMessageContaining(
            "kringle.security.certificate must be set together with key and issuers");
    assertThat(
            security(
                    "security.certificate", certificate.toString(),
                    "security.key", key.toString(),
                    "security.issuers", issuers.toString())
                .identification()
                .credentials()
                .id())
        .isEqualTo(admitted.id());
  }

  @Test
  void warnsOneMonthBeforeCertificateExpires() throws IOException {
    Instant now = Instant.now();
    Instant before = now.minus(QUARTER.minusDays(29));
    admit(Optional.empty(), QUARTER, before.minusSeconds(1));
    assertThat(healthOf(security()).actions())
        .singleElement()
        .asString()
        .contains("expires at " + 2);
    admit(Optional.empty(), QUARTER, now.minus(QUARTER).minusSeconds(1));
    assertThat(healthOf(security()).actions())
        .singleElement()
        .asString()
        .contains("has expired at", "renew it", "clock");
    admit(Optional.empty(), QUARTER, now.plus(QUARTER));
    assertThat(healthOf(security()).actions())
        .singleElement()
        .asString()
        .contains("is not valid before", "correct the clocks");

    admit(Optional.empty(), QUARTER);
    assertThat(healthOf(security()).actions()).isEmpty();
  }

  @Test
  void warnsInLastThirdOfShortCertificateLifetime() throws IOException {
    Duration day = Duration.ofDays(1);
    admit(Optional.empty(), day);
    assertThat(healthOf(security()).actions()).isEmpty();

    admit(Optional.empty(), day, Instant.now().minus(Duration.ofHours(20)));
    assertThat(healthOf(security()).actions()).hasSize(1);
  }

  @Test
  void revocationsAreReadFromAFileAndKeptThere() throws IOException {
    admit(Optional.empty(), QUARTER);
    NodeSecurity security = security();
    String line = ring.revoke(anyKey(), Instant.now()).toString();
    Files.writeString(data().resolve("revoked.txt"), line + "\n");

    assertThat(security.refresh()).extracting(Object::toString).containsExactly(line);
    assertThat(security.refresh()).isEmpty();

    security.identification().revoke(List.of(ring.revoke(anyKey(), Instant.now())));
    security.refresh();
    assertThat(Files.readAllLines(data().resolve("revoked.txt"))).contains(line);
    assertThat(security().identification().revocations()).hasSize(2);
  }

  @Test
  void malformedRevocationLineIsKeptAndDoesNotHideValidOnes() throws IOException {
    admit(Optional.empty(), QUARTER);
    NodeSecurity security = security();
    Path file = data().resolve("revoked.txt");
    Revocation first = ring.revoke(anyKey(), Instant.now());
    Revocation second = ring.revoke(anyKey(), Instant.now());
    Files.writeString(file, "j\u00fcnk\n" + first + second, ISO_8859_1);

    assertThat(security.refresh()).containsExactly(first, second);
    security.identification().revoke(List.of(ring.revoke(anyKey(), Instant.now())));
    security.refresh();
    assertThat(Files.readString(file, ISO_8859_1)).startsWith("j\u00fcnk\n" + first + second);
    assertThat(security().identification().revocations()).hasSize(3);
  }

  private static PublicKey anyKey() {
    return SigningKey.publicKey(SigningKey.create().publicText());
  }

  @Test
  void anInvalidRevocationIsAWarningUntilItIsRemoved() throws IOException {
    admit(Optional.empty(), QUARTER);
    NodeSecurity security = security();
    Path file = data().resolve("revoked.txt");
    PublicKey key = anyKey();
    String valid = ring.revoke(key, Instant.now()).toString();
    String foreign = RingKey.create("other", Instant.now()).revoke(key, Instant.now()).toString();
    String forged = valid.replace(SigningKey.text(key), SigningKey.text(anyKey()));

    for (String invalid : List.of("oven-1", foreign, forged, valid.substring(0, 99), valid + "x")) {
      Files.writeString(file, valid + "\n\n" + invalid + "\n");
      security.refresh();
      assertThat(healthOf(security).actions())
          .singleElement()
          .asString()
          .contains("line 3 of " + file);

      Files.writeString(file, valid + "\n" + ring.revoke(key, Instant.EPOCH) + "\n");
      security.refresh();
      assertThat(healthOf(security).actions()).isEmpty();
    }
  }

  @Test
  void warnsIfModeAdmitsUnauthenticatedNodes() throws IOException {
    assertThat(healthOf(security()).warnings()).isEmpty();
    assertThat(healthOf(security("security.mode", "open", "advertise", "10.0.0.1:7400")).warnings())
        .hasSize(1);

    admit(Optional.empty(), QUARTER);
    assertThat(healthOf(security("security.mode", "prefer")).warnings())
        .singleElement()
        .asString()
        .contains("mode is prefer", "revoked nodes can join");
  }

  @Test
  void aSecondRingKeyIsTrustedWhileItsFileExists() throws IOException {
    admit(Optional.empty(), QUARTER);
    NodeSecurity security = security();
    RingKey next = RingKey.create("next", Instant.now());
    Revocation early = next.revoke(anyKey(), Instant.now());
    Files.writeString(data().resolve("revoked.txt"), early + "\n");
    assertThat(security.refresh()).isEmpty();

    String own = Files.readString(CredentialFiles.admission(data()));
    Files.writeString(CredentialFiles.trusted(data()), own + next.certificatePem());
    assertThat(security.refresh()).containsExactly(early);
    assertThat(healthOf(security).warnings())
        .singleElement()
        .asString()
        .contains("trusts 2 ring keys");

    Files.delete(CredentialFiles.trusted(data()));
    security.refresh();
    assertThat(security.identification().credentials().issuerNames()).containsExactly(ring.name());
    assertThat(security.identification().revocations()).isEmpty();
    assertThat(healthOf(security).warnings()).isEmpty();
  }

  @Test
  void aRenewalEndsTheWarningOfAnExpiryWithoutARestart() throws IOException {
    admit(Optional.empty(), QUARTER, Instant.now().minus(QUARTER.minusDays(1)));
    NodeSecurity security = security();
    assertThat(healthOf(security).actions()).singleElement().asString().contains("expires at");

    admit(Optional.of(security.identification().credentials().id()), QUARTER);
    security.refresh();
    assertThat(healthOf(security).actions()).isEmpty();
  }

  @Test
  void anUnusableTokenFileIsReportedUntilItIsMended() throws IOException {
    Path issuers = Files.writeString(temporary.resolve("ring.crt"), ring.certificatePem());
    String token = "kringle_0123456789abcdef_" + "s".repeat(43);
    Path file = Files.writeString(temporary.resolve("token"), token);
    Files.createDirectories(data());
    NodeSecurity security =
        security(
            "client",
            "true",
            "security.issuers",
            issuers.toString(),
            "token-file",
            file.toString());

    Files.delete(file);
    security.refresh();
    assertThat(healthOf(security).actions()).singleElement().asString().endsWith("[token-file]");

    Files.writeString(file, token);
    security.refresh();
    assertThat(healthOf(security).actions()).isEmpty();
  }

  @Test
  void aTokenThatWouldNotBeEnforcedFailsTheStart() throws IOException {
    Files.createDirectories(data());
    String issuers =
        Files.writeString(data().resolve("ring.crt"), ring.certificatePem()).toString();
    String token = "kringle_0123456789abcdef_" + "s".repeat(43);
    String client = "client";
    String ca = "security.issuers";

    assertThatThrownBy(() -> security(client, "true", "token", token))
        .hasMessageContaining("kringle ring-key certificate");
    assertThatThrownBy(() -> security(client, "true", ca, issuers))
        .hasMessageContaining("but no access token");
    assertThatThrownBy(
            () -> security(client, "true", ca, issuers, "token", token, "security.mode", "open"))
        .hasMessageContaining("only to verified members");
    assertThatThrownBy(() -> security(client, "true", ca, issuers, "token", token + "x"))
        .hasMessageContaining("contains no access token")
        .hasMessageNotContaining("sss");
    assertThatThrownBy(() -> security(client, "true", ca, issuers, "token-file", token))
        .hasMessageContaining("cannot read the access token")
        .hasMessageNotContaining("sss");
    assertThat(security(client, "true", ca, issuers, "token", token).mode())
        .isEqualTo(Mode.REQUIRE);

    admit(Optional.empty(), QUARTER);
    assertThatThrownBy(() -> security(client, "true", ca, issuers, "token", token))
        .hasMessageContaining("both a member's certificate");
    assertThat(security("token", token).token()).isEmpty();
  }

  static Health healthOf(NodeSecurity security) {
    HealthReport report = new HealthReport();
    security.health(report);
    return report.toHealth(true);
  }
}
