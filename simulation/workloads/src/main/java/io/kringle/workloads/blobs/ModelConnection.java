package io.kringle.workloads.blobs;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.swarm.PeerConnection;
import io.kringle.blobs.protocol.swarm.PeerSession;
import io.kringle.blobs.protocol.swarm.SwarmMessage;
import io.kringle.common.Invariant;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a simulated connection between two nodes. */
final class ModelConnection implements PeerConnection {
  private final ModelNode node;
  private final LinkModel.Stream out;
  private @Nullable ModelConnection other;
  private @Nullable PeerSession session;
  private boolean closed;

  ModelConnection(ModelNode node, LinkModel.Stream out) {
    this.node = node;
    this.out = out;
  }

  void attach(ModelConnection otherEnd, PeerSession ownSession) {
    other = otherEnd;
    session = ownSession;
  }

  @Override
  public void send(SwarmMessage message) {
    Invariant.holds(!closed, "a message is sent on a closed connection");
    out.sendMessage(sizeOf(message), () -> other().deliver(its -> its.received(message)));
  }

  private static int sizeOf(SwarmMessage message) {
    return switch (message) {
      case SwarmMessage.Hello hello -> Integer.BYTES + BlobId.BYTES + hello.pieces().size();
      case SwarmMessage.Have have -> Integer.BYTES * have.pieces().size();
      case SwarmMessage.Request request -> Integer.BYTES * request.pieces().size();
      default -> 2 * Integer.BYTES;
    };
  }

  @Override
  public void sendPiece(BlobId blob, int piece) {
    ModelNode.Copy copy = node.copy(blob);
    Invariant.holds(copy.verified.get(piece), "a node serves a piece that it has not verified");
    boolean valid = !node.poisoner && !copy.rotten.get(piece);
    int pieceSize = Manifest.pieceSizeFor(copy.length);
    int bytes = (int) Math.min(pieceSize, copy.length - (long) piece * pieceSize);
    copy.sentBytes += bytes;
    out.sendPiece(
        bytes,
        () -> deliver(own -> own.pieceSent(piece)),
        () -> other().deliver(its -> other().node.receive(its, blob, piece, valid)));
  }

  @Override
  public long pieceBytes() {
    return out.pieceBytes() + other().out.pieceBytes();
  }

  @Override
  public void close() {
    if (!closed) {
      vanish();
      node.connections.remove(this);
      out.sendMessage(0, () -> other().deliver(PeerSession::closed));
    }
  }

  /** Stops this end without telling the other. */
  void vanish() {
    closed = true;
    out.clear();
  }

  private void deliver(Consumer<PeerSession> event) {
    if (!closed) {
      event.accept(Objects.requireNonNull(session));
    }
  }

  private ModelConnection other() {
    return Objects.requireNonNull(other);
  }
}
