package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Heartbeat;
import io.kringle.blobs.messages.BlobMessage.Report;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the blob copies that each node has reported to one catalog shard, during one term of its
 * leader, so that a node need only send changes and heartbeats.
 */
final class NodeReports {
  /** A node that returns after this time sends a full report. */
  private static final long LIFETIME_NANOS = Duration.ofHours(1).toNanos();

  /** The assumed heap of a report, and of each of its lines. */
  private static final int REPORT_BYTES = 512;

  private static final int LINE_BYTES = 192;

  private final World world;
  private final NodeStates nodes;
  private final long token;
  private final Map<Id, NodeReport> reports = new LinkedHashMap<>();

  /** The number of copies in all reports. */
  private long lines;

  NodeReports(World world, NodeStates nodes) {
    this.world = world;
    this.nodes = nodes;
    token = world.random().nextLong(1, Long.MAX_VALUE);
  }

  /** Returns the number that a node must repeat to prove that it has heard from this leader. */
  long token() {
    return token;
  }

  Optional<NodeReport> of(Id node) {
    return Optional.ofNullable(reports.get(node));
  }

  /** Returns the reports that list a blob. */
  List<NodeReport> listing(BlobId id) {
    return reports.values().stream().filter(each -> each.copies.containsKey(id)).toList();
  }

  /**
   * Applies a report, and opens the blobs that it mentions. Returns empty if it is out of sequence.
   * A copy of the latest report changes nothing when it is applied again.
   */
  Optional<NodeReport> apply(Report report) {
    BlobMessage.Stamp stamp = report.stamp();
    Optional<NodeReport> earlier = of(report.node().id());
    Optional<NodeReport> known = earlier.filter(each -> each.session == stamp.session());
    long gap = known.map(each -> stamp.sequence() - each.sequence).orElse(Long.MAX_VALUE);
    if (gap < 0 || (gap > 1 && !report.isFull())) {
      return Optional.empty();
    }
    if (report.isFull()) {
      earlier.ifPresent(this::drop);
    }
    NodeReport sum =
        reports.computeIfAbsent(
            report.node().id(), id -> new NodeReport(report.node(), stamp.session()));
    lines -= sum.copies.size();
    report.removed().forEach(sum.copies::remove);
    report.copies().forEach(copy -> sum.copies.put(copy.id(), copy));
    lines += sum.copies.size();
    if (sum.copies.size() > BlobMessage.MAX_REPORTED) {
      drop(sum);
      return Optional.empty();
    }
    sum.open.addAll(report.removed());
    report.copies().forEach(copy -> sum.open.add(copy.id()));
    sum.node = report.node();
    sum.sequence = stamp.sequence();
    sum.isRenewable = stamp.leaderToken() == token;
    sum.reportedAt = world.now();
    sum.heardAt = world.now();
    return Optional.of(sum);
  }

  /** Renews and returns the report of a node. That of an earlier run of the node is dropped. */
  Optional<NodeReport> renew(Heartbeat heartbeat) {
    of(heartbeat.node().id())
        .filter(each -> each.session != heartbeat.session())
        .ifPresent(this::drop);
    Optional<NodeReport> report = of(heartbeat.node().id());
    report.filter(each -> each.isRenewable).ifPresent(each -> each.heardAt = world.now());
    return report;
  }

  /** Returns whether a node's report confirms its copies now, and the node intends to stay. */
  boolean isConfirming(Id node) {
    return of(node)
        .filter(each ->
            nodes.isCurrent(each.heardAt)
                && !nodes.wasUnreachableSince(each.node, each.heardAt)
                && !nodes.isGone(each.node)
                && nodes.stays(each.node))
        .isPresent();
  }

  void drop(NodeReport report) {
    if (reports.remove(report.node.id(), report)) {
      report.isDropped = true;
      lines -= report.copies.size();
      report.copies.clear();
    }
  }

  void dropExpired() {
    reports.values().stream()
        .filter(each -> world.now() - each.heardAt > LIFETIME_NANOS)
        .toList()
        .forEach(this::drop);
  }

  boolean isEmpty() {
    return reports.isEmpty();
  }

  long heapBytes() {
    return (long) REPORT_BYTES * reports.size() + LINE_BYTES * lines;
  }
}
