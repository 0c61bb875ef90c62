package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Invariant;
import io.kringle.common.Ranges;
import io.kringle.common.Timer;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Downloads and serves the pieces of all blobs of one node. It decides whom to dial and which piece
 * to transfer when, and leaves sockets, files and hashing to its {@link SwarmHost}.
 *
 * <p>Not thread-safe. Methods that name a blob do nothing if the blob is not open. The blobs share
 * the node's connections and its upload and download windows equally.
 */
public final class Swarms {
  /** Six large pieces, or 24 small ones. With four, the uplink is often idle. */
  private static final int UPLOAD_WINDOW = 24;

  /** Only slightly larger, or a node that lags ties up the upload slots of all its peers. */
  private static final int DOWNLOAD_WINDOW = 28;

  /** The maximum number of accepted connections that have not named a blob yet. */
  private static final int MAX_HANDSHAKES = 128;

  private static final Duration TICK = Duration.ofMillis(500);

  final SwarmHost host;
  final SwarmConfig config;
  final TransferWindow uploads;
  final TransferWindow downloads;
  final Set<AcceptedSession> handshakes = new LinkedHashSet<>();

  private final Id self;
  private final Map<BlobId, Swarm> swarms = new LinkedHashMap<>();

  /** Includes every swarm that is downloading or has links. The others cost no periodic work. */
  private final Set<Swarm> active = new LinkedHashSet<>();

  /** The swarms that may have a peer to upload to, in the order of their turns. */
  private final Deque<Swarm> uploadQueue = new ArrayDeque<>();

  /** The links whose offers were declined for lack of room, oldest first. */
  private final Set<Link> awaitingRoom = new LinkedHashSet<>();

  private Timer tick = Timer.NONE;
  private int connections;

  /** Creates the piece exchange of the node {@code self}, without blobs. */
  public Swarms(Id self, SwarmConfig config, SwarmHost host) {
    this.self = self;
    this.config = config;
    this.host = host;
    this.uploads = new TransferWindow(host, UPLOAD_WINDOW);
    this.downloads = new TransferWindow(host, DOWNLOAD_WINDOW);
  }

  /**
   * Starts to serve a blob, and to announce it if it is complete. Does nothing if the blob is open.
   * No piece is downloaded until it is {@linkplain #want wanted}.
   *
   * @param pieceSize the size of a piece in bytes
   * @param verified the pieces that are verified and stored; copied
   */
  public void open(BlobId blob, int pieceCount, int pieceSize, BitSet verified) {
    Ranges.within("pieceCount", pieceCount, 0, Manifest.MAX_PIECES);
    if (!swarms.containsKey(blob)) {
      Swarm swarm =
          new Swarm(this, blob, new Pieces(pieceCount, verified, host.random()), pieceSize);
      swarms.put(blob, swarm);
      swarm.finder.restart();
    }
  }

  /** Stops downloading and serving a blob, and closes its connections. */
  public void close(BlobId blob) {
    Swarm swarm = swarms.remove(blob);
    if (swarm != null) {
      swarm.close();
      active.remove(swarm);
      uploadQueue.remove(swarm);
      schedule();
    }
  }

  /** Closes all blobs and connections, and cancels all timers. */
  public void close() {
    swarms.values().forEach(Swarm::close);
    swarms.clear();
    active.clear();
    uploadQueue.clear();
    List.copyOf(handshakes).forEach(AcceptedSession::closed);
    uploads.close();
    downloads.close();
    tick.cancel();
  }

  /**
   * Supplies peers to dial, usually the response of the tracker. They are tried in order, as far as
   * connections are needed. A download that receives nothing also tries the last.
   */
  public void addPeers(BlobId blob, List<Peer> peers) {
    find(blob).ifPresent(swarm -> swarm.finder.addPeers(peers));
    schedule();
  }

  /** Downloads those of the pieces from {@code from} to {@code to}, exclusive, that are missing. */
  public void want(BlobId blob, int from, int to) {
    find(blob)
        .filter(swarm -> swarm.pieces.exists(from) && from < to)
        .ifPresent(swarm -> swarm.want(from, Math.min(to, swarm.pieces.count)));
  }

  /** Fetches the pieces from {@code from} to {@code to}, exclusive, before all others, in order. */
  public void prioritize(BlobId blob, int from, int to) {
    want(blob, from, to);
    find(blob)
        .map(swarm -> swarm.pieces)
        .filter(pieces -> pieces.exists(from) && from < to)
        .ifPresent(pieces -> pieces.urgent.set(from, Math.min(to, pieces.count)));
  }

  /**
   * Stops serving a piece that has rotted on disk, and downloads it again. This closes the blob's
   * connections, so a pending {@link PeerConnection#sendPiece} needs no further report.
   */
  public void pieceLost(BlobId blob, int piece) {
    Swarm swarm = swarms.get(blob);
    if (swarm != null) {
      want(blob, piece, piece + 1);
      swarm.lose(piece);
      schedule();
    }
  }

  /** Takes over a connection that an authenticated peer has opened, and returns its session. */
  public PeerSession accept(Peer peer, PeerConnection connection) {
    AcceptedSession session = new AcceptedSession(this, peer, connection);
    if (handshakes.size() < MAX_HANDSHAKES) {
      handshakes.add(session);
      session.start();
    } else {
      connection.close();
    }
    return session;
  }

  /** Returns the number of peers that are connected for a blob. */
  public int peers(BlobId blob) {
    return find(blob)
        .map(swarm -> (int) swarm.links.stream().filter(Link::isEstablished).count())
        .orElse(0);
  }

  /** Throws {@link IllegalStateException} if the state is inconsistent or exceeds a bound. */
  public void checkInvariants() {
    swarms.values().forEach(Swarm::checkInvariants);
    uploads.checkInvariants();
    downloads.checkInvariants();
    Invariant.holds(connections <= config.maxConnections(), "a node has too many connections");
    Invariant.holds(
        connections == active.stream().mapToInt(swarm -> swarm.links.size()).sum(),
        "a node has miscounted its connections");
  }

  private Optional<Swarm> find(BlobId blob) {
    return Optional.ofNullable(swarms.get(blob));
  }

  int peersPerSwarm() {
    int share = config.maxConnections() / Math.max(1, active.size());
    return Math.max(2, Math.min(config.maxPeers(), share));
  }

  void dial(Swarm swarm, Peer peer) {
    if (swarm.linkTo(peer).isEmpty()) {
      newLink(swarm, peer, true).ifPresent(link -> host.dial(peer, link));
    }
  }

  /** Returns a link for an accepted connection, unless it must be refused. */
  Optional<Link> admit(Peer peer, BlobId blob) {
    Swarm swarm = swarms.get(blob);
    if (swarm == null) {
      return Optional.empty();
    }
    // If two nodes dial each other, both keep the connection that the lower id has dialled.
    Optional<Link> existing = swarm.linkTo(peer);
    if (existing.isPresent() && existing.get().dialled && self.compareTo(peer.id()) < 0) {
      return Optional.empty();
    }
    existing.ifPresent(Link::close);
    return newLink(swarm, peer, false);
  }

  private Optional<Link> newLink(Swarm swarm, Peer peer, boolean dialled) {
    activate(swarm);
    if (peer.id().equals(self) || swarm.isBanned(peer.id()) || !makeRoom(swarm)) {
      return Optional.empty();
    }
    Link link = new Link(this, swarm, peer, dialled);
    swarm.links.add(link);
    connections++;
    return Optional.of(link);
  }

  /** Returns whether a swarm may have another link, after closing one if necessary. */
  private boolean makeRoom(Swarm swarm) {
    Optional<Link> victim;
    if (swarm.links.size() >= peersPerSwarm()) {
      victim = swarm.dispensableLink();
    } else if (connections < config.maxConnections()) {
      return true;
    } else {
      Swarm largest =
          active.stream().max(Comparator.comparingInt(each -> each.links.size())).orElseThrow();
      victim =
          largest.links.size() > peersPerSwarm()
              ? largest.links.stream().max(Comparator.comparingLong(Link::idleNanos))
              : active.stream().flatMap(each -> each.dispensableLink().stream()).findFirst();
    }
    victim.ifPresent(Link::close);
    return victim.isPresent();
  }

  void linkClosed(Link link) {
    connections--;
    awaitingRoom.remove(link);
  }

  void mayUpload(Swarm swarm) {
    if (!swarm.queued) {
      swarm.queued = true;
      uploadQueue.add(swarm);
    }
  }

  void awaitRoom(Link link) {
    awaitingRoom.add(link);
  }

  /** Fills both windows as far as possible. Every event ends with this call. */
  void schedule() {
    while (!uploadQueue.isEmpty() && uploads.room(1) > 0) {
      Swarm swarm = uploadQueue.remove();
      swarm.queued = false;
      if (swarm.offer(uploads.room(swarm.cost))) {
        mayUpload(swarm);
      }
    }
    if (!awaitingRoom.isEmpty() && downloads.room(1) > 0) {
      // One invitation for each event suffices as long as further events are certain.
      Iterator<Link> waiting = awaitingRoom.iterator();
      boolean invited = false;
      while (waiting.hasNext() && (!invited || downloads.isEmpty())) {
        Link link = waiting.next();
        if (link.canDownload()) {
          waiting.remove();
          invited |= link.invite();
        }
      }
    }
  }

  void activate(Swarm swarm) {
    if (active.add(swarm) && active.size() == 1) {
      tick.cancel();
      tick = host.after(TICK, this::tick);
    }
  }

  private void tick() {
    List.copyOf(active).forEach(Swarm::tick);
    active.removeIf(swarm -> !swarm.isDownloading() && swarm.links.isEmpty());
    if (!active.isEmpty()) {
      tick = host.after(TICK, this::tick);
    }
    schedule();
  }
}
