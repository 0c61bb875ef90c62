package io.kringle.blobs.http;

import io.kringle.KringleException;
import io.kringle.common.FairShare;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongSupplier;

/**
 * Keeps the blob uploads of one access token from filling the disk of the node that receives them,
 * before any node that is to store them can refuse. Thread-safe.
 */
final class UploadShares {
  private static final int BYTES_PER_CHECK = 1 << 20;

  private final FairShare received = FairShare.ofStored(Long.MAX_VALUE, Long.MAX_VALUE);

  /** The bytes of one upload, which count until it is closed. */
  final class Upload implements AutoCloseable {
    private final String token;
    private final LongSupplier room;
    private long bytes;
    private long checkedBytes;
    private boolean isClosed;

    /** {@code room} returns the bytes that further blobs can take, and may block. */
    Upload(String token, LongSupplier room) {
      this.token = token;
      this.room = room;
    }

    /** Returns the body as a stream that fails with {@code NO_SPACE} beyond the token's share. */
    InputStream limit(InputStream body) {
      return token.equals(FairShare.ANONYMOUS) ? body : new Limited(body);
    }

    /** Returns whether the share is due to be checked. */
    private synchronized boolean count(int more) {
      if (isClosed || more <= 0) {
        return false;
      }
      bytes += more;
      received.add(token, 0, more);
      boolean isDue = bytes - checkedBytes >= BYTES_PER_CHECK;
      checkedBytes = isDue ? bytes : checkedBytes;
      return isDue;
    }

    private void check() {
      long held = received.bytes(token);
      FairShare share = FairShare.ofStored(Long.MAX_VALUE, Math.max(1, held + room.getAsLong()));
      share.add(token, 0, held);
      if (!share.admits(token)) {
        throw new KringleException(
            KringleException.Kind.NO_SPACE,
            "the uploads of the token %s have had their share of this node's disk: delete blobs, or add space"
                .formatted(token));
      }
    }

    @Override
    public synchronized void close() {
      received.add(token, 0, isClosed ? 0 : -bytes);
      isClosed = true;
    }

    private final class Limited extends FilterInputStream {
      Limited(InputStream body) {
        super(body);
      }

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int count = in.read(target, offset, length);
        if (count(count)) {
          check();
        }
        return count;
      }
    }
  }
}
