package io.kringle.transport.tcp;

import io.kringle.common.DescriptorShares;
import io.kringle.ring.Endpoint;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Greeting.Unreachable;
import io.kringle.transport.tcp.handshake.Handshake;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Tests whether a joining node is reachable, by connecting to its advertised address. An
 * unreachable node would otherwise wait for replies that never arrive. Its handshake waits for the
 * result, and is refused with {@link Unreachable} on failure.
 *
 * <p>Bounds: each address is dialled once per {@link #TTL}, and at most {@value #MAX_ADDRESSES}
 * addresses in that time, so that a node cannot be used to flood or scan others. Beyond that, a
 * newcomer is accepted unverified, as is one whose address is being dialled, or was reached, for
 * another node. A dial-back takes at most {@link TcpConfig.Timeouts#duplicateCheck}.
 */
final class DialBacks {
  private static final int MAX_ADDRESSES = 64;
  private static final long TTL = TimeUnit.SECONDS.toNanos(5);

  private final TransportContext context;
  private final Sockets sockets;
  private final BiConsumer<Connection, Hello> reached;

  /** The oldest first. */
  private final Map<Endpoint, DialBack> dialBacks = new LinkedHashMap<>();

  private final class DialBack {
    private final Hello hello;
    private final long begun = System.nanoTime();
    private final List<Connection> newcomers = new ArrayList<>();
    private boolean over;
    private Optional<Unreachable> verdict = Optional.empty();

    DialBack(Hello hello) {
      this.hello = hello;
    }

    private void end(Optional<Unreachable> outcome) {
      over = true;
      verdict =
          outcome.map(failure ->
              new Unreachable(
                  failure.certain(),
                  "cannot reach your advertised address %s: %s"
                      .formatted(hello.advertised(), failure.reason())));
      newcomers.forEach(this::complete);
      newcomers.clear();
    }

    private void complete(Connection newcomer) {
      if (verdict.isPresent()) {
        newcomer.handshake.refuseUnreachable(verdict.get());
      } else {
        reached.accept(newcomer, hello);
      }
    }

    boolean isOf(Hello other) {
      return hello.id().equals(other.id()) && hello.session() == other.session();
    }
  }

  DialBacks(TransportContext context, Sockets sockets, BiConsumer<Connection, Hello> reached) {
    this.context = context;
    this.sockets = sockets;
    this.reached = reached;
  }

  /** Starts a dial-back if one is needed; returns whether the newcomer must wait for it. */
  boolean begin(Connection newcomer, Hello hello) {
    if ((hello.features() & Handshake.WANTS_DIAL_BACK) == 0 || !hello.advertised().isDialable()) {
      return false;
    }
    long now = System.nanoTime();
    dialBacks.values().removeIf(dialBack -> dialBack.over && now - dialBack.begun > TTL);
    DialBack known = dialBacks.get(hello.advertised());
    if (known != null) {
      return join(known, newcomer, hello);
    } else if (dialBacks.size() >= DescriptorShares.HANDSHAKES.fit(MAX_ADDRESSES)) {
      return false;
    }
    DialBack dialBack = new DialBack(hello);
    dialBacks.put(hello.advertised(), dialBack);
    dialBack.newcomers.add(newcomer);
    context.counters().dialBacks++;
    AddressProbe.start(context, sockets, hello, hello.advertised(), dialBack::end);
    return true;
  }

  /**
   * Reuses the dial-back of another connection. A failure counts for every node that claims the
   * address, a success only for the same node.
   */
  private boolean join(DialBack known, Connection newcomer, Hello hello) {
    if (!known.over) {
      return known.isOf(hello) && known.newcomers.add(newcomer);
    }
    known.verdict.ifPresent(failure -> context.loop().execute(() -> known.complete(newcomer)));
    return known.verdict.isPresent();
  }

  void closed(Connection newcomer) {
    dialBacks.values().forEach(dialBack -> dialBack.newcomers.remove(newcomer));
  }
}
