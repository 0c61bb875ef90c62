package io.kringle.grpc;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.auth.Tokens;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import io.kringle.testkit.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import peer2peer.node.ConnectRequest;
import peer2peer.node.FloodRequest;
import peer2peer.node.NodeGrpc;
import peer2peer.node.NodeGrpc.NodeBlockingStub;

/** Real nodes that serve the mesh protocol on loopback. */
@Tag("long")
final class GrpcGatewayTest {
  private static final Duration TTL = Duration.ofMinutes(10);

  @TempDir Path directory;
  private final String address = FreeAddresses.one();
  private final List<Runnable> cleanUp = new ArrayList<>();

  @AfterEach
  void stop() {
    cleanUp.forEach(Runnable::run);
  }

  private static KringleBuilder peer(String listen) {
    return Kringle.builder().set("grpc.listen", listen);
  }

  private Kringle start(KringleBuilder builder) {
    Kringle node = builder.startAndWait();
    cleanUp.add(0, node::close);
    return node;
  }

  private ManagedChannel channel(ChannelCredentials credentials) {
    ManagedChannel channel = Grpc.newChannelBuilder(address, credentials).build();
    cleanUp.add(0, channel::shutdownNow);
    return channel;
  }

  private static List<String> messagesOf(Kringle node) {
    List<String> heard = new CopyOnWriteArrayList<>();
    FloodMesh.of(node).subscribe(flood -> heard.add(flood.message())).await();
    return heard;
  }

  private static void awaitNeighbour(Kringle node) {
    await().until(() -> neighbours(node) > 0);
  }

  private static double neighbours(Kringle node) {
    return node.meters().get("kringle.mesh.neighbours.connected").gauge().value();
  }

  private static FloodRequest request(String message) {
    return FloodRequest.newBuilder().setSource("peer:1").setMessage(message).build();
  }

  @Test
  void aNodeServesTheProtocol() {
    List<String> heard = messagesOf(start(peer(address)));
    ManagedChannel channel = channel(InsecureChannelCredentials.create());
    NodeBlockingStub stub = NodeGrpc.newBlockingStub(channel);
    FloodRequest tooLarge = request("x".repeat(Flood.MAX_MESSAGE_BYTES + 1));
    ConnectRequest thirdParty = ConnectRequest.newBuilder().setNeighbor("192.0.2.1:80").build();
    ConnectRequest itself = ConnectRequest.newBuilder().setNeighbor(address).build();

    assertThat(NodeGrpc.getFloodMethod().getFullMethodName())
        .isEqualTo("peer2peer.node.Node/flood");
    assertThat(stub.flood(request("late").toBuilder().setTtl(0).build()).getStatus()).isFalse();
    assertThat(stub.flood(request("one")).getStatus()).isTrue();
    assertThat(stub.flood(request("one")).getStatus()).isTrue();
    await().until(() -> heard.contains("one"));
    assertThat(stub.flood(request("two")).getStatus()).isTrue();
    assertThatThrownBy(() -> stub.flood(tooLarge)).hasMessageContaining("at most 65536 bytes");
    assertThatThrownBy(() -> stub.connect(thirdParty)).hasMessageStartingWith("PERMISSION_DENIED");
    assertThatThrownBy(() -> stub.connect(itself)).hasMessageStartingWith("INVALID_ARGUMENT");
    HealthCheckRequest check = HealthCheckRequest.getDefaultInstance();
    assertThat(HealthGrpc.newBlockingStub(channel).check(check).getStatus())
        .isEqualTo(ServingStatus.SERVING);
    await().untilAsserted(() -> assertThat(heard).containsExactly("one", "two"));
  }

  @Test
  void aPeerThatNeverClosesItsConnectionsLosesOnlyTheLongestIdle() {
    start(peer(address).set("grpc.max-neighbours", 1));
    List<ManagedChannel> channels = new ArrayList<>();

    for (int i = 0; i < 270; i++) {
      ManagedChannel channel = channel(InsecureChannelCredentials.create());
      channels.add(channel);
      assertThat(NodeGrpc.newBlockingStub(channel).flood(request("same")).getStatus()).isTrue();
    }

    await().until(() -> channels.get(0).getState(false) == ConnectivityState.IDLE);
    assertThat(channels.get(269).getState(false)).isEqualTo(ConnectivityState.READY);
  }

  @Test
  void aNodeWithoutGrpcFloodsThroughItsRing() {
    Kringle gateway = start(peer(address));
    Kringle client = start(Kringle.builder().client().seeds(gateway.endpoint()));
    Kringle outside = start(peer("127.0.0.1:0").set("grpc.seeds", List.of(address)));
    List<String> heardInside = messagesOf(client);
    List<String> heardOutside = messagesOf(outside);
    awaitNeighbour(outside);

    client.topics().publish(FloodMesh.TOPIC, "not a flood").await();
    FloodMesh.of(client).flood(Flood.of("outwards", TTL)).await();
    await().until(() -> heardOutside.contains("outwards"));
    FloodMesh.of(outside).flood(Flood.of("inwards", TTL)).await();

    await().untilAsserted(() -> assertThat(heardInside).containsExactly("outwards", "inwards"));
    await().untilAsserted(() -> assertThat(heardOutside).containsExactly("outwards", "inwards"));
  }

  @Test
  void aRestartedNodeDialsTheNeighbourThatItFoundByAScan() {
    start(peer(address));
    String data = directory.toString();
    String range = address.replace(":", "/30:");
    Kringle first = start(peer("127.0.0.1:0").set("data", data).set("grpc.scan", range));
    awaitNeighbour(first);
    first.close();

    awaitNeighbour(start(peer("127.0.0.1:0").set("data", data)));
  }

  @Test
  void withTlsCallersNeedATokenWithTheRolePublish() throws IOException {
    TestCertificate files = TestCertificate.in(directory, "EC");
    Kringle node = start(secured(address, files));
    ChannelCredentials tls =
        TlsChannelCredentials.newBuilder().trustManager(files.certificate().toFile()).build();
    NodeBlockingStub stub = NodeGrpc.newBlockingStub(channel(tls));
    NodeBlockingStub plain = NodeGrpc.newBlockingStub(channel(InsecureChannelCredentials.create()));
    String reader = token(node, Role.READ);
    Path file = Files.writeString(directory.resolve("token"), token(node, Role.PUBLISH) + "\n");

    assertThatThrownBy(() -> plain.flood(request("x"))).hasMessageStartingWith("UNAVAILABLE");
    assertThatThrownBy(() -> stub.flood(request("x"))).hasMessageStartingWith("UNAUTHENTICATED");
    assertThatThrownBy(() -> stub.connect(ConnectRequest.getDefaultInstance()))
        .hasMessageStartingWith("UNAUTHENTICATED");
    assertThatThrownBy(() -> with(stub, "guess").flood(request("x")))
        .hasMessageStartingWith("UNAUTHENTICATED");
    assertThatThrownBy(() -> with(stub, reader).flood(request("x")))
        .hasMessageContaining("lacks the role publish");

    List<String> heard = messagesOf(node);
    Kringle other =
        start(
            secured("127.0.0.1:0", files)
                .set("grpc.tls.token-file", file.toString())
                .set("grpc.seeds", List.of(address)));
    awaitNeighbour(other);
    FloodMesh.of(other).flood(Flood.of("secret", TTL)).await();
    await().untilAsserted(() -> assertThat(heard).containsExactly("secret"));
  }

  @Test
  void aNodeThatRequiresTokensRequiresThemOnLoopbackWithoutTls() throws IOException {
    Kringle node = start(peer(address).set("http-gateway.access", "tokens"));
    NodeBlockingStub stub = NodeGrpc.newBlockingStub(channel(InsecureChannelCredentials.create()));
    Path file = Files.writeString(directory.resolve("token"), token(node, Role.PUBLISH));

    assertThatThrownBy(() -> stub.flood(request("x"))).hasMessageStartingWith("UNAUTHENTICATED");
    assertThatThrownBy(() -> stub.connect(ConnectRequest.getDefaultInstance()))
        .hasMessageStartingWith("UNAUTHENTICATED");

    List<String> heard = messagesOf(node);
    Kringle other =
        start(
            peer("127.0.0.1:0")
                .set("grpc.tls.token-file", file.toString())
                .set("grpc.seeds", List.of(address)));
    awaitNeighbour(other);
    FloodMesh.of(other).flood(Flood.of("admitted", TTL)).await();
    await().untilAsserted(() -> assertThat(heard).containsExactly("admitted"));
  }

  @Test
  void revokingATokenRemovesTheNeighbourThatConnectedWithIt() throws IOException {
    Kringle node = start(peer(address).set("http-gateway.access", "tokens"));
    String token = token(node, Role.PUBLISH);
    Path file = Files.writeString(directory.resolve("token"), token);
    start(
        peer("127.0.0.1:0")
            .set("grpc.tls.token-file", file.toString())
            .set("grpc.seeds", List.of(address)));
    awaitNeighbour(node);

    Await.join(new Tokens(node.store()).revoke(Tokens.idOf(token).orElseThrow()));

    await().untilAsserted(() -> assertThat(neighbours(node)).isZero());
  }

  private static KringleBuilder secured(String listen, TestCertificate files) {
    return peer(listen)
        .set("grpc.tls.certificates", files.certificate().toString())
        .set("grpc.tls.key", files.key().toString())
        .set("grpc.tls.trusted", files.certificate().toString());
  }

  private static String token(Kringle node, Role role) {
    Grant grant = new Grant("", "peer", Set.of(role), Grant.ALL, Grant.ALL, Optional.empty());
    return new Tokens(node.store()).issue(grant, Instant.now()).toCompletableFuture().join().text();
  }

  private static NodeBlockingStub with(NodeBlockingStub stub, String token) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Test
  void aNodeDoesNotStartBeyondLoopbackWithoutTls() {
    assertThatThrownBy(() -> peer("0.0.0.0:0").startAndWait())
        .hasMessageContainingAll("--grpc", "kringle.grpc.tls", "--insecure");
  }
}
