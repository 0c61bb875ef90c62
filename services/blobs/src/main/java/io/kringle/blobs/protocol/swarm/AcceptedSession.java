package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Hello;
import io.kringle.common.Timer;
import io.kringle.ring.Peer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Handles an incoming blob connection until the peer names the blob, and then delegates. */
final class AcceptedSession implements PeerSession {
  private final Swarms node;
  private final Peer peer;
  private final PeerConnection connection;
  private Timer timeout = Timer.NONE;
  private @Nullable Link link;

  AcceptedSession(Swarms node, Peer peer, PeerConnection connection) {
    this.node = node;
    this.peer = peer;
    this.connection = connection;
  }

  void start() {
    timeout = node.host.after(Link.IDLE_TIMEOUT, this::closed);
  }

  @Override
  public void connected(PeerConnection opened) {
    throw new IllegalStateException("an accepted connection was not dialled");
  }

  @Override
  public void received(SwarmMessage message) {
    if (link == null && stopWaiting() && message instanceof Hello hello) {
      link = node.admit(peer, hello.blob()).orElse(null);
      if (link != null) {
        link.connected(connection);
      }
    }
    if (link == null) {
      closed();
    } else {
      link.received(message);
    }
  }

  @Override
  public Optional<BlobId> pieceStarted(int piece) {
    if (link == null) {
      closed();
      return Optional.empty();
    }
    return link.pieceStarted(piece);
  }

  @Override
  public void pieceReceived(int piece, boolean valid) {
    if (link != null) {
      link.pieceReceived(piece, valid);
    }
  }

  @Override
  public void pieceSent(int piece) {
    if (link != null) {
      link.pieceSent(piece);
    }
  }

  @Override
  public void closed() {
    if (link == null) {
      stopWaiting();
      connection.close();
    } else {
      link.closed();
    }
  }

  private boolean stopWaiting() {
    timeout.cancel();
    return node.handshakes.remove(this);
  }
}
