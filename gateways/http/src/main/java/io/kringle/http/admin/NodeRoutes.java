package io.kringle.http.admin;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.READ;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.conflicting;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.Responses.json;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.problem;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.ArcRecovery;
import io.kringle.ClientList;
import io.kringle.DurationText;
import io.kringle.GapRecovery;
import io.kringle.Health;
import io.kringle.IdRange;
import io.kringle.KeyLocation;
import io.kringle.LeaveProgress;
import io.kringle.MemberPage;
import io.kringle.NodeInfo;
import io.kringle.RecoveryConsent;
import io.kringle.RingClient;
import io.kringle.SlowOperations;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.ClientJson;
import io.kringle.http.model.Parameter;
import io.kringle.http.model.RingJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.ContentType;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.server.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** The HTTP endpoints for ring status, decommissioning, forced recovery, health and metrics. */
public final class NodeRoutes implements RouteProvider {
  private static final String OK = "ok";
  private static final String UNAVAILABLE = "unavailable";
  private static final Duration DEFAULT_LEAVE_TIMEOUT = Duration.ofMinutes(10);

  @Override
  public String tag() {
    return "node";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get("locateKey", AdminPaths.LOCATE, READ, "returns the nodes that store a key")
            .returns(KeyLocation.class)
            .to(NodeRoutes::locate),
        get("getNode", AdminPaths.NODE, MONITOR, "describes this node")
            .returns(NodeInfo.class)
            .to(request -> ok(request.node().describe())),
        get("listNodes", AdminPaths.NODES, MONITOR, "lists [all nodes and arcs](#the-ring)")
            .parameters(Parameter.text("after"), Parameter.integer("limit"))
            .returns(RingJson.Ring.class)
            .to(NodeRoutes::nodes),
        get("listClients", AdminPaths.CLIENTS, MONITOR, "lists the [clients](#the-ring)")
            .parameters(
                Parameter.text("credential"), Parameter.text("after"), Parameter.integer("limit"))
            .returns(ClientJson.ClientPage.class)
            .to(NodeRoutes::clients),
        get(
                "listHosts",
                AdminPaths.HOSTS,
                MONITOR,
                "lists the [hosts](#the-ring) of services and entities")
            .returns(ClientJson.HostList.class)
            .to(NodeRoutes::hosts),
        get(
                "listSlowOperations",
                AdminPaths.SLOW,
                ADMIN,
                "lists the [slowest](../guides/tracing.md#slow-operations) recent operations")
            .returns(SlowOperations.class)
            .to(request -> ok(request.after(request.node().members().slowOperations()))),
        get(
                "getLeaveProgress",
                AdminPaths.LEAVE,
                MONITOR,
                "returns this node's progress in [leaving](#leaving)")
            .returns(LeaveProgress.class)
            .to(request -> ok(request.node().leaveProgress())),
        post("startLeave", AdminPaths.LEAVE, ADMIN, "removes this node from the ring permanently")
            .statuses(202, 409, 413, 415)
            .accepts(RingJson.LeaveRequest.class)
            .returns(Body.json(LeaveProgress.class), 202)
            .to(NodeRoutes::leave),
        delete("cancelLeave", AdminPaths.LEAVE, ADMIN, "cancels leaving")
            .returns(LeaveProgress.class)
            .to(request -> ok(request.node().cancelLeave())),
        post(
                "recoverArc",
                AdminPaths.ARC_RECOVERY,
                ADMIN,
                "[recovers](#recovery) an arc that lost its majority")
            .statuses(200, 409, 413, 415)
            .accepts(RingJson.RecoveryRequest.class)
            .returns(ArcRecovery.class)
            .to((request, arc) ->
                request.readJson(
                    RingJson.RecoveryRequest.class, asked -> recover(request, arc, asked))),
        post(
                "recoverAllArcs",
                AdminPaths.RING_RECOVERY,
                ADMIN,
                "[recovers](#recovery) all unavailable arcs")
            .longRunning()
            .statuses(200, 413, 415)
            .accepts(RingJson.RecoveryRequest.class)
            .returns(RingJson.Recoveries.class)
            .to(request ->
                request.readJson(
                    RingJson.RecoveryRequest.class, asked -> recoverAll(request, asked))),
        post(
                "recoverGap",
                AdminPaths.GAP_RECOVERY,
                ADMIN,
                "[declares](#recovery) a range without replicas empty")
            .longRunning()
            .statuses(200, 409, 413, 415)
            .accepts(RingJson.GapRequest.class)
            .returns(GapRecovery.class)
            .to(request ->
                request.readJson(RingJson.GapRequest.class, gap -> recoverGap(request, gap))),
        post(
                "dismissLoss",
                AdminPaths.DISMISS_LOSS,
                ADMIN,
                "dismisses a [possible loss](troubleshooting.md#possible-loss)")
            .longRunning()
            .statuses(204)
            .to(request -> noContent(request.node().dismissLoss())),
        delete(
                "deleteCollection",
                AdminPaths.COLLECTION,
                ADMIN,
                "deletes a [suspended collection](../guides/recovery.md#suspended-collection)")
            .longRunning()
            .statuses(204, 404)
            .to((request, id) -> noContent(request.node().deleteCollection(id))),
        get("getMetrics", "/metrics", MONITOR, "returns metrics for Prometheus")
            .returns(Body.TEXT, 200)
            .to(NodeRoutes::metrics),
        get(
                "getLiveness",
                AdminPaths.LIVENESS,
                MONITOR,
                "reports whether the process is [live](#health)")
            .anonymous()
            .returns(Body.json(RingJson.Probe.class), 200, 503)
            .to(request -> probe(request, health -> health.isLive() ? OK : UNAVAILABLE)),
        get("getReadiness", "/readyz", MONITOR, "reports whether the node can serve requests")
            .anonymous()
            .returns(Body.json(RingJson.Probe.class), 200, 503)
            .to(request -> probe(request, health -> health.isReady() ? OK : UNAVAILABLE)),
        get(
                "getHealth",
                AdminPaths.HEALTH,
                MONITOR,
                "lists the problems of the node, and what needs action")
            .returns(Body.json(RingJson.Probe.class), 200, 503)
            .to(request -> probe(request, NodeRoutes::verdict)));
  }

  private static CompletionStage<Response> locate(Request request, String key) {
    boolean isMonitor = request.caller().ringDenial(MONITOR).isEmpty();
    return ok(request.node().locate(key).thenApply(found -> isMonitor ? found : uncounted(found)));
  }

  /** The numbers of an arc's records and writes reveal data outside the caller's prefixes. */
  private static KeyLocation uncounted(KeyLocation location) {
    NodeInfo.Replica arc = location.replica();
    NodeInfo.Replica shown =
        new NodeInfo.Replica(
            arc.number(),
            arc.from(),
            arc.to(),
            arc.generation(),
            arc.term(),
            arc.leader(),
            arc.members(),
            arc.learners(),
            0,
            0,
            List.of(),
            arc.health(),
            arc.problems());
    return new KeyLocation(location.key(), location.id(), shown, location.hops());
  }

  private static CompletionStage<Response> nodes(Request request) {
    Duration timeout = request.settings().timeout();
    Optional<String> after = request.query().text("after");
    int limit = request.query().count("limit", MemberPage.MAX_LIMIT).orElse(MemberPage.MAX_LIMIT);
    return ok(
        request
            .after(request.node().members().page(after, limit, timeout))
            .thenApply(RingJson.Ring::of));
  }

  private static CompletionStage<Response> clients(Request request) {
    Optional<String> credential = request.query().text("credential");
    String after = request.query().text("after").orElse("");
    int limit = request.query().count("limit", ClientJson.MAX_PAGE).orElse(ClientJson.MAX_PAGE);
    return ok(
        request
            .after(request.node().members().clients(request.settings().timeout()))
            .thenApply(all -> credential.map(token -> admittedWith(token, all)).orElse(all))
            .thenApply(found -> ClientJson.ClientPage.of(found, after, limit)));
  }

  private static CompletionStage<Response> hosts(Request request) {
    return ok(request.after(request.node().members().hosts()).thenApply(ClientJson.HostList::new));
  }

  private static ClientList admittedWith(String token, ClientList all) {
    Predicate<RingClient.Credential> matches =
        credential -> credential.id().equals(token) || credential.name().equals(token);
    return new ClientList(
        all.clients().stream()
            .filter(each -> each.credential().filter(matches).isPresent())
            .toList(),
        all.partial());
  }

  private static CompletionStage<Response> leave(Request request) {
    return request.readJson(
        RingJson.LeaveRequest.class,
        leave ->
            conflicting(request.node().startLeave(leave.force(), timeout(leave.timeout())))
                .thenApply(progress -> json(202, progress)));
  }

  static Duration timeout(Optional<String> text) {
    return text.map(NodeRoutes::timeout).orElse(DEFAULT_LEAVE_TIMEOUT);
  }

  private static Duration timeout(String text) {
    return DurationText.parse(text)
        .filter(given -> !given.isZero() && !given.isNegative())
        .orElseThrow(
            () -> badRequest("timeout must be a positive duration, " + DurationText.EXAMPLES));
  }

  private static RecoveryConsent consent(RingJson.RecoveryRequest asked) {
    RecoveryConsent loss =
        asked.acceptIncomplete() ? RecoveryConsent.LOSE_RECORDS : RecoveryConsent.LOSE_WRITES;
    return asked.acceptDataLoss() ? loss : RecoveryConsent.DRY_RUN;
  }

  private static CompletionStage<Response> recoverAll(
      Request request, RingJson.RecoveryRequest asked) {
    return request
        .node()
        .recoverAll(consent(asked))
        .thenApply(arcs -> json(200, new RingJson.Recoveries(arcs)));
  }

  private static CompletionStage<Response> recover(
      Request request, String arc, RingJson.RecoveryRequest asked) {
    return request
        .node()
        .recover(arc, consent(asked))
        .thenApply(result ->
            result.recovered() || !asked.acceptDataLoss() ? json(200, result) : rejection(result));
  }

  private static Response rejection(ArcRecovery result) {
    return problem(
        409,
        result.obstacles().isEmpty()
            ? "this replica does not have all records; set acceptIncomplete to recover it anyway"
            : String.join("; ", result.obstacles()));
  }

  private static CompletionStage<Response> recoverGap(Request request, RingJson.GapRequest gap) {
    RecoveryConsent consent =
        gap.acceptDataLoss() ? RecoveryConsent.LOSE_RECORDS : RecoveryConsent.DRY_RUN;
    return request
        .node()
        .recoverGap(validated(() -> new IdRange(gap.from(), gap.to())), consent)
        .thenApply(result ->
            result.recovered() || !gap.acceptDataLoss()
                ? json(200, result)
                : problem(409, String.join("; ", result.obstacles())));
  }

  private static CompletionStage<Response> metrics(Request request) {
    return request
        .after(request.node().metrics())
        .thenApply(
            text -> Response.of(200, ContentType.TEXT, text.getBytes(StandardCharsets.UTF_8)));
  }

  private static String verdict(Health health) {
    if (!health.isOk()) {
      return UNAVAILABLE;
    }
    return health.actions().isEmpty() ? OK : "needs-action";
  }

  /** Only a caller with the role {@code monitor} sees the findings. */
  private static CompletionStage<Response> probe(Request request, Function<Health, String> status) {
    Predicate<List<String>> isShown = lines -> request.caller().has(MONITOR) && !lines.isEmpty();
    return request
        .node()
        .health()
        .thenApply(health ->
            json(
                status.apply(health).equals(UNAVAILABLE) ? 503 : 200,
                new RingJson.Probe(
                    status.apply(health),
                    health.isLive(),
                    health.isReady(),
                    Optional.of(health.problems()).filter(isShown),
                    Optional.of(health.risks()).filter(isShown),
                    Optional.of(health.actions()).filter(isShown),
                    Optional.of(health.warnings()).filter(isShown))));
  }
}
