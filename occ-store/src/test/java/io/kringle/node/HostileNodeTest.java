package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.NodeInfo;
import io.kringle.auth.Tokens;
import io.kringle.codec.KryoCodec;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.fixtures.Stranger;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.ring.membership.RingMessage;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.testkit.Await;
import io.kringle.testkit.HostileBytes;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Handshake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A hostile program claims to be a member of a ring with identities, and sends votes, entries of
 * logs, changes of members and whatever else there is in its name: in plain, with a key of its own,
 * and with the certificate of another ring. Nothing of it arrives.
 */
@Tag("long")
class HostileNodeTest {
  private static final int MESSAGES = 2_000;
  private static final int KEYS = 20;

  private static final RingKey RING = RingKey.create("ring", Instant.EPOCH);
  private static final List<Kringle> NODES = new ArrayList<>();

  @TempDir private static Path temporary;

  @BeforeAll
  static void startThree() {
    for (int i = 0; i < 3; i++) {
      Path data = temporary.resolve("node-" + i);
      NodeKeyFile.admit(data, certificate(RING, NodeKeyFile.readOrCreate(data), Optional.empty()));
      // Without merges, so that only an attack could change an arc.
      KringleBuilder builder =
          Kringle.builder().data(data).set("restarts", 0).set("replication.merge-after", "0s");
      NODES.add((i == 0 ? builder : builder.seeds(NODES.get(0).endpoint())).startAndWait());
    }
    Await.await().until(() -> arcs().stream().allMatch(arc -> arc.contains("members=3")));
    for (int i = 0; i < KEYS; i++) {
      Await.join(NODES.get(i % 3).store().put("key " + i, "value " + i));
    }
  }

  @AfterEach
  void nothingHasChanged() {
    for (int i = 0; i < KEYS; i++) {
      assertThat(Await.join(NODES.get(1).store().get("key " + i)).text()).contains("value " + i);
    }
  }

  @AfterAll
  static void closeAll() {
    NODES.forEach(Kringle::close);
  }

  private static String certificate(RingKey by, SigningKey key, Optional<Id> id) {
    Admission admission =
        Admission.of(SigningKey.publicKey(key.publicText()), id, "node", Duration.ofDays(1));
    return by.admit(admission, Instant.now()).pem();
  }

  private static List<NodeInfo> infos() {
    return Await.join(NODES.get(0).members().list(Duration.ofSeconds(5))).reports();
  }

  /** What an attacker would want to change: leaders, their elections, and members. */
  private static List<String> arcs() {
    return infos().stream()
        .flatMap(node -> node.arcs().stream())
        .map(arc ->
            "%s term=%d members=%d".formatted(arc.number(), arc.term(), arc.members().size()))
        .sorted()
        .toList();
  }

  /** The node that is attacked, and the one that the attacker claims to be. */
  private void attack(Optional<Credentials> shown, String reason) {
    List<String> before = arcs();
    Endpoint target = Endpoint.parse(NODES.get(0).endpoint());
    Id victim = Id.ofHex(NODES.get(1).id());
    assertThatThrownBy(() -> say(target, shown, victim, List.of())).hasMessageContaining(reason);
    assertThatThrownBy(() -> say(target, shown, victim, forged(victim)))
        .isInstanceOf(IOException.class);
    assertThat(arcs()).isEqualTo(before);
  }

  private static void say(
      Endpoint to, Optional<Credentials> shown, Id claimed, List<byte[]> messages)
      throws IOException {
    try (Stranger attacker = Stranger.talkingAtOnce(connect(to, shown), claimed, messages)) {
      attacker.readAnswer();
    }
  }

  private static Socket connect(Endpoint to, Optional<Credentials> shown) throws IOException {
    if (shown.isEmpty()) {
      return new Socket(to.host(), to.port());
    }
    PeerAuthenticator identification =
        new PeerAuthenticator(Mode.PREFER, shown::orElseThrow, InstantSource.system());
    return identification.tls().getSocketFactory().createSocket(to.host(), to.port());
  }

  /** Messages of every type, about the arcs, terms and members that there are. */
  private List<byte[]> forged(Id victim) {
    List<Long> numbers = new ArrayList<>(List.of(0L, 1L, Long.MAX_VALUE));
    List<Id> ids = new ArrayList<>(List.of(victim));
    for (NodeInfo node : infos()) {
      ids.add(Id.ofHex(node.id()));
      for (NodeInfo.Replica arc : node.arcs()) {
        numbers.add(Long.parseUnsignedLong(arc.number(), 16));
        numbers.add(arc.term() + 1);
        numbers.add(arc.applied());
      }
    }
    Endpoint at = Endpoint.parse(NODES.get(1).endpoint());
    byte[] peer = HostileBytes.peer(victim, at.host(), at.port(), 1);
    HostileBytes hostile =
        new HostileBytes(
            Schemas.all(),
            new SplittableRandom(22),
            new HostileBytes.Known(numbers, List.of("key 0"), ids, List.of(peer)));
    List<byte[]> messages = new ArrayList<>();
    for (int i = 0; i < MESSAGES; i++) {
      messages.add(hostile.message());
    }
    return messages;
  }

  @Test
  void refusalFramesDoNotStopSingleNode() throws IOException {
    Path data = temporary.resolve("lone");
    NodeKeyFile.admit(data, certificate(RING, NodeKeyFile.readOrCreate(data), Optional.empty()));
    try (Kringle lone = Kringle.builder().data(data).set("restarts", 0).startAndWait()) {
      for (byte kind = 0; kind <= 8; kind++) {
        try (Socket socket = connect(Endpoint.parse(lone.endpoint()), Optional.empty())) {
          socket.getOutputStream().write(new byte[] {'K', 'R', 'N', 'G', kind, 0, 0});
          socket.getInputStream().readAllBytes();
        }
      }

      Await.join(lone.store().put("key", "value"));
      assertThat(lone.ended().toCompletableFuture()).isNotDone();
    }
  }

  @Test
  void rejectsAttackerWithoutCertificate() {
    attack(Optional.empty(), "a node without a certificate");
  }

  @Test
  void rejectsAttackerWithSelfSignedCertificate() {
    attack(Optional.of(Credentials.of(SigningKey.create())), "is self-signed");
  }

  @Test
  void rejectsCertificateForVictimIdIssuedByAnotherRing() {
    RingKey other = RingKey.create("ring", Instant.EPOCH);
    SigningKey key = SigningKey.create();
    String forged = certificate(other, key, Optional.of(Id.ofHex(NODES.get(1).id())));

    attack(Optional.of(Credentials.admitted(key, forged)), "belongs to another ring");
  }

  @Test
  void rejectsMemberThatClaimsIdOfAnotherMember() {
    SigningKey key = SigningKey.create();
    String own = certificate(RING, key, Optional.empty());

    attack(Optional.of(Credentials.admitted(key, own)), "the peer claims to be node");
  }

  private static Credentials client() {
    return Credentials.ofClient(SigningKey.create(), RING.certificatePem());
  }

  /** Connects with a client's key, and presents a valid token. */
  private static Socket connectWithToken(Credentials client) throws IOException {
    Grant grant = new Grant("", "app", Set.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());
    String token = Await.join(new Tokens(NODES.get(0).store()).issue(grant, Instant.now())).text();
    ByteBuf greeting = Unpooled.buffer();
    Handshake.write(greeting, new Greeting.Token(token));
    Socket socket = connect(Endpoint.parse(NODES.get(0).endpoint()), Optional.of(client));
    socket.getOutputStream().write(ByteBufUtil.getBytes(greeting));
    return socket;
  }

  private static void introduce(Socket socket, Id id, Endpoint advertised) throws IOException {
    try (Stranger attacker = Stranger.talkingAtOnce(socket, id, advertised, List.of())) {
      attacker.readAnswer();
    }
  }

  @Test
  void rejectsClientWithoutToken() throws IOException {
    Credentials client = client();
    Socket socket = connect(Endpoint.parse(NODES.get(0).endpoint()), Optional.of(client));

    assertThatThrownBy(() -> introduce(socket, client.id(), Endpoint.ofClient(client.id())))
        .hasMessageContaining("needs an access token");
  }

  @Test
  void rejectsClientThatClaimsIdOfAnotherNode() {
    for (Id victim : List.of(client().id(), Id.ofHex(NODES.get(1).id()))) {
      assertThatThrownBy(
              () -> introduce(connectWithToken(client()), victim, Endpoint.ofClient(victim)))
          .hasMessageContaining("its key gives it the id");
    }
  }

  @Test
  void rejectsClientThatClaimsToBeMember() {
    Credentials client = client();

    assertThatThrownBy(
            () -> introduce(connectWithToken(client), client.id(), new Endpoint("127.0.0.1", 1)))
        .hasMessageContaining("has only an access token and cannot be a member");
  }

  @Test
  void rejectsMemberOnlyMessagesFromClient() throws IOException {
    Schema schema = Schemas.all();
    KryoCodec codec = new KryoCodec(schema);
    List<byte[]> ofMembers = new ArrayList<>();
    for (byte[] bytes : forged(Id.ofHex(NODES.get(1).id()))) {
      try {
        Message message = codec.decodeSent(bytes, 0, bytes.length);
        if ((message instanceof ReplicationMessage || message instanceof RingMessage)
            && !schema.isAllowedFromClients(message.getClass())) {
          ofMembers.add(bytes);
        }
      } catch (MalformedMessageException closesTheConnection) {
        // Such a frame would end the connection before the others arrive.
      }
    }
    assertThat(ofMembers).hasSizeGreaterThan(20);
    List<String> before = arcs();
    Credentials client = client();
    Socket socket = connectWithToken(client);
    try (Stranger attacker =
        Stranger.talkingAtOnce(socket, client.id(), Endpoint.ofClient(client.id()), ofMembers)) {
      attacker.readAnswer();
      for (int refused = 0; refused < ofMembers.size(); ) {
        if (codec.decode(attacker.readFrame()) instanceof RoutingMessage.Refusal refusal) {
          String type = codec.decode(ofMembers.get(refused++)).getClass().getSimpleName();
          assertThat(refusal.text()).isEqualTo("a client may not send " + type);
        }
      }
    }
    assertThat(arcs()).isEqualTo(before);
  }
}
