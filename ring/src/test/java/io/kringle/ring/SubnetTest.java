package io.kringle.ring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubnetTest {
  @ParameterizedTest
  @CsvSource({
    "203.0.113.7, 203.0.113.0/24",
    "10.0.255.1, 10.0.255.0/24",
    "2001:db8:1:2::3, 2001:db8:1::/48",
    "fe80::1%eth0, fe80:0:0::/48",
    "::ffff:203.0.113.7, 203.0.113.0/24",
  })
  void derivesSubnetFromIpAddress(String host, String network) {
    assertThat(Subnet.of(new Endpoint(host, 7400))).map(Subnet::toString).contains(network);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1",
        "127.9.9.9",
        "::1",
        "::ffff:127.0.0.1",
        "localhost",
        "a.example",
        "1.2.3",
        "1.2.3.400",
        "1.2.3.4.5",
        "1:2"
      })
  void loopbackAddressesAndHostNamesHaveNoSubnet(String host) {
    assertThat(Subnet.of(new Endpoint(host, 7400))).isEmpty();
  }

  @Test
  void removingPeerFreesCapacityOfItsSubnet() {
    SubnetCounter tally = new SubnetCounter(1);
    Peer one = new Peer(Ids.id(1), new Endpoint("203.0.113.1", 1), 1);
    Peer other = new Peer(Ids.id(2), new Endpoint("203.0.113.2", 1), 1);
    assertThat(tally.add(one)).isTrue();
    assertThat(tally.add(other)).isFalse();
    assertThat(tally.isAnyFull()).isTrue();
    tally.remove(one);
    assertThat(tally.isAnyFull()).isFalse();
    assertThat(tally.add(other)).isTrue();
  }
}
