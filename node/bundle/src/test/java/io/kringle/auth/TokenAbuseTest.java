package io.kringle.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.kringle.Kringle;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.common.io.Logs;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** What the holder of a token cannot do to the other callers of a node, and what is logged. */
@Isolated("it reads the log")
@Tag("integration")
final class TokenAbuseTest {
  private static final Logger AUDIT = (Logger) LoggerFactory.getLogger("io.kringle.audit");

  @TempDir Path directory;
  private final List<Socket> sockets = new ArrayList<>();
  private final List<String> audited = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          audited.add(event.getFormattedMessage());
        }
      };
  private Kringle node;
  private String admin;

  @BeforeEach
  void start() {
    appender.start();
    Logs.flush();
    AUDIT.addAppender(appender);
    AUDIT.setLevel(Level.INFO);
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .data(directory)
            .set("http-gateway.access", "tokens")
            .startAndWait();
    admin = token(Role.ADMIN);
  }

  @AfterEach
  void stop() throws IOException {
    AUDIT.detachAppender(appender);
    AUDIT.setLevel(null);
    for (Socket socket : sockets) {
      socket.close();
    }
    node.close();
  }

  private String token(Role first, Role... more) {
    Set<Role> roles = EnumSet.of(first, more);
    Grant grant = new Grant("", "test", roles, Grant.ALL, Grant.ALL, Optional.empty());
    return Await.join(new Tokens(node.store()).issue(grant, Instant.now())).text();
  }

  /** Sends the head of a request, but nothing of its body. */
  private Socket open(String token, String request, int length) throws IOException {
    URI at = URI.create("http://" + node.httpEndpoint().orElseThrow());
    Socket socket = new Socket(InetAddress.getByName(at.getHost()), at.getPort());
    sockets.add(socket);
    socket.setSoTimeout(Await.millis());
    String head =
        request
            + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer "
            + token
            + (length == 0 ? "" : "\r\nExpect: 100-continue\r\nContent-Length: " + length)
            + "\r\n\r\n";
    socket.getOutputStream().write(head.getBytes(US_ASCII));
    return socket;
  }

  private static int status(Socket socket) throws IOException {
    return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), 9, 3, US_ASCII));
  }

  private int status(String token, String request) throws IOException {
    return status(open(token, request, 0));
  }

  private static String rest(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), US_ASCII);
  }

  @Test
  void consumingRequiresWorkRoleAndSubscribingRequiresReadRole() throws IOException {
    String reader = token(Role.READ);
    String worker = token(Role.WORK);

    for (String query : List.of("group=g", "durable=d", "accept=anycast")) {
      assertThat(status(reader, "GET /v1/topics/t?" + query)).as(query).isEqualTo(403);
      assertThat(status(worker, "GET /v1/topics/t?" + query)).as(query).isEqualTo(200);
    }
    assertThat(status(reader, "GET /v1/topics/t")).isEqualTo(200);
    assertThat(status(worker, "GET /v1/topics/t")).isEqualTo(403);
  }

  @Test
  void oneTokenCannotExhaustUploadsAndRevocationClosesItsRequests() throws IOException {
    String hog = token(Role.WRITE, Role.WORK);
    assertThat(status(admin, "POST /v1/leases/held?ttl=1h")).isEqualTo(201);
    List<Socket> pending = new ArrayList<>();
    pending.add(open(hog, "POST /v1/leases/held?ttl=1h&wait=5m", 0));
    Await.await()
        .until(() -> Await.join(node.leases().status("held")).orElseThrow().waiters() == 1);
    Socket stream = open(hog, "GET /v1/topics/t?group=g", 0);
    assertThat(status(stream)).isEqualTo(200);
    for (int i = 0; i < 12; i++) {
      Socket upload = open(hog, "POST /v1/blobs", 1_000);
      assertThat(status(upload)).isEqualTo(100);
      pending.add(upload);
    }
    assertThat(rest(open(hog, "POST /v1/blobs", 1_000))).contains("503", "its share");
    Socket other = open(admin, "POST /v1/blobs", 1);
    assertThat(status(other)).isEqualTo(100);
    other.getOutputStream().write('x');
    assertThat(rest(other)).contains("HTTP/1.1 201");

    assertThat(status(admin, "DELETE /v1/tokens/" + hog)).isEqualTo(204);

    for (Socket socket : pending) {
      assertThat(rest(socket)).contains("HTTP/1.1 401", "revoked");
    }
    assertThat(rest(stream)).endsWith("0\r\n\r\n");
    Await.await().until(() -> node.meters().get("kringle.http.blob.streams").gauge().value() == 0);
    Await.await()
        .until(() -> Await.join(node.leases().status("held")).orElseThrow().waiters() == 0);
  }

  @Test
  void theAuditLogHasFailuresAndDeletionsButNoSecret() throws IOException {
    String token = token(Role.WRITE);
    String id = Tokens.idOf(token).orElseThrow();
    String secret = token.substring(token.length() - 43);

    assertThat(status(token, "DELETE /v1/kv?prefix=shop/")).isEqualTo(200);
    assertThat(status(admin, "DELETE /v1/tokens/" + token.replace("_", "%5F"))).isEqualTo(204);
    assertThat(status(token, "GET /v1/kv/a")).isEqualTo(401);
    for (String path : List.of("tokens/" + token, "tokens/" + secret)) {
      assertThat(rest(open(admin, "DELETE /v1/" + path, 0)))
          .startsWith("HTTP/1.1 404")
          .doesNotContain(secret.substring(0, 10));
    }
    assertThat(status(token(Role.READ), "DELETE /v1/queues/" + token)).isEqualTo(403);

    Logs.flush();
    assertThat(String.join("\n", audited))
        .contains(
            "DELETE /v1/kv?prefix=shop/ status=200 token=" + id,
            "DELETE /v1/tokens/" + id + " status=204",
            "authentication failed protocol=http token=" + id,
            "DELETE /v1/queues/kringle_" + id + "_*** status=403")
        .doesNotContain(secret.substring(0, 10));
  }

  @Test
  void rejectsTokenWhoseStoredRecordHasDifferentId() throws IOException {
    String forged = "kringle_0123456789abcdef_" + "a".repeat(43);
    String falseId = "f".repeat(16);
    Grant grant =
        new Grant(falseId, "forged", Set.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());
    IssuedToken issued =
        new IssuedToken(grant, Token.parse(forged).orElseThrow().hash(), Instant.EPOCH);
    Await.join(node.store().put(".kringle/tokens/0123456789abcdef", issued.toBytes()));

    assertThat(status(forged, "GET /v1/tokens")).isEqualTo(401);
    assertThat(rest(open(admin, "GET /v1/tokens", 0))).contains("test").doesNotContain(falseId);
  }
}
