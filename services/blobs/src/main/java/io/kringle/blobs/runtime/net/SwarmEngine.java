package io.kringle.blobs.runtime.net;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.LocalCopy;
import io.kringle.blobs.protocol.swarm.SwarmConfig;
import io.kringle.blobs.runtime.disk.BlobFile;
import io.kringle.blobs.runtime.disk.BlobFile.Hold;
import io.kringle.blobs.runtime.disk.BlobStore;
import io.kringle.blobs.runtime.disk.Purpose;
import io.kringle.blobs.runtime.net.BlobEngine.Upload;
import io.kringle.common.DescriptorShares;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.transport.tcp.SideConnections;
import io.kringle.transport.tcp.SideProtocol;
import io.kringle.transport.tcp.TcpTransport;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the blobs of a real node in files, and exchanges them over dedicated TCP connections. The
 * store and the event loop are created with the first blob or connection.
 */
// Justification: the ignored stages only release resources, or report through a blob's readers.
@SuppressWarnings("FutureReturnValueIgnored")
public final class SwarmEngine implements BlobEngine {
  /** The subdirectory of the data directory that holds the blobs. */
  public static final String DIRECTORY = "blobs";

  private static final Logger LOG = Logs.get(SwarmEngine.class);

  /** The number of pieces ahead of a waiting reader that are fetched first. */
  private static final int READ_AHEAD = 16;

  private final BlobsConfig config;
  private final BlobTracker tracker;
  private final SideConnections sides;

  private final Optional<Path> directory;
  private final long reserveBytes;
  private final SwarmConfig limits;
  private final SideProtocol protocol;
  private final EngineThreads threads = new EngineThreads();
  private final PieceTraffic.Counters counters = new PieceTraffic.Counters();
  private final Uploads uploads = new Uploads(this::inSwarm, threads);
  private final Object storeLock = new Object();
  private volatile @Nullable BlobStore store;
  private volatile @Nullable SwarmLoop swarm;

  SwarmEngine(
      BlobsConfig config,
      BlobTracker tracker,
      SideConnections sides,
      Optional<Path> directory,
      long reserveBytes) {
    this.config = config;
    this.tracker = tracker;
    this.sides = sides;

    this.directory = directory;
    this.reserveBytes = reserveBytes;
    // The swarm makes room for a connection only after it has arrived, so it needs a margin.
    int sockets = DescriptorShares.BLOBS.fit(SwarmConfig.DEFAULT.maxConnections() / 4 * 5);
    int max = sockets / 5 * 4;
    limits = new SwarmConfig(BlobsConfig.MAX_PEERS, max, config.stallTimeout());
    protocol =
        new SideProtocol(
            "blobs", sockets, max / 4, () -> swarm().traffic.loop, from -> swarm().accept(from));
    sides.register(protocol);
  }

  /** Creates the engine of a node that has not started yet; empty in a simulation. */
  public static Optional<BlobEngine> create(
      NodeContext node, BlobsConfig config, BlobTracker tracker) {
    Optional<Path> directory = node.dataDirectory().map(data -> data.resolve(DIRECTORY));
    return node.sideConnections()
        .map(sides -> new SwarmEngine(config, tracker, sides, directory, node.diskReserveBytes()));
  }

  private synchronized SwarmLoop swarm() {
    SwarmLoop present = swarm;
    if (present == null) {
      EventLoop loop =
          TcpTransport.eventLoops(1, new DefaultThreadFactory("kringle-blob-loop", true)).next();
      PieceTraffic traffic = new PieceTraffic(loop, threads.pieces, config, counters);
      present =
          new SwarmLoop(
              sides.self(),
              limits,
              traffic,
              tracker,
              this::file,
              (peer, handler) -> sides.dial(protocol, peer, handler));
      swarm = present;
      if (threads.isClosed()) {
        closeSwarm();
      }
    }
    return present;
  }

  private void inSwarm(Consumer<SwarmLoop> task) {
    SwarmLoop target = swarm();
    target.traffic.onLoop(() -> task.accept(target));
  }

  /** Returns the store. Blocks while it loads the blobs of earlier runs. */
  private BlobStore store() {
    synchronized (storeLock) {
      if (threads.isClosed()) {
        throw EngineThreads.closedFailure();
      }
      BlobStore present = store;
      if (present == null) {
        present = BlobStore.open(directory, config.cacheSizeBytes(), reserveBytes, new Losses());
        store = present;
      }
      return present;
    }
  }

  private Optional<BlobFile> file(BlobId id) {
    return Optional.ofNullable(store).flatMap(present -> present.find(id));
  }

  private final class Losses implements BlobStore.Listener {
    @Override
    public void pieceLost(BlobFile file, int piece) {
      inSwarm(loop -> loop.pieceLost(file.manifest().id(), piece));
    }

    @Override
    public void damaged() {
      tracker.reportCopies();
    }

    @Override
    public void evicted(BlobId id) {
      removed(id);
    }
  }

  private void removed(BlobId id) {
    if (swarm != null) {
      inSwarm(loop -> loop.closeIfGone(id));
    }
  }

  @Override
  public CompletionStage<Upload> ingest(Path file) {
    return threads
        .run(
            threads.copies,
            () -> uploads.open(store(), hashed -> store().ingest(file, bytes -> {}, hashed)))
        .exceptionallyCompose(this::probeDisk);
  }

  @Override
  public CompletionStage<Upload> ingest(InputStream content) {
    return threads
        .run(
            threads.copies,
            () -> uploads.open(store(), hashed -> store().ingest(content, bytes -> {}, hashed)))
        .whenComplete((upload, failure) -> closeQuietly(content))
        .exceptionallyCompose(this::probeDisk);
  }

  /** Passes a failure on, once {@link #writeFault} tells whether the disk is its cause. */
  private <T> CompletionStage<T> probeDisk(Throwable thrown) {
    KringleException failure = ApiFailures.of(thrown);
    if (failure.kind() != Kind.NO_SPACE && !(failure.getCause() instanceof IOException)) {
      return CompletableFuture.failedFuture(failure);
    }
    return threads
        .change(() -> store().probe().check())
        .handle((checked, unchecked) -> failure)
        .thenCompose(CompletableFuture::failedFuture);
  }

  private static void closeQuietly(InputStream content) {
    try {
      content.close();
    } catch (IOException | RuntimeException failure) {
      LOG.debug("cannot close the source of a blob", failure);
    }
  }

  private <T> CompletionStage<T> holding(
      Manifest manifest, Function<BlobFile, CompletionStage<T>> work) {
    return holding(manifest, present -> present.create(manifest), work);
  }

  /** Creates or resumes a copy, and holds it until the stage of {@code work} completes. */
  private <T> CompletionStage<T> holding(
      Manifest manifest,
      Function<BlobStore, Hold> create,
      Function<BlobFile, CompletionStage<T>> work) {
    return threads
        .run(
            threads.changes,
            () -> {
              Hold hold = create.apply(store());
              if (manifest.content().isPresent() && swarm != null) {
                inSwarm(loop -> loop.completedLocally(manifest.id()));
              }
              return completedFuture(hold.file())
                  .thenCompose(work)
                  .whenComplete((result, failure) -> hold.close());
            })
        .thenCompose(Function.identity())
        .exceptionallyCompose(this::probeDisk);
  }

  private CompletionStage<Void> download(BlobFile file) {
    if (file.isComplete()) {
      return completedFuture(null);
    }
    CompletableFuture<Void> done = threads.newPending();
    inSwarm(loop -> loop.download(file, done));
    return done;
  }

  @Override
  public CompletionStage<Void> fetch(Manifest manifest, Purpose purpose) {
    if (purpose == Purpose.CACHE) {
      return threads
          .change(() -> store().requireFitsCache(manifest))
          .thenCompose(fits -> holding(manifest, this::download))
          .thenCompose(done -> threads.change(() -> store().requireRetained(manifest.id())));
    }
    return holding(manifest, file -> keep(file, purpose));
  }

  @Override
  public CompletionStage<Void> fetchProvisional(Manifest manifest) {
    return holding(
        manifest,
        present -> present.createProvisional(manifest),
        file -> keep(file, Purpose.DURABLE));
  }

  private CompletionStage<Void> keep(BlobFile file, Purpose purpose) {
    file.keep(purpose, true);
    return downloadAndSync(file);
  }

  @Override
  public CompletionStage<Boolean> establish(BlobId id) {
    return threads.run(
        threads.changes,
        () -> {
          Optional<BlobFile> copy = store().find(id);
          copy.ifPresent(BlobFile::establish);
          return copy.filter(BlobFile::isComplete).isPresent();
        });
  }

  /** A sync fails if it finds a damaged piece, which is then downloaded again. */
  private CompletionStage<Void> downloadAndSync(BlobFile file) {
    return download(file)
        .thenCompose(done ->
            file.isSynced() ? completedFuture(true) : threads.run(threads.copies, file::sync))
        .thenCompose(isSynced -> isSynced ? completedFuture(null) : downloadAndSync(file));
  }

  @Override
  public CompletionStage<Void> release(BlobId id, Purpose purpose) {
    if (purpose == Purpose.DURABLE) {
      LOG.info("the copy of the blob {} is no longer needed as a durable copy", id);
    }
    return threads.change(() -> store().find(id).ifPresent(file -> file.keep(purpose, false)));
  }

  /** {@inheritDoc} A failure of the download reaches the copy through the file. */
  @Override
  public CompletionStage<Void> copyTo(Manifest manifest, Path target, LongConsumer progress) {
    return holding(
        manifest,
        file -> {
          download(file);
          return threads.run(
              threads.copies,
              () -> {
                file.copyTo(target, config.stallTimeout(), progress);
                return null;
              });
        });
  }

  @Override
  public CompletionStage<InputStream> read(Manifest manifest, long offset, long length) {
    int size = manifest.pieceSize();
    int first = (int) (offset / size);
    int end = length == 0 ? first : (int) ((offset + length + size - 1) / size);
    return holding(
        manifest,
        present -> present.create(manifest, (long) (end - first) * size),
        file -> {
          InputStream range =
              file.read(
                  offset, length, config.stallTimeout(), piece -> readAhead(manifest, piece, end));
          if (!file.isComplete()) {
            readAhead(manifest, first, end);
            if (end - first == manifest.pieces()) {
              download(file);
            } else {
              inSwarm(loop -> loop.want(manifest.id(), first, end));
            }
          }
          return completedFuture(range);
        });
  }

  private void readAhead(Manifest manifest, int piece, int end) {
    inSwarm(loop -> loop.prioritize(manifest.id(), piece, Math.min(end, piece + READ_AHEAD)));
  }

  @Override
  public CompletionStage<Void> remove(BlobId id) {
    return remove(id, file -> true);
  }

  @Override
  public CompletionStage<Void> abandon(BlobId id) {
    return remove(id, file -> file.isProvisional() && !file.isKept(Purpose.PINNED));
  }

  /** Marks change on the same thread, so the condition still holds at the deletion. */
  private CompletionStage<Void> remove(BlobId id, Predicate<BlobFile> condition) {
    return threads.change(() ->
        uploads.unlessOpen(
            id,
            () -> {
              if (store().find(id).filter(condition).isPresent() && store().delete(id)) {
                removed(id);
              }
            }));
  }

  @Override
  public CompletionStage<Void> erase(List<BlobId> ids) {
    // A temporary directory is deleted as a whole when the node ends.
    return ids.isEmpty() || directory.isEmpty()
        ? completedFuture(null)
        : threads.change(() -> ids.forEach(store()::erase));
  }

  @Override
  public Optional<KringleException> writeFault() {
    return Optional.ofNullable(store).flatMap(present -> present.probe().fault());
  }

  @Override
  public CompletionStage<Long> room() {
    return threads
        .run(
            threads.changes,
            () -> {
              long room = store().room();
              if (room <= 0) {
                store().probe().check();
              }
              return room;
            })
        .exceptionallyCompose(this::probeDisk);
  }

  @Override
  public CompletionStage<BitSet> changedShards(boolean includesUsed) {
    return query(new BitSet(), present -> present.takeChangedShards(includesUsed));
  }

  @Override
  public CompletionStage<List<LocalCopy>> list(int shard) {
    return query(
        List.of(), present -> present.list(shard).stream().map(SwarmEngine::describe).toList());
  }

  @Override
  public CompletionStage<Optional<LocalCopy>> find(BlobId id) {
    return query(Optional.empty(), present -> present.find(id).map(SwarmEngine::describe));
  }

  /** Uses a thread only to load the blobs of an earlier run. */
  private <T> CompletionStage<T> query(T withoutBlobs, Function<BlobStore, T> query) {
    BlobStore present = store;
    if (threads.isClosed()) {
      return CompletableFuture.failedFuture(EngineThreads.closedFailure());
    } else if (present != null) {
      return completedFuture(query.apply(present));
    }
    return directory.filter(Files::exists).isPresent()
        ? threads.run(threads.changes, () -> query.apply(store()))
        : completedFuture(withoutBlobs);
  }

  private static LocalCopy describe(BlobFile file) {
    return new LocalCopy(
        file.manifest(),
        file.pieces(),
        file.isKept(Purpose.DURABLE),
        file.isKept(Purpose.PINNED),
        file.isProvisional());
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    BlobStore present = store;
    BlobStore.Usage usage = present == null ? new BlobStore.Usage(0, 0, 0, 0) : present.usage();
    counters.addTo(metrics);
    metrics
        .gauge("blobs.copies", usage.blobs())
        .gauge("blobs.stray.files", usage.strayFiles())
        .gauge("blobs.kept.bytes", (double) usage.keptBytes())
        .gauge("blobs.cache.bytes", (double) usage.cacheBytes());
  }

  /**
   * {@inheritDoc} Waits for running disk operations, since the node next unlocks its data directory
   * and the process may end.
   */
  @Override
  public void close() {
    sides.unregister(protocol);
    threads.abort();
    closeSwarm();
    threads.close();
    synchronized (storeLock) {
      Optional.ofNullable(store).ifPresent(BlobStore::close);
    }
  }

  /** The event loop closes its channels when it ends. */
  private synchronized void closeSwarm() {
    SwarmLoop present = swarm;
    if (present != null) {
      present.traffic.loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
