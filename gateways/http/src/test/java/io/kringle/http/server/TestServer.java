package io.kringle.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;

/** A server on loopback that records complete requests, and never answers {@code /hang}. */
final class TestServer implements RequestHandler, AutoCloseable {
  /** Longer than a client waits, so that no test passes because of such a timeout. */
  static final Duration NEVER = Duration.ofMinutes(10);

  /** The memory for unread responses, and the size of the response to {@code /large}. */
  static final int RESPONSE_BYTES = 16 << 20;

  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3})");
  private static final int READ_TIMEOUT_MILLIS = 30_000;

  /** The target of each request, followed by its body. */
  final BlockingQueue<String> executed = new LinkedBlockingQueue<>();

  /** The thread on which each request has begun. */
  final BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();

  /** The response to {@code /long}, which has no timeout. */
  final CompletableFuture<Response> longResponse = new CompletableFuture<>();

  private final List<Socket> clients = new ArrayList<>();
  private final HttpServer server;

  TestServer(int connections, Duration head, Duration body) {
    this(connections, head, body, NEVER);
  }

  TestServer(int connections, Duration head, Duration body, Duration response) {
    InetSocketAddress at = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    ConnectionLimits limits =
        new ConnectionLimits(connections, head, NEVER, body, response, RESPONSE_BYTES);
    server = HttpServer.start(at, limits, Optional.empty(), this).toCompletableFuture().join();
  }

  /** Opens a connection, and sends text in which a bar stands for CRLF. */
  Socket connect(String text) throws IOException {
    Socket socket = new Socket(server.address().getAddress(), server.address().getPort());
    clients.add(socket);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    send(socket, text);
    return socket;
  }

  static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(ISO_8859_1));
  }

  /** Returns the statuses of all responses until the server closes the connection. */
  static List<Integer> statuses(Socket socket) throws IOException {
    String text = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    return STATUS.matcher(text).results().map(match -> Integer.valueOf(match.group(1))).toList();
  }

  int openConnections() {
    return server.openConnections();
  }

  @Override
  public CompletionStage<Response> handle(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from) {
    threads.add(Thread.currentThread());
    StringBuilder request = new StringBuilder(head.uri());
    return body.read(part -> request.append(part.toString(ISO_8859_1)))
        .thenRunAsync(() -> executed.add(request.toString()), thread)
        .thenCompose(done ->
            head.uri().equals("/long")
                ? longResponse
                : head.uri().equals("/hang")
                    ? new CompletableFuture<Response>()
                    : CompletableFuture.completedFuture(
                        Response.of(
                            200,
                            "text/plain",
                            new byte[head.uri().equals("/large") ? RESPONSE_BYTES : 0])))
        .exceptionally(incomplete -> Response.of(400));
  }

  @Override
  public boolean isProbe(HttpRequest head) {
    return head.uri().equals("/livez");
  }

  @Override
  public Response reject(int status, String reason) {
    return Response.of(status);
  }

  @Override
  public boolean hasResponseTimeout(HttpRequest head) {
    return !head.uri().equals("/long");
  }

  @Override
  public Response timedOut(HttpRequest head) {
    return Response.of(504);
  }

  @Override
  public void close() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    server.stop(Duration.ZERO).toCompletableFuture().join();
  }
}
