package io.kringle.transport.tcp;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Decides which of two processes is accepted when both claim to be the same node. They have
 * different addresses, but the same node id and incarnation. Either they run on copies of one data
 * directory, or the node has moved. The newcomer's handshake waits while this node probes the known
 * process. If that responds within {@link TcpConfig.Timeouts#duplicateCheck}, the newcomer is
 * refused; otherwise it is accepted.
 *
 * <p>Bounds: each check belongs to a connection in its handshake; the last {@value #MAX_MOVED}
 * moves are remembered.
 */
final class DuplicateIdResolver {
  private static final int MAX_MOVED = 1_024;

  private final TransportContext context;
  private final Prober prober;
  private final List<Check> open = new ArrayList<>();

  /** The new addresses of moved nodes. Other nodes may still report the old ones. */
  private final BoundedMap<Id, Endpoint> moved = new BoundedMap<>(MAX_MOVED);

  /** Finds and probes the process that was known first. */
  interface Prober {
    Optional<Peer> known(Id id);

    /** Probes an endpoint; the outcome goes to {@link #onAlive} or {@link #onUnreachable}. */
    void ask(Endpoint at);
  }

  private record Check(Connection newcomer, Hello hello, Peer first, Future<?> timeout) {}

  DuplicateIdResolver(TransportContext context, Prober prober) {
    this.context = context;
    this.prober = prober;
  }

  /** Starts a check if one is needed; returns whether the newcomer must wait for it. */
  boolean begin(Connection newcomer, Hello hello) {
    Optional<Peer> known = prober.known(hello.id()).filter(peer -> conflicts(peer, hello));
    if (known.isEmpty()) {
      return false;
    }
    Peer first = known.get();
    long timeoutMillis = context.config().timeouts().duplicateCheck().toMillis();
    Runnable giveUp = () -> onUnreachable(first.endpoint());
    Future<?> timeout = context.loop().schedule(giveUp, timeoutMillis, TimeUnit.MILLISECONDS);
    open.add(new Check(newcomer, hello, first, timeout));
    prober.ask(first.endpoint());
    return true;
  }

  private boolean conflicts(Peer known, Hello hello) {
    return known.incarnation() == hello.incarnation()
        && known.endpoint().isDialable()
        && !known.endpoint().equals(hello.advertised())
        && !hello.advertised().equals(moved.get(hello.id()));
  }

  void onAlive(Peer peer) {
    for (Check duplicateCheck : take(each -> each.first().equals(peer))) {
      duplicateCheck
          .newcomer()
          .handshake()
          .refuseDuplicate(duplicateCheck.hello(), peer.endpoint());
    }
  }

  void onUnreachable(Endpoint endpoint) {
    for (Check duplicateCheck : take(each -> each.first().endpoint().equals(endpoint))) {
      Hello hello = duplicateCheck.hello();
      moved.putNewest(hello.id(), hello.advertised());
      duplicateCheck.newcomer().handshake().admit(hello);
    }
  }

  private List<Check> take(Predicate<Check> which) {
    List<Check> taken = open.stream().filter(which).toList();
    open.removeAll(taken);
    taken.forEach(duplicateCheck -> duplicateCheck.timeout().cancel(false));
    return taken;
  }

  void closed(Connection newcomer) {
    take(duplicateCheck -> duplicateCheck.newcomer() == newcomer);
  }
}
