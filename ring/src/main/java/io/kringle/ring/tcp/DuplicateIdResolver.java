package io.kringle.ring.tcp;

import io.kringle.ring.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.tcp.Greeting.Hello;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Decides between two processes that claim the same id and incarnation at different addresses: they
 * run on copies of one data directory, or one node has moved. The newcomer waits in its handshake
 * while this node asks the process known first whether it is alive. If that answers, the newcomer
 * is refused. If it cannot be reached, or does not answer within {@link
 * TcpConfig.Timeouts#duplicateCheck}, the node has moved, and the newcomer is accepted.
 *
 * <p>Bounds: every contest is one of the connections in their handshake; the latest {@value
 * #MAX_MOVED} that have moved are remembered.
 */
final class DuplicateIdResolver {
  private static final int MAX_MOVED = 1_024;

  private final TransportContext context;
  private final Asking asking;
  private final List<Contest> open = new ArrayList<>();

  /** The new addresses of nodes that have moved: other nodes may still know the old ones. */
  private final BoundedMap<Id, Endpoint> moved = new BoundedMap<>(MAX_MOVED);

  /** Finds and asks the process that was known first. */
  interface Asking {
    /** The peer that this node knows under an id. */
    Optional<Peer> known(Id id);

    /**
     * Asks the process at this endpoint whether it is alive; {@link #lives} or {@link #isGone} is
     * called with the outcome.
     */
    void ask(Endpoint at);
  }

  private record Contest(Connection newcomer, Hello hello, Peer first, Future<?> timeout) {}

  DuplicateIdResolver(TransportContext context, Asking asking) {
    this.context = context;
    this.asking = asking;
  }

  /**
   * Begins a contest if there has to be one; returns whether the newcomer has to wait for its end.
   */
  boolean begin(Connection newcomer, Hello hello) {
    Optional<Peer> known = asking.known(hello.id()).filter(peer -> isContested(peer, hello));
    if (known.isEmpty()) {
      return false;
    }
    Peer first = known.get();
    long patience = context.config().timeouts().duplicateCheck().toMillis();
    Runnable giveUp = () -> isGone(first.endpoint());
    Future<?> timeout = context.loop().schedule(giveUp, patience, TimeUnit.MILLISECONDS);
    open.add(new Contest(newcomer, hello, first, timeout));
    asking.ask(first.endpoint());
    return true;
  }

  private boolean isContested(Peer known, Hello hello) {
    return known.incarnation() == hello.incarnation()
        && !known.endpoint().equals(hello.advertised())
        && !hello.advertised().equals(moved.get(hello.id()));
  }

  /** A peer has shown that it is alive. */
  void lives(Peer peer) {
    for (Contest duplicateCheck : take(each -> each.first().equals(peer))) {
      duplicateCheck
          .newcomer()
          .introduction()
          .refuseDouble(duplicateCheck.hello(), peer.endpoint());
    }
  }

  /** No process can be reached at an endpoint. */
  void isGone(Endpoint endpoint) {
    for (Contest duplicateCheck : take(each -> each.first().endpoint().equals(endpoint))) {
      Hello hello = duplicateCheck.hello();
      moved.putNewest(hello.id(), hello.advertised());
      duplicateCheck.newcomer().introduction().letIn(hello);
    }
  }

  private List<Contest> take(Predicate<Contest> which) {
    List<Contest> taken = open.stream().filter(which).toList();
    open.removeAll(taken);
    taken.forEach(duplicateCheck -> duplicateCheck.timeout().cancel(false));
    return taken;
  }

  /** The connection of a newcomer was closed during its contest. */
  void closed(Connection newcomer) {
    take(duplicateCheck -> duplicateCheck.newcomer() == newcomer);
  }
}
