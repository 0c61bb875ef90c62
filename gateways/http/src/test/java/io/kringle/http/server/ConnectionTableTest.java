package io.kringle.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.io.ClientNetwork;
import io.kringle.http.server.ConnectionTable.Phase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionTableTest {
  private static final int CAPACITY = 1_000;

  private final ConnectionTable<String> table = new ConnectionTable<>(CAPACITY);
  private final List<String> evicted = new ArrayList<>();

  private void open(int count, String address, Phase phase) {
    for (int i = 0; i < count; i++) {
      String connection = address + " " + phase + " " + i;
      table.add(connection, new ClientNetwork(address)).ifPresent(evicted::add);
      table.move(connection, phase);
    }
  }

  @Test
  void oneAddressHoldsAtMostHalfTheCapacityWithoutARequest() {
    open(2_050, "attacker", Phase.NEW);

    assertThat(table.size()).isEqualTo(CAPACITY / 2);
    assertThat(evicted).startsWith("attacker NEW 0", "attacker NEW 1");
  }

  @Test
  void aProxyMayUseTheWholeCapacity() {
    open(CAPACITY, "proxy", Phase.IDLE);

    assertThat(evicted).isEmpty();
  }

  @Test
  void theAddressWithTheMostConnectionsLosesThem() {
    open(400, "client", Phase.IDLE);
    open(5_000, "attacker", Phase.IDLE);

    assertThat(table.size()).isEqualTo(CAPACITY);
    assertThat(evicted).allMatch(connection -> connection.startsWith("attacker"));
  }

  @Test
  void floodThroughProxyEvictsOnlyConnectionsInSamePhase() {
    open(300, "proxy", Phase.IDLE);
    open(300, "proxy", Phase.BUSY);
    open(5_000, "proxy", Phase.TRANSFER);

    assertThat(table.size()).isEqualTo(CAPACITY);
    assertThat(evicted).allMatch(connection -> connection.contains("TRANSFER"));
  }

  @Test
  void newcomersSurviveAFloodFromManyAddresses() {
    for (int i = 0; i < CAPACITY; i++) {
      open(1, "attacker " + i, Phase.NEW);
    }
    open(ConnectionTable.GRACE, "probe", Phase.NEW);

    assertThat(evicted)
        .hasSize(ConnectionTable.GRACE)
        .allMatch(each -> each.startsWith("attacker"));
  }

  @Test
  void busyConnectionsAreNeverEvictedAndTheTableStaysBounded() {
    open(CAPACITY, "client", Phase.BUSY);
    open(5_000, "attacker", Phase.NEW);

    assertThat(table.isSaturated()).isTrue();
    assertThat(table.size()).isEqualTo(CAPACITY + ConnectionTable.GRACE);
    assertThat(evicted).allMatch(connection -> connection.startsWith("attacker"));
    table.remove("client BUSY 0");
    assertThat(table.isSaturated()).isFalse();
  }
}
