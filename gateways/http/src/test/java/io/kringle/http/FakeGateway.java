package io.kringle.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.Registration;
import io.kringle.RingClient;
import io.kringle.common.access.Grant;
import io.kringle.http.route.BodyReader;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteContext;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Reply;
import io.kringle.http.server.Response;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.GatewayLinks;
import io.kringle.spi.GatewaySettings;
import io.kringle.spi.HttpSettings;
import io.kringle.testkit.Await;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Calls the handlers of routes on the test's thread, with a stub as the node. */
public final class FakeGateway {
  private static final RouteTable ROUTES = new RouteTable(RouteTable.ROUTES);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final GatewaySettings SETTINGS =
      new GatewaySettings(
          Duration.ofSeconds(15),
          8,
          1,
          1,
          TIMEOUT,
          List.of(),
          List.of(),
          Optional.empty(),
          false,
          new GatewaySettings.Tls(Optional.empty(), Optional.empty()));

  public final Stub<Kringle> node = new Stub<>(Kringle.class);

  /** Allows one stream, values of 1000 bytes, and timeouts of a minute. */
  public final RouteContext context =
      new RouteContext(
          new FrontendContext(node.instance(), Optional.empty(), Optional.empty(), List.of()),
          new HttpSettings("localhost", 0, List.of(), 1_000, TIMEOUT, SETTINGS),
          Duration.ofMinutes(1),
          new BodyReader(1 << 20),
          new StreamSlots(1, 1 << 20));

  private Grant caller = Grant.OPEN;

  /** The links of a node that is alone. */
  private static final class NoLinks implements GatewayLinks {
    @Override
    public void open(Gateway gateway) {}

    @Override
    public String self() {
      return "0".repeat(40);
    }

    @Override
    public CompletionStage<byte[]> ask(String member, byte[] request) {
      return CompletableFuture.failedFuture(
          new KringleException(KringleException.Kind.NOT_FOUND, "no member"));
    }

    @Override
    public CompletionStage<List<String>> urls() {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public Registration addProgram(RingClient program) {
      return () -> {};
    }
  }

  public FakeGateway() {
    context.frontend().shared(GatewayLinks.class, NoLinks::new);
  }

  public void callAs(Grant grant) {
    caller = grant;
  }

  /** Returns the request for a line such as {@code GET /livez}. */
  public Request request(String line, FakeBody body) {
    String[] words = line.split(" ", 2);
    HttpRequest head =
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(words[0]), words[1]);
    return Request.of(context, head, body, Runnable::run, InetAddress.getLoopbackAddress())
        .withCaller(caller);
  }

  public Request request(String line) {
    return request(line, new FakeBody());
  }

  public Reply send(String line) {
    return send(line, "");
  }

  /** Sends a body in which apostrophes stand for quotation marks. */
  public Reply send(String line, String text) {
    FakeBody body = new FakeBody();
    Request request = request(line, body);
    Route route = ROUTES.find(request.http().method(), request.path());
    request.query().requireOnly(route.parameters());
    CompletionStage<Response> response = Responses.catching(() -> route.handler().apply(request));
    body.deliver(text.replace('\'', '"').getBytes(UTF_8));
    body.end.complete(null);
    return new Reply(Await.join(response.exceptionally(Responses::failure)));
  }
}
