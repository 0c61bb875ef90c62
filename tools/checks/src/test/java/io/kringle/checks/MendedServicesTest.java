package io.kringle.checks;

import static io.kringle.checks.MainClasses.KRINGLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds every replicated service. The recovery of an incomplete replica may lose any of its items,
 * so it must mend the others, or do without.
 */
final class MendedServicesTest {
  private static final Map<String, String> EXEMPT =
      Map.of(
          "CacheServer", "its collections are disposable, and so are emptied",
          "ConsumerLeader", "a consumer is valid without any one of its items",
          "IdempotencyStore", "a request without its response counts as lost",
          "IndexLeader", "its items are independent",
          "LeaseServer", "builds its indexes in memory, and starts a new epoch");

  private static boolean calls(JavaClass type, String method) {
    return type.getMethodCallsFromSelf().stream()
        .anyMatch(call -> call.getTarget().getFullName().contains(method + "("));
  }

  @Test
  void everyServiceMendsItsItemsOrHasAReason() {
    Stream<String> others =
        KRINGLE.stream()
            .filter(type -> calls(type, ".ReplicatedService.of"))
            .filter(type -> !calls(type, ".ServiceBuilder.onIncompleteRecovery"))
            .map(JavaClass::getSimpleName);

    assertThat(others).containsExactlyInAnyOrderElementsOf(EXEMPT.keySet());
  }
}
