package io.kringle.node;

import static io.kringle.testkit.Await.await;
import static io.kringle.testkit.Await.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.PeerInfo;
import io.kringle.common.access.Role;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client with a token, on real sockets, whose members advertise addresses that are closed to
 * clients.
 */
@Tag("long")
final class OneAddressTest {
  /** The first byte of a client's request for a member. */
  private static final int TUNNEL = 0xf5;

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final List<Kringle> members = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T closing(T resource) {
    open.push(resource);
    return resource;
  }

  private SecuredRing startRing(Path directory) throws IOException {
    List<String> firewalls = new ArrayList<>();
    for (String listen : FreeAddresses.of(3)) {
      int port = Endpoint.parse(listen).port();
      ports.add(port);
      firewalls.add(closing(new TcpBalancer(first -> first == TUNNEL ? 1 : port)).address());
    }
    return closing(
        new SecuredRing(
            directory,
            3,
            (builder, i) ->
                builder.listen("127.0.0.1:" + ports.get(i)).advertise(firewalls.get(i))));
  }

  private static double tunnels(Kringle member) {
    return member
        .metrics()
        .await()
        .lines()
        .filter(line -> line.startsWith("kringle_transport_tunnels"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  @Test
  void aClientUsesTheRingThroughALoadBalancerAndOutlivesTheMemberInTheMiddle(@TempDir Path files)
      throws IOException {
    SecuredRing ring = startRing(files);
    members.addAll(ring.members());
    // The third member is no backend, so every connection to it is a tunnel.
    TcpBalancer balancer = closing(TcpBalancer.roundRobin(ports.subList(0, 2)));
    Kringle client =
        closing(ring.client(ring.token(Role.ADMIN)).seeds(balancer.address()).startAndWait());
    await().ignoreExceptions().untilAsserted(() -> writeAndRead(client, "rye"));
    byte[] content = new byte[300_000];
    new Random(1).nextBytes(content);
    Path file = Files.write(files.resolve("in"), content);

    String blob = join(client.blobs().put(file)).id();
    join(members.get(2).blobs().get(blob, files.resolve("out")));

    assertThat(files.resolve("out")).hasBinaryContent(content);
    await().untilAsserted(() -> assertTunnelToThird(client));

    await().until(() -> tunnels(members.get(0)) + tunnels(members.get(1)) > 0);
    members.get(tunnels(members.get(0)) > 0 ? 0 : 1).close();

    await().ignoreExceptions().untilAsserted(() -> writeAndRead(client, "wheat"));
    await().untilAsserted(() -> assertTunnelToThird(client));
  }

  private void assertTunnelToThird(Kringle client) {
    client.members().list().await();
    assertThat(client.peers().list().await())
        .filteredOn(peer -> peer.id().equals(members.get(2).id()))
        .extracting(PeerInfo::path)
        .containsExactly(PeerInfo.Path.RELAYED);
  }

  private static void writeAndRead(Kringle client, String value) {
    for (int i = 0; i < 20; i++) {
      client.store().put("bread-" + i, value).await();
      assertThat(client.store().get("bread-" + i).await().text()).contains(value);
    }
  }
}
