package io.kringle.replication.ledgers;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.NewItem;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.requests.OperationClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Queues this node's appends to ledgers (append-only logs), in one {@link AppendLane} each. The
 * items of one turn form one batch, so a busy node pays the cost of a log entry once, and an idle
 * node waits only for the end of the turn.
 *
 * <p>Invariant: between steps, each lane with new items is in {@link #touched}, and the end of the
 * turn is scheduled exactly while there is such a lane.
 */
final class AppendQueue {
  private static final int CAPACITY = 65_536;

  /** With more busy lanes, their requests are better {@linkplain AppendBundler bundled}. */
  private static final int MAX_PIPELINED_LANES = 8;

  private final OperationClient client;
  private final AppendBundler bundler;
  private final Map<Key, AppendLane> lanes = new HashMap<>();
  private List<AppendLane> touched = new ArrayList<>();
  private int size;

  /** Items with the same timeout expire in arrival order. */
  private record Key(LedgerName ledger, Duration timeout) {}

  AppendQueue(OperationClient client, AppendBundler bundler) {
    this.bundler = bundler;
    this.client = client;
  }

  /** Appends an item after the earlier ones with the same timeout. */
  void add(
      LedgerName ledger, OpId op, NewItem item, Duration timeout, Consumer<Result<Reply>> done) {
    if (size >= CAPACITY) {
      String reason = "too many appends to replicated logs are pending on this node; retry later";
      client.fail(done, Failure.Kind.OVERLOADED, reason);
      return;
    }
    size++;
    Key key = new Key(ledger, timeout);
    AppendLane lane =
        lanes.computeIfAbsent(
            key,
            none ->
                new AppendLane(
                    client, ledger, timeout, this::mayPipeline, () -> lanes.remove(key)));
    boolean isFirst =
        lane.add(op, item, client.node.deadline(timeout), result -> end(done, result));
    if (isFirst) {
      touched.add(lane);
    }
    if (isFirst && touched.size() == 1) {
      client.node.world.after(Duration.ZERO, this::endTurn);
    }
  }

  private boolean mayPipeline() {
    return lanes.size() <= MAX_PIPELINED_LANES;
  }

  private void end(Consumer<Result<Reply>> done, Result<Reply> result) {
    size--;
    done.accept(result);
  }

  private void endTurn() {
    List<AppendLane> due = touched;
    touched = new ArrayList<>();
    bundler.bundle(() -> due.forEach(AppendLane::endTurn));
  }
}
