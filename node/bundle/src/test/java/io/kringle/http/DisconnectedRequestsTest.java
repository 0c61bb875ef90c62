package io.kringle.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.auth.AuthFailureLog;
import io.kringle.http.route.BodyReader;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteContext;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Permit;
import io.kringle.http.server.RequestBody;
import io.kringle.http.server.Response;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.GatewaySettings;
import io.kringle.spi.HttpSettings;
import io.kringle.testing.SimulatedRing;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends a request to each route, and disconnects before the node takes its next step. A new route
 * fails until that stops its call, or it is listed here with a reason.
 */
class DisconnectedRequestsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static final Map<String, String> EXEMPT =
      Map.of(
          "it is a rare step of an operator",
          "/v1/(leave|arcs|gaps|collections|moves|backup|set-aside|restore|tokens).*"
              + "|/v1/ring/(recover|dismiss-loss)",
          "a simulated ring has no blobs",
          "/v1/blob.*",
          "the node answers it at once",
          "/(|console.*|webrtc.*|.*z|metrics|v1/(whoami|ring|openapi.json|peers|peers/[^/]*))",
          "it opens or serves a stream, which ends with its connection",
          "/v1/(watch|streams.*|work/.*|webrtc/.*|.*/work|.*/commands|services/[^/]*)",
          "it keeps or frees a lease",
          "/v1/leases/.lease./.fence.(/renew)?");

  /** The query and the body of the routes that need one, by id. */
  private static final Map<String, String> QUERIES =
      Map.ofEntries(
          Map.entry("acquireFromPool", "?ttl=10s"),
          Map.entry("acquireLease", "?ttl=10s&wait=10s"),
          Map.entry("clearCache", "?all"),
          Map.entry("deleteRecords", "?prefix=a"),
          Map.entry("dropEntityMessage", "?id=1"),
          Map.entry("dropEntityTimer", "?name=a"),
          Map.entry("putSchedule", "?every=1h"),
          Map.entry("republishDeadLetter", "?message=1"),
          Map.entry("seek", "?group=a&to=now"),
          Map.entry("setExpiry", "?ttl=10s"),
          Map.entry("setRetryPolicy", "?retry-delay=1s"));

  private static final Map<String, String> BODIES =
      Map.of(
          "batchRecords",
          "{'operations': [{'put': 'a', 'value': 'b'}]}",
          "declareIndex",
          "{'fields': [{'path': 'a', 'type': 'text'}]}",
          "transact",
          "{'then': [{'put': 'a', 'value': 'b'}]}",
          "enqueueTasks",
          "{'tasks': [{'value': 'a'}]}",
          "publishAll",
          "{'messages': [{'value': 'a'}]}",
          "incrementCounter",
          "");

  @Test
  @Tag("integration")
  void aRequestDoesNotBeginAfterItsClientHasDisconnected() {
    Map<String, String> begun = new TreeMap<>();
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      HttpGateway gateway = gateway(ring.node(0));
      for (Route route : RouteTable.ROUTES) {
        if (EXEMPT.values().stream().noneMatch(route.path().toString()::matches)) {
          Body body = new Body(BODIES.getOrDefault(route.id(), "{}"), new CompletableFuture<>());
          CompletableFuture<Response> pending = send(gateway, route, body);
          body.disconnected().complete(null);
          ring.run(Duration.ofMillis(100));
          String text =
              pending
                  .thenApply(DisconnectedRequestsTest::text)
                  .completeOnTimeout("no response", 10, TimeUnit.SECONDS)
                  .join();
          if (!text.matches("(?s).*503.*(was cancelled|was withdrawn|client closed).*")) {
            begun.put(route.id(), text);
          }
        }
      }
    }
    assertThat(begun).isEmpty();
  }

  private static String text(Response response) {
    byte[] body = FieldSupport.extraction().fieldValue("body", byte[].class, response);
    return response.status() + " " + new String(body, UTF_8);
  }

  private static HttpGateway gateway(Kringle node) {
    GatewaySettings gateway =
        new GatewaySettings(
            LIMIT,
            1_000,
            1,
            1,
            LIMIT,
            List.of(),
            List.of(),
            Optional.empty(),
            false,
            new GatewaySettings.Tls(Optional.empty(), Optional.empty()));
    RouteContext context =
        new RouteContext(
            new FrontendContext(node, Optional.empty(), Optional.empty(), List.of()),
            new HttpSettings("localhost", 0, List.of(), 1_000, LIMIT, gateway),
            LIMIT,
            new BodyReader(1 << 20),
            new StreamSlots(1_000, 1 << 20));
    HostNames names =
        new HostNames(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), List.of(), List::of);
    return new HttpGateway(
        context,
        new BrowserRules(names, "http://", List.of()),
        new AccessCheck(Optional.empty(), new AuthFailureLog(() -> 0, line -> {}), 1_000));
  }

  private static CompletableFuture<Response> send(HttpGateway gateway, Route route, Body body) {
    String uri =
        route.path().toString().replace("{id}", "1".repeat(40)).replaceAll("\\{[^}]+}", "1")
            + QUERIES.getOrDefault(route.id(), "");
    HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, route.method(), uri);
    head.headers().set("Host", "localhost");
    if (route.id().equals("raiseFence")) {
      head.headers().set("Kringle-Fence", "1");
    }
    return gateway
        .handle(head, body, Runnable::run, InetAddress.getLoopbackAddress())
        .toCompletableFuture();
  }

  /** A body in which apostrophes stand for quotation marks. */
  private record Body(String text, CompletableFuture<Void> disconnected) implements RequestBody {
    @Override
    public OptionalLong length() {
      return OptionalLong.of(text.length());
    }

    @Override
    public CompletionStage<Void> read(Reader reader) {
      reader.take(Unpooled.copiedBuffer(text.replace('\'', '"'), UTF_8));
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void require(Permit permit) {}

    @Override
    public void hold() {}

    @Override
    public void release() {}
  }
}
