package io.kringle.leases.http;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.LeaseStatus;
import io.kringle.PoolStatus;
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

  /** The response of {@code GET /v1/leases}. */
  public record LeasePage(List<LeaseStatus> leases, Optional<String> next) {}

  /** The response of {@code GET /v1/pools}. */
  public record PoolPage(List<String> pools, Optional<String> next) {}

  /** The response of {@code GET /v1/pools/{pool}}. */
  public record ResourcePage(@JsonUnwrapped PoolStatus pool, Optional<String> next) {}

  /** The response of {@code GET /v1/singletons}: all slots of one page of singletons. */
  public record SlotPage(List<Slot> slots, Optional<String> next) {}

  /** A slot of a singleton, with its lease unless it is empty; see {@link SingletonStatus}. */
  public record Slot(String singleton, int index, int candidates, Optional<LeaseStatus> lease) {
    public static Stream<Slot> allOf(SingletonStatus status) {
      return IntStream.range(0, status.slots().size())
          .mapToObj(i -> new Slot(status.name(), i, status.candidates(), status.slots().get(i)));
    }
  }
}
