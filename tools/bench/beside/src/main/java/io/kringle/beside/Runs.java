package io.kringle.beside;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Counts the tasks that one worker process of a benchmark has run. Each task begins with the time
 * at which it was enqueued, by {@link System#nanoTime}: on Linux that is the same clock for all
 * processes.
 */
final class Runs {
  private static final int SAMPLES = 1 << 20;

  /** Guarded by this, like the rest. */
  private final long[] waits = new long[SAMPLES];

  private int started;
  private int done;
  private long last;

  synchronized void started(byte[] body) {
    waits[started++ % SAMPLES] = System.nanoTime() - ByteBuffer.wrap(body).getLong();
  }

  /** The outcome of a task is recorded, if the queue records any. */
  synchronized void done() {
    done++;
    last = System.nanoTime();
  }

  synchronized int count() {
    return done;
  }

  /** Returns the tasks completed since the previous call. All started tasks must be done. */
  synchronized Taken take() {
    Taken taken = new Taken(last, Arrays.copyOf(waits, Math.min(started, SAMPLES)));
    started = 0;
    done = 0;
    return taken;
  }

  /**
   * Tasks that were done.
   *
   * @param last when the last one was
   * @param waits nanoseconds from before a task was enqueued until it began
   */
  record Taken(long last, long[] waits) {
    void write(DataOutputStream out) throws IOException {
      out.writeLong(last);
      out.writeInt(waits.length);
      for (long wait : waits) {
        out.writeLong(wait);
      }
    }

    static Taken read(DataInputStream in) throws IOException {
      long last = in.readLong();
      long[] waits = new long[in.readInt()];
      for (int i = 0; i < waits.length; i++) {
        waits[i] = in.readLong();
      }
      return new Taken(last, waits);
    }
  }
}
