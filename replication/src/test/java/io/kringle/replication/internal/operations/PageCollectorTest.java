package io.kringle.replication.internal.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.Scan;
import io.kringle.ring.Id;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PageCollectorTest {
  @Test
  void theCursorOfAnEmptyPageAdvancesWithoutIdentifyingTheRecordThatWasReached() {
    List<Id> ids =
        IntStream.range(0, 1_000).mapToObj(i -> Id.ofKey("other " + i)).sorted().toList();
    Scan.Position from = Scan.START;
    for (Id reached : ids) {
      Scan.Position next =
          PageCollector.cursor(from, List.of(), new Scan.Position(reached, "other"));

      assertThat(next.key()).isEmpty();
      assertThat(next.id()).isGreaterThan(from.id()).isLessThan(reached);
      assertThat(next.id().toString()).endsWith("0".repeat(30));
      from = next;
    }
  }
}
