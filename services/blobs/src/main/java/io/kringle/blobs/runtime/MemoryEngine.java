package io.kringle.blobs.runtime;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.LocalCopy;
import io.kringle.blobs.runtime.disk.Purpose;
import io.kringle.blobs.runtime.net.BlobEngine;
import io.kringle.blobs.runtime.net.BlobEngine.Upload;
import io.kringle.blobs.runtime.net.BlobTracker;
import io.kringle.common.Bytes;
import io.kringle.common.Sha256;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.ring.Peer;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Simulates the storage and transfer of blobs, for simulated nodes. It keeps no bytes: the name of
 * the file that is put stands for the content. A download takes a fixed time once the tracker or
 * the catalog has named a reachable node with a complete copy. Not thread-safe.
 */
public final class MemoryEngine implements BlobEngine {
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private final Kringle node;
  private final BlobTracker tracker;
  private final Disk disk;
  private final Duration transferTime;
  private final Function<String, Optional<Disk>> reachableDisks;
  private final List<BlobId> uploads = new ArrayList<>();

  /** The latest result of {@link #list} for each shard. */
  private final Map<Integer, List<LocalCopy>> seen = new TreeMap<>();

  /** The files of a node, which outlive a crash. */
  public static final class Disk {
    final NavigableMap<BlobId, Stored> files = new TreeMap<>();
    private final Set<BlobId> released = new HashSet<>();
    private final Set<BlobId> erasedEstablished = new HashSet<>();
    boolean isFull;
    boolean isSlowToErase;
    private long capacity = 1L << 50;

    /** Sets the bytes that the disk has for blobs. Only the shares of tokens depend on it. */
    public void capacity(long bytes) {
      capacity = bytes;
    }

    /** Returns whether the disk has a complete copy. */
    public boolean has(BlobId id) {
      return files.containsKey(id) && files.get(id).isComplete;
    }

    /** Returns whether the disk has a complete copy on which the ring counts. */
    public boolean hasDurable(BlobId id) {
      Stored file = files.get(id);
      return file != null && file.isComplete && file.marks.contains(Purpose.DURABLE);
    }

    /** Returns whether the disk has a durable copy, or had one until it was released or erased. */
    public boolean hadDurable(BlobId id) {
      return hasDurable(id) || released.contains(id);
    }

    /**
     * Returns whether the disk has a durable copy, or its node has left with an established one.
     */
    public boolean hasDurableOrLeftWith(BlobId id) {
      return hasDurable(id) || erasedEstablished.contains(id);
    }

    private void erase(BlobId id) {
      boolean isDurable = hasDurable(id);
      Stored file = files.remove(id);
      if (file != null && isDurable) {
        released.add(id);
        if (!file.isProvisional) {
          erasedEstablished.add(id);
        }
      }
    }
  }

  /** One copy. */
  static final class Stored {
    final Manifest manifest;
    final Set<Purpose> marks = new TreeSet<>();
    boolean isComplete;
    boolean isProvisional;

    Stored(Manifest manifest) {
      this.manifest = manifest;
    }

    LocalCopy snapshot() {
      BitSet pieces = new BitSet();
      pieces.set(0, isComplete ? manifest.pieces() : 0);
      return new LocalCopy(
          manifest,
          pieces,
          marks.contains(Purpose.DURABLE),
          marks.contains(Purpose.PINNED),
          isProvisional);
    }
  }

  private MemoryEngine(
      Kringle node,
      BlobTracker tracker,
      Disk disk,
      Duration transferTime,
      Function<String, Optional<Disk>> reachableDisks) {
    this.node = node;
    this.tracker = tracker;
    this.disk = disk;
    this.transferTime = transferTime;
    this.reachableDisks = reachableDisks;
  }

  /**
   * Gives a simulated node an engine. Call it before the node joins its ring.
   *
   * @param reachableDisks returns the disk of the node with an id, if this node can reach it
   */
  public static void install(
      Kringle node,
      Disk disk,
      Duration transferTime,
      Function<String, Optional<Disk>> reachableDisks) {
    LiveBlobs blobs = (LiveBlobs) node.blobs();
    blobs.use(new MemoryEngine(node, blobs, disk, transferTime, reachableDisks));
  }

  /** Returns the manifest of the blob whose content is the given short text. */
  public static Manifest manifest(String content) {
    byte[] bytes = Bytes.utf8(content).array();
    return Manifest.of(bytes.length, Sha256.newDigest().digest(bytes));
  }

  /** The path is the content. */
  @Override
  public CompletionStage<Upload> ingest(Path file) {
    Manifest manifest = manifest(file.toString());
    boolean isNew = !disk.files.containsKey(manifest.id());
    Stored copy = disk.files.computeIfAbsent(manifest.id(), id -> new Stored(manifest));
    copy.isComplete = true;
    copy.isProvisional |= isNew;
    uploads.add(manifest.id());
    return CompletableFuture.completedFuture(
        new Upload() {
          @Override
          public void push() {
            offer(manifest.id());
          }

          @Override
          public Manifest manifest() {
            return manifest;
          }

          @Override
          public void close() {
            uploads.remove(manifest.id());
          }

          @Override
          public void discard() {
            close();
            if (isNew && copy.marks.isEmpty() && !uploads.contains(manifest.id())) {
              disk.files.remove(manifest.id(), copy);
            }
          }
        });
  }

  /** Completes the downloads of the reachable nodes, which cannot dial this one, during a put. */
  private void offer(BlobId id) {
    if (!uploads.contains(id)) {
      return;
    }
    Consumer<List<Peer>> transfer =
        peers -> {
          peers.stream()
              .flatMap(peer -> reachableDisks.apply(peer.id().toString()).stream())
              .flatMap(target -> Stream.ofNullable(target.files.get(id)))
              .forEach(copy -> copy.isComplete |= disk.has(id));
          offer(id);
        };
    afterAnnouncing(id, true, transfer);
  }

  private void afterAnnouncing(BlobId id, boolean isComplete, Consumer<List<Peer>> transfer) {
    var _ =
        tracker
            .announce(id, isComplete)
            .thenAccept(peers -> node.clock().after(transferTime, () -> transfer.accept(peers)));
  }

  @Override
  public CompletionStage<Upload> ingest(InputStream content) {
    throw new UnsupportedOperationException("this engine keeps no bytes");
  }

  @Override
  public Optional<KringleException> writeFault() {
    return Optional.empty();
  }

  @Override
  public CompletionStage<Long> room() {
    long used =
        disk.files.values().stream()
            .filter(file ->
                file.isComplete && (!file.marks.isEmpty() || uploads.contains(file.manifest.id())))
            .mapToLong(file -> file.manifest.length())
            .sum();
    return CompletableFuture.completedFuture(disk.capacity - used);
  }

  @Override
  public CompletionStage<Void> fetch(Manifest manifest, Purpose purpose) {
    return fetch(manifest, purpose, false);
  }

  private CompletionStage<Void> fetch(Manifest manifest, Purpose purpose, boolean isProvisional) {
    boolean isNew = !disk.files.containsKey(manifest.id());
    if (disk.isFull && isNew) {
      return CompletableFuture.failedFuture(
          new KringleException(KringleException.Kind.NO_SPACE, "the disk is full"));
    }
    Stored file = disk.files.computeIfAbsent(manifest.id(), id -> new Stored(manifest));
    file.marks.add(purpose);
    file.isProvisional |= isNew && isProvisional;
    CompletableFuture<Void> done = new CompletableFuture<>();
    download(file, STALL_TIMEOUT.dividedBy(transferTime), done);
    return done;
  }

  @Override
  public CompletionStage<Void> fetchProvisional(Manifest manifest) {
    return fetch(manifest, Purpose.DURABLE, true);
  }

  @Override
  public CompletionStage<Boolean> establish(BlobId id) {
    Optional.ofNullable(disk.files.get(id)).ifPresent(file -> file.isProvisional = false);
    return CompletableFuture.completedFuture(disk.has(id));
  }

  @Override
  public CompletionStage<Void> abandon(BlobId id) {
    Stored file = disk.files.get(id);
    return file != null && file.isProvisional && !file.marks.contains(Purpose.PINNED)
        ? remove(id)
        : CompletableFuture.completedFuture(null);
  }

  private void download(Stored file, long attempts, CompletableFuture<Void> done) {
    BlobId id = file.manifest.id();
    if (!file.equals(disk.files.get(id))) {
      done.completeExceptionally(new KringleException(KringleException.Kind.NOT_FOUND, "removed"));
    } else if (file.isComplete) {
      done.complete(null);
    } else if (attempts == 0) {
      done.completeExceptionally(
          new KringleException(KringleException.Kind.UNAVAILABLE, "stalled"));
    } else {
      Consumer<List<Peer>> transfer =
          peers -> {
            file.isComplete |=
                peers.stream()
                    .flatMap(peer -> reachableDisks.apply(peer.id().toString()).stream())
                    .anyMatch(source -> source.has(id));
            download(file, attempts - 1, done);
          };
      afterAnnouncing(id, false, transfer);
    }
  }

  @Override
  public CompletionStage<Void> release(BlobId id, Purpose purpose) {
    if (purpose == Purpose.DURABLE && disk.hasDurable(id)) {
      disk.released.add(id);
    }
    Optional.ofNullable(disk.files.get(id)).ifPresent(file -> file.marks.remove(purpose));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> copyTo(Manifest manifest, Path target, LongConsumer progress) {
    return fetch(manifest, Purpose.CACHE);
  }

  @Override
  public CompletionStage<InputStream> read(Manifest manifest, long offset, long length) {
    throw new UnsupportedOperationException("this engine keeps no bytes");
  }

  @Override
  public CompletionStage<Void> remove(BlobId id) {
    if (!uploads.contains(id)) {
      disk.files.remove(id);
    }
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> erase(List<BlobId> ids) {
    if (disk.isSlowToErase) {
      return new CompletableFuture<>();
    }
    ids.forEach(disk::erase);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<BitSet> changedShards(boolean includesUsed) {
    // Tests change the disk directly, so the changes are found by comparison.
    Map<Integer, List<LocalCopy>> now = new TreeMap<>();
    disk.files.forEach((id, file) ->
        now.computeIfAbsent(CatalogShards.of(id), shard -> new ArrayList<>()).add(file.snapshot()));
    BitSet changed = new BitSet();
    Stream.concat(now.keySet().stream(), seen.keySet().stream())
        .filter(shard ->
            !now.getOrDefault(shard, List.of()).equals(seen.getOrDefault(shard, List.of())))
        .forEach(changed::set);
    if (includesUsed) {
      now.keySet().forEach(changed::set);
    }
    return CompletableFuture.completedFuture(changed);
  }

  @Override
  public CompletionStage<List<LocalCopy>> list(int shard) {
    List<LocalCopy> copies =
        CatalogShards.select(disk.files, shard).stream().map(Stored::snapshot).toList();
    seen.put(shard, copies);
    return CompletableFuture.completedFuture(copies);
  }

  @Override
  public CompletionStage<Optional<LocalCopy>> find(BlobId id) {
    return CompletableFuture.completedFuture(
        Optional.ofNullable(disk.files.get(id)).map(Stored::snapshot));
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {}

  @Override
  public void close() {}
}
