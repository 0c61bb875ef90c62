package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.Await;
import io.kringle.testkit.TestCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** HTTP over TLS, with certificates in PEM files. */
@Tag("long")
final class TlsHttpTest {
  @TempDir Path directory;

  private static Kringle start(TestCertificate files) {
    return Kringle.builder()
        .http("127.0.0.1:0")
        .set("http-gateway.tls.certificates", files.certificate().toString())
        .set("http-gateway.tls.key", files.key().toString())
        .startAndWait();
  }

  private static int port(Kringle node) {
    return Endpoint.parse(node.httpEndpoint().orElseThrow()).port();
  }

  private static Certificate certificate(TestCertificate files) throws IOException {
    try (InputStream file = Files.newInputStream(files.certificate())) {
      return CertificateFactory.getInstance("X.509").generateCertificate(file);
    } catch (GeneralSecurityException impossible) {
      throw new AssertionError(impossible);
    }
  }

  /** A connection that trusts this certificate alone. */
  private static SSLSocket connect(Kringle node, Certificate trusted) throws IOException {
    try {
      KeyStore issuers = KeyStore.getInstance("PKCS12");
      issuers.load(null, null);
      issuers.setCertificateEntry("node", trusted);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(issuers);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      SSLSocket socket =
          (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port(node));
      socket.setSoTimeout(Await.millis());
      return socket;
    } catch (GeneralSecurityException impossible) {
      throw new AssertionError(impossible);
    }
  }

  private static String get(Socket socket, String path) throws IOException {
    String head = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @CsvSource({"EC, TLSv1.3", "RSA, TLSv1.2", "Ed25519, TLSv1.3"})
  void servesHttps(String algorithm, String version) throws IOException {
    TestCertificate files = TestCertificate.in(directory, algorithm);
    try (Kringle node = start(files);
        SSLSocket socket = connect(node, certificate(files))) {
      socket.setEnabledProtocols(new String[] {version});

      assertThat(get(socket, "/v1/ring")).startsWith("HTTP/1.1 200 ").contains(node.id());
      assertThat(socket.getSession().getProtocol()).isEqualTo(version);
    }
  }

  @Test
  void plainHttpOnTlsPortGets400WithExplanation() throws IOException {
    try (Kringle node = start(TestCertificate.in(directory, "EC"));
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(node))) {
      socket.setSoTimeout(Await.millis());

      assertThat(get(socket, "/v1/ring"))
          .startsWith("HTTP/1.1 400 ")
          .contains("this port requires TLS");
    }
  }

  @Test
  void renewedCertificateIsServedWithoutRestart() throws IOException {
    TestCertificate files = TestCertificate.in(directory, "EC");
    Certificate before = certificate(files);
    try (Kringle node = start(files)) {
      Path spare = Files.createDirectory(directory.resolve("spare"));
      TestCertificate next = TestCertificate.in(spare, "RSA");
      Certificate after = certificate(next);

      replace(next.certificate(), files.certificate());
      Await.await().during(Duration.ofMillis(1_500)).until(() -> isShown(node, before));
      replace(next.key(), files.key());
      Await.await().until(() -> isShown(node, after));
      assertThat(isShown(node, before)).isFalse();
    }
  }

  private static void replace(Path by, Path file) throws IOException {
    Files.write(file, Files.readAllBytes(by));
  }

  private static boolean isShown(Kringle node, Certificate expected) throws IOException {
    try (SSLSocket socket = connect(node, expected)) {
      socket.startHandshake();
      return true;
    } catch (SSLException other) {
      return false;
    }
  }

  /** The forms of key that older tools write, and some issuers still do. */
  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void readsPrivateKeyInLegacyFormat(String algorithm) throws IOException {
    TestCertificate files = TestCertificate.in(directory, algorithm);
    String pem = Files.readString(files.key()).replaceAll("-----.*-----", "");
    byte[] pkcs8 = Base64.getMimeDecoder().decode(pem);
    TestCertificate.write(files.key(), algorithm + " PRIVATE KEY", withoutAlgorithm(pkcs8));

    try (Kringle node = start(files)) {
      assertThat(isShown(node, certificate(files))).isTrue();
    }
  }

  /** The key itself is the sequence that ends where all ends, after its algorithm. */
  private static byte[] withoutAlgorithm(byte[] pkcs8) {
    for (int at = 8; at < pkcs8.length; at++) {
      boolean isSequence = pkcs8[at] == 0x30;
      boolean isLong = (pkcs8[at + 1] & 0xFF) == 0x82;
      int length =
          isLong ? (pkcs8[at + 2] & 0xFF) << 8 | pkcs8[at + 3] & 0xFF : pkcs8[at + 1] & 0xFF;
      if (isSequence && at + (isLong ? 4 : 2) + length == pkcs8.length) {
        return Arrays.copyOfRange(pkcs8, at, pkcs8.length);
      }
    }
    throw new AssertionError("no key within");
  }

  @Test
  void filesThatDoNotFitAreRefusedByName() throws IOException {
    TestCertificate files = TestCertificate.in(directory, "EC");
    Path spare = Files.createDirectory(directory.resolve("spare"));
    TestCertificate other = TestCertificate.in(spare, "EC");

    for (Path key : List.of(other.key(), files.certificate(), directory.resolve("missing"))) {
      assertThatThrownBy(() -> start(new TestCertificate(files.certificate(), key)))
          .hasMessageContaining(key.toString())
          .hasMessageNotContaining("\n");
    }
    assertThatThrownBy(() ->
            Kringle.builder().set("http-gateway.tls.key", files.key().toString()).startAndWait())
        .hasMessageContaining("kringle.http-gateway.tls.certificates and key must be set together");
  }
}
