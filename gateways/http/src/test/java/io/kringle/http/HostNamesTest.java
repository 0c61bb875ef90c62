package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostNamesTest {
  @ParameterizedTest
  @CsvSource({
    "oven.example, OVEN.example., true",
    "oven.example, evil.example, false",
    "*.example, oven.example, true",
    "*.example, a.oven.example, false",
    "*.example, example, false",
    "192.0.2.7, 192.0.2.7, true",
    "192.0.2.7, 192.0.2.8, false",
    "2001:db8:0:0:0:0:0:1, [2001:db8::1], true"
  })
  void acceptsOnlyTheHostsThatTheCertificateCovers(String certified, String host, boolean isKnown) {
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    assertThat(new HostNames(loopback, List.of(), () -> List.of(certified)).isKnown(host))
        .isEqualTo(isKnown);
  }
}
