package io.kringle.node.permissions;

import static io.kringle.common.access.Role.READ;
import static io.kringle.node.permissions.GuardedRing.grant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client with a narrow token has more watches than poll for themselves. */
class ManyWatchesTest {
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final List<String> TENANTS = List.of("shop/ann-", "shop/bob-", "zoo");

  private final GuardedRing ring = new GuardedRing();
  private final Kringle client = ring.client(grant(Set.of(READ), TENANTS, List.of()));
  private final List<String> changed = new ArrayList<>();
  private final Map<String, StoreWatch> watches = new TreeMap<>();

  private CompletionStage<StoreWatch> watch(String prefix) {
    return client
        .store()
        .watchPrefix(
            prefix,
            change -> {
              if (change instanceof StoreChange.Entry entry) {
                changed.add(prefix + " " + entry.key());
              }
            });
  }

  @BeforeEach
  void watchAllAtOnce() {
    Map<String, CompletionStage<StoreWatch>> opening = new TreeMap<>();
    IntStream.range(0, 300)
        .mapToObj(i -> TENANTS.get(i % TENANTS.size()) + i + ".")
        .forEach(prefix -> opening.put(prefix, watch(prefix)));
    opening.forEach((prefix, stage) -> watches.put(prefix, ring.get(stage)));
    ring.run(SOON);
  }

  @AfterEach
  void stop() {
    ring.close();
  }

  private void putUnderEachPrefix() {
    watches.keySet().forEach(prefix -> ring.get(ring.member().store().put(prefix + "k", "v")));
    ring.run(SOON);
  }

  @Test
  void eachGetsItsOwnChangeAlthoughTheCommonPrefixIsDenied() {
    putUnderEachPrefix();

    assertThat(changed)
        .containsExactlyInAnyOrderElementsOf(
            watches.keySet().stream().map(prefix -> prefix + " " + prefix + "k").toList());
  }

  @Test
  void watchOutsideTheTokenIsDenied() {
    for (String prefix : List.of("shop/eve-1.", "shop/", "")) {
      assertThatThrownBy(() -> ring.get(watch(prefix)))
          .hasFieldOrPropertyWithValue("kind", KringleException.Kind.PERMISSION_DENIED);
    }
  }

  @Test
  void narrowerTokenEndsOnlyTheWatchesOutsideIt() {
    ring.setGrant(client, grant(READ, "shop/ann-2"));
    ring.run(SOON);
    putUnderEachPrefix();

    watches.forEach((prefix, watch) -> {
      boolean isPermitted = prefix.startsWith("shop/ann-2");
      assertThat(watch.ended().toCompletableFuture().isCompletedExceptionally())
          .as(prefix)
          .isEqualTo(!isPermitted);
      assertThat(changed.contains(prefix + " " + prefix + "k")).as(prefix).isEqualTo(isPermitted);
    });
  }
}
