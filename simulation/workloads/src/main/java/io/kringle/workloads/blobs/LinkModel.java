package io.kringle.workloads.blobs;

import io.kringle.common.Timer;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Models a network with limited bandwidth in virtual time. Each node has one port on a switch, and
 * every byte occupies both the sender's uplink and the receiver's downlink.
 *
 * <p>A port serves its connections in turn, a quarter of a piece at a time, and skips a receiver
 * that has two such chunks queued. That approximates the fair sharing and flow control of TCP with
 * few events. A message waits behind the pieces of its connection and behind the queued chunks of
 * both ports.
 */
final class LinkModel {
  /** The one-way latency between any two ports. */
  static final long LATENCY_NANOS = 100_000;

  private static final int CHUNKS_PER_PIECE = 4;
  private static final int BUFFERED_CHUNKS = 2;

  /** The bytes of IP, TCP, TLS and frame headers for each message. */
  private static final int HEADER_BYTES = 100;

  private final Simulation simulation;
  private long messages;
  private long traceHash;

  LinkModel(Simulation simulation) {
    this.simulation = simulation;
  }

  long now() {
    return simulation.now();
  }

  long messages() {
    return messages;
  }

  long traceHash() {
    return traceHash;
  }

  Timer after(long delayNanos, Runnable task) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    simulation.at(
        Duration.ofNanos(delayNanos),
        () -> {
          if (!isCancelled.get()) {
            task.run();
          }
        });
    return () -> isCancelled.set(true);
  }

  /** Sends a message outside any connection. */
  void send(Port from, Port to, int bytes, Runnable arrived) {
    messages++;
    long delayNanos = occupy(from, to, bytes + HEADER_BYTES);
    traceHash = (traceHash ^ (now() + delayNanos)) * 0x100000001b3L;
    after(delayNanos, arrived);
  }

  /** Reserves both ports, and returns the time until the last byte arrives. */
  private long occupy(Port from, Port to, int bytes) {
    from.uplinkFreeNanos = Math.max(now(), from.uplinkFreeNanos) + from.nanosFor(bytes);
    to.downlinkFreeNanos = Math.max(now(), to.downlinkFreeNanos) + to.nanosFor(bytes);
    return Math.max(from.uplinkFreeNanos, to.downlinkFreeNanos) + LATENCY_NANOS - now();
  }

  /** A node's full-duplex attachment to the network. */
  final class Port {
    private final double nanosPerByte;

    /** The streams that have something to send, in the order of their turns. */
    private final Deque<Stream> sending = new ArrayDeque<>();

    private Timer next = Timer.NONE;
    private long uplinkFreeNanos;
    private long downlinkFreeNanos;
    private boolean waiting = true;

    Port(double bytesPerSecond) {
      nanosPerByte = 1e9 / bytesPerSecond;
    }

    private long nanosFor(int bytes) {
      return (long) Math.ceil(bytes * nanosPerByte);
    }

    private void add(Stream stream) {
      sending.add(stream);
      if (waiting) {
        waiting = false;
        next.cancel();
        next = after(0, this::transmit);
      }
    }

    private void transmit() {
      long waitNanos = Long.MAX_VALUE;
      for (int i = sending.size(); i > 0; i--) {
        Stream stream = sending.remove();
        Frame frame = stream.frames.peek();
        if (frame == null) {
          continue;
        }
        long fullForNanos =
            stream.to.downlinkFreeNanos
                - BUFFERED_CHUNKS * stream.to.nanosFor(frame.chunkBytes)
                - now();
        if (fullForNanos > 0) {
          waitNanos = Math.min(waitNanos, fullForNanos);
          sending.add(stream);
          continue;
        }
        Runnable written = stream.sendChunk(frame);
        if (!stream.frames.isEmpty()) {
          sending.add(stream);
        }
        waiting = false;
        next =
            after(
                uplinkFreeNanos - now(),
                () -> {
                  written.run();
                  transmit();
                });
        return;
      }
      waiting = true;
      next = sending.isEmpty() ? Timer.NONE : after(waitNanos, this::transmit);
    }
  }

  /** A piece, or a message if it has no {@code written} callback. */
  private static final class Frame {
    final int chunkBytes;
    final @Nullable Runnable written;
    final Runnable arrived;
    int bytesLeft;

    Frame(int bytes, @Nullable Runnable written, Runnable arrived) {
      this.chunkBytes = bytes / CHUNKS_PER_PIECE + 1;
      this.written = written;
      this.arrived = arrived;
      this.bytesLeft = bytes;
    }
  }

  /** One direction of a connection, which delivers in order. */
  final class Stream {
    private final Port from;
    private final Port to;

    /** Empty, or starts with a piece. */
    private final Deque<Frame> frames = new ArrayDeque<>(2);

    private long pieceBytes;

    Stream(Port from, Port to) {
      this.from = from;
      this.to = to;
    }

    long pieceBytes() {
      return pieceBytes;
    }

    void sendMessage(int bytes, Runnable arrived) {
      if (frames.isEmpty()) {
        send(from, to, bytes, arrived);
      } else {
        frames.add(new Frame(bytes, null, arrived));
      }
    }

    void sendPiece(int bytes, Runnable written, Runnable arrived) {
      frames.add(new Frame(bytes + HEADER_BYTES, written, arrived));
      if (frames.size() == 1) {
        from.add(this);
      }
    }

    /** Drops everything that has not been written. */
    void clear() {
      frames.clear();
    }

    /** Returns what to run when the chunk has left the sender. */
    private Runnable sendChunk(Frame piece) {
      int bytes = Math.min(piece.chunkBytes, piece.bytesLeft);
      long delayNanos = occupy(from, to, bytes);
      pieceBytes += bytes;
      piece.bytesLeft -= bytes;
      if (piece.bytesLeft > 0 || piece.written == null) {
        return () -> {};
      }
      after(delayNanos, frames.remove().arrived);
      while (!frames.isEmpty() && frames.element().written == null) {
        Frame message = frames.remove();
        send(from, to, message.bytesLeft, message.arrived);
      }
      return piece.written;
    }
  }
}
