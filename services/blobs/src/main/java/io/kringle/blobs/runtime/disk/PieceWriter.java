package io.kringle.blobs.runtime.disk;

import io.kringle.KringleException;
import io.kringle.common.Sha256;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * Receives one piece of a blob in chunks, and stores it if its hash matches. Calls must not
 * overlap, but may come from different threads.
 *
 * <p>The first writer of a piece writes in place. Other writers of the same piece write to a
 * temporary file, and the first one to finish with the right hash wins. A corrupt or slow sender
 * therefore cannot spoil the piece of another sender, and no piece is buffered in memory.
 */
public final class PieceWriter implements AutoCloseable {
  private final BlobFile file;
  private final BlobFile.Context context;
  private final int piece;
  private final MessageDigest digest = Sha256.newDigest();
  private long received;
  private boolean closed;
  private @Nullable Path spill;

  /** The outcome of receiving a piece. */
  public enum Outcome {
    /** The piece is verified and now present. */
    STORED,
    /** The bytes were correct, but another writer has stored the piece. */
    DUPLICATE,
    /** The length or the hash is wrong. */
    CORRUPT
  }

  PieceWriter(BlobFile file, BlobFile.Context context, int piece) {
    this.file = file;
    this.context = context;
    this.piece = piece;
  }

  /** Consumes the next bytes of the piece. Blocks. A failure also fails the blob's readers. */
  public void write(ByteBuffer chunk) {
    long at = received;
    int length = file.manifest().pieceLength(piece);
    ByteBuffer bytes = chunk.duplicate();
    received += chunk.remaining();
    digest.update(chunk);
    if (closed || received == at || received > length) {
      return;
    }
    try {
      if (at == 0 && !file.has(piece)) {
        context.space().check(length);
        if (!file.claim(piece, this)) {
          spill = context.directory().newFile(BlobDirectory.TEMPORARY);
        }
      }
      if (spill != null) {
        FileIo.write(spill, at, bytes);
      } else {
        file.writeChunk(piece, this, file.manifest().offset(piece) + at, bytes);
      }
    } catch (KringleException e) {
      throw failed(e);
    }
  }

  /** Verifies the piece, and closes the writer. Blocks. */
  public Outcome finish() {
    try {
      if (!file.manifest().matches(piece, digest.digest())
          || received != file.manifest().pieceLength(piece)) {
        return Outcome.CORRUPT;
      }
      return file.commit(piece, this, spill) ? Outcome.STORED : Outcome.DUPLICATE;
    } catch (KringleException e) {
      throw failed(e);
    } finally {
      close();
    }
  }

  private KringleException failed(KringleException failure) {
    close();
    file.failReaders(failure);
    return failure;
  }

  /** Abandons the piece unless it is finished. May delete a temporary file. */
  @Override
  public void close() {
    closed = true;
    file.unclaim(piece, this);
    if (spill != null) {
      FileIo.delete(spill);
      spill = null;
    }
  }
}
