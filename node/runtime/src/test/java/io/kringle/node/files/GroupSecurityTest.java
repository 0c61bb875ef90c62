package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Id;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member without a data directory, whose group credential is a mounted Kubernetes Secret. */
class GroupSecurityTest {
  private final RingKey ring = RingKey.create("test", Instant.now());

  @TempDir Path volume;

  /** Issues a credential for 90 days, of which some have passed. */
  private static String issue(RingKey by, int daysAgo) {
    SigningKey key = SigningKey.create();
    Admission admission =
        Admission.of(
            SigningKey.publicKey(key.publicText()), Optional.empty(), "shop", Duration.ofDays(90));
    return by.admitGroup(key, admission, Instant.now().minus(Duration.ofDays(daysAgo))).pem();
  }

  private static String revocation(RingKey by, String credential) {
    return by.revoke(SigningKey.publicKey(SigningKey.ofPem(credential).publicText()), Instant.now())
        + "\n";
  }

  private void mount(String content) throws IOException {
    Path file = Files.writeString(Files.createTempFile(volume, "..", ""), content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
    Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH));
    Files.deleteIfExists(volume.resolve("credential"));
    Files.createSymbolicLink(volume.resolve("credential"), file);
  }

  private NodeSecurity start(String content) throws IOException {
    mount(content);
    Map<String, String> settings =
        Map.of("security.credential", volume.resolve("credential").toString());
    return new NodeSecurity(NodeConfig.load(Optional.empty(), settings), InstantSource.system());
  }

  private void update(NodeSecurity node, String content) throws IOException {
    mount(content);
    node.refresh();
  }

  @Test
  void aRenewalKeepsTheIdEndsTheWarningAndOutlivesTheOldCredential() throws IOException {
    String old = issue(ring, 70);
    NodeSecurity node = start(old);
    Id id = node.idWithoutData();
    assertThat(NodeSecurityTest.healthOf(node).actions())
        .singleElement()
        .asString()
        .contains("group 'shop' expires at");

    update(node, issue(ring, 0) + revocation(ring, old));

    assertThat(NodeSecurityTest.healthOf(node).actions()).isEmpty();
    assertThat(node.idWithoutData()).isEqualTo(id);
    assertThat(node.identification().revocations()).hasSize(1);
    assertThat(node.revocation()).isEmpty();
  }

  @Test
  void aRunningMemberIgnoresAnUnusableCredential() throws IOException {
    NodeSecurity node = start(issue(ring, 0));
    String revoked = issue(ring, 0);

    for (String wrong :
        new String[] {
          "",
          issue(ring, 91),
          issue(RingKey.create("other", Instant.now()), 0),
          revoked + revocation(ring, revoked)
        }) {
      update(node, wrong);
      assertThat(node.identification().generation()).isZero();
    }
  }

  @Test
  void aStartNamesWhyTheCredentialIsUnusable() {
    String revoked = issue(ring, 0);

    assertThatThrownBy(() -> start(issue(ring, 91)))
        .hasMessageContaining("group 'shop' expired at");
    assertThatThrownBy(() -> start(revoked + revocation(ring, revoked)))
        .hasMessageContaining("group 'shop' was revoked");
    assertThatThrownBy(() -> start(ring.certificatePem()))
        .hasMessageContaining("ring-key admit --group");
  }

  @Test
  void theRingKeyIsRotatedThroughTheFile() throws IOException {
    String old = issue(ring, 0);
    RingKey next = RingKey.create("next", Instant.now());
    String renewed = issue(next, 0);
    NodeSecurity node = start(old);

    update(node, old + next.certificatePem());
    assertThat(NodeSecurityTest.healthOf(node).warnings())
        .singleElement()
        .asString()
        .contains("trusts 2 ring keys");
    update(node, renewed + ring.certificatePem());
    update(node, renewed);

    assertThat(node.identification().generation()).isEqualTo(3);
    assertThat(node.identification().credentials().issuerNames()).containsExactly(next.name());
    update(node, renewed + revocation(next, renewed));
    assertThat(node.revocation()).get().asString().contains("group 'shop' was revoked");
  }
}
