package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.messages.BlobId;
import java.util.Optional;

/**
 * Receives the events of one {@link PeerConnection}, which transfers the pieces of a blob. The host
 * calls it on the thread of {@link Swarms}. Every method may be called after the connection has
 * closed. A session closes its connection if the peer violates the protocol.
 */
public interface PeerSession {
  /** Reports that {@link SwarmHost#dial} has succeeded. */
  void connected(PeerConnection connection);

  /** Handles a message from the peer. */
  void received(SwarmMessage message);

  /**
   * Reports the header of a piece, before the host allocates memory for its bytes.
   *
   * @return the blob that the piece belongs to; empty if the piece was not requested, in which case
   *     the connection has been closed
   */
  Optional<BlobId> pieceStarted(int piece);

  /**
   * Reports a piece that has arrived. The same piece may arrive on two connections at once, so the
   * host must verify a piece before it overwrites anything. If the host cannot store a piece, it
   * closes the blob instead.
   *
   * @param valid true if the piece has the right hash and is stored, so that it can be served;
   *     false if the hash is wrong, which bans the peer
   */
  void pieceReceived(int piece, boolean valid);

  /** Reports that {@link PeerConnection#sendPiece} has finished. */
  void pieceSent(int piece);

  /** Reports that the connection has ended, or could not be opened. */
  void closed();
}
