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
import java.util.function.Consumer;
import java.util.function.Function;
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
  private final Function<Id, Optional<Peer>> firstKnown;
  private final Consumer<Endpoint> probe;
  private final List<Check> open = new ArrayList<>();

  /** The new addresses of moved nodes. Other nodes may still report the old ones. */
  private final BoundedMap<Id, Endpoint> moved = new BoundedMap<>(MAX_MOVED);

  private record Check(Connection newcomer, Hello hello, Peer first, Future<?> timeout) {}

  /** The outcome of a {@code probe} goes to {@link #onAlive} or {@link #onUnreachable}. */
  DuplicateIdResolver(
      TransportContext context, Function<Id, Optional<Peer>> firstKnown, Consumer<Endpoint> probe) {
    this.context = context;
    this.firstKnown = firstKnown;
    this.probe = probe;
  }

  /** Starts a check if one is needed; returns whether the newcomer must wait for it. */
  boolean begin(Connection newcomer, Hello hello) {
    Optional<Peer> known = firstKnown.apply(hello.id()).filter(peer -> conflicts(peer, hello));
    if (known.isEmpty()) {
      return false;
    }
    Peer first = known.get();
    long timeoutMillis = context.config().timeouts().duplicateCheck().toMillis();
    Runnable giveUp = () -> onUnreachable(first.endpoint());
    Future<?> timeout = context.loop().schedule(giveUp, timeoutMillis, TimeUnit.MILLISECONDS);
    open.add(new Check(newcomer, hello, first, timeout));
    probe.accept(first.endpoint());
    return true;
  }

  private boolean conflicts(Peer known, Hello hello) {
    return known.incarnation() == hello.incarnation()
        && known.endpoint().isDialable()
        && !known.endpoint().equals(hello.advertised())
        && !hello.advertised().equals(moved.get(hello.id()));
  }

  void onAlive(Peer peer) {
    for (Check check : take(each -> each.first().equals(peer))) {
      check.newcomer().handshake.refuseDuplicate(check.hello(), peer.endpoint());
    }
  }

  void onUnreachable(Endpoint endpoint) {
    for (Check check : take(each -> each.first().endpoint().equals(endpoint))) {
      Hello hello = check.hello();
      moved.putNewest(hello.id(), hello.advertised());
      check.newcomer().handshake.admit(hello);
    }
  }

  private List<Check> take(Predicate<Check> which) {
    List<Check> taken = open.stream().filter(which).toList();
    open.removeAll(taken);
    taken.forEach(check -> check.timeout().cancel(false));
    return taken;
  }

  void closed(Connection newcomer) {
    take(check -> check.newcomer() == newcomer);
  }
}
