package io.kringle.transport.tcp;

import io.kringle.ring.OtherRing;
import java.util.Optional;

/** Thrown to refuse the remote side of a connection; the message is the reason. */
final class HandshakeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean permanent;

  /** This node's ring, if the reason is that the rings differ. */
  private final transient Optional<OtherRing> ring;

  HandshakeException(String reason) {
    this(false, Optional.empty(), reason);
  }

  private HandshakeException(boolean permanent, Optional<OtherRing> ring, String reason) {
    super(reason);
    this.permanent = permanent;
    this.ring = ring;
  }

  /** Creates a permanent refusal. */
  static HandshakeException permanent(String reason) {
    return new HandshakeException(true, Optional.empty(), reason);
  }

  /** Creates a refusal because the peer is not in this node's ring, {@code own}. */
  static HandshakeException otherRing(OtherRing own, String reason) {
    return new HandshakeException(true, Optional.of(own), reason);
  }

  Optional<OtherRing> ring() {
    return ring;
  }

  boolean isPermanent() {
    return permanent;
  }
}
