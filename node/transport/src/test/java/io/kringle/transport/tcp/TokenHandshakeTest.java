package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.await;
import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.AccessTokens;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client's connections of both kinds last only as long as its access token. */
@Tag("integration")
class TokenHandshakeTest {
  private final EventLoopGroup loops = TcpTransport.eventLoops(2);
  private final RingKey ringKey = RingKey.create("test", Instant.now());
  private final Set<String> revoked = ConcurrentHashMap.newKeySet();
  private final List<TestNode> nodes = new ArrayList<>();

  /** A node that accepts every token that is not revoked. A token is its own id. */
  private final class Node implements AccessTokens {
    final List<String> presented = new CopyOnWriteArrayList<>();
    final List<String> rejections = new CopyOnWriteArrayList<>();
    final List<Grant> sideGrants = new CopyOnWriteArrayList<>();
    final SideConnections sides = new SideConnections();
    final SideProtocol protocol = new SideProtocol("test", 4, 4, loops::next, from -> handler());

    final TestNode transport;
    volatile Optional<String> token;

    Node(Credentials credentials, Optional<String> token, TcpConfig config) {
      this.token = token;
      PeerAuthenticator identity =
          new PeerAuthenticator(Mode.REQUIRE, () -> credentials, InstantSource.system());
      identity.useTokens(this);
      Optional<Endpoint> advertised = token.map(any -> Endpoint.ofClient(credentials.id()));
      transport =
          TestNode.start(
              loops.next(), config, new TcpIdentity(credentials.id(), 1, advertised, identity));
      nodes.add(transport);
      sides.register(protocol);
      transport.on(bound -> {
        sides.attach(bound);
        return true;
      });
    }

    private ChannelHandler handler() {
      return new ChannelInboundHandlerAdapter() {
        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
          sideGrants.add(SideConnections.grant(ctx.channel()));
        }
      };
    }

    Channel dialSide(Node other) {
      return await(sides.dial(protocol, other.transport.self(), handler()).toCompletableFuture());
    }

    void say(Node other, int number) {
      assertThat(transport.send(other.transport.self(), new Numbered(number))).isTrue();
    }

    Grant grantOf(Node other) {
      return transport.on(bound -> bound.links().grant(other.transport.self()));
    }

    @Override
    public Optional<String> present(boolean toMember) {
      return token;
    }

    @Override
    public CompletionStage<Verdict> verify(String text, Id client, InetAddress from) {
      presented.add(text);
      return CompletableFuture.completedFuture(
          revoked.contains(text)
              ? new Verdict.Rejected("it was revoked")
              : new Verdict.Accepted(grant(text)));
    }

    @Override
    public boolean isValid(Grant grant) {
      return !revoked.contains(grant.id());
    }

    @Override
    public void rejected(String text, String reason) {
      rejections.add(text + ": " + reason);
    }
  }

  @AfterEach
  void stop() {
    nodes.forEach(TestNode::close);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private static Grant grant(String token) {
    return new Grant(token, token, Set.of(Role.READ), Grant.ALL, Grant.ALL, Optional.empty());
  }

  private Node member(RingKey by) {
    return member(by, TestNode.patient());
  }

  private Node member(RingKey by, TcpConfig config) {
    SigningKey key = SigningKey.create();
    RingKey.Admission admission =
        RingKey.Admission.of(
            SigningKey.publicKey(key.publicText()), Optional.empty(), "node", Duration.ofDays(1));
    return new Node(
        Credentials.admitted(key, by.admit(admission, Instant.now()).pem()),
        Optional.empty(),
        config);
  }

  private Node client(String token) {
    return new Node(
        Credentials.ofClient(SigningKey.create(), ringKey.certificatePem()),
        Optional.of(token),
        TestNode.patient());
  }

  @Test
  void theTokenWithTheMostConnectionsGivesWayToAnother() {
    Duration never = Duration.ofHours(1);
    Duration second = Duration.ofSeconds(1);
    // No connection becomes idle, so none is closed for that reason.
    TcpConfig.Timeouts timeouts =
        new TcpConfig.Timeouts(
            never, never, second, never, never, never, never.plus(never), never, second);
    int mib = 1 << 20;
    TcpConfig.Limits limits = new TcpConfig.Limits(mib, 2 * mib, 8L * mib, 64, 1, 1, 2, false);
    Node member = member(ringKey, new TcpConfig(TestNode.ANY, limits, timeouts));
    client("greedy").say(member, 1);
    client("greedy").say(member, 2);
    eventually(() -> member.transport.count.get() == 2);

    client("other").say(member, 3);
    eventually(() -> member.transport.count.get() == 3);
    eventually(() -> member.transport.stats().connections() == 2);
    Node surplus = client("greedy");
    surplus.say(member, 4);

    eventually(() -> !surplus.transport.unreachable.isEmpty());
    assertThat(member.transport.numbers()).containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void revocationClosesBothKindsOfConnectionAndTheNextDialLearnsWhy() {
    Node member = member(ringKey);
    Node client = client("first");
    client.say(member, 1);
    Channel side = client.dialSide(member);
    eventually(() -> member.transport.count.get() == 1 && !member.sideGrants.isEmpty());
    assertThat(member.grantOf(client)).isEqualTo(grant("first"));
    assertThat(member.sideGrants).containsExactly(grant("first"));

    revoked.add("first");
    eventually(() -> !side.isOpen() && !client.transport.unreachable.isEmpty());
    client.say(member, 2);

    eventually(() -> client.rejections.contains("first: it was revoked"));
    assertThatThrownBy(() -> client.dialSide(member)).hasMessageContaining("it was revoked");
    assertThat(member.grantOf(client)).isEqualTo(Grant.NOTHING);
    assertThat(member.transport.numbers()).containsExactly(1);
  }

  @Test
  void anotherTokenEndsWhatAClientHasOpenUnderTheFirst() {
    Node member = member(ringKey);
    Node client = client("first");
    Channel side = client.dialSide(member);
    eventually(() -> !member.sideGrants.isEmpty());

    client.token = Optional.of("second");
    client.say(member, 1);

    eventually(() -> !side.isOpen() && member.transport.count.get() == 1);
    assertThat(member.grantOf(client)).isEqualTo(grant("second"));
    assertThat(member.transport.unreachable)
        .extracting(TestNode.Lost::reason)
        .containsExactly("it has presented another access token");
  }

  @Test
  void neitherAForeignMemberNorAClientAtASeedsAddressReceivesTheToken() {
    Node client = client("secret");
    List<Node> impostors = List.of(member(RingKey.create("other", Instant.now())), client("own"));

    impostors.forEach(each -> client.transport.contact(each.transport.endpoint(), new Numbered(1)));

    eventually(() -> client.transport.contactFailed.size() == 2);
    assertThat(client.transport.contactFailed)
        .anyMatch(failed -> failed.reason().contains("belongs to another ring"))
        .anyMatch(failed -> failed.reason().contains("a client answers"));
    assertThat(impostors).allMatch(each -> each.presented.isEmpty());
  }
}
