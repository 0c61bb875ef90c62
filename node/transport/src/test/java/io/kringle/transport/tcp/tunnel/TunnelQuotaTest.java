package io.kringle.transport.tcp.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.Id;
import io.kringle.transport.tcp.tunnel.TunnelQuota.Tunnel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TunnelQuotaTest {
  private static final ClientNetwork GREEDY = new ClientNetwork("01");
  private static final ClientNetwork MODEST = new ClientNetwork("02");
  private static final Id MEMBER = Id.ofKey("member");

  private final TunnelQuota quota =
      new TunnelQuota(new TunnelServer.Limits(10, 20, 40, Duration.ofSeconds(1)));
  private final List<Integer> closed = new ArrayList<>();

  private List<Tunnel> open(ClientNetwork client, int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> new Tunnel(client, () -> closed.add(number)))
        .filter(quota::tryAdd)
        .toList();
  }

  private int dial(ClientNetwork client, int count, long millis) {
    long now = Duration.ofMillis(millis).toNanos();
    return (int)
        IntStream.range(0, count).filter(any -> quota.tryDial(client, MEMBER, now)).count();
  }

  @Test
  void theAddressWithTheMostTunnelsGivesWayUntilBothHaveAsMany() {
    List<Tunnel> greedy = open(GREEDY, 20);
    assertThat(greedy).hasSize(10);
    assertThat(closed).isEmpty();

    assertThat(open(MODEST, 20)).hasSize(5);

    assertThat(closed).containsExactly(0, 1, 2, 3, 4);
    assertThat(open(GREEDY, 1)).isEmpty();
    greedy.forEach(quota::remove);
    assertThat(quota.size()).isEqualTo(5);
  }

  @Test
  void anAddressThatIsAloneGetsTheWholeRate() {
    dial(GREEDY, 100, 0);

    assertThat(IntStream.rangeClosed(1, 100).map(tick -> dial(GREEDY, 100, 100L * tick)).sum())
        .isEqualTo(200);
  }

  @Test
  void aFloodLeavesHalfOfTheRateToOtherAddresses() {
    for (int tick = 0; tick < 100; tick++) {
      dial(GREEDY, 100, 100L * tick);
      assertThat(dial(MODEST, 1, 100L * tick)).isOne();
    }
  }
}
