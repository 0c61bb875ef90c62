package io.kringle.blobs.runtime.disk;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/** Copies a blob to a file of the application, through a temporary name in the same directory. */
final class TargetCopy {
  private TargetCopy() {}

  static void run(
      BlobFile.Hold hold,
      BlobFile.Context context,
      Path target,
      Duration stallTimeout,
      LongConsumer progress) {
    Path parent = target.getParent();
    if (parent == null || (Files.exists(target) && !Files.isRegularFile(target))) {
      throw new KringleException(Kind.INVALID, "cannot write " + target + ": not a regular file");
    }
    if (Files.notExists(parent)) {
      throw new KringleException(
          Kind.INVALID, "cannot write " + target + ": its directory does not exist");
    }
    // The pointer lets the next start of the node remove the temporary file after a crash.
    Path pointer = context.directory().newFile(BlobDirectory.POINTER);
    Path temporary =
        parent.resolve(".kringle-" + BlobDirectory.stem(pointer) + BlobDirectory.TEMPORARY);
    boolean created = false;
    try {
      FileIo.write(pointer, 0, StandardCharsets.UTF_8.encode(temporary.toString()));
      Files.createFile(temporary);
      created = true;
      DiskSpace space =
          Files.getFileStore(parent).equals(Files.getFileStore(pointer))
              ? context.space()
              : DiskSpace.ofTarget(target, parent.toFile()::getUsableSpace);
      long[] checksums = copy(hold, space, temporary, stallTimeout, progress);
      requireUnchanged(temporary, hold.file().manifest(), checksums);
      FileIo.sync(temporary);
      FileIo.rename(temporary, target);
    } catch (IOException e) {
      KringleException failure = FileIo.failure("cannot write", target, e);
      throw failure.kind() == Kind.UNAVAILABLE
          ? new KringleException(Kind.INVALID, String.valueOf(failure.getMessage()), e)
          : failure;
    } finally {
      if (created) {
        FileIo.delete(temporary);
      }
      FileIo.delete(pointer);
    }
  }

  /** Returns the CRC-32C of each piece. */
  private static long[] copy(
      BlobFile.Hold hold, DiskSpace space, Path to, Duration stallTimeout, LongConsumer progress) {
    BlobFile file = hold.file();
    Manifest manifest = file.manifest();
    BitSet wanted = new BitSet();
    wanted.set(0, manifest.pieces());
    BitSet damaged = new BitSet();
    long[] checksums = new long[manifest.pieces()];
    long copied = 0;
    try (DiskSpace.Reservation reservation = space.new Reservation()) {
      reservation.growTo(manifest.length());
      while (!wanted.isEmpty()) {
        int piece = hold.awaitAny(wanted, stallTimeout);
        int length = manifest.pieceLength(piece);
        space.check(length);
        CRC32C checksum = new CRC32C();
        FileIo.ChunkSink sink =
            (at, chunk) -> {
              checksum.update(chunk.duplicate());
              FileIo.write(to, at, chunk);
            };
        if (file.verify(piece, sink)) {
          checksums[piece] = checksum.getValue();
          wanted.clear(piece);
          reservation.written(length);
          copied += length;
          if (copied % FileIo.SYNC_BYTES < length) {
            FileIo.sync(to);
          }
          progress.accept(copied);
        } else if (damaged.get(piece)) {
          throw keepsRotting(file, piece);
        } else {
          damaged.set(piece);
        }
      }
    }
    return checksums;
  }

  /** Reads the file back, because other programs may clean up or write in its directory. */
  private static void requireUnchanged(Path copy, Manifest manifest, long[] checksums)
      throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(FileIo.CHUNK_BYTES);
    try (FileChannel file = FileChannel.open(copy, LinkOption.NOFOLLOW_LINKS)) {
      boolean isSame = file.size() == manifest.length();
      for (int piece = 0; isSame && piece < checksums.length; piece++) {
        CRC32C checksum = new CRC32C();
        long end = manifest.offset(piece) + manifest.pieceLength(piece);
        for (long at = manifest.offset(piece); at < end; at += chunk.capacity()) {
          FileIo.read(file, at, chunk.clear().limit((int) Math.min(chunk.capacity(), end - at)));
          checksum.update(chunk);
        }
        isSame = checksum.getValue() == checksums[piece];
      }
      if (!isSame) {
        throw new IOException("the temporary file " + copy + " was removed or changed meanwhile");
      }
    }
  }

  static KringleException keepsRotting(BlobFile file, int piece) {
    return new KringleException(
        Kind.CORRUPT,
        "piece %d of %s is damaged again after a repair: check the disk"
            .formatted(piece, file.data()));
  }
}
