package io.kringle.node.clients;

import io.kringle.common.Timer;
import io.kringle.node.clients.ClientListMessage.ClientReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.observe.OperationTally;
import io.kringle.node.spi.observe.OperationTimers;
import io.kringle.replication.service.ClientProfile;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reports a client node's name, version and latencies to the member closest to its id. Only the
 * client knows how long an operation took with all its retries, and that it failed because no
 * leader responded. Used in steps of the node.
 *
 * <p>Invariant: an operation is in at most one report, which routing delivers at most once. Only a
 * member that has accepted the previous report gets operations, so an outage of any length loses
 * the operations of one report.
 */
final class ClientReporter {
  /** The interval of reports while there are operations. */
  private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);

  /** The interval of reports otherwise. */
  static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

  private static final AskOptions TIMEOUT = AskOptions.within(Duration.ofSeconds(3));

  private final World world;
  private final RingView ring;
  private final Routing routing;
  private final ClientProfile profile;
  private final OperationTimers operations;

  /** The member that got the latest report. */
  private Optional<Peer> member = Optional.empty();

  /** Whether that member has accepted the report, and has been connected since. */
  private boolean isAccepted;

  private boolean isInFlight;
  private long sentAt;
  private Timer next = Timer.NONE;

  ClientReporter(LayerContext context, ClientProfile profile, OperationTimers operations) {
    world = context.world();
    ring = context.ring();
    routing = context.routing();
    this.profile = profile;
    this.operations = operations;
  }

  /** Reports now, and then periodically. */
  void start() {
    next.cancel();
    next = world.after(BUSY_INTERVAL, this::start);
    if (!isInFlight) {
      ring.closestMember(ring.self().id(), any -> true).ifPresent(this::report);
    }
  }

  private void report(Peer closest) {
    if (!member.equals(Optional.of(closest))) {
      withdraw(isAccepted);
      member = Optional.of(closest);
    }
    if (isAccepted
        && !operations.hasUnreported()
        && world.now() - sentAt < IDLE_INTERVAL.toNanos()) {
      return;
    }
    isInFlight = true;
    sentAt = world.now();
    routing.ask(
        closest,
        new ClientReport(profile, take(isAccepted), false),
        TIMEOUT,
        result -> {
          isInFlight = false;
          isAccepted = result.isOk();
        });
  }

  private List<OperationTally.Count> take(boolean hasOperations) {
    return hasOperations ? operations.takeUnreported(ClientListMessage.MAX_ITEMS) : List.of();
  }

  /** Tells the member to forget this client. If that is lost, the member's entry expires. */
  private void withdraw(boolean hasOperations) {
    member
        .filter(former -> !ring.isFailed(former.id()))
        .ifPresent(former ->
            routing.ask(
                former,
                new ClientReport(profile, take(hasOperations), true),
                TIMEOUT,
                result -> {}));
    member = Optional.empty();
    isAccepted = false;
  }

  /** A member that closes its connection may be restarting, and then forgets its clients. */
  void unreachable(Peer peer) {
    if (member.filter(present -> present.id().equals(peer.id())).isPresent()) {
      isAccepted = false;
    }
  }

  /** Sends the last report. */
  void stop() {
    next.cancel();
    withdraw(true);
  }
}
