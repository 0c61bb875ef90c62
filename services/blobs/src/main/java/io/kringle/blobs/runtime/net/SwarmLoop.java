package io.kringle.blobs.runtime.net;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.swarm.PeerSession;
import io.kringle.blobs.protocol.swarm.SwarmConfig;
import io.kringle.blobs.protocol.swarm.SwarmHost;
import io.kringle.blobs.protocol.swarm.Swarms;
import io.kringle.blobs.runtime.disk.BlobFile;
import io.kringle.common.BackOff;
import io.kringle.common.Timer;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a node's peer-to-peer transfer of blobs on the blob event loop, to which it is confined.
 *
 * <p>A blob is open in the swarm from its first use, by this node or a peer, until it has had no
 * download and no peer for five to ten minutes. So idle copies cause no announcements.
 */
// Justification: announcements and verifications are repeated, so their failures need no handling.
@SuppressWarnings("FutureReturnValueIgnored")
final class SwarmLoop implements SwarmHost {
  private static final Logger LOG = Logs.get(SwarmLoop.class);
  private static final Duration IDLE = Duration.ofMinutes(5);

  /** Bounds the announcements of a node that stores many blobs in a short time. */
  private static final int MAX_SEEDED = 256;

  private static final Duration FIRST_PUSH_DELAY = Duration.ofMillis(20);
  private static final Duration MAX_PUSH_DELAY = Duration.ofMillis(500);

  final PieceTraffic traffic;
  final BlobTracker tracker;
  private final Function<BlobId, Optional<BlobFile>> files;
  private final BiFunction<Peer, ChannelHandler, CompletionStage<Channel>> dialer;
  private final RandomGenerator random = new SplittableRandom();
  private final Swarms swarms;
  private final Map<BlobId, OpenBlob> open = new LinkedHashMap<>();

  private static final class OpenBlob {
    final BlobFile file;
    final List<CompletableFuture<Void>> downloads = new ArrayList<>();
    boolean wasUsed = true;

    /** Whether the swarm knows that the copy is complete. */
    boolean isSeeding;

    OpenBlob(BlobFile file) {
      this.file = file;
    }
  }

  SwarmLoop(
      Id self,
      SwarmConfig config,
      PieceTraffic traffic,
      BlobTracker tracker,
      Function<BlobId, Optional<BlobFile>> files,
      BiFunction<Peer, ChannelHandler, CompletionStage<Channel>> dialer) {
    this.traffic = traffic;
    this.tracker = tracker;
    this.files = files;
    this.dialer = dialer;
    swarms = new Swarms(self, config, this);
    long idle = IDLE.toNanos();
    traffic.loop.scheduleWithFixedDelay(this::closeIdle, idle, idle, TimeUnit.NANOSECONDS);
  }

  /** Completes {@code done} when the copy has all pieces. */
  void download(BlobFile file, CompletableFuture<Void> done) {
    BlobId id = file.manifest().id();
    OpenBlob blob = open(id);
    if (blob == null || blob.file != file) {
      done.completeExceptionally(gone(id));
    } else if (file.isComplete()) {
      done.complete(null);
    } else {
      traffic.counters.downloads.add(blob.downloads.isEmpty() ? 1 : 0);
      blob.downloads.add(done);
      swarms.want(id, 0, file.manifest().pieces());
    }
  }

  private @Nullable OpenBlob open(BlobId id) {
    closeIfGone(id);
    OpenBlob blob = open.get(id);
    BlobFile file = files.apply(id).orElse(null);
    if (blob != null) {
      blob.wasUsed = true;
    } else if (file != null && file.manifest().pieces() > 0) {
      closeExcess();
      blob = new OpenBlob(file);
      open.put(id, blob);
      Manifest manifest = file.manifest();
      BitSet pieces = file.pieces();
      blob.isSeeding = pieces.cardinality() == manifest.pieces();
      swarms.open(id, manifest.pieces(), manifest.pieceSize(), pieces);
    }
    return blob;
  }

  /** Closes the oldest complete copy without peers. A peer that asks for it opens it again. */
  private void closeExcess() {
    if (open.size() >= MAX_SEEDED) {
      open.entrySet().stream()
          .filter(each -> each.getValue().isSeeding && swarms.peers(each.getKey()) == 0)
          .findFirst()
          .ifPresent(each -> close(each.getKey(), null));
    }
  }

  /** Serves a copy that this node has completed from a local source. */
  void ingested(BlobId id) {
    completedLocally(id);
    open(id);
  }

  /** Ends the downloads of a copy that has got its pieces without the swarm. */
  void completedLocally(BlobId id) {
    OpenBlob blob = open.get(id);
    if (blob != null && !blob.isSeeding) {
      close(id, null);
    }
  }

  /** Announces a complete copy often, so that this node soon dials the nodes that download it. */
  void push(BlobId id, BooleanSupplier isWanted) {
    push(id, isWanted, new BackOff(FIRST_PUSH_DELAY, MAX_PUSH_DELAY, random));
  }

  private void push(BlobId id, BooleanSupplier isWanted, BackOff delays) {
    if (isWanted.getAsBoolean() && open(id) != null) {
      announce(id, true);
      after(delays.next(), () -> push(id, isWanted, delays));
    }
  }

  void want(BlobId id, int from, int toExclusive) {
    if (open(id) != null) {
      swarms.want(id, from, toExclusive);
    }
  }

  void prioritize(BlobId id, int from, int toExclusive) {
    if (open(id) != null) {
      swarms.prioritize(id, from, toExclusive);
    }
  }

  /** Fetches a damaged piece again. */
  void pieceLost(BlobId id, int piece) {
    OpenBlob blob = open(id);
    if (blob != null && !blob.file.has(piece)) {
      blob.isSeeding = false;
      swarms.pieceLost(id, piece);
    }
  }

  /** Closes a blob whose copy has been deleted or evicted. */
  void closeIfGone(BlobId id) {
    OpenBlob blob = open.get(id);
    if (blob != null && files.apply(id).orElse(null) != blob.file) {
      close(id, gone(id));
    }
  }

  private static KringleException gone(BlobId id) {
    return new KringleException(Kind.NOT_FOUND, "blob " + id + " was deleted");
  }

  private void close(BlobId id, @Nullable KringleException failure) {
    OpenBlob blob = open.remove(id);
    if (blob != null) {
      swarms.close(id);
      finish(blob, failure);
    }
  }

  private void finish(OpenBlob blob, @Nullable KringleException failure) {
    List<CompletableFuture<Void>> downloads = List.copyOf(blob.downloads);
    blob.downloads.clear();
    traffic.counters.downloads.add(downloads.isEmpty() ? 0 : -1);
    if (failure == null) {
      downloads.forEach(done -> done.complete(null));
    } else {
      blob.file.failReaders(failure);
      downloads.forEach(done -> done.completeExceptionally(failure));
    }
  }

  private void closeIdle() {
    Map.copyOf(open)
        .forEach((id, blob) -> {
          boolean isBusy = !blob.downloads.isEmpty() || swarms.peers(id) > 0;
          if (!isBusy && !blob.wasUsed) {
            close(id, null);
          }
          blob.wasUsed = isBusy;
        });
  }

  ChannelHandler accept(Peer from) {
    return new SwarmChannel(this, connection -> swarms.accept(from, connection));
  }

  /** Opens a copy in the swarm, if there is one, because a peer asks for it. */
  void wanted(BlobId blob) {
    open(blob);
  }

  /** Returns the copy of a blob that is open in the swarm. */
  BlobFile file(BlobId blob) {
    return Objects.requireNonNull(open.get(blob)).file;
  }

  void writeFailed(BlobFile file, Throwable failure) {
    OpenBlob blob = open.get(file.manifest().id());
    if (blob != null && blob.file == file) {
      close(file.manifest().id(), ApiFailures.of(failure));
    }
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    if (traffic.loop.isShuttingDown()) {
      return Timer.NONE;
    }
    Future<?> scheduled =
        traffic
            .loop
            .schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS)
            .addListener(ran -> {
              if (!ran.isSuccess() && !ran.isCancelled()) {
                LOG.error("a timer of the piece exchange failed", ran.cause());
              }
            });
    return () -> scheduled.cancel(false);
  }

  @Override
  public void dial(Peer peer, PeerSession session) {
    SwarmChannel handler =
        new SwarmChannel(
            this,
            connection -> {
              session.connected(connection);
              return session;
            });
    dialer
        .apply(peer, handler)
        .whenComplete((channel, failure) -> {
          if (failure != null) {
            LOG.debug("cannot open a blob connection to {}: {}", peer, failure.getMessage());
            traffic.onLoop(session::closed);
          }
        });
  }

  @Override
  public void announce(BlobId blob, boolean complete) {
    tracker
        .announce(blob, complete)
        .thenAccept(peers -> traffic.onLoop(() -> swarms.addPeers(blob, peers)));
  }

  @Override
  public void completed(BlobId id) {
    traffic.onLoop(() -> checkComplete(id));
  }

  /** The disk may have lost a piece before the swarm heard of its arrival. */
  private void checkComplete(BlobId id) {
    OpenBlob blob = open.get(id);
    if (blob == null) {
      return;
    }
    int missing = blob.file.pieces().nextClearBit(0);
    blob.isSeeding = missing == blob.file.manifest().pieces();
    if (blob.isSeeding) {
      finish(blob, null);
    } else {
      swarms.pieceLost(id, missing);
    }
  }

  @Override
  public void stalled(BlobId id, String reason) {
    BlobFile file = file(id);
    String message = "the download of blob " + id + " has stalled: " + reason;
    traffic.onLoop(() ->
        close(id, file.isComplete() ? null : new KringleException(Kind.UNAVAILABLE, message)));
  }

  @Override
  public void verify(BlobId id, int piece) {
    BlobFile file = file(id);
    CompletableFuture.runAsync(() -> file.serve(piece), traffic.disk);
  }
}
