package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Handshake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An address that begins handshakes without end harms no node but its own.
 *
 * <p>{@code -Dflood.samples=2000} measures longer.
 */
@Tag("integration")
class FloodTest {
  private static final InstantSource CLOCK = InstantSource.system();

  /** Few, as a flood takes the processors from the tests that run beside this one. */
  private static final int SAMPLES = Integer.getInteger("flood.samples", 100);

  private EventLoopGroup loops;
  private TestNode node;
  private TestNode friend;
  private volatile boolean over;

  private void start(TcpConfig.Timeouts timeouts) {
    loops = TcpTransport.eventLoops(2);
    node = node("node", timeouts);
    friend = node("friend", timeouts);
    node.answer();
  }

  @AfterEach
  void stop() {
    over = true;
    friend.close();
    node.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  /** Encrypts, and treats loopback addresses as those of other machines. */
  private TestNode node(String name, TcpConfig.Timeouts timeouts) {
    TcpConfig.Limits usual = TcpConfig.Limits.DEFAULT;
    TcpConfig.Limits limits =
        new TcpConfig.Limits(
            usual.maxFrameBytes(),
            usual.maxQueuedBytes(),
            usual.maxQueuedInAll(),
            usual.maxHandshakes(),
            usual.maxConnections(),
            usual.maxPerAddress(),
            1,
            false);
    Credentials credentials = Credentials.of(SigningKey.create());
    return TestNode.start(
        loops.next(),
        new TcpConfig(TestNode.ANY, limits, timeouts),
        new TcpIdentity(
            Id.ofKey(name),
            1,
            Optional.empty(),
            new PeerAuthenticator(Mode.PREFER, () -> credentials, CLOCK)));
  }

  private static InetAddress loopback(int last) {
    try {
      return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Has an address begin handshakes as fast as it can. */
  private CompletableFuture<Long> flood(int port, byte[] hello) {
    over = false;
    return CompletableFuture.supplyAsync(
        () -> floodUntilOver(port, hello), task -> new Thread(task, "flood").start());
  }

  /** Returns how many there were in a second. */
  private long floodUntilOver(int port, byte[] hello) {
    // Real time: the rate is only printed.
    long begun = System.nanoTime();
    long count = 0;
    while (!over) {
      try (Socket socket = new Socket()) {
        socket.setSoLinger(true, 0);
        socket.bind(new InetSocketAddress(loopback(2), 0));
        socket.connect(new InetSocketAddress(loopback(1), port));
        socket.getOutputStream().write(hello);
      } catch (IOException refused) {
        // So much the better.
      }
      count++;
    }
    return count * 1_000_000_000 / (System.nanoTime() - begun);
  }

  /** The beginning of a handshake, as OpenSSL and this node's own client send it. */
  private static byte[] clientHello() throws IOException {
    PeerAuthenticator client =
        new PeerAuthenticator(Mode.PREFER, () -> Credentials.of(SigningKey.create()), CLOCK);
    SSLEngine engine = client.dialling("localhost", 1);
    ByteBuffer bytes = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), bytes);
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  /** The 99th percentile of a message there and back. */
  private Duration slowest() {
    long[] took = new long[SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
      int before = friend.count.get();
      // Real time: the percentile is only printed.
      long begun = System.nanoTime();
      friend.send(node.self(), new Numbered(i));
      while (friend.count.get() == before) {
        Thread.onSpinWait();
      }
      took[i] = System.nanoTime() - begun;
    }
    Arrays.sort(took);
    return Duration.ofNanos(took[SAMPLES * 99 / 100]);
  }

  /** What such a flood does to this machine, whichever program it hits. */
  private Duration floodElsewhere(byte[] hello) throws IOException {
    CompletableFuture<Void> closing;
    Duration slowest;
    try (ServerSocket bystander = new ServerSocket(0, 50, loopback(1))) {
      closing =
          CompletableFuture.runAsync(
              () -> closeAll(bystander), task -> new Thread(task, "bystander").start());
      CompletableFuture<Long> flood = flood(bystander.getLocalPort(), hello);
      slowest = slowest();
      over = true;
      flood.join();
    }
    closing.join();
    return slowest;
  }

  private static void closeAll(ServerSocket server) {
    while (!server.isClosed()) {
      try {
        server.accept().close();
      } catch (IOException closed) {
        // By the test, or by the other side.
      }
    }
  }

  @Test
  void newAndKnownPeersAreServedDuringHandshakeFlood() throws IOException {
    // The flood begins with the first handshakes of this JVM, which may take seconds.
    start(TestNode.patient().timeouts());
    CompletableFuture<Long> flood = flood(node.endpoint().port(), clientHello());
    eventually(() -> node.stats().refusedHandshakes() > 2 * ConnectionQuota.HANDSHAKE_BURST);

    friend.send(node.self(), new Numbered(1));
    eventually(() -> friend.count.get() == 1 || !friend.unreachable.isEmpty());
    newcomer();
    over = true;
    flood.join();

    assertThat(friend.unreachable).isEmpty();
  }

  @Test
  @Tag("long")
  void aNewPeerIsServedWithinFiveSecondsDuringHandshakeFlood() throws IOException {
    start(TcpConfig.Timeouts.DEFAULT);
    byte[] hello = clientHello();
    slowest();
    Duration elsewhere = floodElsewhere(hello);
    CompletableFuture<Long> flood = flood(node.endpoint().port(), hello);
    eventually(() -> node.stats().refusedHandshakes() > 2 * ConnectionQuota.HANDSHAKE_BURST);
    Duration here = slowest();

    long begun = System.nanoTime();
    newcomer();
    Duration entered = Duration.ofNanos(System.nanoTime() - begun);
    over = true;

    System.out.printf(
        "flood of %d handshakes a second: p99 of others %d us, %d us if it hits another program;"
            + " a newcomer took %d ms%n",
        flood.join(), here.toNanos() / 1000, elsewhere.toNanos() / 1000, entered.toMillis());
    assertThat(entered).isLessThan(Duration.ofSeconds(5));
    assertThat(friend.unreachable).isEmpty();
  }

  /** Shakes hands from an address that the node has not seen. */
  private void newcomer() throws IOException {
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(loopback(3), 0));
      socket.connect(new InetSocketAddress(loopback(1), node.endpoint().port()));
      ByteBuf hello = Unpooled.buffer();
      Handshake.write(
          hello,
          new Greeting.Hello(
              false,
              1,
              Handshake.VERSION,
              0,
              Id.ofKey("newcomer"),
              1,
              1,
              1,
              Optional.empty(),
              Optional.empty(),
              new Endpoint("127.0.0.3", 1)));
      hello.readBytes(socket.getOutputStream(), hello.readableBytes());
      socket.setSoTimeout((int) TestNode.TIMEOUT.toMillis());
      assertThat(socket.getInputStream().readNBytes(5)).startsWith('K', 'R', 'N', 'G').endsWith(2);
    }
  }
}
