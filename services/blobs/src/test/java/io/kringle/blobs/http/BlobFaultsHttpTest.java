package io.kringle.blobs.http;

import static io.kringle.testkit.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.kringle.BlobInfo;
import io.kringle.Kringle;
import io.kringle.KringleBlobs;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.Registration;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.HttpFrontend;
import io.kringle.node.spi.NodeFuture;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.GatewayLinks;
import io.kringle.spi.GatewaySettings;
import io.kringle.spi.HttpSettings;
import io.kringle.testkit.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transfers of blobs with slow or failing clients, and a scripted API in place of the ring. */
@Tag("long")
final class BlobFaultsHttpTest {
  private static final BlobInfo HUGE =
      new BlobInfo("a".repeat(64), KringleBlobs.MAX_LENGTH, 4096, 1, 1, Instant.EPOCH, List.of());
  private static final String UPLOAD = "POST /v1/blobs HTTP/1.1|Host: localhost|";
  private static final String HUGE_UPLOAD = UPLOAD + "Content-Length: " + HUGE.length() + "|";
  private static final String DOWNLOAD = "GET /v1/blobs/huge HTTP/1.1|Host: localhost||";

  /** More than the socket buffers of both ends hold. */
  private static final long BUFFERED = 64 << 20;

  /** The result of each method of the API, as a function of its first argument. */
  private final Map<String, Function<Object, CompletionStage<?>>> api = new ConcurrentHashMap<>();

  private final BlockingQueue<Upload> uploads = new LinkedBlockingQueue<>();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final List<Socket> clients = new ArrayList<>();
  private Frontend.Server server;

  private record Upload(InputStream body, CompletableFuture<BlobInfo> result) {}

  /** Zeros, without end. */
  private static final class Zeros extends InputStream {
    final AtomicLong count = new AtomicLong();
    volatile boolean isClosed;

    @Override
    public int read() {
      return 0;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      count.addAndGet(length);
      return length;
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @BeforeEach
  void start() {
    api.put("info", blob -> CompletableFuture.completedFuture(HUGE));
    api.put(
        "put",
        body -> {
          Upload upload = new Upload((InputStream) body, new CompletableFuture<>());
          uploads.add(upload);
          return upload.result();
        });
    KringleBlobs blobs =
        proxy(
            KringleBlobs.class,
            (self, method, arguments) -> future(api.get(method.getName()).apply(arguments[0])));
    Kringle node =
        proxy(
            Kringle.class,
            (self, method, none) -> method.getName().equals("blobs") ? blobs : meters);
    Duration timeout = Await.LIMIT;
    GatewaySettings gateway =
        new GatewaySettings(
            Duration.ofMillis(20),
            1,
            1000,
            1000,
            timeout,
            List.of(),
            List.of(),
            Optional.empty(),
            false,
            new GatewaySettings.Tls(Optional.empty(), Optional.empty()));
    HttpSettings http = new HttpSettings("127.0.0.1", 0, List.of(), 1, timeout, gateway);
    FrontendContext context =
        new FrontendContext(node, Optional.empty(), Optional.of(http), List.of());
    Registration listed = () -> {};
    context.shared(
        GatewayLinks.class, () -> proxy(GatewayLinks.class, (self, method, any) -> listed));
    server = Await.join(new HttpFrontend().start(context)).orElseThrow();
  }

  private static <T> NodeFuture<T> future(CompletionStage<T> stage) {
    return new NodeFuture<T>(() -> {}).follow(stage);
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    uploads.forEach(upload -> upload.result().complete(HUGE));
    await().until(() -> meters.get("kringle.http.blob.streams").gauge().value() == 0);
    Await.join(server.stop());
  }

  /** Opens a connection, and sends text in which a bar stands for CRLF. */
  private Socket connect(String text) throws IOException {
    int port = URI.create("http://" + server.endpoint()).getPort();
    Socket socket =
        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)).socket();
    clients.add(socket);
    socket.setSoTimeout(Await.millis());
    socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(ISO_8859_1));
    return socket;
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
  }

  private static String all(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
  }

  private static CompletionStage<?> failure(Kind kind) {
    return CompletableFuture.failedFuture(new KringleException(kind, "scripted"));
  }

  private static InputStream failingAfter(String text) {
    return new SequenceInputStream(
        new ByteArrayInputStream(text.getBytes(ISO_8859_1)),
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException(new KringleException(Kind.UNAVAILABLE, "no node has piece 1"));
          }

          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            return read();
          }
        });
  }

  @Test
  void anUploadWaitsForItsReader() throws IOException, InterruptedException {
    SocketChannel client = connect(HUGE_UPLOAD + "|").getChannel();
    Upload upload = Await.next(uploads);
    long sent = 0;
    try (Selector selector = Selector.open()) {
      client.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
      while (sent < BUFFERED && selector.select(key -> {}, 200) > 0) {
        sent += client.write(ByteBuffer.allocate(1 << 20));
      }
    }

    assertThat(sent).isLessThan(BUFFERED);
    assertThat(upload.body().readNBytes((int) sent)).hasSize((int) sent);
    upload.result().complete(HUGE);
  }

  @ParameterizedTest
  @CsvSource({"Content-Length: 9||abc", "Transfer-Encoding: chunked||3|abc|"})
  void anAbortedUploadFailsItsStream(String rest) throws IOException, InterruptedException {
    Socket client = connect(UPLOAD + rest);
    Upload upload = Await.next(uploads);
    assertThat(upload.body().readNBytes(3)).asString().isEqualTo("abc");

    client.shutdownOutput();

    assertThatIOException().isThrownBy(() -> upload.body().read());
    upload.result().completeExceptionally(new KringleException(Kind.UNAVAILABLE, "scripted"));
    assertThat(all(client)).startsWith("HTTP/1.1 400").contains("closed the connection");
  }

  @Test
  void aFullDiskIsReportedWhileTheBodyArrives() throws IOException, InterruptedException {
    Socket client = connect(HUGE_UPLOAD + "|abc");

    Await.next(uploads).result().completeExceptionally(new KringleException(Kind.NO_SPACE, "full"));

    assertThat(all(client)).startsWith("HTTP/1.1 507").contains("urn:kringle:no-space");
  }

  @Test
  void onlyAnAcceptableUploadIsAskedToContinue() throws IOException {
    String expect = "Expect: 100-continue||";
    assertThat(reader(connect(HUGE_UPLOAD + expect)).readLine()).isEqualTo("HTTP/1.1 100 Continue");
    assertThat(all(connect(UPLOAD + "Content-Length: " + (HUGE.length() + 1) + "|" + expect)))
        .startsWith("HTTP/1.1 413");
    api.put("put", body -> failure(Kind.INVALID));
    assertThat(all(connect(HUGE_UPLOAD + expect))).startsWith("HTTP/1.1 400");
  }

  @Test
  void uploadsAreLimited() throws IOException {
    for (int i = 0; i < 16; i++) {
      connect(HUGE_UPLOAD + "|");
    }
    await().until(() -> uploads.size() == 16);

    assertThat(all(connect(HUGE_UPLOAD + "|"))).startsWith("HTTP/1.1 503").contains("16 uploads");

    uploads.remove().result().complete(HUGE);
    connect(HUGE_UPLOAD + "|");
    await().until(() -> uploads.size() == 16);
  }

  @Test
  void downloadsAreLimited() throws IOException {
    CompletableFuture<InputStream> source = new CompletableFuture<>();
    AtomicLong opened = new AtomicLong();
    api.put(
        "read",
        blob -> {
          opened.incrementAndGet();
          return source;
        });
    for (int i = 0; i < 128; i++) {
      connect(DOWNLOAD);
    }
    await().until(() -> opened.get() == 128);

    assertThat(reader(connect(DOWNLOAD)).readLine()).startsWith("HTTP/1.1 503");
    source.completeExceptionally(new KringleException(Kind.UNAVAILABLE, "scripted"));
  }

  @Test
  void aDownloadWaitsForItsClient() throws IOException {
    Zeros source = new Zeros();
    api.put("read", blob -> CompletableFuture.completedFuture(source));
    Socket client = connect(DOWNLOAD);
    AtomicLong previous = new AtomicLong();
    await()
        .pollInterval(Duration.ofMillis(100))
        .until(source.count::get, count -> count > 0 && previous.getAndSet(count) == count);
    assertThat(previous.get()).isLessThan(BUFFERED);

    client.getInputStream().skipNBytes(previous.get() + (1 << 20));
    client.close();

    await().until(() -> source.isClosed);
  }

  @Test
  void aFailureInTheBodyClosesTheConnection() throws IOException {
    api.put("read", blob -> CompletableFuture.completedFuture(failingAfter("abc")));

    assertThat(all(connect(DOWNLOAD + DOWNLOAD)))
        .containsOnlyOnce("HTTP/1.1 200")
        .contains("Content-Length: " + HUGE.length())
        .endsWith("\r\n\r\nabc");
  }

  @Test
  void aFailureBeforeTheFirstByteHasAStatus() throws IOException {
    api.put("read", blob -> CompletableFuture.completedFuture(failingAfter("")));

    assertThat(reader(connect(DOWNLOAD)).readLine()).startsWith("HTTP/1.1 503");
  }

  @ParameterizedTest
  @CsvSource({
    "read, GET, '', CORRUPT, 422",
    "read, GET, '', NO_SPACE, 507",
    "pin, PUT, /pin, CORRUPT, 422",
    "pin, PUT, /pin, NO_SPACE, 507"
  })
  void failedFetchMapsToHttpErrorStatus(
      String call, String method, String path, Kind kind, int status) {
    api.put(call, blob -> failure(kind));
    URI uri = URI.create("http://" + server.endpoint() + "/v1/blobs/huge" + path);

    GatewayFixture.assertProblem(
        GatewayFixture.send(HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody())),
        status);
  }

  @Test
  void aPushSendsHeartbeatsUntilItEnds() throws IOException {
    CompletableFuture<Void> push = new CompletableFuture<>();
    api.put("distribute", blob -> push);
    BufferedReader events = reader(connect("POST /v1/blobs/huge/push HTTP/1.0||"));
    assertThat(events.lines().filter(": still here"::equals).limit(3).count()).isEqualTo(3);

    push.completeExceptionally(new KringleException(Kind.UNAVAILABLE, "no members"));

    assertThat(String.join("\n", events.lines().toList())).contains("event: error", "no members");
  }
}
