package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.access.Grant;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.records.RecordMessage.WriteAll;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.ring.World;
import io.kringle.ring.membership.RingMessage;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks which messages a node accepts from a client. */
class ClientGateTest {
  private static final Schema SCHEMA = Schemas.all();
  private static final KryoCodec CODEC = new KryoCodec(SCHEMA);
  private static final Id ID = Id.ofKey("client");
  private static final Peer CLIENT = new Peer(ID, Endpoint.ofClient(ID), 1);
  private static final Peer MEMBER = new Peer(Id.MAX, new Endpoint("10.0.0.1", 7400), 1);

  /** The messages that the gate has sent, and the events that it has reported. */
  private final List<Object> effects = new ArrayList<>();

  private final World world =
      (World)
          Proxy.newProxyInstance(
              World.class.getClassLoader(),
              new Class<?>[] {World.class},
              (proxy, method, arguments) -> effects.add(arguments[arguments.length - 1]));
  private final ClientGate gate = new ClientGate(world, CODEC);

  /** Review each new line, and then write the file with {@code -Dkringle.golden=write}. */
  @Test
  void messagesAllowedFromClientsMatchGoldenFile() throws IOException {
    Path file = Checkout.root().resolve("node/bundle/src/test/golden/client-messages.txt");
    List<String> lines = new ArrayList<>();
    SCHEMA
        .types()
        .forEach((number, type) -> {
          if (SCHEMA.isAllowedFromClients(type)) {
            String condition = SCHEMA.isAllowedFromAllClients(type) ? " (from all clients)" : "";
            lines.add(number + " " + type.getSimpleName() + condition);
          }
        });
    if ("write".equals(System.getProperty("kringle.golden"))) {
      Files.write(file, lines);
    }
    assertThat(lines).containsExactlyElementsOf(Files.readAllLines(file));
  }

  @Test
  void everyForgeableClientMessageHasValidationRule() {
    assertThat(SCHEMA.types().values())
        .filteredOn(type -> SCHEMA.isAllowedFromClients(type) && isForgeable(type))
        .isNotEmpty()
        .noneMatch(SCHEMA::isAllowedFromAllClients);
  }

  private static boolean isForgeable(Type type) {
    if (type instanceof ParameterizedType generic) {
      return isForgeable(generic.getActualTypeArguments()[0]);
    }
    Class<?> plain = (Class<?>) type;
    if (plain == Endpoint.class || plain == Message.class) {
      return true;
    } else if (plain.isSealed()) {
      return Arrays.stream(plain.getPermittedSubclasses()).anyMatch(ClientGateTest::isForgeable);
    }
    return plain.isRecord()
        && Arrays.stream(plain.getRecordComponents())
            .anyMatch(part -> isForgeable(part.getGenericType()));
  }

  private static Bytes encoded(Message message) {
    return Bytes.of(CODEC.encode(message));
  }

  private static Hop hop(Peer origin, Bytes body) {
    return new Hop(7, Kind.ASK, Id.ZERO, origin, 8, 1, body);
  }

  private static Message inCollection(Message request) {
    return new CollectionRequest(
        Id.ZERO, encoded(request), false, Optional.empty(), FairShare.ANONYMOUS);
  }

  private void assertRefused(Message message, String reason) {
    effects.clear();
    assertThat(gate.admits(CLIENT, Grant.OPEN, message)).isFalse();
    boolean isHop = message instanceof Hop;
    assertThat(effects)
        .containsExactly(
            Event.of("client-message-refused")
                .with(CLIENT)
                .with("token", "none")
                .with("reason", reason),
            new Refusal(isHop ? 8 : 0, isHop ? 7 : 0, Failure.Kind.REFUSED, reason));
  }

  @Test
  void membersAndHonestClientsPass() {
    assertThat(gate.admits(MEMBER, Grant.OPEN, new RingMessage.Failed(List.of(MEMBER)))).isTrue();
    assertThat(
            gate.admits(
                CLIENT,
                Grant.OPEN,
                hop(CLIENT, encoded(new TreeMessage.JoinTree("t", CLIENT, 1, true)))))
        .isTrue();
    assertThat(effects).isEmpty();
    gate.checkInvariants();
  }

  @Test
  void aViolationIsCountedAndFailsASimulation() {
    assertRefused(new RingMessage.Failed(List.of(MEMBER)), "a client may not send Failed");

    assertThat(gate.refused()).isOne();
    assertThatThrownBy(gate::checkInvariants).hasMessageContaining("may not send Failed");
  }

  @Test
  void clientCannotImpersonateAnotherNodeOrAddress() {
    Bytes query = encoded(new NodeMessage.MemberQuery());
    assertRefused(hop(MEMBER, query), "a client may send Hop only in its own name");
    assertRefused(
        hop(new Peer(ID, MEMBER.endpoint(), 1), query),
        "a client may send Hop only in its own name");
    assertRefused(
        hop(CLIENT, encoded(new TreeMessage.JoinTree("t", MEMBER, 1, true))),
        "a client may send JoinTree only in its own name");
  }

  @Test
  void aClientCannotWriteKringlesOwnRecords() {
    WriteRequest token = write(".kringle/tokens/0123456789abcdef");
    WriteRequest other = write(".kringle");
    String rule = " only for keys outside .kringle/";

    assertRefused(hop(CLIENT, encoded(token)), "a client may send WriteRequest" + rule);
    assertRefused(
        hop(CLIENT, encoded(new WriteAll(List.of(other, token)))),
        "a client may send WriteAll" + rule);
    assertThat(gate.admits(MEMBER, Grant.OPEN, hop(MEMBER, encoded(token)))).isTrue();
    for (Message allowed :
        List.of(other, new WriteAll(List.of(other)), new RecordMessage.Read(token.write().key()))) {
      assertThat(gate.admits(CLIENT, Grant.OPEN, hop(CLIENT, encoded(allowed)))).isTrue();
    }
  }

  private static WriteRequest write(String key) {
    return new WriteRequest(
        new OpId(1, 1), Write.of(key, new Edit.RemoveFence()), 0, 0, Optional.empty());
  }

  @Test
  void validatesNestedMessagesAtEveryDepth() {
    Message redirect = ClientMessage.NotLeader.UNKNOWN;
    assertRefused(new Reply(1, 0, encoded(redirect)), "a client may not send NotLeader");
    assertRefused(hop(CLIENT, encoded(inCollection(redirect))), "a client may not send NotLeader");
    assertRefused(
        hop(CLIENT, encoded(inCollection(inCollection(redirect)))),
        "the message is nested too deeply");
    assertRefused(
        hop(CLIENT, Bytes.of(new byte[] {0})),
        "the message inside Hop is malformed: message type is out of range: 0");
  }

  @Test
  void clientLogsRefusalUnrelatedToAnyRequest() {
    assertThat(gate.admits(MEMBER, Grant.OPEN, new Refusal(0, 0, Failure.Kind.REFUSED, "why")))
        .isTrue();

    assertThat(effects)
        .containsExactly(Event.of("message-refused-by-peer").with(MEMBER).with("reason", "why"));
  }
}
