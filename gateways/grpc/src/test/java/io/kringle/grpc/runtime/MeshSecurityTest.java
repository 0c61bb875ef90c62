package io.kringle.grpc.runtime;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.grpc.Settings;
import io.kringle.ring.Endpoint;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which addresses the gateway serves and dials. No test here opens a connection. */
final class MeshSecurityTest {
  private final MeshSecurity security =
      new MeshSecurity(
          Settings.of("insecure = true, allowed-neighbours = [\"10.1.0.0/16\", peer.example]"));

  @ParameterizedTest
  @CsvSource({
    "10.0.0.5, 10.0.0.5:7, 10.0.0.5:7",
    "10.0.0.5, :7, 10.0.0.5:7",
    "10.0.0.5, 0.0.0.0:7, 10.0.0.5:7",
    "fd00::5, [fd00:0::5]:7, [fd00::5]:7",
    "127.0.0.1, localhost:7, localhost:7",
    "10.0.0.5, 10.1.200.3:7, 10.1.200.3:7",
    "10.0.0.5, peer.example:7, peer.example:7"
  })
  void aCallerMayNameItsOwnHostOrAnAllowedOne(String caller, String claim, String dialled) {
    assertThat(security.checkClaim(claim, forString(caller)).target()).hasToString(dialled);
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.5, 10.0.0.6:7, allowed-neighbours",
    "10.0.0.5, 10.2.0.1:7, allowed-neighbours",
    "10.0.0.5, 127.0.0.1:7, allowed-neighbours",
    "10.0.0.5, localhost:7, allowed-neighbours",
    "127.0.0.1, 169.254.169.254:80, allowed-neighbours",
    "10.0.0.5, 10.0.0.5:0, port 0",
    "10.0.0.5, '', HOST:PORT",
    "10.0.0.5, unix:///run/x:7, ''"
  })
  void otherAddressesAreRefused(String caller, String claim, String reason) {
    assertThatThrownBy(() -> security.checkClaim(claim, forString(caller)))
        .hasMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0.0.0.0:1   | ''                       | --insecure
          127.0.0.1:1 | seeds = ["10.0.0.1:1"]   | --insecure
          127.0.0.1:1 | scan = "10.0.0.0/22:1"   | --insecure
          127.0.0.1:1 | scan = "10.0.0.0/21:1"   | more than 1024
          127.0.0.1:1 | scan = "172.32.0.0/24:1" | not a loopback or private
          127.0.0.1:1 | scan = "127.0.0.0/24"    | CIDR:PORT
          127.0.0.1:1 | scan = "127.0.0/24:1"    | IPv4 range
          127.0.0.1:1 | tls.trusted = t          | kringle.grpc.tls.certificates
          """)
  void unsafeSettingsAreRefused(String listen, String settings, String reason) {
    assertThatThrownBy(
            () -> new MeshSecurity(Settings.of(settings)).checkSettings(Endpoint.parse(listen)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
