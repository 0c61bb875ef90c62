package io.kringle.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** The invariants of the limit by network, on rings in which few networks have many nodes. */
class LeafLimitTest {
  private static final int SIZE = 8;
  private static final int MAX_SIZE = 2;
  private static final int TRIES = 200;

  /** Peers at random places, each in one of a few networks. */
  @Provide
  Arbitrary<List<Peer>> rings() {
    Arbitrary<Integer> networks = Arbitraries.integers().between(1, 12);
    return Ids.anywhere()
        .list()
        .ofMinSize(1)
        .ofMaxSize(30)
        .uniqueElements()
        .flatMap(ids -> networks.list().ofSize(ids.size()).map(chosen -> peers(ids, chosen)));
  }

  private static List<Peer> peers(List<Id> ids, List<Integer> networks) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      peers.add(new Peer(ids.get(i), new Endpoint("10.0." + networks.get(i) + "." + i, 1), 1));
    }
    return peers;
  }

  private static LeafSet leaves(List<Peer> ring, int max) {
    return LeafSet.alone(ring.get(0), SIZE, max).with(ring);
  }

  private static Map<Subnet, Integer> count(LeafSet leaves) {
    Map<Subnet, Integer> counts = new LinkedHashMap<>();
    leaves
        .peers()
        .forEach(peer -> counts.merge(Subnet.of(peer.endpoint()).orElseThrow(), 1, Integer::sum));
    return counts;
  }

  @Property(tries = TRIES)
  void subnetLimitDoesNotChangeOwnedArc(@ForAll("rings") List<Peer> ring) {
    assertThat(leaves(ring, MAX_SIZE).arc()).isEqualTo(leaves(ring, SubnetCounter.UNLIMITED).arc());
  }

  @Property(tries = TRIES)
  void leavesPerSubnetNeverExceedLimit(@ForAll("rings") List<Peer> ring) {
    LeafSet limited = leaves(ring, MAX_SIZE);
    assertThat(count(limited).values()).allMatch(count -> count <= MAX_SIZE);
    assertThat(limited.mayHaveGaps()).isEqualTo(count(limited).containsValue(MAX_SIZE));
  }

  @Property(tries = TRIES)
  void omitsNoLeafWhenAllSubnetsAreWithinLimit(@ForAll("rings") List<Peer> ring) {
    LeafSet unlimited = leaves(ring, SubnetCounter.UNLIMITED);
    boolean isWithin = count(unlimited).values().stream().allMatch(count -> count <= MAX_SIZE);
    boolean isSame = leaves(ring, MAX_SIZE).peers().equals(unlimited.peers());
    assertThat(isSame).isEqualTo(isWithin);
  }

  /** As neighbours go on telling each other of their leaves, each is offered again and again. */
  @Property(tries = TRIES)
  void convergesToSameLeavesInAnyInsertionOrder(
      @ForAll("rings") List<Peer> ring, @ForAll long seed) {
    LeafSet concurrency = leaves(ring, MAX_SIZE);
    List<Peer> shuffled = new ArrayList<>(ring);
    Collections.shuffle(shuffled, new Random(seed));
    LeafSet one = LeafSet.alone(ring.get(0), SIZE, MAX_SIZE);
    for (int round = 0; round < SIZE; round++) {
      for (Peer peer : shuffled) {
        boolean isWanted = one.wants(peer);
        LeafSet next = one.with(peer);
        assertThat(next.equals(one)).isEqualTo(!isWanted);
        one = next;
      }
    }
    assertThat(one.peers()).containsExactlyInAnyOrderElementsOf(concurrency.peers());
  }
}
