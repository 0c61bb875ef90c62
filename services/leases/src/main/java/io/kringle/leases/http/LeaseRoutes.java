package io.kringle.leases.http;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.okOr404;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.DetachedLease;
import io.kringle.KringleException;
import io.kringle.KringleLeases;
import io.kringle.LeaseStatus;
import io.kringle.Names;
import io.kringle.http.route.Body;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The HTTP endpoints that acquire, renew, release, inspect and revoke leases.
 *
 * <p>A fencing token is no credential: it is predictable, and its holder shows it to other systems.
 * So the role that reads tokens cannot use them, and the role that uses them is trusted with all
 * detached leases within its prefixes.
 */
public final class LeaseRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "leases";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get("listLeases", LeasePaths.LEASES, MONITOR, "lists the held [leases](#leases)")
            .scope(Scope.HANDLER)
            .parameters(text("prefix"), text("after"), integer("limit"))
            .returns(LeaseJson.LeasePage.class)
            .to(LeaseRoutes::list),
        get("getLease", LeasePaths.LEASE, MONITOR, "returns the holder of a lease")
            .or(WORK)
            .statuses(200, 404)
            .returns(LeaseStatus.class)
            .to(LeaseRoutes::show),
        post("acquireLease", LeasePaths.LEASE, WORK, "acquires a lease")
            .parameters(Acquisition.PARAMETERS)
            .headers(IdempotencyKey.HEADER)
            .statuses(201, 409)
            .longRunning()
            .returns(Body.json(DetachedLease.class), 201)
            .responseHeaders("Location")
            .to(LeaseRoutes::acquire),
        post("renewLease", LeasePaths.RENEW, WORK, "renews a lease")
            .parameters(text("ring"))
            .headers(IdempotencyKey.HEADER)
            .statuses(200, 409)
            .variables(integer("fence"))
            .returns(DetachedLease.class)
            .to(LeaseRoutes::renew),
        delete("releaseLease", LeasePaths.LEASE_BY_TOKEN, WORK, "releases a lease")
            .parameters(text("ring"))
            .headers(IdempotencyKey.HEADER)
            .statuses(204, 409)
            .variables(integer("fence"))
            .to(LeaseRoutes::release),
        post(
                "revokeLease",
                LeasePaths.REVOKE,
                ADMIN,
                "revokes a lease, so that its holder loses it")
            .statuses(204, 409)
            .variables(integer("fence"))
            .to((request, name, fence) ->
                noContent(request.node().leases().revoke(name, token(fence)))));
  }

  private static CompletionStage<Response> list(Request request) {
    PageQuery page = PageQuery.of(request);
    return ok(
        request
            .after(request.node().leases().list(request.listedPrefix(), page.after(), page.limit()))
            .thenApply(
                leases -> new LeaseJson.LeasePage(leases, page.next(leases, LeaseStatus::name))));
  }

  private static CompletionStage<Response> show(Request request, String name) {
    return okOr404(
        request.node().leases().status(name), "the lease " + Names.abbreviate(name) + " is free");
  }

  private static CompletionStage<Response> acquire(Request request, String name) {
    return Acquisition.serve(
        request,
        name,
        false,
        (holder, ttl, wait) -> request.node().leases().acquireDetached(name, holder, ttl, wait));
  }

  private static CompletionStage<Response> renew(Request request, String name, String fence) {
    KringleLeases leases = request.node().leases();
    return ok(
        request
            .query()
            .text("ring")
            .map(ring -> leases.renew(name, token(fence), ring))
            .orElseGet(() -> leases.renew(name, token(fence))));
  }

  private static CompletionStage<Response> release(Request request, String name, String fence) {
    KringleLeases leases = request.node().leases();
    return noContent(
            request
                .query()
                .text("ring")
                .map(ring -> leases.release(name, token(fence), ring))
                .orElseGet(() -> leases.release(name, token(fence))))
        .exceptionally(thrown ->
            isRepeatedRelease(request, thrown) ? Response.of(204) : Responses.failure(thrown));
  }

  /**
   * A token is never used again, so the request has its effect whichever copy has ended the lease.
   */
  private static boolean isRepeatedRelease(Request request, Throwable thrown) {
    return IdempotencyKey.text(request).isPresent()
        && ProblemException.unwrap(thrown) instanceof KringleException failure
        && failure.kind() == KringleException.Kind.NOT_HELD;
  }

  private static long token(String fence) {
    return Parameters.number("the fencing token", fence, 0);
  }
}
