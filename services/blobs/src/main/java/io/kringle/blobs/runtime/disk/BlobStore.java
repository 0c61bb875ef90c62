package io.kringle.blobs.runtime.disk;

import io.kringle.KringleBlobs;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.io.DaemonThreads;
import io.kringle.common.io.Logs;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Stores the blobs of one node on disk.
 *
 * <p>Copies that are neither durable nor pinned are a cache. When the cache exceeds its quota, or
 * the disk lacks space for a new blob, the least recently used copies are evicted. A copy that is
 * {@linkplain BlobFile.Hold held} is never evicted, so the cache may exceed its quota until the
 * holds end.
 */
public final class BlobStore implements AutoCloseable {
  private static final Logger LOG = Logs.get(BlobStore.class);
  private static final long TRIM_DELAY_MILLIS = 100;

  /** Changed only under the monitor, which is held while files are created or deleted. */
  private final NavigableMap<BlobId, BlobFile> files = new ConcurrentSkipListMap<>();

  /** Includes every copy that is cached, so that eviction need not look at the others. */
  private final Set<BlobFile> cached = ConcurrentHashMap.newKeySet();

  /** Guarded by its own monitor. */
  private final BitSet changedShards = new BitSet();

  private final long cacheBytes;
  private final Listener listener;
  private final BlobFile.Context context;
  private final Scrubber scrubber = new Scrubber(files);
  private final AtomicBoolean trimQueued = new AtomicBoolean();
  private final ScheduledThreadPoolExecutor background =
      new ScheduledThreadPoolExecutor(
          1, DaemonThreads.named("kringle-blob-scrubber"), new ThreadPoolExecutor.DiscardPolicy());
  private final WriteProbe probe;
  private final Set<Path> strays = ConcurrentHashMap.newKeySet();

  /** Learns of changes that no caller asked for. Called on any thread; must not block. */
  public interface Listener {
    /** A piece was damaged on disk and is now missing, so it must be fetched again. */
    void pieceLost(BlobFile file, int piece);

    /** A durable or pinned copy has lost pieces; called once after {@link #pieceLost} for each. */
    default void damaged() {}

    /** A cached copy was removed to free space. */
    void evicted(BlobId id);
  }

  /**
   * The contents of a store.
   *
   * @param blobs the number of complete and partial copies
   * @param keptBytes the bytes of durable and pinned copies
   * @param cacheBytes the bytes of all other copies
   * @param strayFiles the number of files that the store found at its start and cannot use
   */
  public record Usage(int blobs, long keptBytes, long cacheBytes, int strayFiles) {}

  BlobStore(
      Optional<Path> path,
      long cacheBytes,
      long storeReserveBytes,
      Listener listener,
      ToLongFunction<Path> usableBytes) {
    this.cacheBytes = cacheBytes;
    this.listener = listener;
    BlobDirectory directory = new BlobDirectory(path);
    DiskSpace space =
        new DiskSpace(
            () -> usableBytes.applyAsLong(directory.path()), storeReserveBytes, this::makeRoom);
    AtomicLong useClock = new AtomicLong(Long.MAX_VALUE / 2);
    this.context =
        new BlobFile.Context(directory, space, useClock, this::piecesLost, this::changed);
    probe = new WriteProbe(directory, this::room, background);
  }

  public WriteProbe probe() {
    return probe;
  }

  /**
   * Opens a store, and loads the blobs of earlier runs. Blocks if the directory exists. The
   * directory and the background thread are created with the first blob.
   *
   * @param directory a directory for blobs only, or empty for one that {@link #close} deletes
   * @param cacheBytes the quota of the cache
   * @param storeReserveBytes the setting {@code store.reserve}; blobs leave twice as much free
   */
  public static BlobStore open(
      Optional<Path> directory, long cacheBytes, long storeReserveBytes, Listener listener) {
    return new BlobStore(
            directory, cacheBytes, storeReserveBytes, listener, at -> at.toFile().getUsableSpace())
        .load();
  }

  synchronized BlobStore load() {
    strays.addAll(BlobScan.run(context.directory().files(), this::load));
    if (!files.isEmpty()) {
      trimLater();
    }
    return this;
  }

  private BlobFile load(Manifest manifest) {
    BlobFile file = new BlobFile(manifest, context);
    file.load();
    add(file);
    return file;
  }

  private void add(BlobFile file) {
    files.put(file.manifest().id(), file);
    cached.add(file);
    noteChange(file);
    scrubber.start(background);
  }

  /**
   * Stores a file as a complete, synced blob. Blocks. Fails with {@code INVALID} if the file cannot
   * be read, {@code CORRUPT} if it changes meanwhile, {@code TOO_LARGE} or {@code NO_SPACE}.
   *
   * @param progress receives the total number of bytes read
   * @param hashed receives the manifest before the store creates or changes its copy of the blob
   */
  public BlobFile.Hold ingest(Path source, LongConsumer progress, Consumer<Manifest> hashed) {
    try (Ingest ingest = new Ingest(context, progress)) {
      ingest.copy(source);
      return adopt(ingest, hashed);
    }
  }

  /**
   * Like {@link #ingest(Path, LongConsumer, Consumer)}, for the rest of a stream, which stays open.
   */
  public BlobFile.Hold ingest(
      InputStream source, LongConsumer progress, Consumer<Manifest> hashed) {
    return ingest(source, KringleBlobs.MAX_LENGTH, progress, hashed);
  }

  BlobFile.Hold ingest(
      InputStream source, long maxLength, LongConsumer progress, Consumer<Manifest> hashed) {
    try (Ingest ingest = new Ingest(context, progress)) {
      ingest.copy(source, maxLength);
      return adopt(ingest, hashed);
    }
  }

  private BlobFile.Hold adopt(Ingest ingest, Consumer<Manifest> hashed) {
    Manifest manifest = ingest.hash();
    hashed.accept(manifest);
    BlobFile.Hold hold = findOrCreate(manifest, true, file -> {});
    try {
      hold.file().replaceData(ingest.file());
      if (!hold.file().sync()) {
        throw ingest.changed();
      }
      return hold;
    } catch (KringleException e) {
      hold.close();
      evict(hold.file());
      throw e;
    }
  }

  /**
   * Creates a copy without pieces, or resumes the existing one, and reserves space for the missing
   * pieces while the copy is held. Content that the manifest carries is stored at once. Blocks.
   * Fails with {@code NO_SPACE}.
   */
  public BlobFile.Hold create(Manifest manifest) {
    return create(manifest, manifest.length());
  }

  /** Like {@link #create(Manifest)}, for a download of at most {@code maxBytes}. */
  public BlobFile.Hold create(Manifest manifest, long maxBytes) {
    return create(manifest, maxBytes, false);
  }

  private BlobFile.Hold create(Manifest manifest, long maxBytes, boolean isProvisional) {
    BlobFile.Hold hold =
        findOrCreate(manifest, isProvisional, file -> file.reserveMissing(maxBytes));
    try {
      manifest.content().ifPresent(content -> write(hold.file(), content));
      return hold;
    } catch (KringleException e) {
      hold.close();
      throw e;
    }
  }

  /** Like {@link #create(Manifest)}, but a new copy is provisional, as after an ingest. */
  public BlobFile.Hold createProvisional(Manifest manifest) {
    return create(manifest, manifest.length(), true);
  }

  private static void write(BlobFile file, ByteBuffer onlyPiece) {
    try (PieceWriter writer = file.write(0)) {
      writer.write(onlyPiece);
      var _ = writer.finish();
    }
  }

  private synchronized BlobFile.Hold findOrCreate(
      Manifest manifest, boolean isProvisional, Consumer<BlobFile> prepare) {
    String id = manifest.id().hex();
    if (!files.containsKey(manifest.id())
        && context.directory().path().resolve(id + BlobDirectory.DATA).toFile().length() > 0) {
      // The manifest was all that these pieces lacked.
      BlobFile found = load(manifest);
      found.pieces().stream().forEach(piece -> found.verify(piece, (at, chunk) -> {}));
      strays.removeIf(stray -> BlobDirectory.stem(stray).equals(id));
    }
    BlobFile existing = files.get(manifest.id());
    BlobFile file = existing != null ? existing : new BlobFile(manifest, context);
    BlobFile.Hold hold = file.hold();
    try {
      prepare.accept(file);
      if (existing == null) {
        file.create(isProvisional);
        add(file);
      }
    } catch (KringleException e) {
      hold.close();
      if (existing == null) {
        file.deleteFiles();
      }
      throw e;
    }
    trimLater();
    return hold;
  }

  /** Returns this node's copy of a blob, without blocking. */
  public Optional<BlobFile> find(BlobId id) {
    return Optional.ofNullable(files.get(id)).filter(BlobFile::exists);
  }

  /** Returns all copies in the order of their ids, without blocking. */
  public List<BlobFile> list() {
    return List.copyOf(files.values());
  }

  /** Returns the copies in one shard of the catalog, without blocking. */
  public List<BlobFile> list(int shard) {
    return CatalogShards.select(files, shard);
  }

  /** Returns the bytes that further blobs can take, if cached copies are evicted. Blocks. */
  public long room() {
    return context.space().room() + evictable().mapToLong(BlobFile::presentBytes).sum();
  }

  /** Returns the current totals, without blocking. */
  public Usage usage() {
    List<BlobFile> all = list();
    long[] bytes = new long[2];
    all.forEach(file -> bytes[file.isCache() ? 1 : 0] += file.presentBytes());
    return new Usage(all.size(), bytes[0], bytes[1], strays.size());
  }

  /**
   * Deletes a copy even if it is kept or held, and returns whether it existed. Its readers and
   * writers fail with {@code NOT_FOUND}. Blocks.
   */
  public synchronized boolean delete(BlobId id) {
    return find(id).filter(file -> remove(file, gone(file, "deleted"), () -> true)).isPresent();
  }

  /** Like {@link #delete}, for a node that ends: readers and writers fail with {@code CLOSED}. */
  public synchronized void erase(BlobId id) {
    find(id).ifPresent(file -> remove(file, FileIo.closed(), () -> true));
  }

  private static KringleException gone(BlobFile file, String how) {
    return new KringleException(Kind.NOT_FOUND, "blob " + file.manifest().id() + " was " + how);
  }

  private synchronized boolean remove(
      BlobFile file, KringleException reason, BooleanSupplier condition) {
    BlobId id = file.manifest().id();
    if (!file.retire(reason, condition)) {
      return false;
    }
    files.remove(id);
    cached.remove(file);
    noteChange(file);
    if (!file.isCache() && reason.kind() != Kind.CLOSED) {
      LOG.info("deleting the durable or pinned copy {}", file.data());
    }
    file.deleteFiles();
    return true;
  }

  /** Evicts enough to free {@code bytes}, or nothing if the cache is too small for that. */
  private synchronized boolean makeRoom(long bytes) {
    return evictable().mapToLong(BlobFile::presentBytes).sum() >= bytes && evictOldest(bytes);
  }

  private Stream<BlobFile> evictable() {
    return cached.stream().filter(file -> file.exists() && file.isEvictable());
  }

  private boolean evictOldest(long bytes) {
    // Sorts a snapshot, since the times of use change concurrently.
    List<Map.Entry<Long, BlobFile>> candidates =
        evictable()
            .map(file -> Map.entry(file.lastUse(), file))
            .sorted(Map.Entry.comparingByKey())
            .toList();
    long freed = 0;
    for (int i = 0; i < candidates.size() && freed < bytes; i++) {
      BlobFile file = candidates.get(i).getValue();
      freed += evict(file) ? file.presentBytes() : 0;
    }
    return freed >= bytes;
  }

  /** Removes a copy unless it is kept or held, and returns whether it did. Blocks. */
  public boolean evict(BlobFile file) {
    boolean evicted = remove(file, gone(file, "evicted"), file::isEvictable);
    if (evicted) {
      listener.evicted(file.manifest().id());
    }
    return evicted;
  }

  private void changed(BlobFile file) {
    cached.add(file);
    noteChange(file);
    trimLater();
  }

  private void noteChange(BlobFile file) {
    synchronized (changedShards) {
      changedShards.set(CatalogShards.of(file.manifest().id()));
    }
  }

  /**
   * Returns the shards of the catalog whose copies may have changed since the previous call, and on
   * request all shards that have a copy.
   */
  public BitSet takeChangedShards(boolean includesUsed) {
    if (includesUsed) {
      files.values().forEach(this::noteChange);
    }
    synchronized (changedShards) {
      BitSet taken = (BitSet) changedShards.clone();
      changedShards.clear();
      return taken;
    }
  }

  /** A trim looks at all cached copies, so one serves the changes of a while. */
  @SuppressWarnings("FutureReturnValueIgnored") // Justification: the next change trims again.
  private void trimLater() {
    if (!trimQueued.getAndSet(true)) {
      background.schedule(this::trim, TRIM_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Enforces the quota. A copy that is held counts with the pieces that it awaits. */
  synchronized void trim() {
    trimQueued.set(false);
    for (BlobFile file : List.copyOf(cached)) {
      // The copy may become cache between the first check and the removal.
      if (!isCached(file) && cached.remove(file) && isCached(file)) {
        cached.add(file);
      }
    }
    long used = cached.stream().mapToLong(BlobFile::expectedBytes).sum();
    if (used > cacheBytes) {
      evictOldest(used - cacheBytes);
    }
  }

  private static boolean isCached(BlobFile file) {
    return file.exists() && file.isCache();
  }

  /** Fails with {@code NO_SPACE} if this node would evict a blob as soon as it has arrived. */
  public void requireFitsCache(Manifest manifest) {
    if (manifest.length() > cacheBytes && find(manifest.id()).map(BlobFile::isCache).orElse(true)) {
      throw new KringleException(
          Kind.NO_SPACE,
          "the blob has %d bytes, but this node's blobs.cache-size is %d; raise it, or pin the blob"
              .formatted(manifest.length(), cacheBytes));
    }
  }

  /** Enforces the quota, and fails with {@code NO_SPACE} if the blob is gone then. Blocks. */
  public void requireRetained(BlobId id) {
    trim();
    if (find(id).isEmpty()) {
      throw new KringleException(
          Kind.NO_SPACE,
          "the blob was evicted at once, because blobs in use fill this node's cache; retry later,"
              + " raise blobs.cache-size, or pin the blob");
    }
  }

  private void piecesLost(BlobFile file, BitSet pieces) {
    LOG.warn(
        "{} of the pieces of {} are damaged, starting with piece {}, and must be fetched again",
        pieces.cardinality(),
        file.data(),
        pieces.nextSetBit(0));
    noteChange(file);
    pieces.stream().forEach(piece -> listener.pieceLost(file, piece));
    if (!file.isCache()) {
      listener.damaged();
    }
  }

  /** Fails all readers and writers with {@code CLOSED}. Blocks until no blob is being written. */
  @Override
  public synchronized void close() {
    background.shutdownNow();
    files.values().forEach(file -> file.retire(FileIo.closed(), () -> true));
    files.clear();
    cached.clear();
    context.directory().close();
  }
}
