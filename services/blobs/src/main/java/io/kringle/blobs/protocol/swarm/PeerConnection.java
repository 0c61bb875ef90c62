package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.messages.BlobId;

/**
 * A reliable, ordered connection that carries the messages and pieces of one blob between two
 * nodes. The host implements it. A failure is reported to {@link PeerSession#closed}.
 */
public interface PeerConnection {
  /**
   * Sends a message. It may overtake pieces, but not other messages. The host closes the connection
   * if the peer leaves too many messages unread.
   */
  void send(SwarmMessage message);

  /**
   * Sends a stored piece, and calls {@link PeerSession#pieceSent} when its last byte is written. At
   * most {@link SwarmMessage#MAX_SLOTS} pieces are pending on a connection.
   */
  void sendPiece(BlobId blob, int piece);

  /**
   * Returns how many bytes of pieces this connection has read and written, including parts of
   * pieces. The number distinguishes a slow connection from a dead one.
   */
  long pieceBytes();

  /**
   * Closes the connection. Messages that were sent before should still be delivered if that needs
   * no waiting. Pending pieces are dropped. Idempotent.
   */
  void close();
}
