package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Corrupt;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Have;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Hello;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Offer;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Request;
import io.kringle.blobs.protocol.swarm.TransferWindow.Transfer;
import io.kringle.common.Bytes;
import io.kringle.common.Invariant;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the pieces of one blob with one peer, as BitTorrent does. Both directions work alike:
 * the sender offers free slots, the receiver requests a piece for each, and the sender sends them
 * at once. Requests never wait in a queue, so there is nothing to cancel and nothing to flood.
 */
final class Link implements PeerSession {
  /** The idle timeout of a link, which also limits the handshake. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  /** The timeout for pieces in transit to advance by {@link #MIN_PROGRESS_BYTES}. */
  static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(30);

  private static final int MIN_PROGRESS_BYTES = 16 << 10;

  /** The number of new pieces per report, unless another message is sent anyway. */
  private static final int HAVE_BATCH = 32;

  final Peer peer;
  final boolean dialled;
  final long openedNanos;

  /** The pieces that the peer has reported or requested. No piece is sent twice on a link. */
  final BitSet theirs = new BitSet();

  final Pieces.Holder holder = new Pieces.Holder();

  private final Swarms node;
  private final Swarm swarm;
  private final List<Transfer> uploads = new ArrayList<>(2);
  private final List<Transfer> downloads = new ArrayList<>(2);
  private @Nullable PeerConnection connection;
  private boolean established;
  private boolean closed;

  /** The number of verified pieces that are not in {@code theirs}. */
  private int lacking;

  /** The number of pieces that the peer has reported. */
  private int reportedByPeer;

  /** The number of {@link Swarm#arrivals} that the peer knows. */
  private int reportedToPeer;

  private boolean offerPending;
  private boolean declinedByPeer;
  private boolean declinedByUs;
  private boolean carriedPiece;
  private long offeredNanos;
  private long activeNanos;
  private long bytesWhenActive;

  Link(Swarms node, Swarm swarm, Peer peer, boolean dialled) {
    this.node = node;
    this.swarm = swarm;
    this.peer = peer;
    this.dialled = dialled;
    this.openedNanos = node.host.now();
    this.offeredNanos = openedNanos;
    this.activeNanos = openedNanos;
  }

  @Override
  public void connected(PeerConnection opened) {
    if (closed) {
      opened.close();
      return;
    }
    connection = opened;
    reportedToPeer = swarm.arrivals.size();
    Bytes pieces = Bytes.of(swarm.pieces.verified.toByteArray());
    opened.send(new Hello(SwarmMessage.VERSION, swarm.blob, pieces));
  }

  @Override
  public void received(SwarmMessage message) {
    if (closed) {
      return;
    }
    if (!handle(message)) {
      swarm.ban(peer);
    } else if (reportedByPeer == swarm.pieces.count && swarm.isComplete()) {
      close();
    }
    node.schedule();
  }

  /** Returns false if the message violates the protocol. */
  private boolean handle(SwarmMessage message) {
    if (!established) {
      return message instanceof Hello hello && onHello(hello);
    } else if (message instanceof Have have) {
      return onHave(have);
    } else if (message instanceof Offer offer) {
      return onOffer(offer);
    } else if (message instanceof Request request) {
      return onRequest(request);
    } else if (message instanceof Corrupt corrupt && swarm.pieces.exists(corrupt.piece())) {
      if (swarm.pieces.verified.get(corrupt.piece())) {
        node.host.verify(swarm.blob, corrupt.piece());
      }
      close();
      return true;
    }
    return false;
  }

  private boolean onHello(Hello hello) {
    BitSet pieces = BitSet.valueOf(hello.pieces().array());
    if (!hello.blob().equals(swarm.blob) || pieces.length() > swarm.pieces.count) {
      return false;
    }
    established = true;
    lacking = swarm.pieces.count - swarm.pieces.missing();
    reportedByPeer = pieces.cardinality();
    pieces.stream().forEach(this::peerHas);
    node.mayUpload(swarm);
    return true;
  }

  private boolean onHave(Have have) {
    for (int piece : have.pieces()) {
      if (!swarm.pieces.exists(piece) || ++reportedByPeer > swarm.pieces.count) {
        return false;
      }
      peerHas(piece);
    }
    if (declinedByPeer) {
      declinedByPeer = false;
      node.mayUpload(swarm);
    }
    return true;
  }

  private void peerHas(int piece) {
    if (!theirs.get(piece)) {
      theirs.set(piece);
      swarm.pieces.peerGained(holder, piece);
      lacking -= swarm.pieces.verified.get(piece) ? 1 : 0;
    }
  }

  private boolean onOffer(Offer offer) {
    int room = canDownload() ? node.downloads.room(swarm.cost) : 0;
    List<Integer> chosen = new ArrayList<>(offer.slots());
    while (chosen.size() < Math.min(room, offer.slots())) {
      int suggestion = offer.suggestion() < 0 ? Pieces.NONE : offer.suggestion() + chosen.size();
      int piece = swarm.pieces.choose(theirs, suggestion, node.host.random());
      if (piece == Pieces.NONE) {
        break;
      }
      chosen.add(piece);
      swarm.pieces.requested.set(piece);
      downloads.add(node.downloads.start(piece, swarm.cost, () -> downloadOverdue(piece)));
    }
    report();
    send(new Request(chosen));
    declinedByUs = chosen.isEmpty();
    if (room == 0) {
      node.awaitRoom(this);
    }
    return true;
  }

  /** The end game: a piece that is overdue may be requested from another peer as well. */
  private void downloadOverdue(int piece) {
    swarm.requestAgain(piece);
    node.schedule();
  }

  private boolean onRequest(Request request) {
    if (!offerPending) {
      return false;
    }
    for (int piece : request.pieces()) {
      Transfer slot = find(uploads, Transfer.OFFERED);
      if (slot == null || piece < 0 || !swarm.pieces.verified.get(piece) || theirs.get(piece)) {
        return false;
      }
      slot.piece = piece;
      peerHas(piece);
      Objects.requireNonNull(connection).sendPiece(swarm.blob, piece);
    }
    for (Transfer unused = find(uploads, Transfer.OFFERED);
        unused != null;
        unused = find(uploads, Transfer.OFFERED)) {
      uploads.remove(unused);
      node.uploads.cancel(unused);
    }
    offerPending = false;
    // A piece that arrived after the offer may be of use to a peer that declined the others.
    declinedByPeer = request.pieces().isEmpty() && swarm.progressNanos() - offeredNanos <= 0;
    node.mayUpload(swarm);
    return true;
  }

  @Override
  public Optional<BlobId> pieceStarted(int piece) {
    Transfer download = find(downloads, piece);
    if (download != null && !download.arriving) {
      download.arriving = true;
      return Optional.of(swarm.blob);
    }
    if (!closed) {
      swarm.ban(peer);
      node.schedule();
    }
    return Optional.empty();
  }

  @Override
  public void pieceReceived(int piece, boolean valid) {
    if (valid) {
      Transfer download = find(downloads, piece);
      if (download != null) {
        finish(downloads, node.downloads, download);
        if (!download.overdue) {
          swarm.pieces.requested.clear(piece);
        }
      }
      swarm.add(piece);
    } else {
      send(new Corrupt(piece));
      swarm.ban(peer);
    }
    node.schedule();
  }

  @Override
  public void pieceSent(int piece) {
    Transfer upload = find(uploads, piece);
    if (upload != null) {
      finish(uploads, node.uploads, upload);
      node.mayUpload(swarm);
      node.schedule();
    }
  }

  private void finish(List<Transfer> transfers, TransferWindow window, Transfer transfer) {
    transfers.remove(transfer);
    window.finish(transfer);
    carriedPiece = true;
    activeNanos = node.host.now();
  }

  @Override
  public void closed() {
    close();
    node.schedule();
  }

  void close() {
    if (closed) {
      return;
    }
    closed = true;
    established = false;
    if (connection != null) {
      connection.close();
    }
    swarm.remove(this);
    uploads.forEach(node.uploads::cancel);
    for (Transfer download : downloads) {
      node.downloads.cancel(download);
      if (!download.overdue) {
        swarm.requestAgain(download.piece);
      }
    }
    uploads.clear();
    downloads.clear();
  }

  /** Returns how urgently the peer needs an offer, or 0 if it cannot get one now. */
  double need() {
    boolean ready =
        lacking > 0
            && !offerPending
            && !declinedByPeer
            && uploads.size() < SwarmMessage.MAX_SLOTS
            && !hasOverdue(uploads);
    // On a busy connection, the offer or its response would wait behind a piece.
    return ready ? lacking / (1.0 + uploads.size() + downloads.size()) : 0;
  }

  void offer(int maxSlots) {
    int slots = Math.min(Math.min(maxSlots, lacking), SwarmMessage.MAX_SLOTS - uploads.size());
    Offer offer = swarm.pieces.offer(slots);
    for (int i = 0; i < offer.slots(); i++) {
      uploads.add(node.uploads.start(Transfer.OFFERED, swarm.cost, node::schedule));
    }
    offerPending = true;
    offeredNanos = node.host.now();
    report();
    send(offer);
  }

  /** Takes note of a piece that this node has just verified. */
  void gained(int piece) {
    if (established && !theirs.get(piece)) {
      lacking++;
      declinedByPeer = false;
    }
    if (swarm.isComplete() || swarm.arrivals.size() - reportedToPeer >= HAVE_BATCH) {
      report();
    }
    if (swarm.isComplete() && reportedByPeer == swarm.pieces.count) {
      close();
    }
  }

  /** Asks for offers again if the last one was declined, and returns whether it was. */
  boolean invite() {
    boolean declined = declinedByUs && !closed;
    if (declined) {
      sendHave();
    }
    return declined;
  }

  private void report() {
    if (reportedToPeer < swarm.arrivals.size()) {
      sendHave();
    }
  }

  private void sendHave() {
    send(new Have(swarm.arrivals.subList(reportedToPeer, swarm.arrivals.size())));
    reportedToPeer = swarm.arrivals.size();
    declinedByUs = false;
  }

  private void send(SwarmMessage message) {
    if (connection != null && !closed) {
      connection.send(message);
    }
  }

  void tick() {
    long bytes = connection == null ? 0 : connection.pieceBytes();
    if (bytes - bytesWhenActive >= MIN_PROGRESS_BYTES) {
      bytesWhenActive = bytes;
      activeNanos = node.host.now();
    }
    if (idleNanos() > (isTransferring() ? TRANSFER_TIMEOUT : IDLE_TIMEOUT).toNanos()) {
      close();
    } else {
      report();
    }
  }

  /** A peer that is late with one piece is asked for no other. */
  boolean canDownload() {
    return !hasOverdue(downloads);
  }

  boolean isEstablished() {
    return established;
  }

  boolean isTransferring() {
    return !downloads.isEmpty() || (!uploads.isEmpty() && uploads.get(0).piece >= 0);
  }

  boolean isReceivingPiece() {
    return downloads.stream().anyMatch(download -> download.arriving);
  }

  boolean hasCarriedPiece() {
    return carriedPiece;
  }

  long idleNanos() {
    return node.host.now() - activeNanos;
  }

  long offeredNanos() {
    return offeredNanos;
  }

  private static @Nullable Transfer find(List<Transfer> transfers, int piece) {
    for (Transfer transfer : transfers) {
      if (transfer.piece == piece) {
        return transfer;
      }
    }
    return null;
  }

  /** The oldest transfer is the first to become overdue. */
  private static boolean hasOverdue(List<Transfer> transfers) {
    return !transfers.isEmpty() && transfers.get(0).overdue;
  }

  /** Checks the link, and adds its downloads that are not overdue to {@code requested}. */
  void checkInvariants(BitSet requested) {
    BitSet onlyOurs = (BitSet) swarm.pieces.verified.clone();
    onlyOurs.andNot(theirs);
    Invariant.holds(!closed, "a swarm keeps a closed link");
    Invariant.holds(
        lacking == (established ? onlyOurs.cardinality() : 0), "a peer's needs are miscounted");
    Invariant.holds(uploads.size() <= SwarmMessage.MAX_SLOTS, "a link has too many uploads");
    for (Transfer download : downloads) {
      if (!download.overdue) {
        Invariant.holds(!requested.get(download.piece), "a piece is requested twice too early");
        requested.set(download.piece);
      }
    }
  }
}
