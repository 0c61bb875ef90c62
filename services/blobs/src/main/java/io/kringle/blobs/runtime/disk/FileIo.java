package io.kringle.blobs.runtime.disk;

import io.kringle.KringleBlobs;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Sha256;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.common.io.SyncedFiles;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Set;
import org.slf4j.Logger;

/** File operations that the classes of the blob store share. All of them block. */
final class FileIo {
  /** The unit in which pieces are read. */
  static final int CHUNK_BYTES = 64 << 10;

  /** Long writes are synced this often, because one large sync delays the syncs of the Raft log. */
  static final int SYNC_BYTES = 8 << 20;

  private static final int MAX_SIDE_FILE_BYTES = 1 << 20;

  private static final Logger LOG = Logs.get(FileIo.class);

  private FileIo() {}

  /** Receives consecutive parts of a file. */
  interface ChunkSink {
    void accept(long position, ByteBuffer chunk);
  }

  /** Reads a range of a file in chunks, and returns its SHA-256. */
  static byte[] hash(FileChannel file, long offset, int length, ChunkSink sink) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, length));
    for (int done = 0; done < length; done += CHUNK_BYTES) {
      read(file, offset + done, chunk.clear().limit(Math.min(CHUNK_BYTES, length - done)));
      digest.update(chunk.array(), 0, chunk.limit());
      sink.accept(offset + done, chunk);
    }
    return digest.digest();
  }

  /** Returns whether a data file has an intact piece. */
  static boolean matches(Path data, Manifest manifest, int piece, ChunkSink sink) {
    try (FileChannel file = FileChannel.open(data)) {
      return manifest.matches(
          piece, hash(file, manifest.offset(piece), manifest.pieceLength(piece), sink));
    } catch (NoSuchFileException gone) {
      return false;
    } catch (FileSystemException | ClosedByInterruptException e) {
      // For example, too many open files: that says nothing about the piece.
      throw failure("cannot read", data, e);
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Reads a whole file in order, and returns the manifest of its content. */
  static Manifest manifestOf(Path file, ChunkSink sink) {
    try (FileChannel channel = FileChannel.open(file)) {
      long length = channel.size();
      if (length > KringleBlobs.MAX_LENGTH) {
        throw new IOException("the file is larger than any blob");
      }
      int size = Manifest.pieceSizeFor(length);
      ByteBuffer hashes = ByteBuffer.allocate(Manifest.piecesFor(length) * Manifest.HASH_BYTES);
      for (long offset = 0; offset < length; offset += size) {
        hashes.put(hash(channel, offset, (int) Math.min(size, length - offset), sink));
      }
      return Manifest.of(length, hashes.array());
    } catch (IOException e) {
      throw failure("cannot read", file, e);
    }
  }

  /** Returns the content of a side file; no bytes if it is missing or its blocks are unreadable. */
  static byte[] readSmall(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(MAX_SIDE_FILE_BYTES);
    } catch (ClosedByInterruptException e) {
      throw interrupted();
    } catch (IOException unreadable) {
      return new byte[0];
    }
  }

  /** Replaces a side file unless it has this content. */
  static void repair(Path file, byte[] content) {
    if (!Arrays.equals(readSmall(file), content)) {
      delete(file);
      write(file, 0, ByteBuffer.wrap(content));
    }
  }

  /** Fills an empty buffer up to its limit, and flips it. */
  static void read(FileChannel file, long position, ByteBuffer into) throws IOException {
    while (into.hasRemaining()) {
      if (file.read(into, position + into.position()) < 0) {
        throw new EOFException("the file is truncated");
      }
    }
    into.flip();
  }

  /** Returns the attributes for a new file with the given POSIX permissions, if there are any. */
  static FileAttribute<?>[] permissions(Path file, String mode) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  /** Writes all remaining bytes. A missing file is created, for its owner only. */
  static void write(Path file, long position, ByteBuffer bytes) {
    try (FileChannel channel =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            permissions(file, "rw-------"))) {
      long base = position - bytes.position();
      while (bytes.hasRemaining()) {
        channel.write(bytes, base + bytes.position());
      }
    } catch (IOException e) {
      throw failure("cannot write", file, e);
    }
  }

  /** Syncs a file or a directory. */
  static void sync(Path file) {
    try (FileChannel channel = FileChannel.open(file)) {
      channel.force(false);
    } catch (IOException e) {
      throw failure("cannot sync", file, e);
    }
  }

  /** Renames a file atomically and durably, replacing the target. */
  static void rename(Path from, Path to) {
    try {
      SyncedFiles.rename(from, to);
    } catch (IOException e) {
      throw failure("cannot write", to, e);
    }
  }

  /** Deletes a file if it exists. A failure is only logged, so that it hides no earlier failure. */
  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", file, FileFailures.explain(e));
    }
  }

  static KringleException failure(String action, Path file, IOException cause) {
    if (cause instanceof ClosedByInterruptException) {
      return interrupted();
    }
    String reason = FileFailures.explain(cause);
    boolean full = FileFailures.reportsFullDisk(reason);
    return new KringleException(
        full ? Kind.NO_SPACE : Kind.UNAVAILABLE, action + " " + file + ": " + reason, cause);
  }

  static KringleException interrupted() {
    return new KringleException(Kind.CLOSED, "the transfer was interrupted");
  }

  static KringleException closed() {
    return new KringleException(Kind.CLOSED, "the node is closed");
  }
}
