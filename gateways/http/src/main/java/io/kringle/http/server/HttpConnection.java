package io.kringle.http.server;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kringle.common.io.Logs;
import io.kringle.http.server.ConnectionTable.Phase;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Serves the requests of one client connection in order: a pipelined request waits for the previous
 * response. Runs on an event loop that many connections share.
 */
// Justification: even a failed close closes the channel, which has a listener.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpConnection extends ChannelInboundHandlerAdapter implements Exchange.Listener {
  private static final Logger LOG = Logs.get(HttpConnection.class);
  private static final Duration TICK = Duration.ofMillis(250);

  /** The maximum time for which input is drained after the last response. */
  private static final Duration LINGER = Duration.ofSeconds(5);

  private final HttpServer server;
  private final RequestHandler handler;
  private final ConnectionLimits limits;
  private final Channel channel;
  private final InetAddress from;
  private final Optional<String> denial;
  private final RequestDecoder decoder;

  /** Bounded by one read: the socket is not read while a message waits here. */
  private final Deque<HttpObject> waiting = new ArrayDeque<>();

  private final Future<?> ticks;
  private Optional<Exchange> exchange = Optional.empty();
  private Phase phase = Phase.NEW;
  private long idleSince = System.nanoTime();
  private boolean isTaking;
  private boolean isInputClosed;
  private boolean isServerStopping;

  /** Whether the last response was sent. */
  private boolean isClosing;

  /** Whether the current request came while the server was saturated; it can be evicted. */
  private boolean isOverCapacity;

  HttpConnection(HttpServer server, Channel channel, InetAddress from, RequestDecoder decoder) {
    this.server = server;
    this.channel = channel;
    this.from = from;
    this.decoder = decoder;
    handler = server.handler;
    denial =
        handler.denial(
            (InetSocketAddress) channel.localAddress(),
            (InetSocketAddress) channel.remoteAddress());
    limits = server.limits;
    long nanos = TICK.toNanos();
    ticks = channel.eventLoop().scheduleWithFixedDelay(this::tick, nanos, nanos, NANOSECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    waiting.add((HttpObject) message);
    takeWaiting();
  }

  /**
   * Processes queued messages, until a request must wait for the previous response or a body for
   * its reader.
   */
  private void takeWaiting() {
    // An immediate response re-enters this method, which must not recurse.
    if (!isTaking) {
      isTaking = true;
      while (!waiting.isEmpty() && isNext(waiting.element())) {
        take(waiting.remove());
      }
      isTaking = false;
      channel.config().setAutoRead(waiting.isEmpty());
      if (isInputClosed && waiting.isEmpty()) {
        exchange.ifPresentOrElse(Exchange::endOfInput, channel::close);
      }
      exchange.ifPresent(this::track);
    }
  }

  private boolean isNext(HttpObject message) {
    return exchange
        .map(current -> !(message instanceof HttpRequest) && !current.isHeld())
        .orElse(true);
  }

  @Override
  public void released() {
    takeWaiting();
  }

  private void take(HttpObject message) {
    try {
      if (message instanceof HttpRequest head && !isClosing && channel.isActive()) {
        begin(head);
      }
      if (message instanceof HttpContent part) {
        exchange.ifPresent(current -> current.add(part));
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest head) {
    Exchange next = new Exchange(channel, limits, server.memory.open(), head, this);
    exchange = Optional.of(next);
    isOverCapacity = server.connections.isSaturated();
    if (isOverCapacity) {
      next.markLast();
    }
    if (head.decoderResult().isFailure()) {
      Throwable cause = head.decoderResult().cause();
      next.reject(handler.reject(status(cause), String.valueOf(cause.getMessage())));
    } else if (denial.isPresent()) {
      next.reject(handler.reject(403, denial.get()));
    } else if (isOverCapacity && !handler.isProbe(head)) {
      next.reject(
          handler.reject(503, limits.connections() + " requests are in progress; retry later"));
    } else {
      next.begin(handler, from);
    }
  }

  private static int status(Throwable cause) {
    if (cause instanceof InvalidRequestException invalid) {
      return invalid.status();
    } else if (cause instanceof TooLongHttpLineException) {
      return 414;
    }
    return cause instanceof TooLongHttpHeaderException ? 431 : 400;
  }

  private void track(Exchange current) {
    Phase now = current.isBusy() && !isOverCapacity ? Phase.BUSY : Phase.TRANSFER;
    if (now != phase) {
      enter(now);
    }
  }

  private void enter(Phase next) {
    phase = next;
    server.connections.move(this, next);
  }

  @Override
  public void finished(boolean wasLast) {
    exchange = Optional.empty();
    idleSince = System.nanoTime();
    isClosing |= wasLast;
    enter(isClosing ? Phase.TRANSFER : Phase.IDLE);
    if (isClosing) {
      closeInStages();
    }
    takeWaiting();
  }

  /**
   * Closes the output first, and drains the input until the client closes too. Closing with unread
   * input would reset the connection, and could destroy the response (RFC 9112, section 9.6).
   */
  private void closeInStages() {
    decoder.discardInput();
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (isServerStopping) {
      channel.close();
    } else if (tls == null) {
      ((DuplexChannel) channel).shutdownOutput();
    } else {
      tls.closeOutbound().addListener(sent -> ((DuplexChannel) channel).shutdownOutput());
    }
  }

  private void tick() {
    long now = System.nanoTime();
    if (exchange.isPresent()) {
      track(exchange.get());
      exchange.get().tick(now, handler);
    } else if (!isClosing && decoder.headStart().isPresent()) {
      // A pipelined head is not late because of the time that the previous response took.
      long sinceStart = Math.min(now - idleSince, now - decoder.headStart().getAsLong());
      if ((phase == Phase.NEW ? now - idleSince : sinceStart) > limits.head().toNanos()) {
        timeOutHead();
      }
    } else if (now - idleSince > maxSilence().toNanos()) {
      channel.close();
    }
  }

  private Duration maxSilence() {
    if (isClosing) {
      return LINGER;
    }
    return phase == Phase.NEW ? limits.head() : limits.idle();
  }

  private void timeOutHead() {
    HttpRequest late = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
    String reason = "the request headers were not sent within " + limits.head().toSeconds() + " s";
    late.setDecoderResult(DecoderResult.failure(new InvalidRequestException(408, reason)));
    waiting.add(late);
    takeWaiting();
  }

  /** Closes the connection after the response in progress. Thread-safe. */
  void end() {
    channel.eventLoop().execute(this::endAfterResponse);
  }

  private void endAfterResponse() {
    isServerStopping = true;
    exchange.ifPresentOrElse(Exchange::markLast, channel::close);
  }

  /** Closes the connection immediately. Thread-safe. */
  void close() {
    channel.close();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable()) {
      exchange.ifPresent(Exchange::writable);
    }
  }

  /**
   * A client may half-close after its request and still read the response, unless that has no known
   * end.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      if (exchange.map(Exchange::isEndless).orElse(false)) {
        channel.close();
      } else {
        HalfClosedSockets.keepRegistered(channel);
        isInputClosed = true;
        takeWaiting();
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    ticks.cancel(false);
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
    exchange.ifPresent(Exchange::abort);
    exchange = Optional.empty();
    server.closed(this);
  }

  /** Disconnects and TLS errors of clients are routine, and are not logged as errors. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause instanceof DecoderException)) {
      LOG.error("HTTP connection closed by an internal error", cause);
    }
    channel.close();
  }
}
