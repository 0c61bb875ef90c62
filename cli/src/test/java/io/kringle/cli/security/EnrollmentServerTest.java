package io.kringle.cli.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.testkit.Await;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.Invitation;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slow clients, on a clock that only the test advances. */
class EnrollmentServerTest {
  private static final Instant START = Instant.EPOCH;
  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private final AtomicReference<Instant> now = new AtomicReference<>(START);
  private final Credentials machine = Credentials.of(SigningKey.create());
  private final List<Socket> sockets = new ArrayList<>();
  private EnrollmentServer desk;
  private Invitation invitation;

  @BeforeEach
  void listen() throws IOException {
    RingKey ring = RingKey.create("test", START);
    desk = new EnrollmentServer(new Endpoint("127.0.0.1", 0), ring.credentials(), now::get);
    invitation = Invitation.to(ring, new Endpoint("127.0.0.1", desk.port()));
  }

  @AfterEach
  void close() throws IOException {
    sockets.forEach(PendingConnections::closeQuietly);
    desk.close();
  }

  @Test
  @Tag("integration")
  void idleConnectionsAreLimitedAndBlockNoOtherClient() throws IOException {
    CompletableFuture<Integer> issued = serve(Duration.ofHours(1));
    for (int i = 0; i <= PendingConnections.MAX_PER_ADDRESS; i++) {
      connect();
    }

    assertThat(sockets.get(0).getInputStream().read()).as("the oldest is closed").isEqualTo(-1);
    assertThat(InvitationClient.fetch(invitation, machine, Optional.empty())).isEqualTo("issued");
    assertThat(Await.join(issued)).isEqualTo(1);
  }

  @Test
  void aConnectionIsClosedAtItsDeadline() throws IOException {
    CompletableFuture<Integer> issued = serve(Duration.ofHours(1));
    SSLSocket slow = beginRequest();

    now.set(START.plus(PendingConnections.TIMEOUT));

    assertThat(response(slow)).isEmpty();
    assertThat(issued).isNotDone();
  }

  @Test
  void aRequestThatEndsAfterTheInvitationGetsNoCertificate() throws IOException {
    CompletableFuture<Integer> issued = serve(Duration.ofSeconds(1));
    SSLSocket slow = beginRequest();

    now.set(START.plusSeconds(1));

    assertThat(endRequest(slow)).isNotEqualTo("issued");
    assertThat(Await.join(issued)).isZero();
  }

  @Test
  void concurrentRequestsDoNotExceedTheUses() throws IOException {
    CompletableFuture<Integer> issued = serve(Duration.ofHours(1));
    List<SSLSocket> clients = List.of(beginRequest(), beginRequest(), beginRequest());

    assertThat(clients.stream().map(EnrollmentServerTest::endRequest)).containsOnlyOnce("issued");
    assertThat(Await.join(issued)).isEqualTo(1);
  }

  private CompletableFuture<Integer> serve(Duration within) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return desk.serve(invitation, 1, START.plus(within), (key, name) -> "issued");
          } catch (IOException closed) {
            throw new UncheckedIOException(closed);
          }
        },
        task -> new Thread(task, "desk").start());
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), desk.port());
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    sockets.add(socket);
    return socket;
  }

  private SSLSocket beginRequest() throws IOException {
    SSLSocket client = EnrollmentServer.encrypt(EnrollmentServer.tls(machine), connect(), true);
    client.getOutputStream().write(invitation.secret().getBytes(US_ASCII));
    return client;
  }

  private static String endRequest(SSLSocket client) {
    try {
      client.getOutputStream().write('\n');
      return response(client);
    } catch (IOException closed) {
      return "";
    }
  }

  private static String response(SSLSocket client) throws IOException {
    try {
      return new String(client.getInputStream().readAllBytes(), US_ASCII);
    } catch (SocketException | SSLException closed) {
      return "";
    }
  }
}
