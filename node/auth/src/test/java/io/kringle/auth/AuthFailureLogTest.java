package io.kringle.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthFailureLogTest {
  private final List<String> lines = new ArrayList<>();
  private long now;
  private final AuthFailureLog log = new AuthFailureLog(() -> now, lines::add);

  private void fail(int host, int times) throws UnknownHostException {
    InetAddress from = InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) host});
    for (int i = 0; i < times; i++) {
      log.record("http", from, "kringle_0123456789abcdef_" + "s".repeat(43), "unknown");
    }
  }

  @Test
  void aNoisyAddressDoesNotHideAnother() throws UnknownHostException {
    fail(1, 1_000);
    fail(2, 1);

    assertThat(lines)
        .hasSize(11)
        .endsWith(
            "authentication failed protocol=http token=0123456789abcdef address=10.0.0.2"
                + " reason=\"unknown\" omitted=990");
  }

  @Test
  void manyAddressesShareOneLimitPerWindow() throws UnknownHostException {
    for (int host = 0; host < 120; host++) {
      fail(host, 1);
    }
    assertThat(lines).hasSize(100);

    now += AuthFailureLog.WINDOW.toNanos();
    fail(1, 1);
    assertThat(lines).hasSize(101).last().asString().endsWith("omitted=20");
  }
}
