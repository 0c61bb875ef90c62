package io.kringle.replication.watches;

import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.watches.HintMessage.Noted;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.ring.Arc;
import io.kringle.ring.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the hints for the {@linkplain Hubs hubs} in a key range that this node leads, and adds them
 * to the reports of the tree, which leave them out.
 *
 * <p>Invariant: a hint is acknowledged, and a report is completed, only after leadership was
 * confirmed. So this leader has every acknowledged hint of a change since the start of its term.
 */
final class HubLeader implements LeaderDuty {
  private final ArcLeader leader;
  private final World world;
  private final HubHints hints;
  private long since;

  HubLeader(ArcLeader leader) {
    this.leader = leader;
    this.world = leader.replica.node.world;
    this.hints = new HubHints(world);
    this.since = world.now();
  }

  /** Whether it has the acknowledged hints for the whole period of a report. */
  boolean isComplete() {
    return world.now() - since > ChangeHistory.WINDOW.toNanos();
  }

  /** Replies with {@link Noted} if the sender may leave these hints out of its reports. */
  void keep(Cell hub, List<Hint> pushed, Consumer<ClientMessage.Reply> done) {
    if (hints.add(hub, pushed)) {
      confirm(hub, done);
    } else {
      done.accept(new ClientMessage.Busy());
    }
  }

  /** Adds a hub's hints to a report that has arrived; yields nothing if that is unsafe. */
  void complete(Cell hub, TimedReport timed, Consumer<Optional<TimedReport>> done) {
    confirm(
        hub,
        reply -> {
          if (reply instanceof Noted && isComplete()) {
            Report part = timed.report();
            List<Hint> all =
                Stream.concat(part.hints().stream(), hints.of(hub).stream()).distinct().toList();
            Report whole =
                HintCollector.limited(
                    Arc.CIRCLE, new Report(part.ageMillis(), all, part.gaps(), part.silent()));
            done.accept(Optional.of(new TimedReport(whole, timed.askedAt(), timed.receivedAt())));
          } else {
            // The hub gets whole reports for a while, so its watchers do not depend on this arc.
            reset();
            done.accept(Optional.empty());
          }
        });
  }

  private void confirm(Cell hub, Consumer<ClientMessage.Reply> done) {
    leader.confirmArrival(
        reply ->
            reply.accept(
                leader.replica.range().contains(hub.centre())
                    ? new Noted()
                    : ClientMessage.NotLeader.UNKNOWN),
        done);
  }

  @Override
  public void reset() {
    since = world.now();
  }
}
