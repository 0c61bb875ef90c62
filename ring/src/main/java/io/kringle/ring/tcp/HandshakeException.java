package io.kringle.ring.tcp;

import io.kringle.ring.OtherRing;
import java.util.Optional;

/** Thrown to refuse the remote side of a connection; the message is the reason. */
final class HandshakeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean forGood;

  /** This node's ring, if the reason is that the rings differ. */
  private final transient Optional<OtherRing> ring;

  HandshakeException(String reason) {
    this(false, Optional.empty(), reason);
  }

  private HandshakeException(boolean forGood, Optional<OtherRing> ring, String reason) {
    super(reason);
    this.forGood = forGood;
    this.ring = ring;
  }

  /** Creates a permanent refusal. */
  static HandshakeException forGood(String reason) {
    return new HandshakeException(true, Optional.empty(), reason);
  }

  /** Creates a refusal because the peer is not in this node's ring, {@code own}. */
  static HandshakeException otherRing(OtherRing own, String reason) {
    return new HandshakeException(true, Optional.of(own), reason);
  }

  Optional<OtherRing> ring() {
    return ring;
  }

  boolean isForGood() {
    return forGood;
  }
}
