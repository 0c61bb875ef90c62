package io.kringle.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.SubnetCounter;
import io.kringle.routing.messages.RoutingMessage.NearestRequest;
import io.kringle.routing.secure.Candidates;
import io.kringle.routing.secure.ConstrainedCells;
import io.kringle.routing.secure.DensityTest;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.routing.table.RoutingTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages past hostile nodes, and the parts of a search. */
class OwnerSearchTest {
  private static final int NODES = 300;
  private static final int WORDS = 200;

  @Test
  @Tag("integration")
  void secureRoutingDeliversEveryMessageDespiteHostileNodes() {
    assertThat(new HostileRing(NODES, SecureRoutingConfig.AMONG_ADMITTED).send(WORDS))
        .isEqualTo(WORDS);
  }

  @Test
  void plainRoutingLosesMessagesToHostileNodes() {
    HostileRing ring = new HostileRing(NODES, SecureRoutingConfig.NONE);
    assertThat(ring.send(WORDS)).isLessThan(WORDS * 9 / 10);
    assertThat(ring.sent).doesNotContainKey(NearestRequest.class);
  }

  @Test
  @Tag("integration")
  void requestIsAnsweredOnlyByVerifiedOwner() {
    HostileRing ring = new HostileRing(NODES, SecureRoutingConfig.AMONG_ADMITTED);
    Peer by = ring.peers.get(1);
    Peer owner = ring.peers.get(NODES / 2 + 1);
    List<Result<Message>> answers = new ArrayList<>();
    ring.router(by).ask(owner.id(), new Word("hello"), AskOptions.DEFAULT, answers::add);
    ring.simulation.run(Duration.ofSeconds(5));
    assertThat(answers).containsExactly(Result.ok(new Word("hello")));
  }

  @Test
  @Tag("integration")
  void signedAddressesPreventContactingForgedAddresses() {
    HostileRing ring = HostileRing.inPublic(NODES);
    assertThat(ring.send(WORDS)).isEqualTo(WORDS);
    assertThat(ring.unreachable).isEmpty();
  }

  /**
   * It has joined through an accomplice. One of its seeds is honest, and slower than all that
   * answer in its place.
   */
  @Test
  @Tag("integration")
  void nodeThatJoinedThroughHostileSeedFindsTrueNeighbours() {
    HostileRing ring = HostileRing.inPublic(NODES);
    Peer newcomer = TestRing.peers(TestRing.ids(2, 1)).get(0);
    FixedRing view = ring.startMisled(newcomer, List.of(ring.peers.get(0), ring.peers.get(1)));
    ring.simulation.run(Duration.ofSeconds(10));
    assertThat(view.found()).containsAll(ring.nearest(newcomer.id(), 8, 1));
  }

  @Test
  void limitsQueriedCandidatesPerSubnet() {
    List<Peer> peers = TestRing.peers(TestRing.ids(1, 40));
    Id key = peers.get(0).id();
    Candidates candidates = new Candidates(key, 2);
    List<Peer> asked = new ArrayList<>();
    for (Peer peer : peers) {
      boolean isFar = peers.indexOf(peer) == 20;
      String host = isFar ? "203.0.113.1" : "198.51.100.1";
      candidates.name(new Peer(peer.id(), new Endpoint(host, 1), 1));
    }
    Optional<Peer> next = candidates.next(16);
    while (next.isPresent()) {
      asked.add(next.get());
      candidates.ask(next.get());
      candidates.confirm(next.get());
      next = candidates.next(16);
    }
    assertThat(asked).hasSize(3).anyMatch(peer -> peer.id().equals(peers.get(20).id()));
    assertThat(candidates.confirmed(16)).hasSize(3);
  }

  @Test
  void aFalseAddressDoesNotHideTheTrueOne() {
    Peer owner = TestRing.peers(TestRing.ids(1, 1)).get(0);
    Peer invented = new Peer(owner.id(), new Endpoint("nowhere", 1), owner.incarnation());
    Candidates candidates = new Candidates(owner.id(), SubnetCounter.UNLIMITED);
    candidates.name(invented);
    candidates.ask(invented);
    candidates.silent(invented);
    candidates.name(owner);
    assertThat(candidates.next(1)).contains(owner);
    candidates.ask(owner);
    assertThat(candidates.waiting()).isEqualTo(1);
    candidates.confirm(owner);
    assertThat(candidates.waiting()).isZero();
    assertThat(candidates.confirmed(2)).containsExactly(owner);
  }

  @Test
  void tracksWhetherNearestCandidateIsOverdue() {
    List<Peer> peers = TestRing.peers(TestRing.ids(1, 2));
    Candidates candidates = new Candidates(peers.get(0).id(), SubnetCounter.UNLIMITED);
    peers.forEach(candidates::ask);
    candidates.late(peers.get(0));
    candidates.confirm(peers.get(1));
    assertThat(candidates.isNearestLate()).isTrue();
    candidates.silent(peers.get(0));
    assertThat(candidates.isNearestLate()).isFalse();
  }

  @Test
  void densityTestRejectsSetOfOnlyHostileNodes() {
    HostileRing ring = new HostileRing(NODES, SecureRoutingConfig.AMONG_ADMITTED);
    DensityTest test = new DensityTest(FixedRing.at(0, ring.peers, 16, id -> false));
    Id key = ring.peers.get(NODES / 2).id();
    assertThat(test.isPassed(key, ring.nearest(key, 16, 1))).isTrue();
    assertThat(test.isPassed(key, ring.nearest(key, 16, HostileRing.HOSTILE))).isFalse();
  }

  /** Whatever it says of its distance. */
  @Test
  void constrainedTableCellKeepsPeerClosestToTargetId() {
    Id self = Id.ofHex("8000000000000000000000000000000000000000");
    ConstrainedCells cells = new ConstrainedCells(self, SubnetCounter.UNLIMITED);
    Id point = cells.point(0, 1);
    assertThat(point).isEqualTo(Id.ofHex("0400000000000000000000000000000000000000"));
    assertThat(cells.point(1, 1)).isEqualTo(Id.ofHex("8010000000000000000000000000000000000000"));
    Peer near = peer(point.next());
    Peer nearer = peer(point);
    RoutingTable table = cells.table();
    table.offer(near, 0, 0);
    table.offer(nearer, 0, 0);
    table.offer(near, 1, 1);
    assertThat(table.towards(point)).contains(nearer);
  }

  private static Peer peer(Id id) {
    return new Peer(id, new Endpoint("host", 1), 1);
  }
}
