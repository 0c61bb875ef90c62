package io.kringle.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.testkit.Await;
import io.kringle.testkit.Checkout;
import io.kringle.testkit.FreeAddresses;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands and the Java client say about failed connections, on real sockets. */
@Tag("long")
class ConnectionErrorsTest {
  private static final String TOKEN = "kringle_0123456789abcdef_" + "s".repeat(43);

  private final RingKey ring = RingKey.create("ring", Instant.now());
  private final List<AutoCloseable> opened = new ArrayList<>();
  @TempDir Path directory;
  private Path ca;

  private interface Behaviour {
    void serve(Socket socket) throws IOException;
  }

  @BeforeEach
  void writeAuthority() throws IOException {
    ca = Files.writeString(directory.resolve("ring.crt"), ring.certificatePem());
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private String server(Behaviour behaviour) throws IOException {
    ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    opened.add(server);
    new Thread(
            () -> {
              while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                  behaviour.serve(socket);
                } catch (IOException gone) {
                  // The caller has given up, or the test has ended.
                }
              }
            })
        .start();
    return "127.0.0.1:" + server.getLocalPort();
  }

  private String answering(String response) throws IOException {
    return server(socket -> {
      socket.getOutputStream().write(response.getBytes(US_ASCII));
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    });
  }

  private Kringle node(RingKey issuer, Duration age, String host) {
    Path data = directory.resolve("node-" + opened.size());
    RingKey.Admission admission =
        new RingKey.Admission(
            SigningKey.publicKey(NodeKeyFile.readOrCreate(data).publicText()),
            Optional.empty(),
            "a",
            Duration.ofDays(1),
            List.of(),
            List.of(host));
    Path file = NodeKeyFile.admit(data, issuer.admit(admission, Instant.now().minus(age)).pem());
    Kringle node =
        Kringle.builder()
            .data(data)
            .set("durability", "memory")
            .http("127.0.0.1:0")
            .set("http-gateway.tls.certificates", file.toString())
            .set("http-gateway.tls.key", data.resolve("node.key").toString())
            .startAndWait();
    opened.add(node);
    return node;
  }

  private static String https(Kringle node) {
    return "https://" + node.httpEndpoint().orElseThrow();
  }

  private void assertCommandSays(String url, String expected) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(Main.execute(out, out, "get", "k", "--node", url, "--ca", ca.toString()))
        .isNotZero();
    assertPlain(text.toString(), expected);
  }

  private void assertClientSays(String seed, String expected) {
    assertStartSays(
        Kringle.builder().client().seeds(seed).token(TOKEN).ringCertificate(ca), expected);
  }

  /** On a busy machine, the first attempts may end before their handshake. */
  private static void assertStartSays(KringleBuilder client, String expected) {
    client.set("start-timeout", "1s");
    Await.await()
        .pollInSameThread()
        .untilAsserted(
            () -> assertPlain(catchThrowable(client::startAndWait).getMessage(), expected));
  }

  private static void assertPlain(String message, String expected) {
    assertThat(message).contains(expected).doesNotContain("Exception", "null", "java.", "netty");
  }

  private void assertAllSay(String address, String expected) {
    assertCommandSays("http://" + address, expected);
    assertCommandSays("https://" + address, expected);
    assertClientSays(address, expected);
  }

  @Test
  void aClosedPortIsRefused() {
    assertAllSay(FreeAddresses.one(), ConnectionFailures.REFUSED);
  }

  @Test
  void aLoadBalancerWithoutServersClosesOrResets() throws IOException {
    assertAllSay(server(socket -> {}), ConnectionFailures.CLOSED);
    assertAllSay(server(socket -> socket.setSoLinger(true, 0)), ConnectionFailures.CLOSED);
  }

  @Test
  void aProxyWithoutServersIsNamed() throws IOException {
    String proxy = answering("HTTP/1.1 502 Bad Gateway\r\nContent-Length: 6\r\n\r\n<html>");
    assertCommandSays("http://" + proxy, ConnectionFailures.NO_NODE);
  }

  @Test
  void aNameWithoutAnAddressIsUnknown() {
    assertAllSay("nowhere.invalid:7400", ConnectionFailures.UNKNOWN_HOST);
  }

  @Test
  void tlsToAPlainPortIsNamed() throws IOException {
    String plain = answering("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n");
    assertCommandSays("https://" + plain, ConnectionFailures.NO_TLS);
    assertClientSays(plain, ConnectionFailures.NO_TLS);
  }

  @Test
  void theWrongPortOrSchemeOfANodeIsNamed() {
    Kringle node = node(ring, Duration.ZERO, "127.0.0.1");
    String http = node.httpEndpoint().orElseThrow();

    assertCommandSays("http://" + http, "this port requires TLS");
    assertCommandSays("http://" + node.endpoint(), ConnectionFailures.OTHER_PROTOCOL);
    assertCommandSays("https://" + node.endpoint(), ConnectionFailures.OTHER_PROTOCOL);
    assertClientSays(http, ConnectionFailures.OTHER_PROTOCOL);
    assertStartSays(Kringle.builder().client().seeds(http), ConnectionFailures.OTHER_PROTOCOL);
  }

  @Test
  void eachFaultOfACertificateHasItsOwnRemedy() {
    Kringle expired = node(ring, Duration.ofDays(2), "127.0.0.1");
    assertCommandSays(https(expired), ConnectionFailures.EXPIRED);
    assertClientSays(expired.endpoint(), "renew it");

    Kringle early = node(ring, Duration.ofDays(-2), "127.0.0.1");
    assertCommandSays(https(early), ConnectionFailures.NOT_YET_VALID);
    assertClientSays(early.endpoint(), "correct the clocks");

    assertCommandSays(https(node(ring, Duration.ZERO, "b")), ConnectionFailures.OTHER_HOSTS);
    RingKey other = RingKey.create("other", Instant.now());
    assertCommandSays(https(node(other, Duration.ZERO, "127.0.0.1")), ConnectionFailures.UNTRUSTED);
  }

  @Test
  void everyExplanationHasASectionInTheGuide() throws IOException, IllegalAccessException {
    List<String> guide =
        Files.readAllLines(Checkout.root().resolve("docs/reference/troubleshooting.md"));
    for (Field text : ConnectionFailures.class.getFields()) {
      assertThat(guide).contains("### " + text.get(null).toString().replaceAll(":.*", ""));
    }
  }
}
