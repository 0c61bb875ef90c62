package io.kringle.blobs.runtime.net;

import static io.kringle.blobs.runtime.net.EngineNode.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.LocalCopy;
import io.kringle.blobs.protocol.swarm.SwarmMessage;
import io.kringle.blobs.runtime.disk.Purpose;
import io.kringle.blobs.runtime.net.BlobEngine.Upload;
import io.kringle.common.Bytes;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.tcp.SideProtocol;
import io.kringle.transport.tcp.TcpTransport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Engines exchange blobs over loopback, and withstand peers that break the rules. */
@Tag("long")
class SwarmEngineTest {
  private static final int PIECE = 16 << 10;
  private static final BlobsConfig UNLIMITED = config(0, 0, EngineNode.TIMEOUT);

  private final EventLoopGroup loop = TcpTransport.eventLoops(1);
  private final List<Peer> tracker = new CopyOnWriteArrayList<>();
  private final List<EngineNode> nodes = new ArrayList<>();
  private Optional<RingKey> key = Optional.empty();
  private byte[] content;
  @TempDir Path temp;

  private static BlobsConfig config(long uploadRate, long downloadRate, Duration stall) {
    Duration day = Duration.ofDays(1);
    return new BlobsConfig(1, 1L << 30, uploadRate, downloadRate, stall, day);
  }

  @AfterEach
  void stop() {
    nodes.forEach(EngineNode::close);
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private EngineNode node(BlobsConfig config) {
    Path directory = temp.resolve("node" + nodes.size());
    EngineNode node = new EngineNode(loop.next(), directory, config, tracker, key);
    nodes.add(node);
    return node;
  }

  private EngineNode announced(BlobsConfig config) {
    EngineNode node = node(config);
    tracker.add(node.self());
    return node;
  }

  private Manifest put(EngineNode node, int length) {
    content = new byte[length];
    new Random(length).nextBytes(content);
    Upload upload = await(node.engine.ingest(new ByteArrayInputStream(content)));
    upload.close();
    return upload.manifest();
  }

  private void assertGets(EngineNode node, Manifest blob) {
    Path target = temp.resolve("target");
    await(node.engine.copyTo(blob, target, bytes -> {}));
    assertThat(target).hasBinaryContent(content);
  }

  private static void assertFails(CompletionStage<?> stage, Kind kind) {
    assertThatThrownBy(() -> await(stage))
        .cause()
        .isInstanceOfSatisfying(KringleException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  private static void eventually(Callable<Boolean> condition) {
    Awaitility.with()
        .dontCatchUncaughtExceptions()
        .timeout(EngineNode.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(3))
        .until(condition);
  }

  @Test
  void aBlobThatExceedsTheCacheCanBeReadAndPinnedButNotCached() {
    Manifest blob = put(announced(UNLIMITED), 3 * PIECE);
    Duration day = Duration.ofDays(1);
    EngineNode small = node(new BlobsConfig(1, PIECE, 0, 0, EngineNode.TIMEOUT, day));

    assertFails(small.engine.fetch(blob, Purpose.CACHE), Kind.NO_SPACE);

    assertGets(small, blob);
    await(small.engine.fetch(blob, Purpose.PINNED));
    await(small.engine.fetch(blob, Purpose.CACHE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBlobReachesSeveralNodes(boolean tls) {
    key = tls ? Optional.of(RingKey.create("test", Instant.now())) : Optional.empty();
    Manifest blob = put(announced(UNLIMITED), 60 * PIECE + 7);
    List<EngineNode> receivers = Stream.generate(() -> announced(UNLIMITED)).limit(3).toList();

    receivers.stream()
        .map(node -> node.engine.fetch(blob, Purpose.DURABLE))
        .toList()
        .forEach(EngineNode::await);

    for (EngineNode node : receivers) {
      assertThat(await(node.engine.find(blob.id())).orElseThrow().isDurable()).isTrue();
      assertThat(node.metric("received.bytes")).isGreaterThanOrEqualTo(content.length);
      assertThat(node.metric("pieces.corrupt")).isZero();
      assertGets(node, blob);
    }
    eventually(() -> nodes.get(0).metric("sent.bytes") >= content.length);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRateLimitSplitsPiecesAndDelaysThem(boolean limitsUpload) {
    BlobsConfig slowSender = config(500_000, 0, EngineNode.TIMEOUT);
    BlobsConfig slowReceiver = config(0, 500_000, EngineNode.TIMEOUT);
    Manifest blob = put(announced(limitsUpload ? slowSender : UNLIMITED), 155_000);
    long start = System.nanoTime();

    assertGets(node(limitsUpload ? UNLIMITED : slowReceiver), blob);

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(195));
  }

  @Test
  void aClientThatKnowsAManifestGetsPiecesOnlyWithPermission() {
    key = Optional.of(RingKey.create("test", Instant.now()));
    EngineNode holder = announced(UNLIMITED);
    Manifest blob = put(holder, 3 * PIECE);
    EngineNode liar = client("liar");

    var _ = liar.engine.fetch(blob, Purpose.CACHE);
    eventually(() -> holder.denied.contains("liar"));
    assertGets(client("reader"), blob);

    assertThat(liar.metric("received.bytes")).isZero();
  }

  private EngineNode client(String token) {
    EngineNode client =
        new EngineNode(
            loop.next(), temp.resolve(token), UNLIMITED, tracker, key, Optional.of(token));
    nodes.add(client);
    return client;
  }

  @Test
  void aRangeIsReadWhileItArrives() throws IOException {
    Manifest blob = put(announced(UNLIMITED), 40 * PIECE);

    try (InputStream range = await(node(UNLIMITED).engine.read(blob, 100_000, 400_000))) {
      assertThat(range.readAllBytes()).isEqualTo(Arrays.copyOfRange(content, 100_000, 500_000));
    }
  }

  @Test
  void aRangeReadFetchesAndCachesOnlyItsPieces() throws IOException {
    Manifest blob = put(announced(UNLIMITED), 200 * PIECE);
    Duration day = Duration.ofDays(1);
    EngineNode reader = node(new BlobsConfig(1, 20 * PIECE, 0, 0, EngineNode.TIMEOUT, day));

    for (int offset : List.of(150 * PIECE + 9, 5, 8 * PIECE - 1, 7)) {
      try (InputStream range = await(reader.engine.read(blob, offset, 4096))) {
        assertThat(range.readAllBytes())
            .isEqualTo(Arrays.copyOfRange(content, offset, offset + 4096));
      }
    }

    assertThat(await(reader.engine.find(blob.id())).orElseThrow().pieces().stream())
        .containsExactly(0, 7, 8, 150);
    assertGets(reader, blob);
  }

  @Test
  void anEmptyBlobNeedsNoPeer() {
    Manifest blob = put(node(UNLIMITED), 0);
    EngineNode other = node(UNLIMITED);

    await(other.engine.fetch(blob, Purpose.PINNED));

    assertGets(other, blob);
  }

  @Test
  void aCopyOfAnEarlierRunIsServedWhenAPeerAsks() {
    EngineNode before = node(UNLIMITED);
    Manifest blob = put(before, 3 * PIECE);
    before.close();
    EngineNode after = new EngineNode(loop.next(), before.directory, UNLIMITED, List.of(), key);
    nodes.add(after);
    tracker.add(after.self());

    int shard = CatalogShards.of(blob.id());
    assertThat(await(after.engine.changedShards(true)).stream()).containsExactly(shard);
    assertThat(await(after.engine.changedShards(false)).stream()).isEmpty();
    assertThat(await(after.engine.changedShards(true)).stream()).containsExactly(shard);
    assertGets(node(UNLIMITED), blob);
  }

  @Test
  void corruptStoredPieceIsNotServedButFetchedAgain() throws IOException {
    EngineNode rotten = announced(UNLIMITED);
    Manifest blob = put(rotten, 3 * PIECE);
    EngineNode healthy =
        new EngineNode(loop.next(), temp.resolve("healthy"), UNLIMITED, List.of(), key);
    nodes.add(healthy);
    put(healthy, 3 * PIECE);
    try (Stream<Path> files = Files.list(rotten.directory)) {
      Path data = files.filter(file -> file.toFile().length() == content.length).findAny().get();
      byte[] damaged = content.clone();
      damaged[PIECE] ^= 1;
      Files.write(data, damaged);
    }
    EngineNode reader = node(UNLIMITED);

    var _ = reader.engine.fetch(blob, Purpose.CACHE);
    eventually(() -> !await(rotten.engine.find(blob.id())).orElseThrow().isComplete());
    tracker.add(healthy.self());

    eventually(() -> await(rotten.engine.find(blob.id())).orElseThrow().isComplete());
    assertGets(reader, blob);
    assertThat(reader.metric("pieces.corrupt")).isZero();
  }

  @Test
  void aDownloadWithoutSourceEndsWithANamedError() {
    Manifest blob = put(node(UNLIMITED), PIECE);
    Path target = temp.resolve("target");
    EngineNode impatient = node(config(0, 0, Duration.ofMillis(50)));
    assertFails(impatient.engine.copyTo(blob, target, bytes -> {}), Kind.UNAVAILABLE);
    assertFails(impatient.engine.fetch(blob, Purpose.CACHE), Kind.UNAVAILABLE);

    EngineNode node = node(UNLIMITED);
    CompletionStage<Void> removed = node.engine.fetch(blob, Purpose.PINNED);
    await(node.engine.remove(blob.id()));
    assertFails(removed, Kind.NOT_FOUND);

    CompletionStage<Void> closed = node.engine.copyTo(blob, target, bytes -> {});
    eventually(() -> node.metric("downloads") == 1);
    node.engine.close();
    assertFails(closed, Kind.CLOSED);
    assertFails(node.engine.fetch(blob, Purpose.CACHE), Kind.CLOSED);
    assertThat(temp).isDirectoryNotContaining(Files::isRegularFile);
  }

  @Test
  void anOpenUploadIsNotRemoved() {
    EngineNode node = node(UNLIMITED);
    assertThat(copies(node)).isEmpty();
    assertThat(node.directory).doesNotExist();
    Upload upload = await(node.engine.ingest(new ByteArrayInputStream(new byte[1])));

    await(node.engine.remove(upload.manifest().id()));
    assertThat(copies(node)).hasSize(1);
    upload.close();
    await(node.engine.remove(upload.manifest().id()));
    assertThat(copies(node)).isEmpty();
  }

  @Test
  void aPutSurvivesTheRemovalOfAnEarlierCopyOfItsContent() {
    EngineNode node = node(UNLIMITED);
    Manifest blob = put(node, 1);
    for (int round = 0; round < 10; round++) {
      var ingest = node.engine.ingest(new ByteArrayInputStream(content)).toCompletableFuture();
      do {
        await(node.engine.remove(blob.id()));
      } while (!ingest.isDone());

      Upload upload = await(ingest);
      assertGets(node, blob);
      upload.close();
    }
  }

  @Test
  void aSourceThatThrowsAnUncheckedExceptionIsInvalid() {
    InputStream broken =
        new InputStream() {
          @Override
          public int read() {
            throw new IllegalStateException("broken");
          }

          @Override
          public int read(byte[] into, int offset, int length) {
            throw new IllegalStateException("broken");
          }
        };

    assertFails(node(UNLIMITED).engine.ingest(broken), Kind.INVALID);
  }

  /** A member of the ring that sends whatever the test says. */
  private final class Rogue extends SimpleChannelInboundHandler<ByteBuf> {

    @SuppressWarnings("JdkObsolete") // Justification: two threads use it.
    final StringBuffer received = new StringBuffer();

    final Channel channel;

    Rogue(EngineNode victim) {
      SideProtocol protocol = new SideProtocol("blobs", 1, 1, loop::next, from -> this);
      channel = await(node(UNLIMITED).sides.dial(protocol, victim.self(), this));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
      received.append(ByteBufUtil.hexDump(bytes));
    }

    void send(ByteBuf bytes) {
      var _ = channel.writeAndFlush(bytes);
    }

    /** Offers the only piece of a blob, and waits for the credit to send it. */
    Rogue offer(Manifest blob) {
      Bytes all = Bytes.of(new byte[] {1});
      send(SwarmFrames.message(Unpooled.buffer(), new SwarmMessage.Hello(1, blob.id(), all)));
      send(SwarmFrames.message(Unpooled.buffer(), new SwarmMessage.Offer(1, -1)));
      eventually(() -> received.toString().contains("0600000400004000"));
      return this;
    }

    void sendZeros(int length) {
      send(SwarmFrames.chunk(Unpooled.buffer(), 0, length).writeZero(length));
    }

    void awaitClose() {
      eventually(() -> !channel.isOpen());
    }
  }

  private EngineNode downloading(Manifest blob) {
    EngineNode node = node(UNLIMITED);
    var _ = node.engine.fetch(blob, Purpose.CACHE);
    eventually(() -> node.metric("downloads") == 1);
    return node;
  }

  @Test
  void aCorruptDuplicateDoesNotOverwriteAVerifiedPiece() {
    EngineNode source = node(UNLIMITED);
    Manifest blob = put(source, PIECE);
    EngineNode victim = downloading(blob);
    Rogue rogue = new Rogue(victim).offer(blob);
    rogue.sendZeros(PIECE / 2);
    eventually(() -> victim.metric("received.bytes") == PIECE / 2);

    tracker.add(source.self());
    await(victim.engine.fetch(blob, Purpose.CACHE));
    rogue.sendZeros(PIECE / 2);

    rogue.awaitClose();
    tracker.clear();
    source.close();
    assertGets(victim, blob);
  }

  @Test
  void aCorruptPieceIsCountedAndReported() {
    Manifest blob = put(node(UNLIMITED), PIECE);
    EngineNode victim = downloading(blob);
    Rogue rogue = new Rogue(victim).offer(blob);

    rogue.sendZeros(PIECE);

    rogue.awaitClose();
    assertThat(rogue.received).endsWith("050000020000");
    assertThat(victim.metric("pieces.corrupt")).isOne();
    assertThat(await(victim.engine.find(blob.id())).orElseThrow().isComplete()).isFalse();
  }

  @Test
  void invalidFramesCloseTheirConnectionOnly() {
    EngineNode source = node(UNLIMITED);
    Manifest blob = put(source, PIECE);
    EngineNode victim = downloading(blob);
    List<String> invalid =
        List.of(
            "63000000", // unknown type
            "02ffffff", // too large
            "0200000100", // half a piece index
            "0100000100", // truncated hello
            "0600000100", // truncated credit
            "070004020001", // a piece that was not requested
            "070040030000", // more than the piece, and than the credit
            "070000030000", // a chunk of one byte
            "070000000000"); // a negative length

    for (String frame : invalid) {
      for (Rogue rogue : List.of(new Rogue(victim), new Rogue(victim).offer(blob))) {
        rogue.send(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(frame)));
        rogue.awaitClose();
      }
      eventually(() -> victim.metric("connections") == 0);
    }

    assertThat(victim.metric("frames.invalid")).isEqualTo(2L * invalid.size());
    assertThat(victim.metric("received.bytes")).isZero();
    tracker.add(source.self());
    assertGets(victim, blob);
  }

  private List<LocalCopy> copies(EngineNode node) {
    return IntStream.range(0, CatalogShards.COUNT)
        .boxed()
        .flatMap(shard -> await(node.engine.list(shard)).stream())
        .toList();
  }
}
