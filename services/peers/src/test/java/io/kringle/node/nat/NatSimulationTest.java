package io.kringle.node.nat;

import static io.kringle.node.nat.ModelNat.Type.CONE;
import static io.kringle.node.nat.ModelNat.Type.FORWARDING;
import static io.kringle.node.nat.ModelNat.Type.SYMMETRIC;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.config.StackConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.testkit.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which path two nodes get behind each kind of NAT, and how soon. */
@Tag("long")
class NatSimulationTest {
  private static final int SEEDS = Integer.getInteger("kringle.nat.seeds", TestSize.of(3, 100));

  private static void forEachSeed(Consumer<ModelInternet> scenario) {
    // With seed 7, a flush makes a client take its relays for dead.
    for (int seed = 7; seed < 7 + SEEDS; seed++) {
      scenario.accept(new ModelInternet(seed, 4, StackConfig.DEFAULT));
    }
  }

  /** Starts a conversation soon after both have joined; its first message must take under 3 s. */
  private static Conversation talk(ModelInternet net, ModelHost from, ModelHost to) {
    net.simulation.run(ofSeconds(1));
    Conversation conversation = new Conversation(net, from, to);
    conversation.awaitNext(ofSeconds(3));
    return conversation;
  }

  private static void awaitPath(ModelInternet net, ModelHost a, ModelHost b, PathKind kind, int s) {
    net.await("a " + kind + " path", () -> a.pathTo(b).equals(Optional.of(kind)), ofSeconds(s));
  }

  @Test
  void twoConeNatsHolePunchWithinTwoSecondsAndFreeRelayCircuit() {
    forEachSeed(net -> {
      ModelHost a = net.client(net.nat(CONE));
      ModelHost b = net.client(net.nat(CONE));
      Conversation conversation = talk(net, a, b);
      awaitPath(net, a, b, PathKind.PUNCHED, 2);
      conversation.awaitNext(ofSeconds(1));
      assertThat(net.members).allMatch(member -> member.nat().stats().circuits() == 0);
    });
  }

  @Test
  void aSymmetricNatStaysRelayedAfterOneAttempt() {
    forEachSeed(net -> {
      ModelHost a = net.client(net.nat(SYMMETRIC));
      ModelHost b = net.client(net.nat(net.random.nextBoolean() ? CONE : SYMMETRIC));
      Conversation conversation = talk(net, a, b);
      net.simulation.run(ofSeconds(15));
      conversation.awaitNext(ofSeconds(1));
      assertThat(a.pathTo(b)).contains(PathKind.RELAYED);
      assertThat(a.nat().publicAddress()).isEmpty();
      assertThat(a.nat().stats().punchAttempts()).isEqualTo(1);
    });
  }

  @Test
  void twoNodesBehindOneNatUseTheirPrivateAddresses() {
    forEachSeed(net -> {
      ModelNat nat = net.nat(SYMMETRIC);
      ModelHost a = net.client(nat);
      ModelHost b = net.client(nat);
      talk(net, a, b);
      awaitPath(net, a, b, PathKind.DIRECT, 1);
    });
  }

  @Test
  void aNodeThatTwoMembersCanDialBackAsksItsPeerToDial() {
    forEachSeed(net -> {
      ModelHost open = net.client(net.nat(FORWARDING));
      ModelHost closed = net.client(net.nat(CONE));
      net.simulation.run(ofSeconds(8));
      assertThat(open.nat().isReachable()).isTrue();
      assertThat(closed.nat().isReachable()).isFalse();
      talk(net, open, closed);
      assertThat(open.pathTo(closed)).contains(PathKind.DIRECT);
      assertThat(open.nat().stats().relayedPaths()).isZero();
    });
  }

  @Test
  void messagesResumeWithinFiveSecondsOfAFlushAndThePathIsPunchedAgain() {
    forEachSeed(net -> {
      ModelHost a = net.client(net.nat(CONE));
      ModelHost b = net.client(net.nat(CONE));
      Conversation conversation = talk(net, a, b);
      awaitPath(net, a, b, PathKind.PUNCHED, 2);
      net.flush(net.random.nextBoolean() ? a.nat : b.nat);
      conversation.awaitNext(ofSeconds(5));
      awaitPath(net, a, b, PathKind.PUNCHED, 2);
    });
  }

  @Test
  void messagesResumeWithinFiveSecondsOfTheRelaysDeath() {
    forEachSeed(net -> {
      ModelHost a = net.client(net.nat(SYMMETRIC));
      ModelHost b = net.client(net.nat(SYMMETRIC));
      Conversation conversation = talk(net, a, b);
      ModelHost relay =
          net.members.stream()
              .filter(member -> member.nat().stats().circuits() > 0)
              .findFirst()
              .orElseThrow();
      net.kill(relay, net.random.nextBoolean());
      conversation.awaitNext(ofSeconds(5));
      net.await(
          "replacing the reservation",
          () -> b.nat().relays().size() == 2 && !b.nat().relays().contains(relay.peer),
          ofSeconds(5));
    });
  }

  @Test
  void aMemberBehindANatJoinsAndIsReachedByAClient() {
    forEachSeed(net -> {
      ModelHost member = net.join(net.start(Endpoint::ofUnreachableMember, net.nat(SYMMETRIC)));
      ModelHost client = net.client(net.nat(SYMMETRIC));
      talk(net, client, member);
      assertThat(net.members)
          .allMatch(other -> other.stack.ring().leafSet().contains(member.peer.id()));
    });
  }

  @Test
  void aLookupFindsEveryNodeOfALargeRingAndNamesAMissingOne() {
    ModelInternet net = new ModelInternet(1, TestSize.of(24, 100), StackConfig.DEFAULT);
    ModelHost asker = net.client(net.nat(CONE));
    ModelHost gone = net.client(net.nat(CONE));
    for (int i = 0; i < 5; i++) {
      net.client(net.nat(SYMMETRIC));
    }
    net.kill(gone, false);
    net.simulation.run(ofSeconds(2));
    for (ModelHost target : net.hosts) {
      List<Result<Peer>> found = new ArrayList<>();
      asker.nat().find(target.peer.id(), found::add);
      net.await("a lookup", () -> !found.isEmpty(), ofSeconds(3));
      String missing = "the ring has no running node with id " + gone.peer.id();
      assertThat(found)
          .containsExactly(
              target.up ? Result.ok(target.peer) : Result.failed(Failure.Kind.NOT_FOUND, missing));
    }
  }
}
