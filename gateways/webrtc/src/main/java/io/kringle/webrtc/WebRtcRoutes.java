package io.kringle.webrtc;

import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.kringle.http.model.EndedJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.EventStream;
import io.kringle.http.stream.QueuedEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The HTTP routes of WebRTC signalling, and those of its JavaScript module and sample page. */
public final class WebRtcRoutes implements RouteProvider {
  /** The name that the topic prefixes of a token must cover. */
  private static final String NAME = "webrtc";

  private static final String GAUGE = "kringle.webrtc.streams";
  private static final Pattern PEER_ID = Pattern.compile("[0-9a-f]{64}");
  private static final int MAX_SIGNAL_BYTES = 16 << 10;
  private static final int MAX_PROOF_BYTES = 1 << 10;

  /** JSON may escape a byte as six. */
  private static final int MAX_BODY_BYTES = 6 * MAX_SIGNAL_BYTES + MAX_PROOF_BYTES;

  private static final int MIN_QUEUED_SIGNALS = 4;
  private static final int MAX_QUEUED_SIGNALS = 64;

  private static final Map<String, String> FILE_TYPES =
      Map.of(
          "kringle-webrtc.js", "text/javascript",
          "chat.html", "text/html",
          "chat.js", "text/javascript",
          "chat.css", "text/css");

  /** The sample page may connect to any node that its user names. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; connect-src *; base-uri 'none';"
          + " form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

  private final Map<String, byte[]> files = new ConcurrentHashMap<>();

  @Override
  public String tag() {
    return NAME;
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "openSignalling",
                "/v1/webrtc/events",
                PUBLISH,
                "opens a session of [WebRTC signalling](../guides/gateways.md#webrtc-signalling)")
            .scope(Scope.HANDLER)
            .statuses(200, 404)
            .events(
                GAUGE,
                Map.of(
                    "challenge", Body.json(WebRtcJson.Challenge.class),
                    "registered", Body.json(WebRtcJson.Registered.class),
                    "signal", Body.json(WebRtcJson.Signal.class),
                    "superseded", Body.json(WebRtcJson.Superseded.class)))
            .to(WebRtcRoutes::open),
        post("registerBrowser", "/v1/webrtc/register", PUBLISH, "proves the key of a session")
            .scope(Scope.HANDLER)
            .statuses(204, 404, 409, 410, 413, 415)
            .accepts(WebRtcJson.Proof.class)
            .to(WebRtcRoutes::register),
        post("sendSignal", "/v1/webrtc/signals", PUBLISH, "sends a signal to another browser")
            .scope(Scope.HANDLER)
            .statuses(204, 404, 409, 410, 413, 415, 429)
            .accepts(WebRtcJson.Outgoing.class)
            .to(WebRtcRoutes::send),
        get("getWebRtcFile", "/webrtc/{file}", PUBLISH, "returns the WebRTC module or sample page")
            .anonymous()
            .statuses(200, 404)
            .returns(Body.BYTES, 200)
            .to(this::file));
  }

  private static void requireEnabled(Request request) {
    if (!request.context().frontend().settings(WebRtcConfig.class).enabled()) {
      throw new ProblemException(
          404, "WebRTC signalling is disabled on this node; set kringle.webrtc.enabled to true");
    }
  }

  private static Signalling admit(Request request) {
    ProblemException.forbidIf(request.caller().nameDenial(PUBLISH, NAME));
    requireEnabled(request);
    return Signalling.of(request.context().frontend());
  }

  private static CompletionStage<Response> open(Request request) {
    Signalling signalling = admit(request);
    if (request.node().ring().arc().isEmpty()) {
      throw new ProblemException(
          503, "this node is a client or is still joining; browsers must use a member of the ring");
    }
    StreamSlots.Slot slot = request.context().slots().take(request.caller(), GAUGE);
    int capacity = Math.min(MAX_QUEUED_SIGNALS, slot.bytes() / MAX_SIGNAL_BYTES);
    BrowserSession session =
        signalling.open(new EventQueue(Math.max(MIN_QUEUED_SIGNALS, capacity)));
    slot.onShutdown(() -> {
      session.isMoving = true;
      session.events.end(EndedJson.NODE_STOPS);
      signalling.close(session);
    });
    byte[] first =
        QueuedEvent.json("challenge", new WebRtcJson.Challenge(session.secret, session.challenge));
    Runnable release =
        () -> {
          slot.release();
          signalling.close(session);
        };
    return completedFuture(EventStream.response(request, first, session.events, release));
  }

  private static CompletionStage<Response> register(Request request) {
    Signalling signalling = admit(request);
    return request.read(
        MAX_PROOF_BYTES,
        body -> noContent(signalling.register(RequestJson.parse(body, WebRtcJson.Proof.class))));
  }

  private static CompletionStage<Response> send(Request request) {
    Signalling signalling = admit(request);
    return request.read(
        MAX_BODY_BYTES,
        body -> {
          WebRtcJson.Outgoing signal = RequestJson.parse(body, WebRtcJson.Outgoing.class);
          if (!PEER_ID.matcher(signal.to()).matches()) {
            throw badRequest("a peer id has 64 lower-case hexadecimal digits");
          }
          if (signal.data().getBytes(UTF_8).length > MAX_SIGNAL_BYTES) {
            throw new ProblemException(
                413, "a signal has at most 16 KiB; send larger data through the data channel");
          }
          return noContent(signalling.send(signal, request.thread()));
        });
  }

  private CompletionStage<Response> file(Request request, String name) {
    requireEnabled(request);
    String type = FILE_TYPES.get(name);
    if (type == null) {
      throw new ProblemException(404, "no such file; try kringle-webrtc.js or chat.html");
    }
    return completedFuture(
        Response.of(200, type + "; charset=utf-8", files.computeIfAbsent(name, WebRtcRoutes::read))
            .header("Cache-Control", "no-cache")
            .header("Content-Security-Policy", POLICY));
  }

  private static byte[] read(String name) {
    String path = "/META-INF/kringle/webrtc/" + name;
    try (InputStream in = WebRtcRoutes.class.getResourceAsStream(path)) {
      return Objects.requireNonNull(in, path).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + path, e);
    }
  }
}
