package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.cli.support.Exit;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificates of a ring from {@code init}: their authority, renewal and rotation. */
@Tag("long")
class CertificateRolloutTest {
  @TempDir Path directory;
  private final StringWriter err = new StringWriter();
  private final List<Kringle> running = new ArrayList<>();

  @AfterEach
  void stopNodes() {
    running.forEach(Kringle::close);
  }

  /** Runs a command, in which {@code @} stands for the directory of the ring. */
  private int run(String line, String... more) {
    Stream<String> words =
        Stream.of(line.split(" ")).map(word -> word.replace("@", file("").toString()));
    PrintWriter out = new PrintWriter(err, true);
    return Main.execute(out, out, Stream.concat(words, Stream.of(more)).toArray(String[]::new));
  }

  private void succeed(String line, String... more) {
    assertThat(run(line, more)).as("%s", err).isEqualTo(Exit.DONE);
  }

  private Path file(String name) {
    return directory.resolve("ring").resolve(name);
  }

  private static String ports() {
    return Endpoint.parse(FreeAddresses.one()).port()
        + ","
        + Endpoint.parse(FreeAddresses.one()).port();
  }

  /** Moves the directories of two nodes and a client to their "machines", and starts the nodes. */
  private void startRing() throws IOException {
    succeed("init --nodes a,b --local --port %s --http-port %s @".formatted(ports(), ports()));
    for (String name : List.of("a", "b", "client")) {
      Files.move(file(name), directory.resolve(name));
    }
    Stream.of("a", "b")
        .map(name -> Kringle.builder().config(directory.resolve(name + "/kringle.conf")).start())
        .toList()
        .forEach(start -> running.add(start.await()));
  }

  private String copy() {
    return "cp \"$@\" '" + directory + "'/\"$NODE\"";
  }

  private String findings() {
    return running.stream().map(node -> node.health().await()).toList().toString();
  }

  private static String actions(Kringle node) {
    return node.health().await().actions().toString();
  }

  private void admit(String name) {
    String key = NodeKeyFile.readOrCreate(directory.resolve(name)).publicText();
    succeed(
        "ring-key admit --key @/ring.key --name %1$s --hosts %1$s --node ".formatted(name) + key);
  }

  @Test
  void aRotationCutsNobodyOffAndLaterRenewalsUseTheNewKey() throws IOException {
    startRing();
    Path old = Files.copy(directory.resolve("a/node.crt"), directory.resolve("old.crt"));
    admit("gone");
    succeed("ring-key revoke gone --key @/ring.key");

    String onlyA = "[ $NODE = a ] && " + copy();
    assertThat(run("ring-key rotate --key @/ring.key --timeout 5s --copy", onlyA))
        .isEqualTo(Exit.UNAVAILABLE);
    assertThat(run("ring-key renew --key @/ring.key")).isEqualTo(Exit.FAILED);
    succeed("put halfway yes --profile @/admin.profile");

    succeed("ring-key rotate --key @/ring.key --copy", copy());
    succeed("ring-key renew --key @/ring.key --copy", copy());
    Await.await().until(() -> !findings().matches(".*(ring keys|revoked.txt|keeps its).*"));
    succeed("get halfway --profile @/admin.profile");
    try (Kringle withOldAuthority =
        Kringle.builder().config(directory.resolve("client/kringle.conf")).startAndWait()) {
      assertThat(withOldAuthority.store().get("halfway").await().version()).isPositive();

      Path authority = directory.resolve("client/ring.crt");
      Files.writeString(authority, RingKey.create("other", Instant.now()).certificatePem());
      Await.await().until(() -> actions(withOldAuthority).contains("none of the members"));
      withOldAuthority.store().put("refused", "yes").await();
      Files.write(authority, Files.readAllBytes(file("ring.crt")));
      Await.await().until(() -> !actions(withOldAuthority).contains("certificate-refused"));
    }

    Files.write(directory.resolve("a/node.crt"), Files.readAllBytes(old));
    Await.await()
        .untilAsserted(
            () -> assertThat(findings()).contains("the node keeps", "HTTP keeps", "another ring"));
    succeed("put afterwards yes --profile @/admin.profile");
  }

  @Test
  void theAuthorityVouchesOnlyForAdmittedHosts() throws Exception {
    succeed("init --nodes a.example,192.0.2.2 @");
    verify("a.example");
    verify("192.0.2.2");
    for (String other : List.of("bank.example", "d", "192.0.2.3", "2001:db8::1")) {
      assertThatThrownBy(() -> verify(other)).as(other).hasMessageContaining("name constraints");
    }

    admit("d");

    verify("d");
    verify("a.example");
  }

  /** The JDK ignores the constraints of an anchor, so the authority is also put into the path. */
  private void verify(String host) throws IOException, GeneralSecurityException {
    RingKey.Admission admission =
        new RingKey.Admission(
            SigningKey.publicKey(SigningKey.create().publicText()),
            Optional.empty(),
            host,
            Duration.ofDays(1),
            List.of(),
            List.of(host));
    RingKey stolen = RingKey.ofPem(Files.readString(file("ring.key")));
    X509Certificate site = parse(stolen.admit(admission, Instant.now()).pem());
    X509Certificate authority = parse(Files.readString(file("ring.crt")));
    PKIXParameters anchor = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
    anchor.setRevocationEnabled(false);
    CertPathValidator.getInstance("PKIX")
        .validate(
            CertificateFactory.getInstance("X.509").generateCertPath(List.of(site, authority)),
            anchor);
  }

  private static X509Certificate parse(String pem) throws GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
  }
}
