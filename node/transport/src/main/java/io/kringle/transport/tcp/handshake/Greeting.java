package io.kringle.transport.tcp.handshake;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import java.util.Optional;

/** A handshake message, which two nodes exchange before the first frame. */
public sealed interface Greeting {

  /**
   * The sender's identity: the first greeting of the dialling node, and the accepting node's
   * answer.
   *
   * @param minVersion the lowest supported protocol version
   * @param maxVersion the highest supported version
   * @param features optional capabilities, one bit each
   * @param session random for each start of a transport; distinguishes a restart from a second
   *     connection
   * @param dial the number of connections that the sender has dialled, including this one unless it
   *     is an answer
   * @param ring the sender's ring; empty if it wants to join one
   * @param wanted the node that the sender intends to reach; empty for any
   */
  record Hello(
      boolean answer,
      int minVersion,
      int maxVersion,
      long features,
      Id id,
      long incarnation,
      long session,
      int dial,
      Optional<Id> ring,
      Optional<Id> wanted,
      Endpoint advertised)
      implements Greeting {

    public Peer peer() {
      return new Peer(id, advertised, incarnation);
    }

    /** Returns the same hello, addressed to its own sender and without optional features. */
    public Hello meantForItself() {
      return new Hello(
          answer,
          minVersion,
          maxVersion,
          0,
          id,
          incarnation,
          session,
          dial,
          ring,
          Optional.of(id),
          advertised);
    }
  }

  /**
   * The hello of a node that dials a side connection. It is a kind of its own, so that a node
   * without side connections refuses it.
   */
  record SideHello(Hello hello, String protocol) implements Greeting {}

  /**
   * Precedes the hello of a client that has an access token. It is sent only inside TLS.
   *
   * @param text the token for a member, or a proof of it for another client
   */
  record Token(String text) implements Greeting {
    /** Omits the secret. */
    @Override
    public String toString() {
      return "an access token";
    }
  }

  /** Refuses a client whose token is malformed, unknown, revoked or expired. */
  record TokenRejected(String reason) implements Greeting {}

  /**
   * Refuses the connection.
   *
   * @param permanent whether a retry is useless
   * @param ring the sender's ring, if the reason is that the rings differ
   */
  record Refusal(boolean permanent, Optional<OtherRing> ring, String reason) implements Greeting {
    public Refusal(boolean permanent, String reason) {
      this(permanent, Optional.empty(), reason);
    }
  }

  /** Refuses a node because another live process has its key. */
  record InUse(String reason) implements Greeting {}

  /**
   * Refuses a node whose {@linkplain Handshake#WANTS_DIAL_BACK dial-back} has failed.
   *
   * @param certain whether a retry is useless: nothing, or another program, listens at its address
   */
  record Unreachable(boolean certain, String reason) implements Greeting {}
}
