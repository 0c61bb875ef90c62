package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.RingMessage.LeavesReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client has lost the members NEAR and FAR; its only seed is a third address. */
final class ClientRingReplacementTest extends OneNode {
  private static final Endpoint SEED = new Endpoint("seed", 7400);

  private final Peer self = new Peer(NEAR.id().next(), Endpoint.ofClient(NEAR.id().next()), 1);
  private final ClientRing client =
      new ClientRing(world, RingConfig.DEFAULT, self, new RememberedPeers());
  private final List<String> replaced = new ArrayList<>();

  @BeforeEach
  void loseTheRing() {
    client.listen(
        new RingListener() {
          @Override
          public void ringReplaced(String reason) {
            replaced.add(reason);
          }
        });
    client.join(List.of(SEED), outcomes::add);
    respond();
    disconnect();
  }

  private void respond() {
    client.received(NEAR, new LeavesReply(RING_ID, 1, List.of(NEAR, FAR)));
  }

  private void disconnect() {
    for (Peer member : List.of(NEAR, NEAR, FAR, FAR)) {
      client.unreachable(member, "connection reset");
    }
  }

  private void foreign(Endpoint address) {
    client.otherRing(address, new OtherRing(Id.MAX, false), "ring id mismatch");
  }

  private void silent(Peer... members) {
    for (Peer member : members) {
      client.contactFailed(member.endpoint(), "no response");
    }
  }

  @Test
  void aRefusalAsADuplicateEndsOnlyAClientWithoutAContact() {
    List<String> ended = new ArrayList<>();
    client.listen(
        new RingListener() {
          @Override
          public void duplicateDetected(String reason) {
            ended.add(reason);
          }
        });

    client.duplicateDetected("without a contact");
    respond();
    client.duplicateDetected("with a contact");

    assertThat(ended).containsExactly("without a contact");
  }

  @Test
  void clientStopsWhenMemberAddressHasOtherRingAndRestStaySilent() {
    silent(NEAR, FAR);
    foreign(FAR.endpoint());
    assertThat(replaced).isEmpty();

    silent(NEAR);
    assertThat(replaced).singleElement().asString().contains(FAR.endpoint().toString());
    assertThat(client.isActive()).isFalse();
  }

  @Test
  void aMemberThatRespondsKeepsTheClientInItsRing() {
    foreign(FAR.endpoint());
    respond();
    disconnect();
    silent(NEAR, FAR);

    assertThat(replaced).isEmpty();
  }

  @Test
  void seedAlwaysInOtherRingStopsClientOnlyAfterLongOutage() {
    foreign(SEED);
    silent(NEAR, FAR);
    foreign(SEED);
    silent(NEAR, FAR);
    assertThat(replaced).isEmpty();

    world.pass(RingReplacement.LONG_OUTAGE);
    foreign(SEED);
    silent(NEAR, FAR);
    assertThat(replaced).hasSize(1);
  }

  @Test
  void clientStopsWhenOtherRingAppearsAtSilentSeed() {
    client.contactFailed(SEED, "connection refused");
    foreign(SEED);
    silent(NEAR, FAR);

    assertThat(replaced).hasSize(1);
  }

  /** Lets the client find its ring again, reach it only at the seed, and then lose that too. */
  private void loseTheOnlyAddress() {
    world.setLinks(
        new Links() {
          @Override
          public Optional<Endpoint> entryAddress(Id member) {
            return Optional.of(SEED);
          }
        });
    client.heard(FAR);
    respond();
    loseTunnels();
  }

  private void loseTunnels() {
    for (Peer member : List.of(NEAR, NEAR, NEAR, FAR, FAR, FAR)) {
      client.tunnelFailed(member, "connection reset");
    }
  }

  @Test
  void anotherRingAtAnAddressThatNeverWorkedIsNoReplacement() {
    loseTheOnlyAddress();
    silent(NEAR, FAR);
    foreign(FAR.endpoint());
    silent(NEAR);
    loseTunnels();

    assertThat(replaced).isEmpty();
    assertThat(client.failed()).isZero();
  }

  @Test
  void anotherRingAtTheOnlyAddressIsAReplacementOnceNoTunnelWorks() {
    loseTheOnlyAddress();
    foreign(SEED);
    silent(NEAR, FAR);
    assertThat(replaced).isEmpty();

    loseTunnels();
    assertThat(replaced).hasSize(1);
  }
}
