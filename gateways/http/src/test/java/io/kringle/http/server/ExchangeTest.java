package io.kringle.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.http.Stub;
import io.kringle.ring.membership.RingMessage.Heartbeat;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Streamed responses, and requests whose token becomes invalid, with the test as the clock. */
final class ExchangeTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Stub<RequestHandler> handler = new Stub<>(RequestHandler.class);
  private final Stub<Permit> permit = new Stub<>(Permit.class);
  private final Stub<Exchange.Listener> listener = new Stub<>(Exchange.Listener.class);
  private final CompletableFuture<Response> response = new CompletableFuture<>();
  private final Source source = new Source();
  private RequestBody body;

  private static final class Source implements ResponseStream {
    final Queue<String> parts = new ArrayDeque<>(List.of("abc"));
    boolean isEnded = true;
    boolean holdsWork;
    int closings;
    Runnable ready = () -> {};

    @Override
    public Optional<Heartbeat> heartbeat() {
      return Optional.empty();
    }

    @Override
    public void begin(Runnable onReady) {
      ready = onReady;
    }

    @Override
    public Optional<Part> next() {
      return Optional.ofNullable(parts.poll())
          .map(text -> new Part(text.getBytes(UTF_8), () -> {}));
    }

    @Override
    public boolean holdsWork() {
      return holdsWork;
    }

    @Override
    public boolean isOver() {
      return isEnded && parts.isEmpty();
    }

    @Override
    public void close() {
      closings++;
    }
  }

  @AfterEach
  void releaseBuffers() {
    channel.finishAndReleaseAll();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The fake returns it to its caller.
  private Exchange begin(HttpVersion version) {
    permit.returns("tokenId", "token");
    handler.computes("reject", with -> Response.of((Integer) with[0]));
    handler.computes(
        "handle",
        with -> {
          body = (RequestBody) with[1];
          body.require(permit.instance());
          return response;
        });
    HttpRequest head = new DefaultHttpRequest(version, HttpMethod.GET, "/");
    head.headers().set("Connection", "keep-alive");
    Exchange exchange =
        new Exchange(
            channel,
            new ConnectionLimits(1, HOUR, HOUR, HOUR, HOUR, 100),
            new ResponseMemory(100).open(),
            head,
            listener.instance());
    exchange.begin(handler.instance(), InetAddress.getLoopbackAddress());
    return exchange;
  }

  @Test
  void aHalfCloseCancelsARequestAfterItHadTimeToBegin() {
    channel.freezeTime();
    Exchange exchange = begin(HttpVersion.HTTP_1_1);
    exchange.add(LastHttpContent.EMPTY_LAST_CONTENT);

    exchange.endOfInput();
    assertThat(body.disconnected()).isNotDone();

    channel.advanceTimeBy(100, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
    assertThat(body.disconnected()).isDone();
  }

  private void checkToken(Exchange exchange, CompletableFuture<Boolean> isValid) {
    permit.returns("isValid", isValid);
    // Real time: the check is due however late this runs.
    exchange.tick(System.nanoTime() + PermitWatch.INTERVAL.toNanos(), handler.instance());
  }

  @ParameterizedTest
  @CsvSource({"HTTP/1.1, chunked, false", "HTTP/1.0, , true"})
  void aStreamWithoutLengthIsChunkedOrEndsWithTheConnection(
      String version, String encoding, boolean closes) {
    begin(HttpVersion.valueOf(version));

    response.complete(Response.of("text/plain", source));

    assertThat(channel.<HttpResponse>readOutbound().headers().get("Transfer-Encoding"))
        .isEqualTo(encoding);
    assertThat(listener.calls()).containsExactly("finished[" + closes + "]");
    assertThat(source.closings).isOne();
    assertThat(permit.calls()).containsOnlyOnce("release[]");
  }

  @ParameterizedTest
  @CsvSource({"3, false", "4, true"})
  void aStreamThatFallsShortOfItsLengthClosesTheConnection(long length, boolean closes) {
    begin(HttpVersion.HTTP_1_1);

    response.complete(Response.of(200, "text/plain", length, source));

    assertThat(channel.<HttpResponse>readOutbound().headers().contains("Transfer-Encoding"))
        .isFalse();
    assertThat(listener.calls()).containsExactly("finished[" + closes + "]");
  }

  @Test
  void aRevokedRequestIsRejectedAndItsLateResponseIsDropped() {
    checkToken(begin(HttpVersion.HTTP_1_1), CompletableFuture.completedFuture(false));
    response.complete(Response.of("text/plain", source));

    assertThat(channel.<HttpResponse>readOutbound().status().code()).isEqualTo(401);
    assertThat(channel.outboundMessages()).isEmpty();
    assertThat(listener.calls()).containsExactly("finished[true]");
    assertThat(source.closings).isOne();
  }

  @Test
  void aRequestSurvivesATokenThatCannotBeVerified() {
    checkToken(begin(HttpVersion.HTTP_1_1), CompletableFuture.failedFuture(new IOException()));
    response.complete(Response.of(204));

    assertThat(channel.<HttpResponse>readOutbound().status().code()).isEqualTo(204);
  }

  @ParameterizedTest
  @CsvSource({"valid, 0", "revoked, 1", "unknown, 0"})
  void aStreamEndsOnceItsTokenIsKnownToBeRevoked(String token, int closings) {
    source.isEnded = false;
    Exchange exchange = begin(HttpVersion.HTTP_1_1);
    response.complete(Response.of("text/plain", source));

    checkToken(
        exchange,
        token.equals("unknown")
            ? CompletableFuture.failedFuture(new IOException())
            : CompletableFuture.completedFuture(token.equals("valid")));

    assertThat(source.closings).isEqualTo(closings);
    assertThat(listener.calls()).hasSize(closings);
  }

  @Test
  void aStreamPausesWhileItsTokenCannotBeCheckedAndEndsAfterHalfAMinute() {
    source.isEnded = false;
    source.parts.clear();
    Exchange exchange = begin(HttpVersion.HTTP_1_1);
    response.complete(Response.of("text/plain", source));
    // Real time: each check is due however late this runs, and only their distances count.
    long start = System.nanoTime();
    LongConsumer tick = s -> exchange.tick(start + TimeUnit.SECONDS.toNanos(s), handler.instance());

    permit.returns("isValid", CompletableFuture.failedFuture(new IOException()));
    tick.accept(2);
    source.parts.add("secret");
    source.ready.run();
    channel.runPendingTasks();
    assertThat(source.parts).containsExactly("secret");

    permit.returns("isValid", CompletableFuture.completedFuture(true));
    tick.accept(4);
    channel.runPendingTasks();
    assertThat(source.parts).isEmpty();

    permit.returns("isValid", CompletableFuture.failedFuture(new IOException()));
    tick.accept(32);
    assertThat(source.closings).isZero();
    tick.accept(34);
    assertThat(source.closings).isOne();
  }

  @Test
  void aTokenIsCheckedOncePerIntervalAndOneCheckAtATime() {
    long interval = PermitWatch.INTERVAL.toNanos();
    CompletableFuture<Boolean> isValid = new CompletableFuture<>();
    permit.returns("isValid", isValid);
    PermitWatch watch = new PermitWatch();
    watch.begin(permit.instance(), 0);

    assertThat(watch.poll(interval - 1)).isEqualTo(PermitWatch.Status.VALID);
    assertThat(permit.calls()).isEmpty();
    assertThat(watch.poll(interval)).isEqualTo(PermitWatch.Status.VALID);
    assertThat(watch.poll(3 * interval)).isEqualTo(PermitWatch.Status.VALID);
    assertThat(permit.calls()).hasSize(1);
    isValid.complete(true);
    assertThat(watch.poll(3 * interval)).isEqualTo(PermitWatch.Status.VALID);
    permit.returns("isValid", CompletableFuture.completedFuture(false));
    assertThat(watch.poll(3 * interval)).isEqualTo(PermitWatch.Status.INVALID);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAClientThatHoldsWorkMayStopReading(boolean holdsWork) {
    source.isEnded = false;
    source.holdsWork = holdsWork;
    channel
        .pipeline()
        .addLast(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void flush(ChannelHandlerContext context) {}
            });
    Exchange exchange = begin(HttpVersion.HTTP_1_1);
    response.complete(Response.of("text/plain", source));
    permit.returns("isValid", CompletableFuture.completedFuture(true));

    // Real time: only the distance of the ticks counts.
    long start = System.nanoTime();
    exchange.tick(start, handler.instance());
    exchange.tick(start + 2 * HOUR.toNanos(), handler.instance());

    assertThat(channel.isOpen()).isEqualTo(holdsWork);
  }

  @Test
  void aLostConnectionClosesItsStreamAndReleasesItsPermit() {
    source.isEnded = false;
    Exchange exchange = begin(HttpVersion.HTTP_1_1);
    response.complete(Response.of("text/plain", source));
    assertThat(exchange.isEndless()).isTrue();

    exchange.abort();

    assertThat(source.closings).isOne();
    assertThat(permit.calls()).containsOnlyOnce("release[]");
  }
}
