package io.kringle.ring.nat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds and connects nodes that cannot be dialled. Signatures only. */
public abstract class NatTraversal implements NodeLookup {
  /** Gives this node sockets; before it joins. */
  public abstract void attach(PathSockets sockets);

  /** Opens a path to a peer that has none. {@code done} runs once, in a later step. */
  public abstract void connect(Peer peer, List<Endpoint> hints, Consumer<Result<PathKind>> done);

  /** Reports that a link has a new current connection, whoever dialled. */
  public abstract void pathOpened(Peer peer, PathKind kind);

  /** Uses up a ticket at this relay; empty if it is unknown, used or expired. */
  public abstract Optional<Circuit> redeem(Id ticket);

  /** Frees a circuit that {@link #redeem} returned. Idempotent. */
  public abstract void circuitClosed(Circuit circuit);

  /** Returns the members whose connections must stay open. */
  public abstract List<Peer> relays();

  /** Returns the addresses at which a peer may try to dial this node. */
  public abstract List<Endpoint> addresses();

  /** Returns the address on which two members agree. */
  public abstract Optional<Endpoint> publicAddress();

  /** Whether members could dial this node back. */
  public abstract boolean isReachable();
}
