package io.kringle.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GatewaySettingsTest {
  private static final Optional<String> NONE = Optional.empty();

  private static GatewaySettings limits(
      Duration heartbeat, int buffer, int streams, int reserved, Duration timeout) {
    return new GatewaySettings(
        heartbeat,
        buffer,
        streams,
        reserved,
        timeout,
        List.of(),
        List.of(),
        NONE,
        true,
        new GatewaySettings.Tls(NONE, NONE));
  }

  private static GatewaySettings access(String host, String origin, String access) {
    Duration second = Duration.ofSeconds(1);
    return new GatewaySettings(
        second,
        1,
        1,
        1,
        second,
        List.of(host),
        List.of(origin),
        Optional.of(access),
        true,
        new GatewaySettings.Tls(NONE, NONE));
  }

  @Test
  void theExtremeValidValuesAreAccepted() {
    assertThatCode(
            () -> limits(Duration.ofMillis(1), 1, 0, Integer.MAX_VALUE, Duration.ofDays(365)))
        .doesNotThrowAnyException();
    assertThatCode(() -> access("a.example", "HTTPS://a.example:8443", "tokens"))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "heartbeat, PT0S, 1, 0, 1, PT1S",
    "event-buffer, PT1S, 0, 0, 1, PT1S",
    "max-event-streams, PT1S, 1, -1, 1, PT1S",
    "reserved-connections, PT1S, 1, 0, 0, PT1S",
    "reserved-connections, PT1S, 1, 1, 2147483647, PT1S",
    "timeout, PT1S, 1, 0, 1, P366D"
  })
  void aLimitOutOfRangeIsRefusedByName(
      String setting, Duration heartbeat, int buffer, int streams, int reserved, Duration timeout) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> limits(heartbeat, buffer, streams, reserved, timeout))
        .withMessageStartingWith(setting + " must");
  }

  @ParameterizedTest
  @CsvSource({
    "allowed-hosts, '', http://a, open",
    "allowed-hosts, http://a, http://a, open",
    "allowed-origins, a, a, open",
    "allowed-origins, a, http://a/, open",
    "access, a, http://a, closed"
  })
  void aMalformedAccessRuleIsRefusedByName(
      String setting, String host, String origin, String access) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> access(host, origin, access))
        .withMessageStartingWith(setting + " must");
  }

  @Test
  void tlsNeedsBothCertificatesAndKey() {
    Optional<String> file = Optional.of("file");

    assertThat(new GatewaySettings.Tls(file, file).key()).isEqualTo(file);
    assertThatIllegalArgumentException().isThrownBy(() -> new GatewaySettings.Tls(file, NONE));
    assertThatIllegalArgumentException().isThrownBy(() -> new GatewaySettings.Tls(NONE, file));
  }
}
