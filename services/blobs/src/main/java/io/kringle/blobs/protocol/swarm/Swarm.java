package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.messages.BlobId;
import io.kringle.common.BoundedMap;
import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** One node's part in the peer-to-peer distribution of one blob: its pieces and its peers. */
final class Swarm {
  /** After this time without a piece, a link gives way to a newcomer. */
  static final Duration GRACE = Duration.ofSeconds(1);

  /** After this time, even a busy link gives way, so that a full source serves everyone in turn. */
  static final Duration TURN = Duration.ofSeconds(20);

  private static final int MAX_BANS = 1_024;

  /** One offer in this many ignores need, so that no peer starves. */
  private static final int FAIR_OFFER_INTERVAL = 4;

  final BlobId blob;
  final Pieces pieces;
  final PeerFinder finder;

  /** The cost of a piece in a {@link TransferWindow}. */
  final int cost;

  /** At most one link for each peer, including those that are being dialled. */
  final List<Link> links = new ArrayList<>();

  /** The pieces in the order of their arrival. Each link reports them from its own position. */
  final List<Integer> arrivals = new ArrayList<>();

  /** Whether the swarm is in the node's queue for upload slots. */
  boolean queued;

  private final Swarms node;
  private final BoundedMap<Id, Long> bannedAtNanos = new BoundedMap<>(MAX_BANS);
  private long progressNanos;
  private long stallReportedNanos;
  private long offers;
  private boolean closed;

  Swarm(Swarms node, BlobId blob, Pieces pieces, int pieceSize) {
    this.node = node;
    this.blob = blob;
    this.pieces = pieces;
    this.cost = TransferWindow.costOf(pieceSize);
    this.finder = new PeerFinder(node, this);
    this.progressNanos = node.host.now();
    this.stallReportedNanos = progressNanos;
  }

  boolean isComplete() {
    return pieces.missing() == 0;
  }

  boolean isDownloading() {
    return pieces.lacksWanted();
  }

  /** Adds the pieces from {@code from} to {@code to}, exclusive, to the download. */
  void want(int from, int to) {
    if (pieces.wanted.nextClearBit(from) >= to) {
      return;
    }
    boolean wasDownloading = isDownloading();
    pieces.wanted.set(from, to);
    if (!wasDownloading && isDownloading()) {
      beginDownload();
    }
    links.forEach(Link::invite);
  }

  private void beginDownload() {
    progressNanos = node.host.now();
    stallReportedNanos = progressNanos;
    node.activate(this);
    finder.restart();
  }

  /** Returns when the last piece arrived, or the download began. */
  long progressNanos() {
    return progressNanos;
  }

  /** Adds a piece that has been verified and stored. */
  void add(int piece) {
    if (closed || !pieces.setVerified(piece, true)) {
      return;
    }
    arrivals.add(piece);
    progressNanos = node.host.now();
    stallReportedNanos = progressNanos;
    // Backwards, because a link removes itself when both sides are complete.
    for (int i = links.size() - 1; i >= 0; i--) {
      links.get(i).gained(piece);
    }
    node.mayUpload(this);
    if (isComplete()) {
      pieces.urgent.clear();
      finder.restart();
      node.host.completed(blob);
    }
  }

  /** Removes a piece. Rot is rare, so new handshakes take the place of a message that retracts. */
  void lose(int piece) {
    if (pieces.exists(piece) && pieces.verified.get(piece)) {
      closeLinks();
      arrivals.clear();
      pieces.setVerified(piece, false);
      beginDownload();
    }
  }

  /** Makes a piece eligible again after its download has failed or become overdue. */
  void requestAgain(int piece) {
    pieces.requested.clear(piece);
    for (Link link : links) {
      if (link.theirs.get(piece) && !pieces.verified.get(piece)) {
        link.invite();
      }
    }
  }

  /** Offers a share of the free upload slots to a peer. Returns false if none can take an offer. */
  boolean offer(int room) {
    Link best = null;
    int ready = 0;
    for (Link link : links) {
      if (link.need() > 0) {
        ready++;
        best = best == null || precedes(link, best) ? link : best;
      }
    }
    if (best == null) {
      return false;
    }
    offers++;
    best.offer(Math.max(1, room / ready));
    return true;
  }

  /**
   * Ranks two peers for an offer. A source prefers the peer that passes its pieces on, as in
   * BitTorrent's super-seeding: nodes that all others have banned gather at the source, and would
   * get the only copy of most pieces. Other nodes prefer the peer that lacks the most, because the
   * slowest node decides when a distribution ends.
   */
  private boolean precedes(Link one, Link other) {
    if (isComplete() && one.holder.exclusivePieces != other.holder.exclusivePieces) {
      return one.holder.exclusivePieces < other.holder.exclusivePieces;
    } else if (isComplete() || offers % FAIR_OFFER_INTERVAL == 0) {
      return one.offeredNanos() - other.offeredNanos() < 0;
    }
    return one.need() > other.need();
  }

  Optional<Link> linkTo(Peer peer) {
    return links.stream().filter(link -> link.peer.id().equals(peer.id())).findAny();
  }

  /** Returns the link that should give way to a newcomer, if any. */
  Optional<Link> dispensableLink() {
    long now = node.host.now();
    return links.stream()
        .filter(link -> !link.isTransferring() && link.idleNanos() > GRACE.toNanos())
        .max(Comparator.comparingLong(Link::idleNanos))
        .or(() ->
            links.stream()
                .filter(link -> link.hasCarriedPiece() && now - link.openedNanos > TURN.toNanos())
                .findFirst());
  }

  void remove(Link link) {
    links.remove(link);
    pieces.peerLeft(link.theirs);
    node.linkClosed(link);
    finder.linkClosed();
  }

  void ban(Peer peer) {
    bannedAtNanos.putNewest(peer.id(), node.host.now());
    linkTo(peer).ifPresent(Link::close);
  }

  /** A ban lasts half the stall timeout, so that a repaired source gets a second chance. */
  boolean isBanned(Id peer) {
    Long since = bannedAtNanos.get(peer);
    return since != null && node.host.now() - since < node.config.stallTimeout().toNanos() / 2;
  }

  void tick() {
    List.copyOf(links).forEach(Link::tick);
    long now = node.host.now();
    if (isDownloading()
        && now - stallReportedNanos >= node.config.stallTimeout().toNanos()
        && links.stream().noneMatch(Link::isReceivingPiece)) {
      stallReportedNanos = now;
      node.host.stalled(
          blob,
          ("no valid piece has arrived for "
                  + Duration.ofNanos(now - progressNanos).toSeconds()
                  + " s; ")
              + (pieces.missing() + " of " + pieces.count + " pieces are missing, ")
              + (links.stream().filter(Link::isEstablished).count() + " peers are connected, and ")
              + (bannedAtNanos.size() + " have been banned for sending corrupt data"));
    }
  }

  void close() {
    closed = true;
    closeLinks();
    finder.stop();
  }

  private void closeLinks() {
    List.copyOf(links).forEach(Link::close);
  }

  void checkInvariants() {
    BitSet requested = new BitSet();
    links.forEach(link -> link.checkInvariants(requested));
    pieces.checkInvariants(links.stream().map(link -> link.theirs).toList());
    Invariant.holds(requested.equals(pieces.requested), "a piece is requested from no peer");
    Invariant.holds(links.size() <= node.config.maxPeers(), "a swarm has too many peers");
    Invariant.holds(
        links.stream().map(link -> link.peer.id()).distinct().count() == links.size(),
        "a swarm has two links to one peer");
    Invariant.holds(
        links.stream().noneMatch(link -> isBanned(link.peer.id())), "a banned peer has a link");
  }
}
