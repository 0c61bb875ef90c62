package io.kringle.http.shared;

import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.http.RouteTable;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.model.SharedStreamJson;
import io.kringle.http.model.SharedStreamJson.StreamChanges;
import io.kringle.http.route.Body;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventStream;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.http.work.StreamRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The HTTP endpoints by which a client reads many event streams over one connection. */
public final class SharedStreamRoutes implements RouteProvider {
  static final String OPEN = "shareStreams";

  private static final String PATH = "/v1/streams";
  private static final String GAUGE = "kringle.http.shared.streams";
  private static final int MAX_CHANGES_BYTES = 512 << 10;

  @Override
  public String tag() {
    return "streams";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(OPEN, PATH, READ, "carries [many streams](#sharing-a-connection)")
            .scope(Scope.HANDLER, WORK)
            .events(GAUGE, events())
            .to(SharedStreamRoutes::open),
        post(
                "changeStreams",
                PATH + "/{stream}",
                READ,
                "[opens and closes](#sharing-a-connection) the streams of a connection")
            .scope(Scope.HANDLER, WORK)
            .statuses(204, 404, 413, 415)
            .accepts(StreamChanges.class)
            .to((request, id) ->
                request.read(
                    MAX_CHANGES_BYTES,
                    body -> StreamRegistry.of(request.context()).change(request, id, body))));
  }

  /** Returns its own events, and those of the streams that it can carry. */
  private static Map<String, Body> events() {
    Map<String, Body> events = new HashMap<>();
    RouteTable.PROVIDERS.stream()
        .filter(provider -> !(provider instanceof SharedStreamRoutes))
        .flatMap(provider -> provider.routes().stream())
        .filter(InnerRequests::canShare)
        .forEach(route -> events.putAll(route.signature().events()));
    events.put(EndedJson.TYPE, Body.TEXT);
    events.put("sharing", Body.json(SharedStreamJson.Sharing.class));
    events.put("refused", Body.json(ProblemJson.class));
    events.put("checkpoint", Body.json(SharedStreamJson.Checkpoint.class));
    return events;
  }

  private static CompletionStage<Response> open(Request request) {
    StreamRegistry registry = StreamRegistry.of(request.context());
    StreamSlots.Slot slot = request.context().slots().take(request.caller(), GAUGE);
    String id = registry.newId();
    SharedStream stream =
        new SharedStream(
            request,
            QueuedEvent.json("sharing", new SharedStreamJson.Sharing(PATH + "/" + id)),
            () -> {
              registry.removeShared(id);
              slot.release();
            });
    registry.addShared(
        id,
        request,
        body -> {
          StreamChanges changes = RequestJson.parse(body, StreamChanges.class);
          request.thread().execute(() -> changes.changes().forEach(stream::apply));
        });
    slot.onShutdown(() -> stream.end(EndedJson.NODE_STOPS));
    return CompletableFuture.completedFuture(EventStream.response(stream));
  }
}
