package io.kringle.workloads.blobs;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.swarm.PeerSession;
import io.kringle.blobs.protocol.swarm.SwarmConfig;
import io.kringle.blobs.protocol.swarm.SwarmHost;
import io.kringle.blobs.protocol.swarm.Swarms;
import io.kringle.common.Invariant;
import io.kringle.common.Timer;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A simulated process that transfers blobs with the real {@link Swarms}, but stores no bytes. */
final class ModelNode implements SwarmHost {
  /** The size of the TLS and ring handshakes in each direction. */
  private static final int HANDSHAKE_BYTES = 3_000;

  /** The round trips of TCP, TLS and the ring's handshake. */
  private static final int HANDSHAKE_ROUND_TRIPS = 3;

  final Peer peer;
  final LinkModel.Port port;
  final boolean poisoner;
  final Swarms swarms;

  /** The disk, which a restarted process inherits. */
  final Map<BlobId, Copy> copies = new LinkedHashMap<>();

  final Set<ModelConnection> connections = new LinkedHashSet<>();

  private final BlobsRun run;
  private final LinkModel network;
  private boolean up = true;

  /** A node's copy of one blob. */
  static final class Copy {
    final long length;
    final BitSet verified = new BitSet();

    /** The verified pieces that have since been damaged, unknown to the node. */
    final BitSet rotten = new BitSet();

    long sentBytes;

    /** Whether a download or repair has begun and not ended. */
    boolean downloading;

    boolean delivered;
    boolean failed;

    Copy(long length) {
      this.length = length;
    }

    int pieces() {
      return Manifest.piecesFor(length);
    }
  }

  ModelNode(BlobsRun run, Peer peer, LinkModel.Port port, boolean poisoner, SwarmConfig config) {
    this.run = run;
    this.network = run.network;
    this.peer = peer;
    this.port = port;
    this.poisoner = poisoner;
    this.swarms = new Swarms(peer.id(), config, this);
  }

  boolean isUp() {
    return up;
  }

  Copy copy(BlobId blob) {
    return Objects.requireNonNull(copies.get(blob));
  }

  void start() {
    copies.forEach((blob, copy) -> {
      if (!copy.failed) {
        swarms.open(blob, copy.pieces(), Manifest.pieceSizeFor(copy.length), copy.verified);
        swarms.want(blob, 0, copy.pieces());
      }
    });
  }

  /** Ends the process. Its peers see their connections break, unless it dies {@code silently}. */
  void kill(boolean silently) {
    up = false;
    List.copyOf(connections).forEach(silently ? ModelConnection::vanish : ModelConnection::close);
  }

  void receive(PeerSession session, BlobId blob, int piece, boolean valid) {
    Invariant.holds(
        session.pieceStarted(piece).filter(blob::equals).isPresent(),
        "a piece arrives that was not requested");
    BitSet verified = copy(blob).verified;
    run.context.count(
        !valid
            ? BlobsWorkload.CORRUPT
            : verified.get(piece) ? BlobsWorkload.DUPLICATES : BlobsWorkload.PIECES,
        1);
    if (valid) {
      verified.set(piece);
    }
    session.pieceReceived(piece, valid);
  }

  @Override
  public long now() {
    return network.now();
  }

  @Override
  public RandomGenerator random() {
    return run.random;
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    return network.after(delay.toNanos(), whileUp(task));
  }

  Runnable whileUp(Runnable task) {
    return () -> {
      if (up) {
        task.run();
      }
    };
  }

  @Override
  public void dial(Peer to, PeerSession session) {
    ModelNode target = run.node(to);
    long delayNanos = 2 * (HANDSHAKE_ROUND_TRIPS - 1) * LinkModel.LATENCY_NANOS;
    Runnable connect = whileUp(() -> connect(target, session));
    Runnable respond = () -> network.send(target.port, port, HANDSHAKE_BYTES, connect);
    network.after(delayNanos, () -> network.send(port, target.port, HANDSHAKE_BYTES, respond));
  }

  /** A dead target does not respond, which is harder for the protocol than a refusal. */
  private void connect(ModelNode target, PeerSession session) {
    if (target.up) {
      ModelConnection near = new ModelConnection(this, network.new Stream(port, target.port));
      ModelConnection far = new ModelConnection(target, network.new Stream(target.port, port));
      connections.add(near);
      target.connections.add(far);
      near.attach(far, session);
      far.attach(near, target.swarms.accept(peer, far));
      session.connected(near);
    }
  }

  @Override
  public void announce(BlobId blob, boolean complete) {
    run.announce(this, blob, complete);
  }

  @Override
  public void completed(BlobId blob) {
    Copy copy = copy(blob);
    Invariant.holds(
        copy.verified.cardinality() == copy.pieces(), "a download completes with pieces missing");
    run.downloadEnded(this, copy, true);
  }

  @Override
  public void stalled(BlobId blob, String reason) {
    run.checkStall(this, blob, reason);
    run.downloadEnded(this, copy(blob), false);
    after(Duration.ZERO, () -> swarms.close(blob));
  }

  @Override
  public void verify(BlobId blob, int piece) {
    after(Duration.ZERO, () -> scrub(blob, piece));
  }

  private void scrub(BlobId blob, int piece) {
    Copy copy = copy(blob);
    if (copy.rotten.get(piece) && !copy.failed) {
      run.log(this, "finds that piece " + piece + " has rotted");
      copy.rotten.clear(piece);
      copy.verified.clear(piece);
      run.downloadBegan(this, copy);
      swarms.pieceLost(blob, piece);
    }
  }
}
