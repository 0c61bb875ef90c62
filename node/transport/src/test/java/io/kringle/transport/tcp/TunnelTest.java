package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.tcp.TestNode.Blob;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.TestNode.Secret;
import io.kringle.transport.tcp.path.Preamble;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client reaches members through the one whose address it can dial. */
@Tag("long")
class TunnelTest {
  private final EventLoopGroup loops = TcpTransport.eventLoops(2);
  private final List<AutoCloseable> open = new ArrayList<>();

  /** The members at the addresses that work among themselves. */
  private final Map<Id, Peer> ring = new ConcurrentHashMap<>();

  @AfterEach
  void stop() throws Exception {
    try {
      for (AutoCloseable each : open) {
        each.close();
      }
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  private TestNode start(Optional<Endpoint> advertised, Id ringId, List<Endpoint> seeds) {
    PeerAuthenticator proof = TestNode.open();
    Id id = proof.credentials().id();
    Optional<Endpoint> at = seeds.isEmpty() ? advertised : Optional.of(Endpoint.ofClient(id));
    TestNode node =
        TestNode.start(loops.next(), new TcpIdentity(id, 1, at, proof), Optional.of(ringId));
    open.add(0, node);
    node.on(transport -> {
      transport.tunnel(seeds, (wanted, done) -> done.accept(find(wanted)), any -> false);
      return true;
    });
    return node;
  }

  private Result<Peer> find(Id id) {
    return ring.containsKey(id)
        ? Result.ok(ring.get(id))
        : Result.failed(Failure.Kind.NOT_FOUND, "no such member");
  }

  private TestNode member(Optional<Endpoint> advertised) {
    TestNode member = start(advertised, TestNode.RING, List.of());
    ring.put(member.self().id(), new Peer(member.self().id(), member.endpoint(), 1));
    member.answer();
    return member;
  }

  private TestNode member() {
    return member(Optional.empty());
  }

  private TestNode client(TestNode... seeds) {
    return start(
        Optional.empty(), TestNode.RING, List.of(seeds).stream().map(TestNode::endpoint).toList());
  }

  private ServerSocket silentServer() throws IOException {
    ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    open.add(silent);
    return silent;
  }

  private static Endpoint endpoint(ServerSocket server) {
    return new Endpoint("127.0.0.1", server.getLocalPort());
  }

  private static Optional<PathKind> path(TestNode from, TestNode to) {
    return from.on(transport -> transport.links().to(to.self().id()).map(Links.Link::path));
  }

  private static void echo(TestNode client, Peer member, int number) {
    client.send(member, new Numbered(number));
    eventually(() -> client.numbers().contains(number));
  }

  @ParameterizedTest
  @ValueSource(strings = {"unknown", "refusing", "silent", "other member", "other ring"})
  void theFirstMessageArrivesWhateverIsAtTheAdvertisedAddress(String what) throws IOException {
    TestNode entry = member();
    Endpoint advertised =
        switch (what) {
          case "unknown" -> new Endpoint("member.invalid", 7400);
          case "refusing" -> TestNode.NOWHERE;
          case "silent" -> endpoint(silentServer());
          case "other member" -> entry.endpoint();
          default -> start(Optional.empty(), Id.MAX, List.of()).endpoint();
        };
    TestNode target = member(Optional.of(advertised));
    TestNode client = client(entry);

    echo(client, target.self(), 1);

    assertThat(path(client, target)).contains(PathKind.RELAYED);
    assertThat(path(target, client)).contains(PathKind.RELAYED);
    assertThat(entry.stats().tunnels()).isPositive();
    assertThat(entry.received).isEmpty();
    assertThat(client.unreachable).isEmpty();
  }

  @Test
  void aTunnelCarriesTlsAndMoreBytesThanItBuffers() {
    TestNode target = member(Optional.of(TestNode.NOWHERE));
    TestNode client = client(member());
    Blob blob = new Blob(Bytes.of(new byte[900_000]));
    Secret secret = new Secret("end to end");

    client.send(target.self(), secret);
    client.send(target.self(), blob);

    eventually(() -> client.count.get() == 2);
    assertThat(client.received).extracting(TestNode.Received::message).contains(secret, blob);
  }

  @Test
  void theLossOfTheMemberInTheMiddleIsNoEvidenceAgainstTheTarget() {
    TestNode first = member();
    TestNode second = member();
    TestNode target = member(Optional.of(TestNode.NOWHERE));
    TestNode client = client(first, second);
    echo(client, target.self(), 1);
    Id middle =
        client.on(transport -> transport.links().entryMember(target.self().id())).orElseThrow();

    (middle.equals(first.self().id()) ? first : second).close();
    eventually(() -> !client.tunnelFailed.isEmpty());
    echo(client, target.self(), 2);

    assertThat(client.unreachable).isEmpty();
  }

  @Test
  void aMemberConfirmsThatTheTargetIsDownAndItsTunnelIsFreed() {
    TestNode entry = member();
    TestNode target = member(Optional.of(TestNode.NOWHERE));
    TestNode client = client(entry);
    echo(client, target.self(), 1);

    ring.put(target.self().id(), target.self());
    target.close();
    eventually(() -> !client.tunnelFailed.isEmpty() && entry.stats().tunnels() == 0);
    client.send(target.self(), new Numbered(2));

    eventually(() -> !client.unreachable.isEmpty());
    assertThat(client.unreachable.get(0).reason())
        .contains("through " + entry.endpoint() + ": the member cannot reach 127.0.0.1:");
  }

  @Test
  void aMemberSplicesOnlyToTheMembersOfItsRing() {
    TestNode entry = member();
    TestNode stranger = start(Optional.of(TestNode.NOWHERE), TestNode.RING, List.of());
    TestNode impostor = member();
    Peer claimed = new Peer(Id.MAX, TestNode.NOWHERE, 1);
    ring.put(claimed.id(), new Peer(claimed.id(), impostor.endpoint(), 1));
    TestNode client = client(entry);

    client.send(stranger.self(), new Numbered(1));
    client.send(claimed, new Numbered(2));

    eventually(() -> client.unreachable.size() == 2);
    assertThat(client.unreachable.toString())
        .contains("no such member", "a different node answers");
    assertThat(entry.stats().refusedTunnels()).isGreaterThanOrEqualTo(2);
    assertThat(entry.stats().tunnels()).isZero();
  }

  @Test
  void aMemberOpensTunnelsAtHalfOfTheRateThatTheTargetAllowsIt() throws IOException {
    TestNode entry = member();
    TestNode target = member(Optional.of(TestNode.NOWHERE));
    byte[] request =
        ByteBufUtil.getBytes(
            new Preamble(Preamble.Kind.TUNNEL, target.self().id())
                .encode()
                .writeBytes(Id.ofKey("tunnel " + TestNode.RING).toBytes()));
    long begun = System.nanoTime();
    int accepted = 0;

    for (int i = 0; i < 2 * ConnectionQuota.HANDSHAKE_BURST; i++) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), entry.endpoint().port())) {
        socket.getOutputStream().write(request);
        accepted += socket.getInputStream().read() == 'K' ? 0 : 1;
      }
    }

    double seconds = (System.nanoTime() - begun) / 1e9;
    double allowed =
        ConnectionQuota.HANDSHAKE_BURST + seconds * ConnectionQuota.HANDSHAKES_PER_SECOND;
    assertThat(accepted).isBetween(1, (int) (allowed / 2) + 1);
  }

  @Test
  void aClientLeavesItsTunnelOnceTheMemberCanBeDialled() {
    TestNode entry = member();
    TestNode target = member();
    TestNode client = client(entry);
    Peer outdated = new Peer(target.self().id(), TestNode.NOWHERE, 1);
    echo(client, outdated, 1);

    eventually(() -> entry.stats().tunnels() == 0);
    echo(client, target.self(), 2);

    assertThat(client.unreachable).isEmpty();
    assertThat(client.tunnelFailed).isEmpty();
  }
}
