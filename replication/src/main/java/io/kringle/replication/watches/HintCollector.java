package io.kringle.replication.watches;

import io.kringle.common.Callbacks;
import io.kringle.common.Result;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.requests.ArcWalk;
import io.kringle.replication.requests.ArcWalk.Piece;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.watches.HintMessage.ArcReport;
import io.kringle.replication.watches.HintMessage.Collect;
import io.kringle.replication.watches.HintMessage.CollectArc;
import io.kringle.replication.watches.HintMessage.Gap;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.ring.Arc;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Gathers the lists of recently changed keys for one part of the ring: from its four quarters, or,
 * if the part has few nodes, from its Raft leaders. It keeps nothing between two rounds.
 */
record HintCollector(OperationClient client) {
  /** The time that a round waits for a silent node. */
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** A cell with more nodes is divided. */
  static final int MAX_NODES = 6;

  /** The part of its time that each level keeps for its own messages. */
  private static final Duration MARGIN = Duration.ofMillis(150);

  private static final Duration MIN_TIMEOUT = Duration.ofMillis(500);
  private static final int MAX_REPORT_BYTES = 768 << 10;
  private static final int GAP_BYTES = 56;

  void collect(Collect request, Consumer<Report> done) {
    Cell cell = request.cell();
    Duration timeout = Duration.ofMillis(Math.min(request.timeoutMillis(), TIMEOUT.toMillis()));
    Consumer<List<Report>> join = parts -> done.accept(joined(cell.arc(), parts));
    if (cell.depth() >= Cell.MAX_DEPTH || timeout.compareTo(MIN_TIMEOUT) < 0 || isSmall(cell)) {
      long deadline = client.node.deadline(timeout);
      ArcWalk.<Report>over(
          client,
          List.of(cell.arc()),
          (rest, visited) -> visit(request, rest, deadline, visited),
          result ->
              join.accept(
                  result.fold(
                      arcs -> arcs.stream().map(Piece::value).toList(),
                      failure -> List.of(silent(cell.arc())))));
    } else {
      Callbacks.<Cell, Report>gather(
          cell.children(), (child, answered) -> ask(child, request, timeout, answered), join);
    }
  }

  private boolean isSmall(Cell cell) {
    LeafSet leaves = client.node.ring.leafSet();
    Arc arc = cell.arc();
    return leaves.isInSight(arc.from())
        && leaves.isInSight(arc.to())
        && leaves.peers().stream().filter(leaf -> arc.contains(leaf.id())).count() < MAX_NODES;
  }

  private void ask(Cell child, Collect request, Duration timeout, Consumer<Report> done) {
    client.node.routing.ask(
        child.centre(),
        new Collect(
            child,
            request.prefixes(),
            request.directories(),
            request.isSurvey(),
            timeout.minus(MARGIN).toMillis()),
        AskOptions.within(timeout),
        result ->
            done.accept(
                result instanceof Result.Ok<Message> ok && ok.value() instanceof Report report
                    ? report
                    : silent(child.arc())));
  }

  /** Asks the leader of the first arc of a range. If that fails, the whole range is silent. */
  private void visit(
      Collect request, Arc range, long deadline, Consumer<Result<Piece<Report>>> done) {
    client.execute(
        range.from(),
        new CollectArc(
            range.from(),
            request.cell(),
            request.prefixes(),
            request.directories(),
            request.isSurvey()),
        deadline,
        result ->
            done.accept(
                Result.ok(
                    result instanceof Result.Ok<ClientMessage.Reply> ok
                            && ok.value() instanceof ArcReport reply
                            && reply.arc().contains(range.from())
                        ? new Piece<>(reply.arc(), reply.report())
                        : new Piece<>(range, silent(range)))));
  }

  private static Report silent(Arc arc) {
    return new Report(0, List.of(), List.of(), List.of(arc));
  }

  /** Joins the reports on the parts of a range. */
  private static Report joined(Arc range, List<Report> parts) {
    List<Hint> hints = parts.stream().flatMap(part -> part.hints().stream()).distinct().toList();
    List<Gap> gaps = parts.stream().flatMap(part -> part.gaps().stream()).toList();
    List<Arc> silent = parts.stream().flatMap(part -> part.silent().stream()).toList();
    return limited(range, new Report(0, hints, gaps, silent));
  }

  /** A report that would not fit a message says that anything may have changed. */
  static Report limited(Arc range, Report report) {
    long bytes =
        report.hints().stream().mapToLong(Hint::maxBytes).sum()
            + (long) GAP_BYTES * (report.gaps().size() + report.silent().size());
    return bytes <= MAX_REPORT_BYTES
        ? report
        : new Report(report.ageMillis(), List.of(), List.of(new Gap(range, 0)), List.of());
  }
}
