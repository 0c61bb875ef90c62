package io.kringle.beside.compare;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * Records the messages that one subscriber received, in a memory-mapped file that the publisher's
 * process reads. A message starts with its publisher's {@link System#nanoTime}, which on Linux and
 * macOS is the same clock in all processes.
 */
final class SubscriberLog implements Consumer<byte[]> {
  /** The number of most recent latencies that are kept. */
  private static final int SAMPLES = 1 << 16;

  private static final VarHandle LONGS =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

  /** The number of messages, followed by a ring buffer of their latencies in nanoseconds. */
  private final ByteBuffer file;

  SubscriberLog(Path path) throws IOException {
    try (RandomAccessFile opened = new RandomAccessFile(path.toFile(), "rw")) {
      file = opened.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, offset(SAMPLES - 1) + 8);
    }
  }

  @Override
  public void accept(byte[] message) {
    long count = count();
    file.putLong(offset(count), System.nanoTime() - ByteBuffer.wrap(message).getLong());
    LONGS.setRelease(file, 0, count + 1);
  }

  long count() {
    return (long) LONGS.getAcquire(file, 0);
  }

  /** Adds the latencies of the messages from the given number on to a histogram. */
  void addLatencies(long from, Histogram latencies) {
    long count = count();
    for (long message = Math.max(from, count - SAMPLES); message < count; message++) {
      latencies.recordValue(file.getLong(offset(message)));
    }
  }

  private static int offset(long message) {
    return (int) (1 + message % SAMPLES) * Long.BYTES;
  }
}
