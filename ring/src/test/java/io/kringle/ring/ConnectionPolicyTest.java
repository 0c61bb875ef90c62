package io.kringle.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Peer n has been used at time n. */
class ConnectionPolicyTest {
  private static final int MAX = 16;
  private static final long SECOND = 1_000_000_000;
  private static final List<Peer> PEERS =
      IntStream.range(0, 20)
          .mapToObj(n -> new Peer(Id.ofKey("peer " + n), new Endpoint("host", n + 1), 1))
          .toList();
  private static final Id PEER = PEERS.get(0).id();

  private final ConnectionPolicy policy = new ConnectionPolicy(MAX, 0);

  private List<Integer> surplus(int open, IntPredicate pinned, IntPredicate inTable) {
    List<ConnectionPolicy.Use> uses =
        IntStream.range(0, open).mapToObj(n -> new ConnectionPolicy.Use(PEERS.get(n), n)).toList();
    return policy.surplus(uses, ids(pinned), ids(inTable)).stream().map(PEERS::indexOf).toList();
  }

  private static Predicate<Id> ids(IntPredicate chosen) {
    return IntStream.range(0, PEERS.size()).filter(chosen).mapToObj(n -> PEERS.get(n).id()).toList()
        ::contains;
  }

  @Test
  void closesTheLeastRecentlyUsedUnpinnedConnections() {
    assertThat(surplus(MAX, n -> false, n -> false)).isEmpty();
    assertThat(surplus(MAX + 2, n -> n == 1, n -> false)).containsExactly(0, 2);
  }

  @Test
  void sparesTableEntriesWhileTheyHaveAtMostHalfOfTheConnections() {
    assertThat(surplus(MAX + 2, n -> false, n -> n < 9)).containsExactly(9, 10);
    assertThat(surplus(MAX + 2, n -> false, n -> n < 10)).containsExactly(0, 1);
  }

  @Test
  void leavesAnEighthOfTheLimitToUnpinnedPeers() {
    assertThat(surplus(MAX + 4, n -> n < MAX + 1, n -> false)).containsExactly(MAX + 1);
  }

  @Test
  void dialsFreelyBelowThreeQuartersOfTheLimitAndThenSlowly() {
    policy.dialled(0);

    assertThat(policy.mayDial(PEER, 11, 0)).isTrue();
    assertThat(policy.mayDial(PEER, 12, 0)).isFalse();
    assertThat(policy.mayDial(PEER, MAX, ConnectionPolicy.DIAL_INTERVAL.toNanos())).isTrue();
  }

  @Test
  void aDeclinePausesAllDialsAndThoseToThatPeerForLonger() {
    policy.declined(PEER, 0);

    assertThat(policy.mayDial(PEERS.get(1).id(), 0, SECOND)).isFalse();
    assertThat(policy.mayDial(PEERS.get(1).id(), 0, 10 * SECOND)).isTrue();
    assertThat(policy.mayDial(PEER, 0, 10 * SECOND)).isFalse();
    assertThat(policy.mayDial(PEER, 0, ConnectionPolicy.BACK_OFF.toNanos())).isTrue();
  }

  @Test
  void aFullNodeAcceptsOneOptionalConnectionPerSecond() {
    assertThat(policy.tryAccept(MAX, 0)).isTrue();
    assertThat(policy.tryAccept(MAX, 0)).isFalse();
    assertThat(policy.tryAccept(MAX - 1, 0)).isTrue();
    assertThat(policy.tryAccept(MAX, SECOND)).isTrue();
  }
}
