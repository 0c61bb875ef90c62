package io.kringle.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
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
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A request and its answer. Runs on the connection's thread. The answer is sent once the request
 * has come to its end, or is not worth waiting for; then the connection ends with the answer.
 */
// Justification: a failed write closes the channel, and that is what is listened for.
@SuppressWarnings("FutureReturnValueIgnored")
final class Exchange {
  private static final int NO_CONTENT = 204;
  private static final int NOT_MODIFIED = 304;

  /** Hears of the end. */
  interface Listener {
    /** The answer was sent; another request may follow, unless this was the last. */
    void finished(boolean isLast);

    /** Parts of the body may come that had to wait. */
    void released();
  }

  private final Channel channel;
  private final ConnectionLimits limits;
  private final HttpRequest head;
  private final Listener listener;
  private final IncomingBody body;
  private Optional<Response> response = Optional.empty();
  private Optional<StreamWriter> stream = Optional.empty();
  private boolean isLast;
  private boolean isSending;
  private boolean isAborted;
  private long lastProgress;
  private long unsent;

  Exchange(Channel channel, ConnectionLimits limits, HttpRequest head, Listener listener) {
    this.channel = channel;
    this.limits = limits;
    this.head = head;
    this.isLast = !HttpUtil.isKeepAlive(head);
    this.listener = listener;
    body = new IncomingBody(channel, head, listener::released);
  }

  /** Has a request answered that has come from an address. */
  void begin(RequestHandler handler, InetAddress from) {
    Executor thread = channel.eventLoop();
    handler
        .handle(head, body, thread, from)
        .whenComplete(
            (response, never) -> {
              if (channel.eventLoop().inEventLoop()) {
                respond(response);
              } else {
                thread.execute(() -> respond(response));
              }
            });
  }

  /** Rejects the request without reading its body, and ends the connection. */
  void reject(Response response) {
    isLast = true;
    body.abort("it is no request");
    respond(response);
  }

  /** Takes a part of the request's body. */
  void add(HttpContent part) {
    body.add(part);
    sendIfDue();
  }

  /** Takes the answer. A second one is dropped: the first has said that the request is too late. */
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
    HttpHeaders headers = response.headers().set("Date", HttpDate.now());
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
    if (hasLength) {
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
        .addListener((Future<Void> written) -> listener.finished(isLast || !written.isSuccess()));
  }

  private void sendStream(Response response, ResponseStream source) {
    if (head.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
      // The end of the body is that of the connection (RFC 9112, section 6.3).
      isLast = true;
      response.headers().set("Connection", "close");
    } else {
      response.headers().set("Transfer-Encoding", "chunked");
    }
    channel.write(
        new DefaultHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(response.status()),
            response.headers()));
    StreamWriter writer = new StreamWriter(channel, source, this::sentStream);
    stream = Optional.of(writer);
    writer.begin();
  }

  private void sentStream() {
    stream.ifPresent(StreamWriter::close);
    listener.finished(isLast);
  }

  /** The client has closed its side: a body that is incomplete stays so (RFC 9112, section 8). */
  void endOfInput() {
    isLast = true;
    if (!body.isOver()) {
      body.abort("the client has closed the connection");
      sendIfDue();
    }
  }

  /** Returns whether the server, and not the client, determines how long the exchange lasts. */
  boolean isBusy() {
    return stream.isPresent() || (body.isOver() && !isSending);
  }

  /** Whether parts of the body have to wait. */
  boolean isHeld() {
    return body.isHeld();
  }

  /** Whether the answer is a stream that is being sent. */
  boolean isStreaming() {
    return stream.isPresent();
  }

  /** The connection has room again. */
  void writable() {
    stream.ifPresent(StreamWriter::wake);
  }

  /** The connection ends with this exchange. */
  void markLast() {
    isLast = true;
  }

  /** Looks whether something takes too long. */
  void tick(long now, RequestHandler handler) {
    if (isSending) {
      watchProgress(now);
    } else if (response.isEmpty() && body.isLate(now, limits.body())) {
      body.fail("it was not sent within " + limits.body().toSeconds() + " s");
    } else if (response.isEmpty()
        && body.isOver()
        && now - body.lastPart() > limits.response().toNanos()
        && handler.hasResponseTimeout(head)) {
      respond(handler.timedOut(head));
    } else {
      sendIfDue();
    }
  }

  /** Closes the connection of a client that takes nothing of what there is for it. */
  private void watchProgress(long now) {
    long waiting = waitingBytes();
    if (waiting == 0 || waiting != unsent) {
      unsent = waiting;
      lastProgress = now;
    } else if (now - lastProgress > limits.idle().toNanos()) {
      channel.close();
    }
  }

  private long waitingBytes() {
    @Nullable ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress();
  }

  /** The connection is gone. */
  void abort() {
    isAborted = true;
    body.fail("the client has closed the connection");
    if (stream.isPresent()) {
      stream.get().close();
    } else {
      response.ifPresent(Response::drop);
    }
  }
}
