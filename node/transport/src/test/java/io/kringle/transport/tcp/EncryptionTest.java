package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.RingKey.Admitted;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.tcp.TestNode.Blob;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.netty.channel.EventLoopGroup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that require encryption talk to nodes that their ring has admitted, and to no other. */
@Tag("long")
class EncryptionTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final InstantSource CLOCK = InstantSource.system();

  private final RingKey ring = RingKey.create("test", CLOCK.instant());
  private final List<TestNode> nodes = new ArrayList<>();
  private EventLoopGroup loops;

  /** One node's key and what the ring's key says of it. */
  private record Member(SigningKey key, Admitted admitted) {
    Id id() {
      return admitted.id();
    }

    PublicKey publicKey() {
      return SigningKey.publicKey(key.publicText());
    }

    Credentials credentials() {
      return Credentials.admitted(key, admitted.pem());
    }

    PeerAuthenticator identification() {
      return requiring(credentials());
    }
  }

  @BeforeEach
  void start() {
    loops = TcpTransport.eventLoops(2);
  }

  @AfterEach
  void stop() {
    nodes.forEach(TestNode::close);
    assertThat(
            loops
                .shutdownGracefully(0, 1, TimeUnit.SECONDS)
                .awaitUninterruptibly(TestNode.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isTrue();
  }

  private static PeerAuthenticator requiring(Credentials credentials) {
    return new PeerAuthenticator(Mode.REQUIRE, () -> credentials, CLOCK);
  }

  private static Member admit(RingKey by, String name, Instant at, Duration validity) {
    SigningKey key = SigningKey.create();
    Admission admission =
        new Admission(
            SigningKey.publicKey(key.publicText()),
            Optional.empty(),
            name,
            validity,
            List.of("zone=a"),
            List.of());
    return new Member(key, by.admit(admission, at));
  }

  private Member member(String name) {
    return admit(ring, name, CLOCK.instant(), DAY);
  }

  private TestNode node(Id id, PeerAuthenticator identification) {
    TestNode node = TestNode.start(loops.next(), id, identification);
    nodes.add(node);
    return node;
  }

  private TestNode node(Member member) {
    return node(member.id(), member.identification());
  }

  @Test
  void membersExchangeMessagesOfAllSizes() {
    TestNode a = node(member("a"));
    TestNode b = node(member("b"));
    b.answer();

    IntStream.range(0, 1_000).forEach(i -> assertThat(a.send(b.self(), new Numbered(i))).isTrue());
    Bytes large = Bytes.of(new byte[900_000]);
    assertThat(a.send(b.self(), new Blob(large))).isTrue();

    eventually(() -> a.count.get() == 1_001);
    assertThat(a.numbers()).isEqualTo(IntStream.range(0, 1_000).boxed().toList());
    assertThat(a.received.get(1_000).message()).isEqualTo(new Blob(large));
    assertThat(a.unreachable).isEmpty();
  }

  /** Both sides learn why, and count it. */
  private void assertRefused(TestNode member, TestNode stranger, String reason) {
    stranger.contact(member.endpoint(), new Numbered(1));
    eventually(() -> stranger.contactRefused.size() + stranger.contactFailed.size() == 1);
    assertThat(stranger.stats().lastRefusal().orElseThrow()).contains(reason);
    assertThat(member.stats().lastRefusal().orElseThrow()).contains(reason);
    assertThat(member.stats().refusedHandshakes()).isPositive();

    member.contact(stranger.endpoint(), new Numbered(2));
    eventually(() -> !member.contactFailed.isEmpty());
    assertThat(member.contactFailed.get(0).reason()).contains(reason);
    assertThat(member.contactRefused).isEmpty();
    eventually(() -> stranger.stats().lastRefusal().orElseThrow().contains(reason));

    assertThat(member.received).isEmpty();
    assertThat(stranger.received).isEmpty();
  }

  /** Checks what a stranger shows against what it would accept itself: anything. */
  private TestNode stranger(Id id, Credentials credentials) {
    return node(id, new PeerAuthenticator(Mode.PREFER, () -> credentials, CLOCK));
  }

  private TestNode stranger(Member member) {
    return stranger(member.id(), Credentials.admitted(member.key(), member.admitted().pem()));
  }

  @Test
  void aNodeWithoutAdmissionIsRefused() {
    SigningKey key = SigningKey.create();
    assertRefused(node(member("a")), stranger(key.id(), Credentials.of(key)), "is self-signed");
  }

  @Test
  void refusedNodeBacksOffBeforeReconnecting() {
    TestNode member = node(member("a"));
    SigningKey key = SigningKey.create();
    TestNode stranger = stranger(key.id(), Credentials.of(key));
    for (int tries = 1; tries <= 50; tries++) {
      int before = stranger.contactRefused.size();
      stranger.contact(member.endpoint(), new Numbered(tries));
      eventually(() -> stranger.contactRefused.size() > before);
    }

    assertThat(member.stats().refusedHandshakes()).isLessThan(25);
    eventually(() -> {
      stranger.contact(member.endpoint(), new Numbered(0));
      return member.stats().refusedHandshakes() > 1;
    });
  }

  @Test
  void aNodeOfAnotherRingIsRefused() {
    RingKey other = RingKey.create("test", CLOCK.instant());
    assertRefused(
        node(member("a")),
        stranger(admit(other, "b", CLOCK.instant(), DAY)),
        "belongs to another ring");
  }

  @Test
  void anExpiredCertificateIsRefused() {
    Instant longAgo = CLOCK.instant().minus(DAY.multipliedBy(3));
    assertRefused(node(member("a")), stranger(admit(ring, "b", longAgo, DAY)), "expired at");
  }

  @Test
  void aCertificateThatIsNotValidYetIsRefused() {
    Instant later = CLOCK.instant().plus(DAY);
    assertRefused(node(member("a")), stranger(admit(ring, "b", later, DAY)), "is not valid before");
  }

  @Test
  void aNodeWithTheIdOfAnotherIsRefused() {
    Member thief = member("thief");
    Member victim = member("victim");
    TestNode member = node(member("a"));
    TestNode stranger =
        stranger(victim.id(), Credentials.admitted(thief.key(), thief.admitted().pem()));

    stranger.contact(member.endpoint(), new Numbered(1));
    eventually(() -> !stranger.contactRefused.isEmpty());

    assertThat(stranger.contactRefused.get(0).reason())
        .contains("the peer claims to be node " + victim.id(), "belongs to node " + thief.id());
    assertThat(member.received).isEmpty();
  }

  @Test
  void aChangedCertificateIsRefused() {
    Member member = member("b");
    String pem = member.admitted().pem();
    int end = pem.indexOf("-----END");
    byte[] bytes = Base64.getMimeDecoder().decode(pem.substring(pem.indexOf('\n'), end));
    String text = new String(bytes, ISO_8859_1);
    bytes[text.indexOf("zone=a") + 5] = 'b';
    String changed =
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder().encodeToString(bytes)
            + "\n"
            + pem.substring(end);

    assertRefused(
        node(member("a")),
        stranger(member.id(), Credentials.admitted(member.key(), changed)),
        "has an invalid signature");
  }

  @Test
  void revokedNodeIsDisconnectedAndRefusedEverywhere() {
    Member revoked = member("revoked");
    TestNode a = node(member("a"));
    TestNode b = node(member("b"));
    PeerAuthenticator identification = member("c").identification();
    TestNode c = node(identification.credentials().id(), identification);
    TestNode lost = node(revoked);
    assertThat(a.send(b.self(), new Numbered(1))).isTrue();
    assertThat(b.send(c.self(), new Numbered(1))).isTrue();
    assertThat(lost.send(a.self(), new Numbered(1))).isTrue();
    eventually(() -> a.count.get() + b.count.get() + c.count.get() == 3);

    var statement = ring.revoke(revoked.publicKey(), CLOCK.instant());
    c.on(transport -> {
      transport.revoked(identification.revoke(List.of(statement)));
      return true;
    });

    eventually(() -> !lost.unreachable.isEmpty());
    eventually(() -> !a.unreachable.isEmpty());
    assertThat(a.unreachable.get(0).reason()).contains("was revoked");
    lost.contact(b.endpoint(), new Numbered(2));
    eventually(() -> !lost.contactRefused.isEmpty());
    assertThat(lost.contactRefused.get(0).reason()).contains("'revoked' was revoked");
  }

  @Test
  void returningNodeLearnsMissedRevocations() {
    Member revoked = member("revoked");
    PeerAuthenticator informed = member("a").identification();
    informed.revoke(List.of(ring.revoke(revoked.publicKey(), CLOCK.instant())));
    PeerAuthenticator returning = member("b").identification();
    TestNode a = node(informed.credentials().id(), informed);
    TestNode b = node(returning.credentials().id(), returning);

    assertThat(b.send(a.self(), new Numbered(1))).isTrue();

    eventually(() -> returning.revocations().equals(informed.revocations()));
    assertThat(returning.revocations()).hasSize(1);
  }

  @Test
  void aRotationKeepsMembersConnectedAndDisconnectsHoldersOfTheOldKey() {
    RingKey next = RingKey.create("test", CLOCK.instant());
    List<Member> members = List.of(member("a"), member("b"));
    List<PeerAuthenticator> own = members.stream().map(Member::identification).toList();
    TestNode a = node(members.get(0).id(), own.get(0));
    TestNode b = node(members.get(1).id(), own.get(1));
    Credentials stolen = member("thief").credentials().trusting(next.certificatePem());
    TestNode thief = node(stolen.id(), requiring(stolen));
    Function<Member, Credentials> renewed =
        member ->
            Credentials.admitted(
                member.key(),
                next.admit(
                        Admission.of(member.publicKey(), Optional.of(member.id()), "node", DAY),
                        CLOCK.instant())
                    .pem());
    List<Function<Member, Credentials>> rounds =
        List.of(
            member -> member.credentials().trusting(next.certificatePem()),
            renewed.andThen(credentials -> credentials.trusting(ring.certificatePem())),
            renewed);

    int sent = 0;
    for (Function<Member, Credentials> round : rounds) {
      int number = sent;
      assertThat(thief.send(a.self(), new Numbered(number))).isTrue();
      eventually(() -> a.numbers().contains(number));
      for (int i = 0; i < members.size(); i++) {
        own.get(i).renew(round.apply(members.get(i)));
        eventually(() -> b.stats().connections() == 0);
        int count = ++sent;
        assertThat(a.send(b.self(), new Numbered(count))).isTrue();
        eventually(() -> b.count.get() == count);
      }
    }

    assertThat(b.unreachable).isEmpty();
    eventually(() -> thief.stats().connections() == 0);
    thief.contact(a.endpoint(), new Numbered(-1));
    eventually(() -> !thief.contactRefused.isEmpty());
    assertThat(a.numbers()).doesNotContain(-1);
  }

  @Test
  void onlyTheKeyOfTheRingRevokes() {
    Member member = member("a");
    RingKey other = RingKey.create("test", CLOCK.instant());
    PeerAuthenticator identification = member.identification();

    assertThat(identification.revoke(List.of(other.revoke(member.publicKey(), CLOCK.instant()))))
        .isEmpty();
    assertThat(identification.revocations()).isEmpty();
  }

  @Test
  void nodeWithoutCertificateMustUseIdOfItsKey() {
    SigningKey a = SigningKey.create();
    SigningKey b = SigningKey.create();
    TestNode first = node(a.id(), requiring(Credentials.of(a)));
    TestNode second = node(b.id(), requiring(Credentials.of(b)));
    TestNode liar = node(Id.ofKey("chosen"), requiring(Credentials.of(SigningKey.create())));

    assertThat(first.send(second.self(), new Numbered(1))).isTrue();
    liar.contact(second.endpoint(), new Numbered(2));

    eventually(() -> !liar.contactRefused.isEmpty() && second.count.get() > 0);
    assertThat(liar.contactRefused.get(0).reason()).contains("the peer claims to be node");
    assertThat(second.numbers()).containsExactly(1);
  }

  @Test
  void requireModeRefusesPlaintextConnection() {
    TestNode member = node(member("a"));
    TestNode plain = node(Id.ofKey("plain"), TestNode.open());

    plain.contact(member.endpoint(), new Numbered(1));

    eventually(() -> !plain.contactRefused.isEmpty());
    assertThat(plain.contactRefused.get(0).reason())
        .contains("rejected a node without a certificate");
    assertThat(member.received).isEmpty();
  }

  /** So a ring gets encryption node by node: first all prefer it, then all require it. */
  @Test
  void adjacentSecurityModesInteroperate() {
    TestNode open = node(Id.ofKey("open"), TestNode.open());
    SigningKey own = SigningKey.create();
    TestNode preferring = stranger(own.id(), Credentials.of(own));
    SigningKey other = SigningKey.create();
    TestNode requiring = node(other.id(), requiring(Credentials.of(other)));

    assertThat(open.send(preferring.self(), new Numbered(1))).isTrue();
    eventually(() -> preferring.count.get() == 1);
    open.close();
    nodes.remove(open);
    TestNode again = node(Id.ofKey("again"), TestNode.open());
    assertThat(preferring.send(again.self(), new Numbered(2))).isTrue();
    assertThat(preferring.send(requiring.self(), new Numbered(3))).isTrue();
    eventually(() -> again.count.get() == 1 && requiring.count.get() == 1);
    assertThat(requiring.send(preferring.self(), new Numbered(4))).isTrue();
    eventually(() -> preferring.count.get() == 2);
  }

  /** Copies what one node sends to the other one, and to {@code record}, until either closes. */
  private static void pass(Socket from, Socket to, OutputStream record) {
    byte[] some = new byte[100_000];
    try {
      for (int length; (length = from.getInputStream().read(some)) > 0; ) {
        record.write(some, 0, length);
        to.getOutputStream().write(some, 0, length);
      }
    } catch (SocketException closed) {
      assertThat(closed).hasMessageMatching("(?i).*(closed|broken pipe|reset|shutdown).*");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Test
  void replayedConnectionDeliversNoMessages() throws IOException {
    TestNode a = node(member("a"));
    TestNode b = node(member("b"));
    ByteArrayOutputStream recorded = new ByteArrayOutputStream();
    try (ServerSocket between = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      a.contact(new Endpoint("127.0.0.1", between.getLocalPort()), new Numbered(1));
      Socket from = between.accept();
      Socket onwards = connect(b);
      try (from;
          onwards) {
        CompletableFuture<Void> back =
            CompletableFuture.runAsync(() -> pass(onwards, from, OutputStream.nullOutputStream()));
        CompletableFuture<Void> there =
            CompletableFuture.runAsync(() -> pass(from, onwards, recorded));
        eventually(() -> b.count.get() == 1);
        from.shutdownInput();
        onwards.shutdownInput();
        CompletableFuture.allOf(back, there).join();
      }
    }

    try (Socket replay = connect(b)) {
      replay.getOutputStream().write(recorded.toByteArray());
      replay.getInputStream().readAllBytes();
    } catch (SocketException closedAlready) {
      assertThat(closedAlready).hasMessageMatching("(?i).*(broken pipe|reset).*");
    }

    assertThat(recorded.size()).isPositive();
    assertThat(b.numbers()).containsExactly(1);
  }

  private static Socket connect(TestNode to) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), to.endpoint().port());
  }

  @Test
  void randomAndTruncatedRecordsHaveNoEffect() throws IOException {
    TestNode a = node(member("a"));
    TestNode b = node(member("b"));
    b.answer();
    Random random = new Random(3);
    for (int i = 0; i < 100; i++) {
      byte[] record = new byte[5 + random.nextInt(2_000)];
      random.nextBytes(record);
      record[0] = 0x16;
      record[1] = 3;
      record[2] = (byte) (i % 5);
      int claimed = record.length - 5 + (i % 3 == 0 ? 100 : 0);
      record[3] = (byte) (claimed >> 8);
      record[4] = (byte) claimed;
      record[5 % record.length] = 1;
      try (Socket socket = connect(b)) {
        socket.getOutputStream().write(record);
      }
    }

    assertThat(a.send(b.self(), new Numbered(7))).isTrue();
    eventually(() -> a.numbers().equals(List.of(7)));
  }
}
