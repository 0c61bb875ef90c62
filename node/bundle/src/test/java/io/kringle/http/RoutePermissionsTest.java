package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteBuilder;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Permit;
import io.kringle.http.server.RequestBody;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which roles let a caller in, for every route. */
class RoutePermissionsTest {
  /**
   * Each route with the roles that are enough for it, besides {@code admin}; {@code -} stands for
   * that one alone. A route that is not here, or that another role opens, fails the test.
   */
  private static final String EXPECTED =
      """
      GET /v1/kv read
      GET /v1/kv:keys read
      GET /v1/kv:count read
      DELETE /v1/kv write
      GET /v1/kv/{key...} read
      PUT /v1/kv/{key...} write
      DELETE /v1/kv/{key...} write
      POST /v1/counters/{key...} write
      GET /v1/expiry/{key...} read
      PUT /v1/expiry/{key...} write
      DELETE /v1/expiry/{key...} write
      GET /v1/fences/{key...} read
      PUT /v1/fences/{key...} write
      DELETE /v1/fences/{key...} write
      POST /v1/kv:batch read,write
      POST /v1/transactions read,write,publish
      GET /v1/indexes read
      PUT /v1/indexes/{map}/{index} write
      DELETE /v1/indexes/{map}/{index} write
      POST /v1/indexes/{map}/{index}/query read
      GET /v1/indexes/{map}/{index}/mismatches read
      GET /v1/watch read
      GET /v1/caches monitor
      DELETE /v1/caches/{cache} write
      GET /v1/caches/{cache}/{key...} read
      PUT /v1/caches/{cache}/{key...} write
      DELETE /v1/caches/{cache}/{key...} write
      GET /v1/topics monitor
      GET /v1/topics/{topic}/status read
      DELETE /v1/topics/{topic} -
      POST /v1/topics/{topic} publish
      GET /v1/topics/{topic} read,work
      POST /v1/topics/{topic}/batch publish
      POST /v1/topics/{topic}/anycast publish
      GET /v1/topics/{topic}/anycast work
      PUT /v1/topics/{topic}/retention -
      POST /v1/topics/{topic}/seek -
      DELETE /v1/topics/{topic}/durable/{name...} -
      DELETE /v1/topics/{topic}/groups/{group} -
      GET /v1/topics/{topic}/groups/{group}/dead-letters read
      POST /v1/topics/{topic}/groups/{group}/dead-letters publish
      POST /v1/services/{service}/{key...} publish
      GET /v1/services/{service} work
      GET /v1/entities monitor
      POST /v1/entities/{type}/{key...} publish
      GET /v1/entities/{type}/{key...} read
      DELETE /v1/entities/{type}/{key...} -
      DELETE /v1/entity-timers/{type}/{key...} -
      DELETE /v1/entity-messages/{type}/{key...} -
      GET /v1/entity-types/{type}/commands work
      POST /v1/entity-types/{type}/purge -
      GET /v1/queues monitor
      GET /v1/queues/{queue} read
      PUT /v1/queues/{queue} -
      PUT /v1/queues/{queue}/pause -
      DELETE /v1/queues/{queue}/pause -
      PUT /v1/queues/{queue}/limits -
      PUT /v1/queues/{queue}/retry-policy -
      DELETE /v1/queues/{queue}/retry-policy -
      GET /v1/queues/{queue}/tasks read
      POST /v1/queues/{queue}/tasks publish
      POST /v1/queues/{queue}/tasks:batch publish
      GET /v1/queues/{queue}/tasks/{task} read
      DELETE /v1/queues/{queue}/tasks/{task} publish
      POST /v1/queues/{queue}/tasks/{task}/retry publish
      POST /v1/queues/{queue}/dead:retry publish
      DELETE /v1/queues/{queue}/dead/{task} publish
      DELETE /v1/queues/{queue}/dead -
      POST /v1/queues/{queue}/purge -
      DELETE /v1/queues/{queue} -
      GET /v1/schedules monitor
      GET /v1/queues/{queue}/schedules read
      PUT /v1/queues/{queue}/schedules/{schedule} publish
      GET /v1/queues/{queue}/schedules/{schedule} read
      DELETE /v1/queues/{queue}/schedules/{schedule} publish
      PUT /v1/queues/{queue}/schedules/{schedule}/pause publish
      DELETE /v1/queues/{queue}/schedules/{schedule}/pause publish
      GET /v1/queues/{queue}/work work
      GET /v1/streams read,work
      POST /v1/streams/{stream} read,work
      POST /v1/work/{stream}/{number} work
      POST /v1/work/{stream}/{number}/heartbeat work
      POST /v1/work/{stream} work
      PUT /v1/work/{stream} work
      DELETE /v1/work/{stream} work
      GET /v1/sagas read
      GET /v1/sagas/{saga} read
      PUT /v1/sagas/{saga}/{id} publish
      GET /v1/sagas/{saga}/{id} read
      POST /v1/sagas/{saga}/{id}/retry -
      POST /v1/sagas/{saga}/{id}/skip -
      GET /v1/leases monitor
      GET /v1/leases/{lease} work,monitor
      POST /v1/leases/{lease} work
      POST /v1/leases/{lease}/{fence}/renew work
      DELETE /v1/leases/{lease}/{fence} work
      POST /v1/leases/{lease}/{fence}/revoke -
      GET /v1/pools monitor
      GET /v1/pools/{pool} monitor
      POST /v1/pools/{pool} work
      PUT /v1/pools/{pool}/resources/{resource} -
      DELETE /v1/pools/{pool}/resources/{resource} -
      GET /v1/singletons monitor
      GET /v1/peers monitor
      PUT /v1/peers/{id} -
      DELETE /v1/peers/{id} -
      POST /v1/peers/{id}/requests publish
      GET /v1/webrtc/events publish
      POST /v1/webrtc/register publish
      POST /v1/webrtc/signals publish
      GET /webrtc/{file} read,write,publish,work,monitor,nothing
      POST /v1/blobs write
      GET /v1/blobs read
      GET /v1/blobs/{blob} read
      DELETE /v1/blobs/{blob} write
      GET /v1/blobs/{blob}/status read
      POST /v1/blobs/{blob}/push write
      PUT /v1/blobs/{blob}/pin -
      DELETE /v1/blobs/{blob}/pin -
      GET /v1/blob-names/{name...} read
      PUT /v1/blob-names/{name...} write
      DELETE /v1/blob-names/{name...} write
      POST /v1/broadcast publish
      POST /v1/flood publish
      GET /v1/locate/{key...} read
      GET /v1/gateways read,write,publish,work,monitor
      GET /v1/ring monitor
      GET /v1/ring/clients monitor
      GET /v1/ring/hosts monitor
      GET /v1/ring/slow -
      GET /v1/ring/nodes monitor
      GET /v1/leave monitor
      POST /v1/leave -
      DELETE /v1/leave -
      POST /v1/arcs/{arc}/recover -
      POST /v1/ring/recover -
      POST /v1/gaps/recover -
      POST /v1/ring/dismiss-loss -
      DELETE /v1/collections/{id} -
      GET /v1/moves/{node} monitor
      POST /v1/moves/{node} -
      POST /v1/backup -
      DELETE /v1/set-aside/{number} -
      POST /v1/restore/begin -
      POST /v1/restore/pages -
      POST /v1/restore/finish -
      GET /v1/tokens -
      POST /v1/tokens -
      DELETE /v1/tokens/{token} -
      GET /v1/whoami read,write,publish,work,monitor
      GET / read,write,publish,work,monitor,nothing
      GET /console/{file...} read,write,publish,work,monitor,nothing
      GET /v1/openapi.json read,write,publish,work,monitor
      GET /metrics monitor
      GET /livez read,write,publish,work,monitor,nothing
      GET /readyz read,write,publish,work,monitor,nothing
      GET /healthz monitor
      """;

  private static final class NoBody implements RequestBody {
    @Override
    public OptionalLong length() {
      return OptionalLong.of(0);
    }

    @Override
    public CompletionStage<Void> read(Reader reader) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> disconnected() {
      throw new AssertionError("not called");
    }

    @Override
    public void require(Permit permit) {
      throw new AssertionError("not called");
    }

    @Override
    public void hold() {
      throw new AssertionError("not called");
    }

    @Override
    public void release() {
      throw new AssertionError("not called");
    }
  }

  private static Request request(Route route, String path, Grant caller) {
    return Request.of(
            null,
            new DefaultHttpRequest(HttpVersion.HTTP_1_1, route.method(), path),
            new NoBody(),
            Runnable::run,
            InetAddress.getLoopbackAddress())
        .withCaller(caller);
  }

  private static boolean isAllowed(Route route, Grant caller) {
    String path = route.path().toString().replaceAll("\\{[^}]+}", "a");
    try {
      route.permission().check(request(route, path, caller), route.path());
      return true;
    } catch (ProblemException refusal) {
      assertThat(refusal.response().status()).isEqualTo(403);
      return false;
    }
  }

  private static Grant grant(Set<Role> roles, List<String> prefixes) {
    return new Grant("1", "tester", roles, prefixes, prefixes, Optional.empty());
  }

  private static String enough(Route route) {
    List<String> roles =
        Stream.of(Role.values())
            .filter(role -> role != Role.ADMIN)
            .filter(role -> isAllowed(route, grant(EnumSet.of(role), Grant.ALL)))
            .map(Role::toString)
            .collect(Collectors.toList());
    if (isAllowed(route, Grant.NOTHING)) {
      roles.add("nothing");
    }
    return roles.isEmpty() ? "-" : String.join(",", roles);
  }

  @Test
  void everyRouteIsOpenToItsRolesAlone() {
    assertThat(RouteTable.ROUTES)
        .allMatch(route -> isAllowed(route, grant(EnumSet.of(Role.ADMIN), Grant.ALL)))
        .extracting(route -> route.method() + " " + route.path() + " " + enough(route))
        .containsExactlyInAnyOrderElementsOf(EXPECTED.lines().toList());
  }

  /** A route belongs here only with a test that its handler enforces the prefixes. */
  private static final List<String> CHECKED_BY_HANDLER =
      List.of(
          "/v1/kv:batch",
          "/v1/transactions",
          "/v1/indexes",
          "/v1/indexes/{map}/{index}",
          "/v1/indexes/{map}/{index}/query",
          "/v1/indexes/{map}/{index}/mismatches",
          "/v1/topics",
          "/v1/queues",
          "/v1/sagas",
          "/v1/schedules",
          "/v1/whoami",
          "/v1/gateways",
          "/v1/webrtc/events",
          "/v1/webrtc/register",
          "/v1/webrtc/signals",
          "/v1/leases",
          "/v1/pools",
          "/v1/singletons",
          "/v1/caches",
          "/v1/entities",
          "/v1/streams",
          "/v1/streams/{stream}",
          "/v1/work/{stream}/{number}",
          "/v1/work/{stream}/{number}/heartbeat",
          "/v1/work/{stream}");

  /** Like {@link #CHECKED_BY_HANDLER}, by id, since other methods of these paths are not. */
  private static final List<String> CHECKED_BY_BLOB_HANDLER =
      List.of("putBlob", "getBlob", "getBlobStatus", "pushBlob");

  @Test
  void prefixesDenyAccessToAllOtherNames() {
    Grant within = grant(EnumSet.allOf(Role.class), List.of("a"));
    Grant outside = grant(EnumSet.allOf(Role.class), List.of("b"));
    for (Route route : RouteTable.ROUTES) {
      String path = route.path().toString();
      boolean namesOne =
          path.contains("{")
              && !path.matches("/v1/(arcs|blobs|collections|moves|peers|set-aside|tokens|work)/.*");
      boolean isExempt =
          CHECKED_BY_HANDLER.contains(path)
              || CHECKED_BY_BLOB_HANDLER.contains(route.id())
              || path.matches("/livez|/readyz|/v1/openapi.json|/|/(console|webrtc)/.*");
      assertThat(isAllowed(route, within)).as(path).isEqualTo(namesOne || isExempt);
      assertThat(isAllowed(route, outside)).as(path).isEqualTo(isExempt);
    }
  }

  @Test
  void aRouteCannotIgnoreTheNameInItsPath() {
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            RouteBuilder.delete("test", "/v1/queues/{queue:NAME}", Role.ADMIN, "")
                .scope(Scope.HANDLER));
  }

  /** Not even in a node that lets every caller in. */
  @Test
  void reservedKeysAreForbiddenForEveryCaller() {
    for (Route route : RouteTable.ROUTES) {
      String path =
          switch (route.permission().scope()) {
            case KEY -> route.path().toString().replaceFirst("\\{\\w+\\.{3}}", ".kringle/tokens/1");
            case QUERY -> route.path() + "?prefix=.kringle%2Ftokens";
            default -> "";
          };
      if (!path.isEmpty()) {
        Request request = request(route, path, Grant.OPEN);
        assertThatThrownBy(() -> route.permission().check(request, route.path()))
            .hasMessage("keys that begin with .kringle/ are reserved");
      }
    }
  }
}
