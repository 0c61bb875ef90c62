package io.kringle.samples;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringlePool;
import io.kringle.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/guides/leases.md on a real node. */
@Tag("integration")
class LeaseGuideTest {

  private final List<String> done = new CopyOnWriteArrayList<>();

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

      node.singletons().run("imap-poller", 2, slot -> startPoller(slot.index(), slot.token()));
      await().until(() -> done.contains("poll 0"));
    }

    assertThat(done).startsWith("import 1", "send 203.0.113.7").contains("stop 0");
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

  private AutoCloseable startPoller(int index, long token) {
    assertThat(token).isPositive();
    done.add("poll " + index);
    return () -> done.add("stop " + index);
  }
}
