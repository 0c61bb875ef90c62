package io.kringle.checks;

import static io.kringle.checks.MainClasses.KRINGLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds every method that stores a row. It must call {@code ReplicationContext.rowWritten}, or a
 * new leader would skip the row's shard as empty, and miss its leases or blobs.
 */
final class RowWritersTest {
  private static final Pattern STORES =
      Pattern.compile(".*(Batch[.]putRecord|EntryWriter[.]write)[(].*");

  private static final Map<String, String> EXEMPT =
      Map.of(
          "CollectionMender", "writes only to collections that have rows",
          "EntryWriter", "its callers are checked instead",
          "LedgerMender", "stores the heads of ledgers, which are no shards",
          "OutdatedRecords", "writes only to collections that have rows",
          "Salvage", "runs before the node starts and reads its shards");

  private static boolean reportsRows(JavaCodeUnit method) {
    return method.getMethodCallsFromSelf().stream()
        .anyMatch(call -> call.getName().equals("rowWritten"));
  }

  @Test
  void everyMethodThatStoresRowsReportsThemOrHasAReason() {
    Stream<String> silent =
        KRINGLE.stream()
            .filter(type -> type.getPackageName().startsWith("io.kringle.replication"))
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access -> STORES.matcher(access.getTarget().getFullName()).matches())
            .map(JavaAccess::getOrigin)
            .filter(method -> !reportsRows(method))
            .map(method -> method.getOwner().getSimpleName())
            .distinct();

    assertThat(silent).containsExactlyInAnyOrderElementsOf(EXEMPT.keySet());
  }
}
