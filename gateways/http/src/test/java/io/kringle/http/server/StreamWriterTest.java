package io.kringle.http.server;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpContent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Heartbeats keep a silent connection, and stay out of what is being sent. */
class StreamWriterTest {
  private static final String HEARTBEAT = ": still here\n\n";

  /** A stream of an event in these pieces, which then is silent. */
  private record Pieces(Iterator<String> chunks) implements ResponseStream {
    @Override
    public Optional<Heartbeat> heartbeat() {
      return Optional.of(new Heartbeat(Duration.ZERO, HEARTBEAT.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void begin(Runnable ready) {}

    @Override
    public Optional<Part> next() {
      return chunks.hasNext()
          ? Optional.of(new Part(chunks.next().getBytes(StandardCharsets.UTF_8), () -> {}))
          : Optional.empty();
    }

    @Override
    public List<byte[]> retained() {
      return chunks.hasNext() ? List.of(new byte[100_000]) : List.of();
    }

    @Override
    public boolean isOver() {
      return false;
    }

    @Override
    public void close() {}
  }

  private static List<String> sent(EmbeddedChannel channel) {
    List<String> sent = new ArrayList<>();
    for (HttpContent part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      ByteBuf text = part.content();
      sent.add(text.toString(StandardCharsets.UTF_8));
      part.release();
    }
    return sent;
  }

  /** Each piece fills the connection's buffer, and the flush after it makes room again. */
  @Test
  void noHeartbeatComesBetweenTwoChunksOfAnEvent() {
    List<String> event =
        IntStream.range(0, 5).mapToObj(i -> ("" + i).repeat(100_000)).collect(Collectors.toList());
    EmbeddedChannel channel = new EmbeddedChannel();
    StreamWriter writer =
        new StreamWriter(
            channel, new Pieces(event.iterator()), new ResponseMemory(0).open(), () -> {});
    writer.begin();
    List<String> sent = new ArrayList<>(sent(channel));
    while (!sent.contains(HEARTBEAT)) {
      channel.runScheduledPendingTasks();
      sent.addAll(sent(channel));
    }
    writer.close();
    assertThat(sent.indexOf(HEARTBEAT)).as("pieces before a heartbeat").isEqualTo(event.size());
  }

  @Test
  void aBusyStreamLetsTheOtherConnectionsOfItsThreadHaveTheirTurn() {
    EventLoop loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    Channel channel = new NioSocketChannel();
    AtomicReference<StreamWriter> writer = new AtomicReference<>();
    AtomicInteger writes = new AtomicInteger();
    CompletableFuture<Integer> writesInOneTurn = new CompletableFuture<>();
    Iterator<String> alwaysWoken =
        new Iterator<>() {
          @Override
          public boolean hasNext() {
            if (writes.incrementAndGet() == 1) {
              var _ = loop.schedule(() -> writesInOneTurn.complete(writes.get()), 0, NANOSECONDS);
            }
            if (!writesInOneTurn.isDone()) {
              writer.get().wake();
            }
            return false;
          }

          @Override
          public String next() {
            throw new NoSuchElementException();
          }
        };
    try {
      loop.register(channel).syncUninterruptibly();
      ResponseMemory.Account memory = new ResponseMemory(0).open();
      writer.set(new StreamWriter(channel, new Pieces(alwaysWoken), memory, () -> {}));
      writer.get().wake();

      assertThat(Await.join(writesInOneTurn)).isLessThan(10);
    } finally {
      var _ = loop.shutdownGracefully(0, 0, NANOSECONDS);
    }
  }

  @Test
  void aStreamWhoseBacklogDoesNotFitIsDisconnected() {
    ResponseMemory memory = new ResponseMemory(150_000);
    memory.open().hold(List.of(new byte[100_000]));
    EmbeddedChannel channel = new EmbeddedChannel();

    new StreamWriter(channel, new Pieces(List.of("x").iterator()), memory.open(), () -> {})
        .account();

    assertThat(channel.isOpen()).isFalse();
  }
}
