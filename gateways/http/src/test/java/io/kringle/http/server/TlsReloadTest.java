package io.kringle.http.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which changed certificate files a running HTTPS server adopts. */
@Tag("long")
final class TlsReloadTest {
  private final Instant now = Instant.now();
  private final RingKey ring = RingKey.create("ring", now);
  private final SigningKey key = SigningKey.create();
  @TempDir Path directory;
  private long writes;

  private static String issue(RingKey issuer, SigningKey key, Instant at, String... hosts) {
    RingKey.Admission admission =
        new RingKey.Admission(
            SigningKey.publicKey(key.publicText()),
            Optional.empty(),
            "a",
            Duration.ofDays(1),
            List.of(),
            List.of(hosts));
    return issuer.admit(admission, at).pem();
  }

  private Path write(String name, String text) throws IOException {
    Path file = Files.writeString(directory.resolve(name), text, US_ASCII);
    return Files.setLastModifiedTime(file, FileTime.fromMillis(1000 * ++writes));
  }

  private Tls start(String certificate) throws IOException {
    return new Tls(
        new PemFiles(write("chain", certificate), write("key", key.toPem())), List.of("a"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusesWhatClientsWouldReject(boolean isOfTheRing) throws IOException {
    String first = issue(ring, key, now, "a", "localhost");
    List<X509Certificate> authorities =
        isOfTheRing ? Credentials.admitted(key, first).authorities() : List.of();
    Tls tls = start(first);
    String good = issue(ring, key, now, "a", "b");
    Map<String, String> unusable =
        Map.of(
            "does not match", issue(ring, SigningKey.create(), now, "a"),
            "another authority", issue(RingKey.create("other", now), key, now, "a"),
            "expired at", issue(ring, key, now.minus(Duration.ofDays(2)), "a"),
            "not valid before", issue(ring, key, now.plus(Duration.ofDays(2)), "a"),
            "lacks the hosts [a]", issue(ring, key, now, "b", "localhost"),
            "incomplete", good.substring(0, good.length() - 100),
            "no certificate", "");

    for (Map.Entry<String, String> each : unusable.entrySet()) {
      write("chain", each.getValue());
      assertThat(tls.reload(authorities).orElse(""))
          .contains(each.getKey())
          .doesNotContain("Exception");
      assertThat(tls.reload(authorities)).as("the refusal lasts").isPresent();
      assertThat(tls.hosts()).containsExactly("a", "localhost");
    }

    write("chain", good);
    assertThat(tls.reload(authorities)).isEmpty();
    assertThat(tls.hosts()).containsExactly("a", "b");
  }

  @Test
  void refusesTheOldRingKeyAfterARotation() throws IOException {
    String rotated = issue(ring.successor(now), key, now, "a");
    Tls tls = start(rotated);

    write("chain", issue(ring, key, now, "a"));

    assertThat(tls.reload(Credentials.admitted(key, rotated).authorities()).orElse(""))
        .contains("another authority");
  }

  @Test
  void refusesACertificateThatIsNotForServers() throws IOException {
    Tls tls = start(issue(ring, key, now, "a"));

    write("chain", ring.certificatePem());
    write("key", ring.toPem());

    assertThat(tls.reload(List.of()).orElse("")).contains("not for TLS servers");
  }
}
