package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.BYTE_ARRAY;

import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.auth.AuthFailureLog;
import io.kringle.auth.Authenticator;
import io.kringle.auth.Tokens;
import io.kringle.common.access.Role;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.RouteBuilder;
import io.kringle.http.server.Permit;
import io.kringle.http.server.RequestBody;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.Reader;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What comes of a request while the ring is asked for its token. */
class AccessCheckTest {
  private static final String TOKEN = "kringle_0123456789abcdef_" + "a".repeat(43);

  private final CompletableFuture<StoreEntry> ring = new CompletableFuture<>();
  private final Queue<Runnable> thread = new ArrayDeque<>();
  private final List<String> events = new ArrayList<>();

  private final RequestBody body =
      new RequestBody() {
        @Override
        public OptionalLong length() {
          return OptionalLong.empty();
        }

        @Override
        public CompletionStage<Void> read(Reader reader) {
          throw new AssertionError("not called");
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
          events.add("held");
        }

        @Override
        public void release() {
          events.add("released");
        }
      };

  private CompletableFuture<Response> put() {
    KringleStore store =
        (KringleStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {KringleStore.class},
                (proxy, method, arguments) -> {
                  assertThat(method.getName()).isEqualTo("get");
                  return Stub.future(ring);
                });
    AccessCheck access =
        new AccessCheck(
            Optional.of(new Authenticator(new Tokens(store), Optional.empty())),
            new AuthFailureLog(() -> 0, line -> {}),
            1);
    DefaultHttpRequest http =
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/v1/kv/a");
    http.headers().add("Authorization", "Bearer " + TOKEN);
    Request request = Request.of(null, http, body, thread::add, InetAddress.getLoopbackAddress());
    return access
        .admit(
            RouteBuilder.put("test", "/v1/kv/{key...:KEY}", Role.WRITE, "")
                .to((_, key) -> new CompletableFuture<>()),
            request,
            admitted -> {
              events.add("answered");
              return CompletableFuture.completedFuture(Response.of(200));
            })
        .exceptionally(Responses::failure)
        .toCompletableFuture();
  }

  @Test
  void theBodyWaitsUntilTheTokenIsKnown() {
    CompletableFuture<Response> answer = put();
    assertThat(events).containsExactly("held");
    ring.complete(new StoreEntry("", 0, Optional.empty()));
    assertThat(events).as("before its own thread goes on").containsExactly("held");
    thread.remove().run();

    assertThat(answer.join().status()).isEqualTo(401);
    assertThat(events).containsExactly("held", "released");
  }

  @Test
  void answers503WhenTokenCannotBeLookedUp() {
    CompletableFuture<Response> answer = put();
    ring.completeExceptionally(
        new KringleException(KringleException.Kind.UNAVAILABLE, "no majority"));
    thread.remove().run();

    assertThat(answer.join().status()).isEqualTo(503);
    assertThat(answer.join().header("Retry-After")).contains("1");
    assertThat(answer.join()).extracting("body", BYTE_ARRAY).asString().contains("admin-token");
    assertThat(events).containsExactly("held", "released");
  }
}
