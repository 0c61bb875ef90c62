package io.kringle.entities.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EntityTypeStatus;
import io.kringle.HostedName;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how the reports of several members are added up. */
final class TypeReportsTest {
  private static String report(String type, long activations, int... mailboxes) {
    return TypeReports.write(type, activations, IntStream.of(mailboxes).summaryStatistics());
  }

  private static HostedName hosted(String type, int hosts) {
    return new HostedName(HostedName.Kind.ENTITY, type, hosts, List.of());
  }

  @Test
  void reportsAreAddedUpByType() {
    assertThat(
            TypeReports.sum(
                List.of(report("cart\t2", 7, 0, 3), report("bid", 0), report("cart\t2", 4, 2)),
                List.of(hosted("cart\t2", 2), hosted("idle", 5))))
        .containsExactly(
            new EntityTypeStatus("bid", 0, 0, 0, 0, 0),
            new EntityTypeStatus("cart\t2", 2, 3, 11, 5, 3),
            new EntityTypeStatus("idle", 5, 0, 0, 0, 0));
  }

  @Test
  void malformedReportsAndUnknownFieldsAreSkipped() {
    assertThat(
            TypeReports.sum(
                List.of(
                    "",
                    "a/1",
                    report("a", -1),
                    report("a", Long.MAX_VALUE),
                    report("b", 1) + "/new"),
                List.of()))
        .containsExactly(new EntityTypeStatus("b", 0, 0, 1, 0, 0));
  }
}
