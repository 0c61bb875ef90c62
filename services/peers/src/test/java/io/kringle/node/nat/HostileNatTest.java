package io.kringle.node.nat;

import static io.kringle.node.nat.ModelNat.Type.CONE;
import static io.kringle.node.nat.ModelNat.Type.SYMMETRIC;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.node.config.StackConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.Circuit;
import io.kringle.transport.nat.NatMessage.Accepted;
import io.kringle.transport.nat.NatMessage.Connect;
import io.kringle.transport.nat.NatMessage.DialledBack;
import io.kringle.transport.nat.NatMessage.Find;
import io.kringle.transport.nat.NatMessage.Incoming;
import io.kringle.transport.nat.NatMessage.Observed;
import io.kringle.transport.nat.NatMessage.Refused;
import io.kringle.transport.nat.NatMessage.Reserve;
import io.kringle.transport.nat.NatMessage.Reserved;
import io.kringle.transport.nat.NatMessage.Response;
import io.kringle.transport.nat.RelayConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that liars, strangers and flooders are refused, and do not affect other nodes. */
@Tag("long")
class HostileNatTest {
  private static final RelayConfig LIMITS = RelayConfig.DEFAULT;

  private final ModelInternet net = new ModelInternet(7, 4, StackConfig.DEFAULT);

  private static <M> List<M> received(ModelHost host, Class<M> type) {
    return host.received.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private static List<String> refusals(ModelHost host) {
    return received(host, Refused.class).stream().map(Refused::reason).distinct().toList();
  }

  private ModelHost client(ModelNat.Type type) {
    ModelHost client = net.client(net.nat(type));
    net.simulation.run(ofSeconds(1));
    return client;
  }

  @Test
  void aLyingObserverNeitherMisleadsNorPreventsPunching() {
    Optional<Endpoint> lie = Optional.of(new Endpoint("192.0.2.1", 22));
    for (ModelHost liar : net.members) {
      liar.forge =
          message -> {
            if (message instanceof Reserved reserved) {
              return new Reserved(reserved.request(), lie, reserved.closest());
            } else if (message instanceof Observed observed) {
              return new Observed(observed.request(), lie);
            }
            return message instanceof DialledBack back
                ? new DialledBack(back.request(), true)
                : message;
          };
      ModelHost a = client(CONE);
      ModelHost b = client(CONE);
      new Conversation(net, a, b).awaitNext(ofSeconds(3));
      net.await("punching", () -> a.pathTo(b).equals(Optional.of(PathKind.PUNCHED)), ofSeconds(2));
      net.simulation.run(ofSeconds(10));
      assertThat(a.nat().publicAddress().map(Endpoint::host)).contains(a.nat.ip);
      assertThat(a.nat().isReachable()).isFalse();
      assertThat(b.dialled).doesNotContain(lie.get());
      net.kill(a, false);
      liar.forge = UnaryOperator.identity();
    }
  }

  @Test
  void nonMemberGetsNoRelayReservationLookupOrCircuit() {
    ModelHost target = client(CONE);
    ModelHost stranger = net.start(Endpoint::ofClient, net.nat(CONE));
    Peer relay = target.nat().relays().get(0);
    stranger.world.send(relay, new Reserve(1, 1000, List.of()));
    stranger.world.send(relay, new Find(2, target.peer.id()));
    stranger.world.send(relay, new Connect(3, target.peer.id(), true, List.of()));
    net.simulation.run(ofSeconds(1));
    assertThat(received(stranger, Response.class)).hasSize(3).allMatch(Refused.class::isInstance);
    assertThat(refusals(stranger)).singleElement().asString().contains("its own ring");
    assertThat(received(target, Incoming.class)).isEmpty();
  }

  @Test
  void aFlooderIsRefusedAndOthersStillReachItsVictim() {
    ModelHost victim = client(SYMMETRIC);
    ModelHost flooder = client(SYMMETRIC);
    ModelHost other = client(SYMMETRIC);
    for (Peer relay : victim.nat().relays()) {
      for (int i = 0; i < 1000; i++) {
        flooder.world.send(relay, new Connect(-1, victim.peer.id(), true, List.of()));
      }
    }
    new Conversation(net, other, victim).awaitNext(ofSeconds(3));
    assertThat(received(flooder, Accepted.class)).hasSize(2 * 8);
    assertThat(refusals(flooder))
        .anyMatch(reason -> reason.contains("8 circuits to this node with unused tickets"))
        .anyMatch(reason -> reason.contains("requests a second"));
    net.simulation.run(Circuit.TICKET_LIFETIME.plusSeconds(1));
    assertThat(net.members.stream().mapToInt(member -> member.nat().stats().circuits()).sum())
        .isEqualTo(1);
  }

  @Test
  void aTicketWorksOnceAndItsCircuitLimitsTheRate() {
    ModelHost target = client(CONE);
    ModelHost caller = client(CONE);
    ModelHost relay = net.host(target.nat().relays().get(0).id());
    caller.world.send(relay.peer, new Connect(-1, target.peer.id(), true, List.of()));
    net.await("a ticket", () -> !received(caller, Accepted.class).isEmpty(), ofSeconds(1));
    Id ticket = received(caller, Accepted.class).get(0).ticket().orElseThrow();
    Circuit circuit = relay.nat().redeem(ticket).orElseThrow();
    assertThat(relay.nat().redeem(ticket)).isEmpty();
    assertThat(circuit.pauseNanos(LIMITS.rateBytes() / 4, 0)).isZero();
    assertThat(circuit.pauseNanos(LIMITS.rateBytes(), 0)).isBetween(999_000_000L, 1_001_000_000L);
  }

  @Test
  void aPeerCannotMakeANodeScan() {
    ModelHost victim = client(CONE);
    ModelHost scanner = client(CONE);
    Peer relay = victim.nat().relays().get(0);
    for (int port = 1; port <= 200; port++) {
      List<Endpoint> addresses =
          List.of(new Endpoint("intranet.example", port), new Endpoint("10.9.9.9", port));
      scanner.world.send(relay, new Connect(-1, victim.peer.id(), false, addresses));
    }
    net.simulation.run(ofSeconds(1));
    assertThat(victim.dialled).allMatch(Endpoint::isAddress);
    assertThat(victim.dialled).filteredOn(to -> to.host().equals("10.9.9.9")).hasSize(32);
  }

  @Test
  void aFullRelayRefusesAndTheNextClosestMemberServes() {
    StackConfig all = StackConfig.DEFAULT;
    RelayConfig one = new RelayConfig(1, 0, 1, LIMITS.rateBytes());
    ModelInternet small =
        new ModelInternet(
            7,
            4,
            new StackConfig(
                all.ring(), all.replication(), all.features(), all.defence(), all.nat(), one));
    List<ModelHost> clients = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      clients.add(small.client(small.nat(SYMMETRIC)));
      small.simulation.run(ofSeconds(2));
    }
    assertThat(clients).map(client -> client.nat().relays().size()).containsExactly(2, 2, 0);
    assertThat(refusals(clients.get(2))).singleElement().asString().contains("max-reservations");
    List<Result<PathKind>> outcome = new ArrayList<>();
    clients.get(0).nat().connect(clients.get(1).peer, List.of(), outcome::add);
    small.simulation.run(all.nat().connectTimeout().plusSeconds(1));
    assertThat(outcome).singleElement().asString().contains("UNAVAILABLE", "relay.max-circuits");
  }
}
