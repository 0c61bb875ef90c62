package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.ProofOfWork;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.handshake.PeerProof;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes of a public ring talk to any node with an id that has cost work, at its own address. */
@Tag("integration")
class PublicHandshakeTest {
  private static final ProofOfWork ASKED = new ProofOfWork(8);

  private final List<TestNode> nodes = new ArrayList<>();
  private EventLoopGroup loops;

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

  /** Credentials with some work, or with less than the ring asks for. */
  private static Credentials credentials(boolean hasWorked) {
    SigningKey key = SigningKey.create();
    long nonce = 1;
    while (ASKED.isValid(key, nonce) != hasWorked) {
      nonce++;
    }
    return Credentials.withProofOfWork(key, nonce, ASKED);
  }

  private TestNode node(Id id, Credentials credentials, Optional<Endpoint> advertised) {
    PeerAuthenticator identification =
        new PeerAuthenticator(Mode.PUBLIC, () -> credentials, InstantSource.system());
    TestNode node =
        TestNode.start(
            loops.next(), TestNode.patient(), new TcpIdentity(id, 1, advertised, identification));
    nodes.add(node);
    return node;
  }

  private TestNode node() {
    Credentials credentials = credentials(true);
    return node(credentials.id(), credentials, Optional.empty());
  }

  /** Both sides learn why. */
  private void assertRefused(TestNode stranger, String reason) {
    TestNode member = node();
    stranger.contact(member.endpoint(), new Numbered(1));

    eventually(() -> !stranger.contactRefused.isEmpty());
    assertThat(stranger.contactRefused.get(0).reason()).contains(reason);
    assertThat(member.stats().lastRefusal().orElseThrow()).contains(reason);
    assertThat(member.received).isEmpty();
  }

  @Test
  void nodesWithValidProofOfWorkConnect() {
    TestNode a = node();
    TestNode b = node();

    assertThat(a.send(b.self(), new Numbered(1))).isTrue();
    eventually(() -> b.numbers().equals(List.of(1)));
  }

  @Test
  void refusesInsufficientProofOfWork() {
    Credentials cheap = credentials(false);
    assertRefused(
        node(cheap.id(), cheap, Optional.empty()), "bits of proof of work, but this ring requires");
  }

  @Test
  void refusesPeerClaimingIdOfAnotherNode() {
    assertRefused(
        node(node().self().id(), credentials(true), Optional.empty()),
        "the peer claims to be node");
  }

  @Test
  void aPlainConnectionIsRefused() {
    TestNode plain = TestNode.start(loops.next(), "plain");
    nodes.add(plain);
    assertRefused(plain, "rejected an unencrypted connection: in a public ring");
  }

  @Test
  void refusesAdvertisedAddressThatDiffersFromActualIp() {
    Credentials credentials = credentials(true);
    Endpoint elsewhere = new Endpoint("203.0.113.7", 7400);
    assertRefused(
        node(credentials.id(), credentials, Optional.of(elsewhere)),
        "advertises 203.0.113.7:7400, but its actual IP address is 127.0.0.1");
  }

  @Test
  void refusesAdvertisedHostName() {
    Credentials credentials = credentials(true);
    assertRefused(
        node(credentials.id(), credentials, Optional.of(new Endpoint("localhost", 7400))),
        "requires an IP address, not a host name");
  }

  @ParameterizedTest
  @CsvSource({
    "203.0.113.7, 203.0.113.7, true",
    "203.0.113.7, 203.0.113.8, false",
    "127.0.0.1, 127.0.0.9, true",
    "::1, 127.0.0.1, true",
    "127.0.0.1, 203.0.113.7, false",
    "2001:db8::1, 2001:db8::9:9:9:9, true",
    "2001:db8::1, 2001:db8:0:1::1, false",
  })
  void recognizesDifferentAddressesOfSameMachine(String one, String other, boolean isSame)
      throws UnknownHostException {
    assertThat(PeerProof.isSame(InetAddress.getByName(one), InetAddress.getByName(other)))
        .isEqualTo(isSame);
  }
}
