package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.messages.BlobId;
import io.kringle.common.Scheduler;
import io.kringle.ring.Peer;

/**
 * Provides time, connections and peer discovery to a node's peer-to-peer transfer of blobs, and
 * learns how its downloads end.
 *
 * <p>{@link Swarms} and its sessions call the host, and are called by it, on one thread. No method
 * of the host or of a {@link PeerConnection} may call back before it returns. The delay of a timer
 * may be shorter than a millisecond.
 */
public interface SwarmHost extends Scheduler {

  /**
   * Opens a new connection, which will carry one blob. The host later calls {@link
   * PeerSession#connected}, or {@link PeerSession#closed} if it fails.
   */
  void dial(Peer peer, PeerSession session);

  /**
   * Announces this node to the {@link Tracker} of a blob, and passes the response to {@link
   * Swarms#addPeers}. A failure needs no report, because announcements are repeated.
   *
   * @param complete whether this node has all pieces
   */
  void announce(BlobId blob, boolean complete);

  /**
   * Reports that the last missing piece of a blob has arrived. It is reported again after each
   * repair of a {@linkplain Swarms#pieceLost lost piece}, and not for a blob that was opened
   * complete.
   */
  void completed(BlobId blob);

  /**
   * Reports that a download has received no valid piece for {@link SwarmConfig#stallTimeout}, and
   * again after each further timeout. The download continues until the host closes the blob.
   *
   * @param reason the state of the download, for an error message
   */
  void stalled(BlobId blob, String reason);

  /**
   * Hashes a stored piece again, because a peer says that it arrived corrupt. If the hash is wrong,
   * the host calls {@link Swarms#pieceLost}.
   */
  void verify(BlobId blob, int piece);
}
