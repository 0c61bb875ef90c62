package io.kringle.leases.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.DetachedLease;
import io.kringle.KringleException;
import io.kringle.common.RequestKey;
import io.kringle.leases.KeyedAcquisitions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The idempotency key of a lease outlasts its release. */
final class ReleasedKeysTest extends LeaseRing {
  private DetachedLease acquireOnce(String request) {
    RequestKey key = RequestKey.of("key", request, new byte[0]);
    return ring.node(0)
        .feature(KeyedAcquisitions.class)
        .acquire("report", false, "ann", TTL, Duration.ZERO, key)
        .await();
  }

  @Test
  void releasedKeyStandsForItsRequestForTwoMinutes() {
    start(1);
    DetachedLease first = acquireOnce("ttl=5s");
    get(at(0).release("report", first.token()));
    run(110);

    assertThatThrownBy(() -> acquireOnce("ttl=5s"))
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.NOT_HELD);
    assertThatThrownBy(() -> acquireOnce("ttl=9s"))
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.INVALID)
        .hasMessageContaining(RequestKey.REUSED);

    run(20);
    assertThat(acquireOnce("ttl=9s").token()).isGreaterThan(first.token());
  }
}
