package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RingMessage;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The gate applies the requirements of the ring's own messages to what a client sends. */
final class ClientRequirementsTest {
  private static final Codec CODEC = new KryoCodec(Schemas.all());
  private static final Peer CLIENT = new Peer(Id.ZERO, Endpoint.ofClient(Id.ZERO), 1);
  private static final Peer MEMBER = new Peer(Id.MAX, new Endpoint("10.0.0.1", 7400), 1);
  private static final Message FORBIDDEN = new RingMessage.Failed(List.of(MEMBER));
  private static final Grant READER =
      new Grant("id", "reader", Set.of(Role.READ), List.of("own/"), List.of(), Optional.empty());

  private final List<Object> sent = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final ClientGate gate =
      new ClientGate(
          Fakes.of(
              World.class,
              (method, arguments) ->
                  method.equals("send")
                      ? sent.add(arguments[1])
                      : events.add(((Event) arguments[0]).name())),
          CODEC);

  private static Bytes encoded(Message message) {
    return Bytes.of(CODEC.encode(message));
  }

  private static Hop ask(Peer origin, Bytes body) {
    return new Hop(7, Kind.ASK, Id.ZERO, origin, 8, 1, body);
  }

  private static Hop read(String key) {
    return ask(CLIENT, encoded(new RecordMessage.Read(key)));
  }

  private static Bytes inCollection(Bytes request) {
    return encoded(
        new CollectionRequest(Id.ZERO, request, false, Optional.empty(), FairShare.ANONYMOUS));
  }

  private Refusal refusal(Grant grant, Message message) {
    sent.clear();
    assertThat(gate.admits(CLIENT, grant, message)).isFalse();
    assertThat(sent).hasSize(1);
    return (Refusal) sent.get(0);
  }

  @Test
  void admitsEveryMessageOfAMemberAndPermittedOnesOfAClient() {
    assertThat(gate.admits(MEMBER, Grant.NOTHING, FORBIDDEN)).isTrue();
    assertThat(gate.admits(CLIENT, READER, read("own/key"))).isTrue();

    assertThat(sent).isEmpty();
    assertThat(events).isEmpty();
    gate.checkInvariants();
  }

  @Test
  void aMissingPermissionFailsTheRequestButIsNoViolation() {
    assertThat(refusal(READER, read("other")))
        .isEqualTo(
            new Refusal(
                8,
                7,
                Failure.Kind.PERMISSION_DENIED,
                READER.keyDenial(Role.READ, "other").orElseThrow()));

    assertThat(events).containsExactly("client-message-denied");
    assertThat(gate.denied()).isOne();
    gate.checkInvariants();
  }

  @Test
  void aMessageOfMembersIsAViolation() {
    assertThat(refusal(Grant.OPEN, FORBIDDEN))
        .isEqualTo(new Refusal(0, 0, Failure.Kind.REFUSED, "a client may not send Failed"));

    assertThat(events).containsExactly("client-message-refused");
    assertThat(gate.denied()).isZero();
    assertThatThrownBy(gate::checkInvariants).hasMessageContaining("may not send Failed");
  }

  @Test
  void aClientCannotSendInTheNameOfAMember() {
    assertThat(refusal(Grant.OPEN, ask(MEMBER, read("key").body())).text())
        .isEqualTo("a client may send Hop only in its own name");
  }

  @Test
  void checksTheMessagesInsideOtherMessages() {
    Bytes inner = encoded(FORBIDDEN);

    assertThat(refusal(Grant.OPEN, new Reply(1, 0, inner)).text()).endsWith("may not send Failed");
    assertThat(refusal(Grant.OPEN, ask(CLIENT, inCollection(inner))).text())
        .endsWith("may not send Failed");
    assertThat(refusal(Grant.OPEN, ask(CLIENT, inCollection(inCollection(inner)))).text())
        .endsWith("nested too deeply");
    assertThat(refusal(Grant.OPEN, ask(CLIENT, Bytes.of(new byte[] {0}))).text())
        .startsWith("the message inside Hop is malformed");
  }

  @Test
  void logsDenialsAndTheRefusalsThatFailNoRequest() {
    for (Refusal refusal :
        List.of(
            new Refusal(8, 7, Failure.Kind.REFUSED, "why"),
            new Refusal(8, 7, Failure.Kind.PERMISSION_DENIED, "why"),
            new Refusal(0, 0, Failure.Kind.REFUSED, "why"))) {
      assertThat(gate.admits(MEMBER, Grant.OPEN, refusal)).isTrue();
    }

    assertThat(events).containsExactly("request-denied", "message-refused-by-peer");
  }
}
