package io.kringle.blobs.runtime.disk;

import static io.kringle.blobs.runtime.disk.StateFile.DURABLE;
import static io.kringle.blobs.runtime.disk.StateFile.PIECES;
import static io.kringle.blobs.runtime.disk.StateFile.PINNED;
import static io.kringle.blobs.runtime.disk.StateFile.PROVISIONAL;
import static io.kringle.blobs.runtime.disk.StateFile.SYNCED;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.Manifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One node's complete or partial copy of a blob.
 *
 * <p>A piece counts as present only after its hash has matched, and is hashed again each time it is
 * served or read. A piece is marked in the {@link StateFile} after it is written, but without a
 * sync: the marks survive the death of the process, and may be wrong after a power loss until
 * {@link #sync} has checked them.
 */
public final class BlobFile {
  private final Manifest manifest;
  private final Context context;
  private final PresentPieces present;
  private final Path data;
  private final StateFile state;
  private final Path manifestFile;
  private final DiskSpace.Reservation reservation;
  private final AtomicLong unsyncedBytes = new AtomicLong();

  /**
   * Whether a sync of the data has failed. Linux then takes the unwritten pages for clean, so the
   * next sync succeeds without them unless they are written again.
   */
  private volatile boolean needsRewrite;

  /** Orders all changes of the files. Taken before the monitor, which is never held during I/O. */
  private final Object writeLock = new Object();

  /** For each missing piece, the only writer that may write into the data file. */
  private final Map<Integer, Object> owners = new ConcurrentHashMap<>();

  // Guarded by the monitor.
  private final BitSet flags = new BitSet();
  private int holds;

  private volatile @Nullable KringleException removal;
  private volatile long lastUse;

  /** The latest time of the data file that was compared with the state file. */
  private long checkedModification;

  /**
   * The shared state of all files.
   *
   * @param useClock orders uses, and is ahead of file times
   * @param changed learns of a file whose marks have changed, or whose last hold has ended
   */
  record Context(
      BlobDirectory directory,
      DiskSpace space,
      AtomicLong useClock,
      BiConsumer<BlobFile, BitSet> piecesLost,
      Consumer<BlobFile> changed) {}

  BlobFile(Manifest manifest, Context context) {
    this.manifest = manifest.withoutContent();
    this.context = context;
    this.present = new PresentPieces(this.manifest);
    Path directory = context.directory().path();
    this.data = directory.resolve(manifest.id() + BlobDirectory.DATA);
    this.state =
        new StateFile(directory.resolve(manifest.id() + BlobDirectory.STATE), this.manifest);
    this.manifestFile = directory.resolve(manifest.id() + BlobDirectory.MANIFEST);
    this.reservation = context.space().new Reservation();
  }

  /** Creates the files of a blob without pieces. */
  void create(boolean isProvisional) {
    setFlag(PROVISIONAL, isProvisional);
    FileIo.write(data, 0, ByteBuffer.allocate(0));
    state.save(marks());
    FileIo.repair(manifestFile, manifest.encode());
  }

  /** Reads the marks of an existing copy, and rebuilds its side files if they are damaged. */
  void load() {
    BitSet marks = state.load(data);
    FileIo.repair(manifestFile, manifest.encode());
    synchronized (this) {
      flags.or(marks.get(0, PIECES));
    }
    BitSet pieces = marks.get(PIECES, PIECES + manifest.pieces());
    pieces.stream().forEach(piece -> present.set(piece, piece + 1, true));
    lastUse = data.toFile().lastModified();
  }

  private synchronized BitSet marks() {
    BitSet marks = (BitSet) flags.clone();
    pieces().stream().forEach(piece -> marks.set(PIECES + piece));
    return marks;
  }

  /** Changes a byte of the state file, and then the state in memory. Needs the write lock. */
  private void set(int index, boolean value) {
    checkExists();
    state.set(index, value);
    if (index < PIECES) {
      setFlag(index, value);
    } else {
      present.set(index - PIECES, index - PIECES + 1, value);
    }
  }

  private synchronized void setFlag(int index, boolean value) {
    flags.set(index, value);
  }

  public Manifest manifest() {
    return manifest;
  }

  /** Returns a copy of the set of present pieces. */
  public BitSet pieces() {
    return present.snapshot();
  }

  public boolean has(int piece) {
    return present.has(piece);
  }

  public boolean isComplete() {
    return present.isComplete();
  }

  /** Returns the total length of the present pieces. */
  long presentBytes() {
    return present.bytes();
  }

  /** Returns whether the copy is complete and would survive a power loss. */
  public synchronized boolean isSynced() {
    return flags.get(SYNCED);
  }

  public synchronized boolean isKept(Purpose reason) {
    return reason != Purpose.CACHE && flags.get(indexOf(reason));
  }

  private static int indexOf(Purpose reason) {
    return reason == Purpose.DURABLE ? DURABLE : PINNED;
  }

  synchronized boolean isCache() {
    return !isKept(Purpose.DURABLE) && !isKept(Purpose.PINNED);
  }

  /** Adds or removes a reason to keep the copy, also across restarts. Blocks. */
  public void keep(Purpose reason, boolean keep) {
    synchronized (writeLock) {
      if (reason == Purpose.CACHE || isKept(reason) == keep) {
        checkExists();
        return;
      }
      set(indexOf(reason), keep);
      context.directory().sync(state.path());
    }
    context.changed().accept(this);
  }

  /** Returns whether the copy was created for a put, and has not been established since. */
  public synchronized boolean isProvisional() {
    return flags.get(PROVISIONAL);
  }

  /** Removes the provisional mark, also across a power failure. Blocks. */
  public void establish() {
    synchronized (writeLock) {
      if (isProvisional()) {
        checkExists();
        state.set(PROVISIONAL, false);
        context.directory().sync(state.path());
        setFlag(PROVISIONAL, false);
      }
    }
  }

  /** Syncs a complete copy, and returns {@link #isSynced}: false if a piece is missing. Blocks. */
  public boolean sync() {
    long before = present.changes();
    boolean isSynced = isSynced();
    if (isSynced || !isComplete()) {
      return isSynced;
    }
    // A power loss or another program may have changed the data since a piece was marked.
    boolean rewrites = needsRewrite;
    for (int piece = 0; piece < manifest.pieces(); piece++) {
      verify(piece, rewrites ? this::rewrite : (at, chunk) -> {});
    }
    synchronized (writeLock) {
      checkExists();
      FileIo.repair(manifestFile, manifest.encode());
    }
    if (!isComplete()) {
      return false;
    }
    syncData();
    List.of(manifestFile, context.directory().path()).forEach(context.directory()::sync);
    synchronized (writeLock) {
      if (present.changes() == before && rewrites == needsRewrite) {
        needsRewrite = false;
        set(SYNCED, true);
        context.directory().sync(state.path());
        return true;
      }
    }
    return sync();
  }

  private void rewrite(long position, ByteBuffer chunk) {
    synchronized (writeLock) {
      checkExists();
      FileIo.write(data, position, chunk);
    }
  }

  private void syncData() {
    try {
      context.directory().sync(data);
    } catch (KringleException failed) {
      needsRewrite = true;
      throw failed;
    }
  }

  /** Starts to receive a piece, without blocking. A piece may have several writers at a time. */
  public PieceWriter write(int piece) {
    return new PieceWriter(this, context, Objects.checkIndex(piece, manifest.pieces()));
  }

  /** Returns whether a writer has become the one that writes a piece into the data file. */
  boolean claim(int piece, Object writer) {
    synchronized (writeLock) {
      return !has(piece) && owners.putIfAbsent(piece, writer) == null;
    }
  }

  void unclaim(int piece, Object writer) {
    owners.remove(piece, writer);
  }

  /** Writes a chunk into the data file, unless the writer has lost its claim. */
  void writeChunk(int piece, Object writer, long position, ByteBuffer chunk) {
    synchronized (writeLock) {
      checkExists();
      if (writer.equals(owners.get(piece))) {
        FileIo.write(data, position, chunk);
      }
    }
  }

  /** Marks a verified piece, which is in {@code spill} or was written under the writer's claim. */
  boolean commit(int piece, Object writer, @Nullable Path spill) {
    int length = manifest.pieceLength(piece);
    synchronized (writeLock) {
      checkExists();
      if (has(piece) || (spill == null && !writer.equals(owners.get(piece)))) {
        return false;
      }
      owners.remove(piece);
      if (spill != null) {
        long offset = manifest.offset(piece);
        try (FileChannel from = FileChannel.open(spill)) {
          FileIo.hash(from, 0, length, (at, chunk) -> FileIo.write(data, offset + at, chunk));
        } catch (IOException e) {
          throw FileIo.failure("cannot read", spill, e);
        }
      }
      set(PIECES + piece, true);
    }
    failReaders(null);
    reservation.written(length);
    if (!isCache() && unsyncedBytes.addAndGet(length) >= FileIo.SYNC_BYTES) {
      unsyncedBytes.set(0);
      syncData();
    }
    return true;
  }

  /** Makes a file with the whole content this copy's data, which also repairs damaged pieces. */
  void replaceData(Path content) {
    synchronized (writeLock) {
      checkExists();
      owners.clear();
      context.directory().rename(content, data);
      setFlag(SYNCED, false);
      present.set(0, manifest.pieces(), true);
      state.save(marks());
    }
    reservation.close();
  }

  /** Verifies a piece for sending. Returns false if the piece is missing or damaged. Blocks. */
  public boolean serve(int piece) {
    touch();
    return verify(piece, (at, chunk) -> {});
  }

  /**
   * Hashes a piece, and drops and reports it if it is damaged. The chunks that the sink has
   * received are valid only if the result is true.
   */
  boolean verify(int piece, FileIo.ChunkSink sink) {
    if (!has(piece)) {
      return false;
    }
    if (FileIo.matches(data, manifest, piece, sink)) {
      return true;
    }
    BitSet lost;
    synchronized (writeLock) {
      if (removal != null || !has(piece)) {
        return false;
      }
      // A removed or truncated file has also lost all pieces beyond its end.
      long size = data.toFile().length();
      lost = pieces();
      lost.clear(0, size < manifest.length() ? (int) (size / manifest.pieceSize()) : lost.length());
      lost.set(piece);
      set(SYNCED, false);
      lost.stream().forEach(each -> set(PIECES + each, false));
    }
    context.piecesLost().accept(this, lost);
    return false;
  }

  /** Verifies a synced copy again if another program has written to it at this time. Blocks. */
  void verifyIfModified(long modifiedMillis) {
    if (modifiedMillis != checkedModification && isSynced()) {
      checkedModification = modifiedMillis;
      if (state.isOlderThan(data)) {
        synchronized (writeLock) {
          set(SYNCED, false);
        }
        sync();
      }
    }
  }

  /** Returns the file with the pieces, which disappears if the copy is deleted or evicted. */
  public Path data() {
    return data;
  }

  /**
   * Opens a range for reading, without blocking. The stream holds the blob until it is closed.
   *
   * @param length the maximum number of bytes; the range ends with the blob at the latest
   * @param stallTimeout a read fails with {@code UNAVAILABLE} if no piece arrives for this long
   * @param missingPiece receives the index of a piece before the reader waits for it
   */
  public InputStream read(
      long offset, long length, Duration stallTimeout, IntConsumer missingPiece) {
    if (offset < 0 || offset > manifest.length() || length < 0) {
      throw new KringleException(
          Kind.INVALID, "the range is outside the blob of " + manifest.length() + " bytes");
    }
    long end = offset + Math.min(length, manifest.length() - offset);
    return new RangeReader(this, offset, end, stallTimeout, missingPiece);
  }

  /**
   * Copies the pieces to a file as they arrive, and blocks until the file is complete and synced.
   * The target is replaced atomically. An interrupt cancels the copy with {@code CLOSED}.
   *
   * @param stallTimeout the copy fails with {@code UNAVAILABLE} if no piece arrives for this long
   * @param progress receives the total number of bytes copied, after each piece
   */
  public void copyTo(Path target, Duration stallTimeout, LongConsumer progress) {
    try (Hold hold = hold()) {
      TargetCopy.run(hold, context, target.toAbsolutePath(), stallTimeout, progress);
    }
  }

  /** Fails readers that need a missing piece, until a piece arrives or the download is resumed. */
  public void failReaders(@Nullable KringleException reason) {
    present.failReaders(reason);
  }

  /** Reserves space for missing pieces, until the last hold is closed. */
  void reserveMissing(long maxBytes) {
    reservation.growTo(Math.min(maxBytes, manifest.length() - presentBytes()));
    failReaders(null);
  }

  /** Returns the size that the copy will have when its running downloads end. */
  long expectedBytes() {
    return Math.min(manifest.length(), presentBytes() + reservation.remaining());
  }

  synchronized Hold hold() {
    checkExists();
    holds++;
    touch();
    return new Hold();
  }

  /** Marks a blob as in use, which exempts it from eviction, but not from deletion. */
  public final class Hold implements AutoCloseable {
    private volatile boolean released;

    private Hold() {}

    public BlobFile file() {
      return BlobFile.this;
    }

    /** Waits until one of the wanted pieces is present, and returns it. */
    int awaitAny(BitSet wanted, Duration stallTimeout) {
      return present.awaitAny(wanted, stallTimeout, this::checkOpen);
    }

    private void checkOpen() {
      checkExists();
      if (released) {
        throw new KringleException(Kind.CLOSED, "the stream is closed");
      }
    }

    /** Releases the blob, without blocking. Further calls have no effect. */
    @Override
    public void close() {
      synchronized (BlobFile.this) {
        if (released) {
          return;
        }
        released = true;
        touch();
        present.wakeReaders();
        if (--holds > 0) {
          return;
        }
        reservation.close();
      }
      context.changed().accept(BlobFile.this);
    }
  }

  private void touch() {
    lastUse = context.useClock().incrementAndGet();
  }

  long lastUse() {
    return lastUse;
  }

  synchronized boolean isEvictable() {
    return holds == 0 && isCache();
  }

  boolean exists() {
    return removal == null;
  }

  private void checkExists() {
    KringleException reason = removal;
    if (reason != null) {
      throw reason.withCurrentStack();
    }
  }

  /** Fails all current and later operations, unless {@code condition} is false. */
  boolean retire(KringleException reason, BooleanSupplier condition) {
    synchronized (writeLock) {
      synchronized (this) {
        if (!exists() || !condition.getAsBoolean()) {
          return false;
        }
        removal = reason;
        present.wakeReaders();
      }
    }
    reservation.close();
    return true;
  }

  /** Deletes the data first, because a restart would rebuild the copy from the data alone. */
  void deleteFiles() {
    List.of(data, manifestFile, state.path()).forEach(FileIo::delete);
  }
}
