package io.kringle.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException.Kind;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.spi.ApiFailures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The responses to a client are lost, and it retries with a token that permits nothing. */
class TokenReplacedDuringCallTest {
  private static final Grant ADMIN = GuardedRing.grant(Set.of(Role.ADMIN), Grant.ALL, Grant.ALL);
  private static final Grant USELESS = GuardedRing.grant(Set.of(Role.READ), List.of(), List.of());

  private final GuardedRing ring = new GuardedRing();
  private final Kringle client = ring.client(ADMIN);

  @AfterEach
  void stop() {
    ring.close();
  }

  private static Optional<Kind> failureOf(CompletionStage<?> stage) {
    CompletableFuture<Optional<Kind>> failure =
        stage
            .handle((value, thrown) -> Optional.ofNullable(thrown).map(ApiFailures::of))
            .thenApply(thrown -> thrown.map(known -> known.kind()))
            .toCompletableFuture();
    return failure.getNow(Optional.empty());
  }

  private Optional<Kind> interrupt(Operation operation, String name) {
    ring.setGrant(client, ADMIN);
    ring.get(client.store().get("the leader is known"));
    ring.loseResponses(client);
    CompletionStage<?> result =
        operation.run().apply(new Operation.Caller(client, ring.member(), name));
    ring.run(Duration.ofMillis(300));
    ring.setGrant(client, USELESS);
    ring.heal();
    ring.run(Duration.ofSeconds(3));
    return failureOf(result);
  }

  @Test
  @Tag("integration")
  void noOperationClaimsThatItHadNoEffect() {
    Map<String, Kind> failures = new LinkedHashMap<>();
    int names = 0;
    for (Operation operation : Operations.all()) {
      interrupt(operation, "name-" + names++ + "-")
          .ifPresent(kind -> failures.put(operation.title(), kind));
    }

    assertThat(failures).containsEntry("store.increment", Kind.OUTCOME_UNKNOWN);
    failures.values().removeIf(kind -> kind != Kind.PERMISSION_DENIED);
    assertThat(failures).isEmpty();
  }

  @Test
  void callThatBeginsAfterTheReplacementIsDenied() {
    ring.setGrant(client, USELESS);
    CompletionStage<Long> increment = client.store().increment("key", 1);
    ring.run(Duration.ofSeconds(1));

    assertThat(failureOf(increment)).contains(Kind.PERMISSION_DENIED);
  }
}
