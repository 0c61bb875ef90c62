package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.CatalogItem.Holder;
import io.kringle.ring.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps what the nodes that store one blob have reported about their copies in this term. */
final class Observations {
  private final World world;
  private final NodeStates nodes;

  /** The latest report of each holder, by ticket. */
  private final Map<Long, Line> latest = new HashMap<>();

  /** A report and its time. The state is empty before a holder's first report. */
  record Observation(Optional<CopyState> state, long at) {
    boolean is(CopyState expected) {
      return state.equals(Optional.of(expected));
    }
  }

  /** The state of a copy, which lasts as long as the report that it stems from. */
  private record Line(Optional<CopyState> state, Optional<NodeReport> report, long since) {}

  Observations(World world, NodeStates nodes) {
    this.world = world;
    this.nodes = nodes;
  }

  /** Records a holder's report, and returns whether its state has changed. */
  boolean reported(long ticket, CopyState state, NodeReport report) {
    Line before =
        latest.put(ticket, new Line(Optional.of(state), Optional.of(report), world.now()));
    return before == null || !before.state().equals(Optional.of(state));
  }

  /** A holder's silence begins when this leader first looks at it. */
  private Line line(Holder holder) {
    return latest.computeIfAbsent(
        holder.ticket(), ticket -> new Line(Optional.empty(), Optional.empty(), world.now()));
  }

  Observation of(Holder holder) {
    Line line = line(holder);
    return new Observation(
        line.state(), line.report().map(report -> report.heardAt).orElse(line.since()));
  }

  /** Returns whether a holder has reported since a time. A heartbeat does not count. */
  boolean hasReportedSince(Holder holder, long time) {
    return line(holder).report().filter(report -> report.reportedAt - time >= 0).isPresent();
  }

  /** Forgets the reports of former holders. */
  void retain(List<Holder> holders) {
    latest.keySet().retainAll(holders.stream().map(Holder::ticket).toList());
  }

  /** Returns whether there is any sign that a holder is not there now. */
  boolean isAbsent(Holder holder) {
    Observation last = of(holder);
    return (holder.isSilent() && last.state().isEmpty())
        || line(holder).report().filter(report -> report.isDropped).isPresent()
        || !nodes.isCurrent(last.at())
        || nodes.wasUnreachableSince(holder.node(), last.at())
        || nodes.isGone(holder.node());
  }

  /** Returns whether a holder is there, has reported a synced copy, and intends to stay. */
  boolean isConfirmed(Holder holder) {
    return of(holder).is(CopyState.COMPLETE) && !isAbsent(holder) && nodes.stays(holder.node());
  }

  /** Returns whether a holder is there, and had all pieces when it last reported to any leader. */
  boolean isBelieved(Holder holder) {
    return isIntact(holder) && !isAbsent(holder);
  }

  boolean isIntact(Holder holder) {
    return of(holder).state().map(CopyState::hasAllPieces).orElse(holder.wasComplete());
  }
}
