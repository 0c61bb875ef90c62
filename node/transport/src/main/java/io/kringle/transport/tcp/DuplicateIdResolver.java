package io.kringle.transport.tcp;

import io.kringle.codec.LivenessProbe;
import io.kringle.common.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Decides which of two processes is accepted when both claim to be the same node, in any role and
 * at any position. Either they share a key, or the node has restarted. The newcomer's handshake
 * waits while this node probes the known process, over its connection or else at its address. If
 * that responds within {@link TcpConfig.Timeouts#duplicateCheck}, the newcomer is refused;
 * otherwise it is accepted, at once if the known process is certainly gone.
 *
 * <p>Bounds: each check belongs to a connection in its handshake; the last {@value #MAX_MOVED}
 * moves are remembered.
 */
final class DuplicateIdResolver {
  private static final int MAX_MOVED = 1_024;
  private static final long SUSPICION_INTERVAL = TimeUnit.SECONDS.toNanos(1);

  private final TransportContext context;
  private final PeerLinks links;
  private final ConnectionQuota quota;
  private final List<Check> open = new ArrayList<>();
  private long suspectedAt = System.nanoTime() - SUSPICION_INTERVAL;

  /** The new addresses of moved nodes. Other nodes may still report the old ones. */
  private final BoundedMap<Id, Endpoint> moved = new BoundedMap<>(MAX_MOVED);

  /** A waiting handshake; {@code over} is the connection of the known process, if it has one. */
  private record Check(
      Connection newcomer, Hello hello, Peer first, Optional<Connection> over, Future<?> timeout) {}

  DuplicateIdResolver(TransportContext context, PeerLinks links, ConnectionQuota quota) {
    this.context = context;
    this.links = links;
    this.quota = quota;
  }

  /** Starts a check if one is needed; returns whether the newcomer must wait for it. */
  boolean begin(Connection newcomer, Hello hello) {
    Optional<Connection> over =
        links
            .current(hello.id())
            .or(() ->
                links.current().stream().filter(each -> isOneNode(each.peer(), hello)).findFirst());
    Optional<Peer> known =
        over.isPresent()
            ? over.filter(each -> each.session() != hello.session()).map(Connection::peer)
            : quota.pinned().stream().filter(peer -> isElsewhere(peer, hello)).findFirst();
    if (known.isEmpty()) {
      return false;
    }
    Peer first = known.get();
    long timeoutMillis = context.config().timeouts().duplicateCheck().toMillis();
    Runnable giveUp = () -> admit(check -> check.first().equals(first));
    Future<?> timeout = context.loop().schedule(giveUp, timeoutMillis, TimeUnit.MILLISECONDS);
    open.add(new Check(newcomer, hello, first, over, timeout));
    if (over.isPresent()) {
      links.sendOwn(first, new LivenessProbe());
    } else {
      probe(first.endpoint());
    }
    return true;
  }

  private static boolean isOneNode(Peer known, Hello hello) {
    return EvenIds.areOneNode(known.id(), hello.id());
  }

  private boolean isElsewhere(Peer known, Hello hello) {
    return isOneNode(known, hello)
        && known.endpoint().isDialable()
        && !known.endpoint().equals(hello.advertised())
        && !hello.advertised().equals(moved.get(hello.id()));
  }

  private void probe(Endpoint at) {
    int length = context.codec().encodeToBuffer(new LivenessProbe());
    links.contact(at, context.codec().buffer(), length);
  }

  /**
   * Dials a member whose messages go to a client with its id. The member may be joining through
   * another node, and would otherwise never learn why it gets no reply.
   */
  void suspect(Peer member) {
    long now = System.nanoTime();
    if (now - suspectedAt >= SUSPICION_INTERVAL) {
      suspectedAt = now;
      context.loop().execute(() -> probe(member.endpoint()));
    }
  }

  /** Ends the checks that the peer of an open connection decides by being alive. */
  void onAlive(Connection alive) {
    Peer peer = alive.peer();
    for (Check check :
        take(each -> isOneNode(peer, each.hello()) && each.hello().session() != alive.session())) {
      check.newcomer().handshake.refuseDuplicate(check.hello(), peer);
    }
    onUnreachable(peer.endpoint());
  }

  /** Accepts the newcomers whose predecessor is no longer at its address. */
  void onUnreachable(Endpoint endpoint) {
    admit(check -> check.first().endpoint().equals(endpoint));
  }

  private void admit(Predicate<Check> which) {
    for (Check check : take(which)) {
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

  /** Must be called after the connection has left its link. */
  void closed(Connection connection) {
    take(check -> check.newcomer() == connection);
    if (!connection.closedGracefully()) {
      admit(check -> check.over().equals(Optional.of(connection)));
    }
  }
}
