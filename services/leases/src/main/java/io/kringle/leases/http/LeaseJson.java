package io.kringle.leases.http;

import io.kringle.DetachedLease;
import io.kringle.LeaseStatus;
import io.kringle.PoolStatus;
import io.kringle.RingClient;
import io.kringle.SingletonStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The JSON documents of leases, pools and singletons. {@code next} is present if another page may
 * follow.
 */
public final class LeaseJson {
  /** The maximum wait of a request. It limits how long a vanished client stays in line. */
  public static final Duration MAX_WAIT = Duration.ofHours(1);

  private LeaseJson() {}

  /** The response to acquiring or renewing a lease; see {@link DetachedLease}. */
  public record Granted(String name, String resource, long token, long validMillis, String ring) {
    public static Granted of(DetachedLease lease) {
      return new Granted(
          lease.name(), lease.resource(), lease.token(), lease.validFor().toMillis(), lease.ring());
    }
  }

  /** A held lease; see {@link LeaseStatus}. */
  public record Held(
      String name,
      String resource,
      String holder,
      String node,
      Optional<RingClient> client,
      long token,
      long ageMillis,
      long ttlMillis,
      boolean revoked,
      int waiters) {
    public static Held of(LeaseStatus lease) {
      return new Held(
          lease.name(),
          lease.resource(),
          lease.holder(),
          lease.node(),
          lease.client(),
          lease.token(),
          lease.age().toMillis(),
          lease.ttl().toMillis(),
          lease.revoked(),
          lease.waiters());
    }
  }

  /** The response of {@code GET /v1/leases}. */
  public record LeasePage(List<Held> leases, Optional<String> next) {}

  /** The response of {@code GET /v1/pools}. */
  public record PoolPage(List<String> pools, Optional<String> next) {}

  /** The response of {@code GET /v1/pools/{pool}}; see {@link PoolStatus}. */
  public record ResourcePage(
      String name,
      int size,
      int free,
      int waiters,
      List<Pooled> resources,
      Optional<String> next) {}

  /** A resource of a pool, with its lease unless it is free. */
  public record Pooled(String pool, String resource, boolean removed, Optional<Held> lease) {
    public static Pooled of(String pool, PoolStatus.Member member) {
      return new Pooled(pool, member.resource(), member.removed(), member.lease().map(Held::of));
    }
  }

  /** The response of {@code GET /v1/singletons}: all slots of one page of singletons. */
  public record SlotPage(List<Slot> slots, Optional<String> next) {}

  /** A slot of a singleton, with its lease unless it is empty; see {@link SingletonStatus}. */
  public record Slot(String singleton, int index, int candidates, Optional<Held> lease) {
    public static Stream<Slot> allOf(SingletonStatus status) {
      return IntStream.range(0, status.slots().size())
          .mapToObj(
              i ->
                  new Slot(
                      status.name(), i, status.candidates(), status.slots().get(i).map(Held::of)));
    }
  }
}
