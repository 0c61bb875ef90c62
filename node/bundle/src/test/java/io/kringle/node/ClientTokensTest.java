package io.kringle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.BlobOptions;
import io.kringle.Kringle;
import io.kringle.KringleBlobs;
import io.kringle.KringleBuilder;
import io.kringle.PeerChannel;
import io.kringle.StoreWatch;
import io.kringle.common.access.Role;
import io.kringle.testkit.Await;
import io.kringle.transport.identity.RingKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Admits real clients by access token. */
@Tag("long")
class ClientTokensTest {
  @TempDir static Path directory;
  private static SecuredRing ring;

  @BeforeAll
  static void start() {
    ring = new SecuredRing(directory, 1);
  }

  @AfterAll
  static void stop() {
    ring.close();
  }

  @Test
  void revocationEndsEveryProcessOfATokenExceptThoseThatHaveReplacedIt() throws IOException {
    String token = ring.token(Role.ADMIN);
    Path file = Files.writeString(directory.resolve("token"), token + "\n");
    try (Kringle first = ring.client(token).startAndWait();
        Kringle second = ring.client(token).startAndWait();
        Kringle rotated = ring.client("").tokenFile(file).startAndWait()) {
      assertThat(List.of(first.id(), second.id(), rotated.id())).doesNotHaveDuplicates();
      rotated.peers().onRequest(request -> request.sender().getBytes(UTF_8));
      PeerChannel channel = Await.join(first.peers().connect(rotated.id()));
      assertThat(Await.join(channel.request(new byte[0], Await.LIMIT)))
          .asString(UTF_8)
          .isEqualTo(first.id());

      var subscription = Await.join(first.topics().subscribe("news", _ -> {}));

      Files.writeString(file, ring.token(Role.ADMIN));
      ring.revoke(token);

      assertThatThrownBy(() -> Await.join(subscription.ended())).hasMessageContaining("failed");
      for (Kringle client : List.of(first, second)) {
        assertThatThrownBy(() -> Await.join(client.ended())).hasMessageContaining("was revoked");
        assertThatThrownBy(() -> Await.join(client.store().get("key")))
            .hasMessageContaining("was revoked");
        assertThat(Await.join(client.health()).problems())
            .singleElement()
            .asString()
            .contains("was revoked");
      }
      assertThat(Await.join(rotated.store().increment("rotated", 1))).isEqualTo(1);
    }
  }

  @Test
  void callThatAReplacedTokenHasPermittedIsNotReportedAsDenied() throws IOException {
    Path file = Files.writeString(directory.resolve("replaced"), ring.token(Role.ADMIN));
    CompletableFuture<Void> handled = new CompletableFuture<>();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    var service =
        ring.members()
            .get(0)
            .services()
            .service("slow")
            .handleAsync((request, context) -> {
              handled.complete(null);
              return response;
            });
    try (service;
        Kringle client = ring.client("").tokenFile(file).startAndWait()) {
      var call = client.services().askId(client.id(), "slow", new byte[0], Await.LIMIT);
      Await.join(handled);
      Files.writeString(file, ring.token(Role.MONITOR));

      assertThatThrownBy(() -> Await.join(call)).hasMessageContaining("credentials changed");
      response.complete(new byte[0]);
    }
  }

  @Test
  void watchEndsWithAnErrorWhenItsTokenIsRevokedOrNoLongerPermitsIt() throws IOException {
    String token = ring.token(Role.READ);
    Path file = Files.writeString(directory.resolve("narrowed"), ring.token(Role.READ));
    try (Kringle revoked = ring.client(token).startAndWait();
        Kringle narrowed = ring.client("").tokenFile(file).startAndWait()) {
      StoreWatch first = Await.join(revoked.store().watch("watched", change -> {}));
      StoreWatch second = Await.join(narrowed.store().watch("watched", change -> {}));

      ring.revoke(token);
      Files.writeString(file, ring.token(Role.READ, List.of("other/")));

      assertThatThrownBy(() -> Await.join(first.ended()))
          .hasMessageContaining("the watch of 'watched' has ended");
      assertThatThrownBy(() -> Await.join(second.ended()))
          .hasMessageContainingAll("the watch of 'watched' has ended", "the token 'app'");
    }
  }

  @Test
  void restrictedClientsExchangeOnlyTheBlobsOfTheirPrefix() throws IOException {
    Path source = Files.writeString(directory.resolve("source"), "content");
    Path target = directory.resolve("target");
    BlobOptions options = BlobOptions.DEFAULT.copies(1);
    KringleBlobs member = ring.members().get(0).blobs();
    String secret = Await.join(member.put(directory.resolve("ring.crt"), options)).id();
    try (Kringle writer = ring.client(ring.token(Role.WRITE, List.of("own/"))).startAndWait();
        Kringle reader = ring.client(ring.token(Role.READ, List.of("own/"))).startAndWait()) {
      Await.join(writer.blobs().put(source, options.name("own/file")));
      Await.join(reader.blobs().get("own/file", target));

      assertThat(target).hasContent("content");
      assertThatThrownBy(() -> Await.join(reader.blobs().get(secret, target)))
          .hasMessageContaining("the token 'app' can use a blob only through a name");
      assertThatThrownBy(() -> Await.join(reader.store().put("own/key", "value")))
          .hasMessageContaining("the token 'app' lacks the role");
    }
  }

  @Test
  void aTokenOfAnotherRingFailsTheStart() {
    assertThatThrownBy(ring.client("kringle_0123456789abcdef_" + "s".repeat(43))::startAndWait)
        .hasMessageContainingAll("0123456789abcdef belongs to another ring", "kringle token create")
        .hasMessageNotContaining("sss");
  }

  @Test
  void aMissingTokenFailsTheStart() {
    assertThatThrownBy(Kringle.builder().client().seeds(ring.seed())::startAndWait)
        .hasMessageContainingAll("needs an access token", "kringle.security.issuers");
  }

  /** An unverified seed counts as silent, so each start waits for its timeout. */
  @Test
  void aSeedThatTheRingCertificateDoesNotVerifyFailsTheStart() throws IOException {
    Path foreign =
        Files.writeString(
            directory.resolve("other.crt"),
            RingKey.create("other", Instant.now()).certificatePem());
    KringleBuilder client = ring.client(ring.token(Role.READ)).set("start-timeout", "8s");

    assertThatThrownBy(client.ringCertificate(foreign)::startAndWait)
        .hasMessageContainingAll("belongs to another ring", "kringle.security.issuers");
    try (Kringle open = Kringle.builder().startAndWait()) {
      assertThatThrownBy(client.seeds(open.endpoint())::startAndWait)
          .hasMessageContaining("would not enforce the access token");
    }
  }

  @Test
  void settingsDoNotShowTheToken() {
    String token = ring.token(Role.READ);

    assertThat(ring.client(token).settings())
        .anyMatch(line -> line.startsWith("kringle.token = \"***\""))
        .noneMatch(line -> line.contains(token));
  }
}
