package io.kringle.transport.nat;

import static io.kringle.transport.nat.TestNode.client;
import static io.kringle.transport.nat.TestNode.member;
import static io.kringle.transport.nat.TestNode.unreachableMember;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NatMessage.Accepted;
import io.kringle.transport.nat.NatMessage.Connect;
import io.kringle.transport.nat.NatMessage.DialBack;
import io.kringle.transport.nat.NatMessage.Find;
import io.kringle.transport.nat.NatMessage.Found;
import io.kringle.transport.nat.NatMessage.Incoming;
import io.kringle.transport.nat.NatMessage.Refused;
import io.kringle.transport.nat.NatMessage.Request;
import io.kringle.transport.nat.NatMessage.Reserve;
import io.kringle.transport.nat.NatMessage.Reserved;
import io.kringle.transport.nat.NatMessage.Response;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks the limits of one relay, request by request. */
class RelayTest {
  private static final Reserve RESERVE = new Reserve(1, 30_000, List.of());

  private final TestNode relay = new TestNode(member("relay"));
  private final Peer caller = relay.connected(client("caller"));
  private final Peer target = reserved("target");

  private Response ask(Peer from, Request request) {
    relay.nat.received(from, request);
    relay.nat.checkInvariants();
    List<Response> responses = relay.world.take(from, Response.class);
    assertThat(responses).hasSize(1);
    return responses.get(0);
  }

  private Peer reserved(String name) {
    Peer peer = relay.connected(client(name));
    assertThat(ask(peer, RESERVE)).isInstanceOf(Reserved.class);
    return peer;
  }

  private Response call(Peer from, Peer to) {
    return ask(from, new Connect(1, to.id(), true, List.of()));
  }

  private Circuit establish(Peer from) {
    Id ticket = ((Accepted) call(from, target)).ticket().orElseThrow();
    Circuit circuit = relay.nat.redeem(ticket).orElseThrow();
    Id other = relay.world.take(target, Incoming.class).get(0).ticket().orElseThrow();
    assertThat(relay.nat.redeem(other)).containsSame(circuit);
    return circuit;
  }

  private Optional<Peer> find(Peer node) {
    return ((Found) ask(caller, new Find(1, node.id()))).node();
  }

  private static void assertRefused(Response response, String reason) {
    assertThat(response)
        .isInstanceOfSatisfying(Refused.class, it -> assertThat(it.reason()).contains(reason));
  }

  @Test
  void limitsUnusedRelayTicketsPerCallerAndTarget() {
    for (int i = 0; i < Circuits.MAX_WAITING; i++) {
      assertThat(call(caller, target)).isInstanceOf(Accepted.class);
    }
    assertRefused(call(caller, target), "unused tickets");
    assertThat(relay.world.take(target, Incoming.class)).hasSize(Circuits.MAX_WAITING);
    assertThat(call(caller, reserved("other target"))).isInstanceOf(Accepted.class);
    assertThat(call(reserved("other caller"), target)).isInstanceOf(Accepted.class);
    relay.world.pass(Circuit.TICKET_LIFETIME);
    assertThat(call(caller, target)).isInstanceOf(Accepted.class);
  }

  @Test
  void establishedCircuitsCountAgainstTheirCallerUntilTheyClose() {
    Circuit first = establish(caller);
    for (int i = 1; i < RelayConfig.DEFAULT.maxCircuitsPerPeer(); i++) {
      establish(caller);
    }
    relay.world.pass(Circuit.TICKET_LIFETIME);
    assertRefused(call(caller, target), "relay.max-circuits-per-peer");
    assertThat(call(target, reserved("third"))).isInstanceOf(Accepted.class);
    relay.nat.circuitClosed(first);
    assertThat(call(caller, target)).isInstanceOf(Accepted.class);
  }

  @Test
  void aCircuitWithOneEndExpires() {
    Id ticket = ((Accepted) call(caller, target)).ticket().orElseThrow();
    Id other = relay.world.take(target, Incoming.class).get(0).ticket().orElseThrow();
    assertThat(relay.nat.redeem(other)).isPresent();
    relay.world.pass(Circuit.TICKET_LIFETIME);
    assertThat(relay.nat.redeem(ticket)).isEmpty();
    assertThat(relay.nat.stats().circuits()).isZero();
  }

  @Test
  void aReservationEndsWithItsTimeOrItsConnection() {
    relay.world.pass(Duration.ofSeconds(29));
    Peer later = reserved("later");
    assertThat(find(target)).contains(target);
    relay.world.pass(Duration.ofSeconds(1));
    assertThat(find(target)).isEmpty();
    assertThat(find(later)).contains(later);
    relay.disconnect(later);
    assertRefused(call(caller, later), "no reservation");
  }

  @Test
  void nonMemberGetsNoRelayReservation() {
    Peer stranger = relay.connectedAsStranger(member("stranger"));
    assertRefused(ask(stranger, RESERVE), "its own ring");
    assertThat(find(stranger)).isEmpty();
  }

  @Test
  void sixteenJoiningMembersGetAReservationButNoCircuit() {
    for (int i = 0; i < 16; i++) {
      Peer joining = relay.connectedAsStranger(unreachableMember("joining" + i));
      assertThat(ask(joining, RESERVE)).isInstanceOf(Reserved.class);
      assertRefused(call(caller, joining), "its own ring");
      assertRefused(call(joining, target), "its own ring");
    }
    Peer excess = relay.connectedAsStranger(unreachableMember("excess"));
    assertRefused(ask(excess, RESERVE), "its own ring");
    assertThat(ask(caller, RESERVE)).isInstanceOf(Reserved.class);
  }

  @Test
  void dialBacksGoToTheRequestingHostAndAreLimited() {
    relay.nat.received(caller, new DialBack(1, 22));
    relay.nat.received(caller, new DialBack(2, 23));
    assertRefused(ask(caller, new DialBack(3, 24)), "requests a second");
    String host = TestNode.REMOTE.host();
    assertThat(relay.dialled).containsExactly(new Endpoint(host, 22), new Endpoint(host, 23));
  }
}
