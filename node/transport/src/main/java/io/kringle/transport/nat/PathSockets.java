package io.kringle.transport.nat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.PathKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The socket operations that NAT traversal needs from a transport.
 *
 * <p>Methods are called within a step of the node. Each callback runs exactly once, in a later
 * step. A connection counts only after its handshake has shown the expected id; the transport then
 * merges it into the peer's link, prefers any other path to a relayed one, and calls {@link
 * NatTraversal#pathOpened}. A failed attempt must not be reported as an unreachable peer.
 */
public interface PathSockets {

  /**
   * The current connection to a peer.
   *
   * @param remote the IP address and port of the socket's other end
   * @param ownRing whether the peer's handshake named this node's ring
   */
  record Path(PathKind kind, Endpoint remote, boolean ownRing) {}

  /** Returns the open connection to a peer, if there is one. */
  Optional<Path> path(Id peer);

  /** Returns the IP addresses of this node's interfaces, best first, with its listening port. */
  List<Endpoint> localAddresses();

  /** Dials an address from any port; {@code failed} runs only if no connection results. */
  void dial(Id peer, Endpoint address, Consumer<String> failed);

  /** Dials a member that has called this node, by any route that leads to it. */
  default void callBack(Id member, Endpoint advertised) {
    dial(member, advertised, reason -> {});
  }

  /**
   * Dials an address from the listening port while the peer does the same, and repeats a refused
   * attempt until the timeout. If both dials meet, the lower id takes the part of the TLS server.
   */
  void punch(Id peer, Endpoint address, Duration timeout);

  /**
   * Connects to a relay, presents a ticket, and runs TLS and the handshake with the peer through
   * it. The lower id takes the part of the TLS server. {@code failed} runs as for {@link #dial}.
   */
  void joinCircuit(Id peer, Endpoint relay, Id ticket, Consumer<String> failed);

  /** Checks, on a new connection from any port, whether a node answers at an address. */
  void dialBack(Id peer, Endpoint address, Consumer<Boolean> reached);

  /** Returns a random id that nobody can predict. */
  Id newTicket();
}
