package io.kringle.transport.tcp;

import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Greeting.InUse;
import io.kringle.transport.tcp.handshake.Greeting.Refusal;

/** The reason why a connection has ended, or is about to. */
sealed interface ConnectionEnd {

  String reason();

  /** Whether a retry would end in the same way. */
  default boolean isPermanent() {
    return this instanceof Refused || this instanceof OtherRing || this instanceof Duplicate;
  }

  /** Whether another node than the wanted one has answered. */
  default boolean isMisdirected() {
    return reason().startsWith(refused(TransportContext.NOT_MEANT));
  }

  /** The connection was closed, lost, or refused temporarily. */
  record Broken(String reason) implements ConnectionEnd {}

  /** One side refused the other permanently. */
  record Refused(String reason) implements ConnectionEnd {}

  /** An unauthenticated peer's handshake failed. It is logged, and treated as no response. */
  record Untrusted(String reason) implements ConnectionEnd {}

  /** The dialled node refused, as it belongs to another ring. */
  record OtherRing(io.kringle.ring.OtherRing ring, String reason) implements ConnectionEnd {}

  /** The dialled node refused, as another process with this node's key is alive. */
  record Duplicate(String reason) implements ConnectionEnd {}

  /** This node has dialled itself. */
  record Self(String reason) implements ConnectionEnd {}

  /** The dialled node refused, as it cannot reach this node at its advertised address. */
  record Unreachable(Greeting.Unreachable verdict, String reason) implements ConnectionEnd {}

  /** Converts the peer's refusal. */
  static ConnectionEnd refusedBy(Greeting greeting) {
    if (greeting instanceof InUse copy) {
      return new Duplicate(copy.reason());
    }
    if (greeting instanceof Greeting.Unreachable verdict) {
      return new Unreachable(verdict, refused(verdict.reason()));
    }
    Refusal refusal = (Refusal) greeting;
    String reason = refused(refusal.reason());
    if (refusal.ring().isPresent()) {
      return new OtherRing(refusal.ring().get(), reason);
    }
    if (refusal.reason().equals(TransportContext.ITSELF)) {
      return new Self(reason);
    }
    return refusal.permanent() ? new Refused(reason) : new Broken(reason);
  }

  private static String refused(String reason) {
    return "refused by the other side: " + reason;
  }
}
