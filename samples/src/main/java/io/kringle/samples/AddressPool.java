package io.kringle.samples;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.KringlePool;
import io.kringle.Lease;
import java.time.Duration;

/**
 * A sample that gives each of a set of public IP addresses exactly one owner among the nodes. Every
 * node waits for a free address and then joins the line again, so the nodes take turns, and the
 * addresses of a failed node are spread over the others.
 */
public final class AddressPool {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration UNBIND_TIME = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Kringle node;
  private final KringlePool addresses;
  private final Network network;

  /** Configures the machine's network interface. Both methods may block briefly. */
  public interface Network {
    /** Starts to use an address. The router should reject a token older than one it has seen. */
    void bind(String address, long token);

    /** Stops using an address. */
    void unbind(String address);
  }

  /** Makes a node a possible owner of addresses, until the node stops. */
  public AddressPool(Kringle node, Network network) {
    this.node = node;
    this.network = network;
    addresses = node.leases().pool("public-addresses");
    waitInLine();
  }

  /** Adds an address for all nodes. */
  public KringleFuture<Void> add(String address) {
    return addresses.add(address);
  }

  private void waitInLine() {
    var _ =
        addresses
            .acquire(TTL, KringleLeases.FOREVER)
            .whenComplete((lease, failure) -> {
              if (failure == null) {
                // Binding blocks, so it belongs on a handler thread.
                node.clock().after(Duration.ZERO, () -> own(lease));
                waitInLine();
              } else if (!isClosed(failure)) {
                // For example, the pool has no addresses yet.
                node.clock().after(RETRY_DELAY, this::waitInLine);
              }
            });
  }

  private static boolean isClosed(Throwable failure) {
    return failure instanceof KringleException known
        && known.kind() == KringleException.Kind.CLOSED;
  }

  private void own(Lease lease) {
    boolean isBound = false;
    try {
      network.bind(lease.resource(), lease.token());
      isBound = true;
      lease.onExpiring(
          UNBIND_TIME,
          () -> {
            network.unbind(lease.resource());
            lease.close();
          });
    } finally {
      if (!isBound) {
        lease.close();
      }
    }
  }
}
