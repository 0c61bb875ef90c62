package io.kringle.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.0.0.0",
        "0",
        "0.0",
        "::",
        "0:0:0:0:0:0:0:0",
        "::0.0.0.0",
        "::ffff:0.0.0.0",
        "::%eth0"
      })
  void wildcardAddressIsUnreachable(String host) {
    Endpoint endpoint = new Endpoint(host, 7400);
    assertThat(endpoint.isWildcard()).isTrue();
    assertThat(endpoint.unreachableReason()).get().asString().contains(host, "wildcard");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"not a host", "a..b", "http://a", "a/b", "\u0000", "127.0.0.1 ", "node:1:"})
  void malformedHostIsUnreachable(String host) {
    assertThat(new Endpoint(host, 7400).unreachableReason()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1",
        "10.0.0.0",
        "::1",
        "fe80::1%eth0",
        "localhost",
        "x",
        "node-0.ring.svc.",
        "a_b"
      })
  void validHostNamesAndAddressesAreReachable(String host) {
    assertThat(new Endpoint(host, 1).isWildcard()).isFalse();
    assertThat(new Endpoint(host, 1).unreachableReason()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "203.0.113.7, true",
    "2001:db8::1, true",
    "fe80::1%eth0, true",
    "node-1, false",
    "1.2.3, false",
    "203.0.113.256, false",
    "203.0.113.7.example, false"
  })
  void distinguishesIpAddressesFromHostNames(String host, boolean isAddress) {
    assertThat(new Endpoint(host, 7400).isAddress()).isEqualTo(isAddress);
  }

  @Test
  void aUrlIsNotMistakenForAnIpv6Address() {
    assertThatThrownBy(() -> Endpoint.parse("http://127.0.0.1:7070"))
        .hasMessageContainingAll("HOST:PORT", "URL");
  }

  @Test
  void portZeroIsUnreachable() {
    assertThat(new Endpoint("127.0.0.1", 0).unreachableReason())
        .contains("other nodes cannot connect to port 0");
  }
}
