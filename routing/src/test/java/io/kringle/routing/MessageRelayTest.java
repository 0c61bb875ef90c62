package io.kringle.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.TestRing.Answers;
import io.kringle.routing.TestRing.Node;
import io.kringle.routing.messages.RoutingMessage.Acks;
import io.kringle.routing.messages.RoutingMessage.Relayed;
import io.kringle.routing.messages.RoutingMessage.Undeliverable;
import io.kringle.routing.secure.SecureRoutingConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages between members that have no connection with each other. */
@Tag("long")
class MessageRelayTest {
  private static final int NODES = 60;
  private static final int LIMIT = 16;
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Id CLIENT_ID = Id.ofKey("client");
  private static final Peer CLIENT = new Peer(CLIENT_ID, Endpoint.ofClient(CLIENT_ID), 1);

  private final TestRing ring = TestRing.limited(NODES, LIMIT);
  private final Node origin = ring.nodes.get(0);
  private final Node target = ring.nodes.get(NODES / 2).echo();

  private record Vote() implements Links.DirectMessage {}

  /** Uses up the origin's optional connections, with its nearest peers. */
  private void fillOrigin() {
    for (int i = 1; origin.world.links().mayConnect(target.peer.id()); i++) {
      origin.ask(ring.nodes.get(i).echo().peer, "fill");
    }
    ring.run(SECOND);
  }

  private Node firstRelay() {
    return ring.node(origin.world.links().around(target.peer.id(), peer -> true).get(1));
  }

  private Relayed relayed(Peer from, Message message) {
    return new Relayed(1, from, target.peer, 1, 1, Bytes.of(origin.codec.encode(message)));
  }

  @Test
  void everyNodeAsksEveryOtherWithinItsConnectionLimit() {
    ring.nodes.stream().filter(node -> node != target).forEach(Node::echo);
    List<Answers> all = new ArrayList<>();
    for (Node node : ring.fillTables().nodes) {
      for (Peer peer : ring.peers) {
        all.add(node.ask(peer, "direct"));
        all.add(node.ask(peer.id(), "by key"));
      }
    }
    ring.run(SECOND.multipliedBy(3));

    assertThat(all).allMatch(answers -> answers.isOnly("direct") || answers.isOnly("by key"));
    for (Node node : ring.nodes) {
      assertThat(node.words).hasSize(2 * NODES);
      assertThat(node.process.openConnections()).isLessThanOrEqualTo(LIMIT);
      assertThat(node.process.handshakes()).isLessThanOrEqualTo(2L * LIMIT);
    }
  }

  @Test
  void aPeerInSteadyUseGetsAConnection() {
    fillOrigin();
    origin.ask(target.peer, "relayed");
    assertThat(origin.router.stats().relayed()).isOne();
    ring.run(SECOND.multipliedBy(5));

    Answers later = origin.ask(target.peer, "direct");
    ring.run(SECOND);

    assertThat(later.isOnly("direct")).isTrue();
    assertThat(origin.router.stats().relayed()).isOne();
  }

  @Test
  void aMessageBypassesASilentRelay() {
    fillOrigin();
    Node silent = firstRelay();
    ring.simulation.network().cut(origin.peer.id(), silent.peer.id());

    origin.world.send(target.peer, new Word("around"));
    ring.run(SECOND.multipliedBy(2));

    assertThat(origin.ring.suspects()).contains(silent.peer);
    assertThat(target.relayed).containsExactly(new Word("around"));
  }

  @Test
  void aSlowRelayIsNoLongerBypassedOnceItHasAcknowledgedLate() {
    fillOrigin();
    ring.simulation.network().limit(1, message -> message instanceof Acks ? 2 : 0);
    Node relay = ring.nodes.get(1);
    Runnable send =
        () -> {
          long number = ring.messages();
          Bytes body = Bytes.of(origin.codec.encode(new Word("slow")));
          origin.received(
              relay.peer, new Relayed(number, relay.peer, target.peer, number, 1, body));
          ring.run(SECOND.multipliedBy(25));
        };
    send.run();
    long forwarded = origin.router.stats().forwarded();

    send.run();

    assertThat(origin.router.stats().forwarded()).isEqualTo(forwarded + 1);
  }

  @Test
  void silentPeersWithoutAConnectionAreProbedAtTheRateOfOptionalDials() {
    fillOrigin();
    List<Node> distant = ring.nodes.subList(NODES / 2, NODES / 2 + 10);
    distant.forEach(ring::vanish);

    distant.forEach(node -> origin.ask(node.peer, "anyone?"));
    ring.run(SECOND.multipliedBy(5));

    assertThat(distant.stream().filter(node -> origin.ring.suspects().contains(node.peer)))
        .hasSize(1);
  }

  @Test
  void aLostAcknowledgementCausesNoSecondDelivery() {
    fillOrigin();
    Node unheard = firstRelay();
    ring.simulation.network().cut(unheard.peer.id(), origin.peer.id());

    origin.world.send(target.peer, new Word("once"));
    ring.run(SECOND.multipliedBy(2));

    assertThat(origin.ring.suspects()).contains(unheard.peer);
    assertThat(target.relayed).containsExactly(new Word("once"));
  }

  @Test
  void aRelayForwardsOnlyTheFirstCopy() {
    Node relay = ring.nodes.get(NODES / 2 - 1);
    Relayed message = relayed(origin.peer, new Word("twice"));

    relay.received(origin.peer, message);
    relay.received(ring.peers.get(1), message);

    assertThat(ring.sent(Relayed.class)).isOne();
  }

  @Test
  void aRequestToADeadMemberFailsBeforeItsTimeout() {
    fillOrigin();
    ring.kill(target);

    Answers answers = origin.ask(target.peer, "too late");
    ring.run(SECOND);

    assertThat(origin.router.stats().relayed()).isOne();
    assertThat(answers.failure()).isEqualTo(Failure.Kind.UNAVAILABLE);
  }

  @Test
  void aReportFromAClientOrAboutAnUnusedRouteFailsNoRequest() {
    Node direct = ring.nodes.get(1);
    fillOrigin();
    Answers relayed = origin.ask(target.peer, "relayed");
    Answers near = origin.ask(direct.peer, "near");

    origin.received(CLIENT, new Undeliverable(target.peer, "forged"));
    origin.received(target.peer, new Undeliverable(direct.peer, "stale"));
    ring.run(SECOND);

    assertThat(relayed.isOnly("relayed")).isTrue();
    assertThat(near.isOnly("near")).isTrue();
  }

  @Test
  void aClientIsNeitherARelayNorAnOrigin() {
    target.received(CLIENT, relayed(origin.peer, new Word("in a member's name")));
    origin.received(CLIENT, relayed(origin.peer, new Word("through a member")));
    target.received(origin.peer, relayed(CLIENT, new Word("past the permissions")));
    ring.run(SECOND);
    assertThat(target.relayed).isEmpty();

    target.received(origin.peer, relayed(origin.peer, new Word("honest")));
    assertThat(target.relayed).containsExactly(new Word("honest"));
  }

  @Test
  void aDirectMessageIsNotAcceptedFromARelay() {
    target.received(ring.peers.get(1), relayed(origin.peer, new Vote()));

    assertThat(target.relayed).isEmpty();
    assertThat(target.router.stats().lost()).isOne();
  }

  @Test
  void aNodeWithSecureRoutingBelievesNoRelay() {
    Router wary =
        new Router(
            target.world,
            target.codec,
            target.ring,
            RouterConfig.DEFAULT,
            SecureRoutingConfig.AMONG_ADMITTED);
    List<Object> believed = new ArrayList<>();
    wary.enableRelay(
        new RelayListener() {
          @Override
          public void received(Peer from, Message message) {
            believed.add(message);
          }

          @Override
          public void unreachable(Peer peer, String reason) {
            believed.add(reason);
          }
        });

    wary.received(ring.peers.get(1), relayed(origin.peer, new Word("forged")));

    assertThat(believed).isEmpty();
  }
}
