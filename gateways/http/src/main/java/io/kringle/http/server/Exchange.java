package io.kringle.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Handles one HTTP request and its response, on the connection's thread. The response is sent when
 * the request is complete. If the rest of the request is not worth waiting for, the response is
 * sent early and closes the connection.
 */
// Justification: a failed write closes the channel, which has a listener.
@SuppressWarnings("FutureReturnValueIgnored")
final class Exchange {
  private static final int NO_CONTENT = 204;
  private static final int NOT_MODIFIED = 304;
  private static final String REVOKED =
      "the token was revoked or has expired during the request, which may have taken effect";

  /**
   * A half-close looks like a close. This is the time for a request to begin nevertheless, because
   * some clients half-close right after their request, and then read the response.
   */
  private static final Duration HALF_CLOSE_GRACE = Duration.ofMillis(100);

  interface Listener {
    /** Called when the response has been sent. */
    void finished(boolean isLast);

    /** Called when a held body may be read again. */
    void released();
  }

  private final Channel channel;
  private final ConnectionLimits limits;
  private final ResponseMemory.Account memory;
  private final HttpRequest head;
  private final Listener listener;
  private final IncomingBody body;
  private Optional<Response> response = Optional.empty();
  private Optional<StreamWriter> stream = Optional.empty();
  private boolean isLast;
  private boolean isSending;
  private boolean isAborted;
  private boolean isInputClosed;
  private boolean isInterrupted;

  private long lastProgress;
  private long progress;

  Exchange(
      Channel channel,
      ConnectionLimits limits,
      ResponseMemory.Account memory,
      HttpRequest head,
      Listener listener) {
    this.memory = memory;
    this.channel = channel;
    this.limits = limits;
    this.head = head;
    this.isLast = !HttpUtil.isKeepAlive(head);
    this.listener = listener;
    body = new IncomingBody(channel, head, listener::released);
  }

  void begin(RequestHandler handler, InetAddress from) {
    Executor thread = channel.eventLoop();
    handler
        .handle(head, body, thread, from)
        .whenComplete((produced, never) -> {
          memory.chargeTo(body.permit().tokenId());
          // Decided here, because responses could pile up on their way to the connection.
          Response response =
              memory.hold(List.of(produced.body())) ? produced : tooMuchUnread(handler);
          if (channel.eventLoop().inEventLoop()) {
            respond(response);
          } else {
            thread.execute(() -> respond(response));
          }
        });
  }

  private Response tooMuchUnread(RequestHandler handler) {
    String reason = "too many responses are in memory, because their clients have not read them";
    return head.method().equals(HttpMethod.GET) || head.method().equals(HttpMethod.HEAD)
        ? handler.reject(503, reason + "; retry later")
        : handler.reject(504, reason + "; the request may have taken effect");
  }

  /** Rejects the request without reading its body, and ends the connection. */
  void reject(Response response) {
    isLast = true;
    body.abort("the request was rejected");
    respond(response);
  }

  void add(HttpContent part) {
    body.add(part);
    sendIfDue();
  }

  /** Sets the response. A late response, after the timeout has been reported, is dropped. */
  void respond(Response response) {
    if (isAborted || this.response.isPresent()) {
      response.drop();
      return;
    }
    this.response = Optional.of(response);
    sendIfDue();
  }

  private void sendIfDue() {
    boolean isDue = !body.isWorthWaitingFor(System.nanoTime(), limits.body());
    if (response.isPresent() && !isSending && isDue) {
      isSending = true;
      send(response.get());
    }
  }

  private void send(Response response) {
    HttpHeaders headers =
        response.headers().set("Date", DateFormatter.format(Date.from(Instant.now())));
    isLast |= !body.isOver() || headers.containsValue("Connection", "close", true);
    if (isLast) {
      headers.set("Connection", "close");
    } else if (head.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
      headers.set("Connection", "keep-alive");
    }
    if (response.stream().isPresent()) {
      sendStream(response, response.stream().get());
      return;
    }
    boolean hasLength = response.status() != NO_CONTENT && response.status() != NOT_MODIFIED;
    if (hasLength && response.length().isEmpty()) {
      headers.set("Content-Length", response.body().length);
    }
    // HEAD has the headers of GET (RFC 9110, section 9.3.2).
    boolean hasBody = hasLength && !head.method().equals(HttpMethod.HEAD);
    ByteBuf content = hasBody ? Unpooled.wrappedBuffer(response.body()) : Unpooled.EMPTY_BUFFER;
    channel
        .writeAndFlush(
            new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(response.status()),
                content,
                headers,
                EmptyHttpHeaders.INSTANCE))
        .addListener((Future<Void> written) -> finish(isLast || !written.isSuccess()));
  }

  private void sendStream(Response response, ResponseStream source) {
    if (response.length().isEmpty()) {
      frameWithoutLength(response);
    }
    channel.write(
        new DefaultHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(response.status()),
            response.headers()));
    if (source.holdsWork()) {
      DeadPeers.probe(channel);
    }
    StreamWriter writer = new StreamWriter(channel, source, memory, this::sentStream);
    stream = Optional.of(writer);
    writer.begin();
  }

  private void frameWithoutLength(Response response) {
    if (head.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
      // The end of the body is that of the connection (RFC 9112, section 6.3).
      isLast = true;
      response.headers().set("Connection", "close");
    } else {
      response.headers().set("Transfer-Encoding", "chunked");
    }
  }

  private void sentStream() {
    stream.ifPresent(StreamWriter::close);
    // Only the end of the connection tells the client that the rest of a body will not come.
    boolean isCutShort = response.flatMap(Response::length).orElse(0L) > written();
    finish(isLast || isCutShort);
  }

  private void finish(boolean closes) {
    memory.close();
    body.permit().close();
    listener.finished(closes);
  }

  private long written() {
    return stream.map(StreamWriter::written).orElse(0L);
  }

  /**
   * Handles a half-close by the client: an incomplete body stays incomplete (RFC 9112, section 8).
   */
  void endOfInput() {
    isLast = true;
    if (!body.isOver()) {
      body.abort("the client closed the connection");
      sendIfDue();
      reportDisconnect();
    } else if (!isInputClosed) {
      long left = body.lastPart() + HALF_CLOSE_GRACE.toNanos() - System.nanoTime();
      channel.eventLoop().schedule(this::reportDisconnect, left, TimeUnit.NANOSECONDS);
    }
    isInputClosed = true;
  }

  private void reportDisconnect() {
    if (response.isEmpty()) {
      body.disconnected().complete(null);
    }
  }

  /** Returns whether the exchange is a stream or waits for the server, and must not be evicted. */
  boolean isBusy() {
    return stream.isPresent()
        || ((body.isOver() || (body.isStreamed() && response.isEmpty())) && !isSending);
  }

  boolean isHeld() {
    return body.isHeld();
  }

  /** Returns whether a response without a known end is being sent. */
  boolean isEndless() {
    return stream.isPresent() && response.flatMap(Response::length).isEmpty();
  }

  void writable() {
    stream.ifPresent(StreamWriter::wake);
  }

  void markLast() {
    isLast = true;
  }

  void tick(long now, RequestHandler handler) {
    PermitWatch.Status permit = body.permit().poll(now);
    if (isInterrupted) {
      // The client has not taken the end of its response.
      channel.close();
    } else if (permit == PermitWatch.Status.INVALID
        // Only a stream reveals more as it goes on. An upload should survive a change of leader.
        || (permit == PermitWatch.Status.UNVERIFIABLE && stream.isPresent())) {
      interrupt(handler, permit == PermitWatch.Status.INVALID);
    } else if (isSending) {
      stream.ifPresent(writer -> writer.setPaused(permit == PermitWatch.Status.UNKNOWN));
      watchProgress(now);
    } else if (response.isEmpty() && body.isLate(now, limits.body())) {
      String part = body.isStreamed() ? "more of the body" : "the body";
      body.fail("the client did not send " + part + " within " + limits.body().toSeconds() + " s");
    } else if (response.isEmpty()
        && body.isOver()
        && now - body.lastPart() > limits.response().toNanos()
        && handler.hasResponseTimeout(head)) {
      respond(handler.timedOut(head));
      body.disconnected().complete(null);
    } else {
      sendIfDue();
    }
  }

  /** Ends an exchange that has lost its permit, and frees whatever it holds. */
  private void interrupt(RequestHandler handler, boolean isRevoked) {
    isInterrupted = true;
    if (isSending) {
      stream.ifPresent(writer -> writer.end(isRevoked));
      return;
    }
    isLast = true;
    response.ifPresent(Response::drop);
    response = Optional.of(handler.reject(401, REVOKED));
    body.abort("the request has lost its permission");
    body.disconnected().complete(null);
    sendIfDue();
  }

  /** Closes the connection of a client that has stopped reading. */
  private void watchProgress(long now) {
    stream.ifPresent(StreamWriter::account);
    long waiting = waitingBytes();
    if (response.flatMap(Response::stream).filter(ResponseStream::holdsWork).isPresent()) {
      if (DeadPeers.isGone(channel)) {
        channel.close();
      }
    } else if (memory.isStalled(now, written() - waiting)) {
      channel.close();
    } else if (waiting == 0 || written() - waiting != progress) {
      progress = written() - waiting;
      lastProgress = now;
    } else if (now - lastProgress > limits.idle().toNanos()) {
      channel.close();
    }
  }

  private long waitingBytes() {
    @Nullable ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress();
  }

  void abort() {
    isAborted = true;
    memory.close();
    body.permit().close();
    body.fail("the client closed the connection");
    reportDisconnect();
    if (stream.isPresent()) {
      stream.get().close();
    } else {
      response.ifPresent(Response::drop);
    }
  }
}
