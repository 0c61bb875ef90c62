package io.kringle.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.HostedName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the paragraph of the status that lists hosts. */
final class HostsTableTest {
  private static HostedName.Host host(String name, String version) {
    return new HostedName.Host("0".repeat(40), name, version, true);
  }

  @Test
  void nameShowsEachVersionAndItsFirstHosts() {
    List<HostedName.Host> hosts =
        List.of(host("a", "1.1"), host("b", "1.0"), host("c", "1.1"), host("d", "1.2"));

    assertThat(HostsTable.format(List.of(new HostedName(HostedName.Kind.ENTITY, "cart", 9, hosts))))
        .containsPattern("cart +entity +9 +1.0, 1.1, 1.2 +a, b, c, [.]{3}");
    assertThat(HostsTable.format(List.of())).isEmpty();
  }
}
