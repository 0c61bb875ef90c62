package io.kringle.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.transport.tcp.tls.TlsContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A ring may have nodes with BoringSSL, and nodes without. */
class TlsContextTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private final RingKey ring = RingKey.create("test", NOW);

  private Credentials member(String name) {
    SigningKey key = SigningKey.create();
    RingKey.Admission admission =
        RingKey.Admission.of(key.publicHalf(), Optional.empty(), name, Duration.ofDays(1));
    return Credentials.admitted(key, ring.admit(admission, NOW).pem());
  }

  @Test
  void boringSslIsTheDefaultOnLinux() {
    Credentials own = member("a");
    boolean isNative =
        new TlsContext(own.key(), own.chain()).accepting() instanceof ReferenceCountedOpenSslEngine;
    assertThat(isNative).isEqualTo(System.getProperty("os.name").equals("Linux"));
  }

  static Stream<Arguments> providers() {
    List<SslProvider> all =
        OpenSsl.isAvailable()
            ? List.of(SslProvider.JDK, SslProvider.OPENSSL)
            : List.of(SslProvider.JDK);
    return all.stream().flatMap(one -> all.stream().map(other -> Arguments.of(one, other)));
  }

  @ParameterizedTest
  @MethodSource("providers")
  @Tag("integration")
  void bothSidesSeeTheWholeChainOfTheOtherAlsoWhenTheyReconnect(
      SslProvider dialling, SslProvider accepting) throws SSLPeerUnverifiedException {
    Credentials a = member("a");
    Credentials b = member("b");
    TlsContext client = new TlsContext(a.key(), a.chain(), dialling);
    TlsContext server = new TlsContext(b.key(), b.chain(), accepting);
    for (int connection = 0; connection < 3; connection++) {
      MemoryHandshake sessions =
          MemoryHandshake.of(client.dialling("localhost", 1), server.accepting());
      assertThat(sessions.client().getProtocol()).isEqualTo("TLSv1.3");
      assertThat(sessions.client().getPeerCertificates()).containsExactlyElementsOf(b.chain());
      assertThat(sessions.server().getPeerCertificates()).containsExactlyElementsOf(a.chain());
    }
  }
}
