package io.kringle.transport.tcp.handshake;

import io.kringle.transport.tcp.handshake.Greeting.Refusal;

/** Thrown to refuse the remote side of a connection; the message is the reason. */
public final class HandshakeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Refusal refusal;

  /** Creates a temporary refusal. */
  public HandshakeException(String reason) {
    this(new Refusal(false, reason));
  }

  public HandshakeException(Refusal refusal) {
    super(refusal.reason());
    this.refusal = refusal;
  }

  /** Creates a permanent refusal. */
  public static HandshakeException permanent(String reason) {
    return new HandshakeException(new Refusal(true, reason));
  }

  /** Returns the refusal, with a reason that is safe to log. */
  public Refusal refusal() {
    return new Refusal(refusal.permanent(), refusal.ring(), Handshake.printable(refusal.reason()));
  }
}
