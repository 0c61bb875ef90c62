package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringlePool;
import io.kringle.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/leases.md on a real node. */
class LeaseGuideTest {

  private final List<String> done = new ArrayList<>();

  @Test
  void theExamplesRun() {
    try (Kringle node = Kringle.builder().startAndWait()) {
      Duration ttl = Duration.ofSeconds(10);
      try (Lease lease = node.leases().acquire("bank-file", ttl, Duration.ofMinutes(1)).await()) {
        lease.onLost(this::abortImport);
        importBankFile(lease.token());
      }

      KringlePool addresses = node.leases().pool("addresses");
      addresses.add("203.0.113.7").await();
      try (Lease lease = addresses.acquire(ttl, Duration.ofMinutes(1)).await()) {
        sendFrom(lease.resource());
      }
    }

    assertThat(done).containsExactly("import 1", "send 203.0.113.7");
  }

  private void abortImport() {
    done.add("abort");
  }

  private void importBankFile(long token) {
    done.add("import " + token);
  }

  private void sendFrom(String address) {
    done.add("send " + address);
  }
}
