package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients have their own limits, and take neither connections nor queues from members. */
@Tag("integration")
class ClientQuotaTest {
  private static final int MIB = 1 << 20;

  private final EventLoopGroup loops = TcpTransport.eventLoops(1);
  private final List<TestNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(TestNode::close);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private TestNode start(String name, TcpConfig config, Optional<Endpoint> advertised) {
    TcpIdentity identity = new TcpIdentity(Id.ofKey(name), 1, advertised, TestNode.open());
    TestNode node = TestNode.start(loops.next(), config, identity);
    nodes.add(node);
    return node;
  }

  private TestNode client(String name) {
    return start(name, TestNode.config(), Optional.of(Endpoint.ofClient(Id.ofKey(name))));
  }

  @Test
  void clientsAtOneAddressFillOnlyTheirOwnQuota() {
    // No connection becomes idle, and so none may be evicted.
    Duration never = Duration.ofHours(1);
    TcpConfig.Timeouts patient =
        new TcpConfig.Timeouts(
            never,
            never,
            Duration.ofSeconds(1),
            never,
            never,
            never,
            never.plus(never),
            never,
            Duration.ofSeconds(1));
    TcpConfig.Limits limits = new TcpConfig.Limits(MIB, 2 * MIB, 8 * MIB, 64, 1, 1, 3, false);
    TestNode member =
        start("member", new TcpConfig(TestNode.ANY, limits, patient), Optional.empty());
    for (int i = 0; i < 3; i++) {
      client("client " + i).contact(member.endpoint(), new Numbered(i));
    }
    eventually(() -> member.count.get() == 3);

    start("other", TestNode.config(), Optional.empty()).contact(member.endpoint(), new Numbered(3));
    eventually(() -> member.count.get() == 4);
    TestNode surplus = client("surplus");
    surplus.contact(member.endpoint(), new Numbered(4));

    eventually(() -> !surplus.contactFailed.isEmpty());
    assertThat(surplus.contactFailed.get(0).reason()).contains("limit of 3 clients reached");
    assertThat(member.numbers()).containsExactlyInAnyOrder(0, 1, 2, 3);
    assertThat(member.unreachable).isEmpty();
  }

  @Test
  void clientCannotUsePlaceholderAddressOfAnotherClient() {
    TestNode member = start("member", TestNode.config(), Optional.empty());
    TestNode liar = start("liar", TestNode.config(), Optional.of(Endpoint.ofClient(Id.MAX)));

    liar.contact(member.endpoint(), new Numbered(1));

    eventually(() -> member.stats().refusedHandshakes() > 0);
    assertThat(member.received).isEmpty();
  }

  @Test
  void aClientThatDoesNotReadLeavesRoomForMembersAndOtherClients() {
    SendBudget budget = new SendBudget(16 * MIB);
    PeerLink stalled =
        new PeerLink(new Peer(Id.MAX, Endpoint.ofClient(Id.MAX), 1), budget, 8 * MIB);
    PeerLink reading =
        new PeerLink(new Peer(Id.ZERO, Endpoint.ofClient(Id.ZERO), 1), budget, 8 * MIB);
    byte[] frame = new byte[MIB / 4];
    while (stalled.hasCapacity(frame.length, true)) {
      stalled.add(frame, frame.length, false);
    }

    assertThat(budget.queued()).isBetween(3L * MIB, 4L * MIB);
    assertThat(reading.hasCapacity(MIB, true)).isTrue();
    assertThat(budget.hasCapacity(16 * MIB, false)).isTrue();
    stalled.dropQueue();
    assertThat(budget.queued()).isZero();
  }
}
