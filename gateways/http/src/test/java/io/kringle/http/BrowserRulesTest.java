package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What pages of the web may do with a node that a browser reaches, byte for byte. */
@Tag("long")
class BrowserRulesTest {
  private static final String FRIEND = "Origin: https://console.example";

  /** A POST that changes nothing, since it gives no consent. */
  private static final String RECOVER = "POST /v1/arcs/0000000000000001/recover HTTP/1.1";

  private static Kringle node;
  private static Kringle everywhere;

  @BeforeAll
  static void start() {
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .set("http-gateway.allowed-hosts", List.of("kringle.example"))
            .set("http-gateway.allowed-origins", List.of("https://Console.example"))
            .startAndWait();
    everywhere =
        Kringle.builder().http("0.0.0.0:0").set("http-gateway.access", "open").startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
    everywhere.close();
  }

  /** The whole answer to a request of this line and these headers, over a connection of its own. */
  private static String send(Kringle to, String line, String... headers) throws IOException {
    int port = Endpoint.parse(to.httpEndpoint().orElseThrow()).port();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(Await.millis());
      String body = List.of(headers).contains("Content-Length: 2") ? "{}" : "";
      String head =
          line + "\r\n" + String.join("\r\n", headers) + "\r\nConnection: close\r\n\r\n" + body;
      socket.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String get(Kringle from, String... headers) throws IOException {
    return send(from, "GET /v1/ring HTTP/1.1", headers);
  }

  private static void assertForbidden(String answer, String setting) {
    assertThat(answer)
        .startsWith("HTTP/1.1 403 ")
        .contains("application/problem+json", setting, "X-Content-Type-Options: nosniff");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "LOCALHOST:7070",
        "localhost.:80",
        "127.0.0.1",
        "127.8.9.10:99",
        "[::1]:7070",
        "[::ffff:127.0.0.1]",
        "kringle.example",
        "Kringle.Example.:443"
      })
  void acceptsHostHeaderOfThisNode(String host) throws IOException {
    assertThat(get(node, "Host: " + host)).startsWith("HTTP/1.1 200 ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "evil.example",
        "localhost.evil.example",
        "127.0.0.1.evil.example:7070",
        "10.1.2.3",
        "0.0.0.0",
        "[2001:db8::1]",
        "127.1"
      })
  void rejectsForeignHostHeaderOnEveryPath(String host) throws IOException {
    for (String path : List.of("/v1/ring", "/metrics", "/healthz", "/v1/leave", "/nowhere")) {
      assertForbidden(
          send(node, "GET " + path + " HTTP/1.1", "Host: " + host),
          "kringle.http-gateway.allowed-hosts");
    }
  }

  @Test
  void missingHostHeaderIsAllowedOnlyInHttp10() throws IOException {
    assertThat(send(node, "GET /healthz HTTP/1.0", "Accept: */*")).contains(" 200 ");
    assertThat(send(node, "GET /healthz HTTP/1.1", "Accept: */*")).startsWith("HTTP/1.1 400 ");
    assertThat(get(node, "Host: localhost", "Host: evil.example")).startsWith("HTTP/1.1 400 ");
    assertThat(send(node, "GET http://evil.example/v1/ring HTTP/1.1", "Host: localhost"))
        .startsWith("HTTP/1.1 400 ");
  }

  @Test
  void aNodeThatListensEverywhereAnswersToTheAddressesOfItsMachine() throws IOException {
    for (NetworkInterface one : NetworkInterface.networkInterfaces().toList()) {
      for (var address : one.inetAddresses().toList()) {
        String text = address.getHostAddress().replaceAll("%.*", "");
        String host = text.contains(":") ? "[" + text + "]" : text;
        if (!address.isLinkLocalAddress()) {
          assertThat(get(everywhere, "Host: " + host)).as(host).startsWith("HTTP/1.1 200 ");
        }
      }
    }
    assertThat(get(everywhere, "Host: 0.0.0.0:7070")).startsWith("HTTP/1.1 200 ");
    assertForbidden(get(everywhere, "Host: 203.0.113.9"), "allowed-hosts");
    assertForbidden(get(everywhere, "Host: evil.example"), "allowed-hosts");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://evil.example",
        "null",
        "http://console.example",
        "https://console.example:8443",
        "https://console.example https://evil.example",
        "http://localhost:3000",
        "nonsense"
      })
  void anOriginThatIsNotAllowedIsRefused(String origin) throws IOException {
    for (String line : List.of("GET /v1/ring", "POST /v1/leave", "GET /v")) {
      assertForbidden(
          send(node, line + " HTTP/1.1", "Host: localhost", "Origin: " + origin),
          "kringle.http-gateway.allowed-origins");
    }
    assertForbidden(get(node, "Host: localhost", FRIEND, "Origin: " + origin), "allowed-origins");
  }

  @Test
  void allowedOriginGetsCorsHeaders() throws IOException {
    assertThat(get(node, "Host: localhost", FRIEND))
        .startsWith("HTTP/1.1 200 ")
        .contains("Access-Control-Allow-Origin: https://console.example\r\n")
        .contains("Vary: Origin\r\n")
        .containsPattern("Access-Control-Expose-Headers: .*ETag");
    assertThat(get(node, "Host: localhost:70", "Origin: http://localhost:70"))
        .as("the origin of the node itself")
        .startsWith("HTTP/1.1 200 ");
    assertThat(get(node, "Host: localhost"))
        .doesNotContain("Access-Control-Allow-Origin")
        .contains("Vary: Origin\r\n");
    assertThat(send(node, "GET /nowhere HTTP/1.1", "Host: localhost", FRIEND))
        .as("so that the page can read what is wrong")
        .startsWith("HTTP/1.1 404 ")
        .contains("Access-Control-Allow-Origin: https://console.example\r\n");
  }

  @Test
  void answersCorsPreflightOnlyForAllowedOrigin() throws IOException {
    String request = "OPTIONS /v1/leave HTTP/1.1";
    String method = "Access-Control-Request-Method: PUT";
    assertThat(send(node, request, "Host: localhost", FRIEND, method))
        .startsWith("HTTP/1.1 204 ")
        .contains("Access-Control-Allow-Origin: https://console.example\r\n")
        .containsPattern("Access-Control-Allow-Methods: .*PUT")
        .containsPattern("Access-Control-Allow-Headers: .*If-Match.*Kringle-Request");
    assertForbidden(
        send(node, request, "Host: localhost", "Origin: https://evil.example", method),
        "allowed-origins");
    assertThat(send(node, request, "Host: localhost")).startsWith("HTTP/1.1 405 ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Accept: */*",
        "Content-Type: text/plain;charset=UTF-8",
        "Content-Type: TEXT/PLAIN",
        "Content-Type: application/x-www-form-urlencoded",
        "Content-Type: multipart/form-data; boundary=x"
      })
  void rejectsFormContentTypesFromBrowser(String header) throws IOException {
    String line = RECOVER;
    String body = "Content-Length: 2";
    for (String browser : List.of(FRIEND, "Sec-Fetch-Site: same-origin")) {
      assertForbidden(
          send(node, line, "Host: localhost", browser, header, body), "Kringle-Request");
      assertThat(send(node, line, "Host: localhost", browser, header, body, "Kringle-Request: 1"))
          .startsWith("HTTP/1.1 200 ");
    }
    assertThat(send(node, line, "Host: localhost", header, body))
        .as("no browser")
        .startsWith("HTTP/1.1 200 ");
  }

  @Test
  void acceptsNonFormContentTypesFromBrowser() throws IOException {
    for (String type : List.of("application/json", "application/octet-stream", "text/csv")) {
      assertThat(
              send(
                  node,
                  RECOVER,
                  "Host: localhost",
                  FRIEND,
                  "Content-Type: " + type,
                  "Content-Length: 0"))
          .startsWith("HTTP/1.1 200 ");
    }
    assertThat(send(node, "DELETE /v1/leave HTTP/1.1", "Host: localhost", FRIEND))
        .startsWith("HTTP/1.1 200 ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/ring HTTP/1.1",
        "GET /healthz HTTP/1.1",
        "GET /metrics HTTP/1.1",
        "GET /nowhere HTTP/1.1",
        "POST /healthz HTTP/1.1",
        "BREW /healthz HTTP/1.1",
        "GET /%zz HTTP/1.1",
        "GET /healthz HTTP/7.0",
        "GET"
      })
  void everyResponseForbidsSniffingAndEmbedding(String line) throws IOException {
    assertThat(send(node, line, "Host: localhost"))
        .contains(
            "X-Content-Type-Options: nosniff\r\n", "Cross-Origin-Resource-Policy: same-origin\r\n");
  }
}
