package io.kringle.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AuthFailureLimiterTest {
  private long now = Long.MAX_VALUE - 1;
  private final AuthFailureLimiter invalid = new AuthFailureLimiter(() -> now);

  private static InetAddress address(String text) {
    try {
      return InetAddress.getByName(text);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private void count(String from, int times) {
    for (int i = 0; i < times; i++) {
      invalid.count(address(from));
    }
  }

  @Test
  void blocksAddressUntilWindowEndsAfterTooManyFailures() {
    count("10.0.0.1", AuthFailureLimiter.MAX_FAILURES - 1);
    assertThat(invalid.retryAfter(address("10.0.0.1"))).isEmpty();
    count("10.0.0.1", 1);
    now += Duration.ofSeconds(20).toNanos();

    assertThat(invalid.retryAfter(address("10.0.0.1"))).contains(Duration.ofSeconds(40));
    assertThat(invalid.retryAfter(address("10.0.0.2"))).isEmpty();
    now += Duration.ofSeconds(40).toNanos();
    assertThat(invalid.retryAfter(address("10.0.0.1"))).isEmpty();
    count("10.0.0.1", 1);
    assertThat(invalid.retryAfter(address("10.0.0.1"))).isEmpty();
  }

  @Test
  void countsIpv6SubnetAsOneAddress() {
    count("2001:db8::1", AuthFailureLimiter.MAX_FAILURES);

    assertThat(invalid.retryAfter(address("2001:db8::2"))).isPresent();
    assertThat(invalid.retryAfter(address("2001:db8:0:1::1"))).isEmpty();
  }

  @Test
  void theTableOfAddressesIsBounded() {
    count("10.0.0.1", AuthFailureLimiter.MAX_FAILURES);
    for (int i = 0; i < AuthFailureLimiter.MAX_ADDRESSES; i++) {
      invalid.count(address("172.16." + i / 256 + "." + i % 256));
    }

    assertThat(invalid.retryAfter(address("10.0.0.1"))).isEmpty();
  }
}
