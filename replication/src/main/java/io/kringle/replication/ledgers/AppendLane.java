package io.kringle.replication.ledgers;

import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.NewItem;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.requests.ClientOperation;
import io.kringle.replication.requests.OperationClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends this node's appends to one ledger (an append-only log) in batches, in order. Items are sent
 * at the end of their turn. Any request may be lost, rejected or misdirected, so one that follows
 * an unanswered request names it, and the leader takes the two only in that order.
 *
 * <p>Each batch is one {@link ClientOperation}, which is retried as a whole; the leader skips the
 * items that it has already appended.
 */
final class AppendLane {
  /** Limits the items in flight. The leader deduplicates 1 024. */
  private static final int MAX_ITEMS = 512;

  /** More requests would make the batches of a busy lane smaller, and each item dearer. */
  private static final int MAX_REQUESTS = 2;

  /** Limits a batch, unless it has a single item. */
  private static final int MAX_BYTES = 256 * 1024;

  /**
   * A batch fails at the deadline of its first item, so the others lose at most this fraction of
   * their timeout. A lane falls behind if a request takes longer than that fraction.
   */
  private static final int PARTS = 4;

  private final OperationClient client;
  private final LedgerName ledger;
  private final long togetherNanos;
  private final Runnable emptied;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final BooleanSupplier mayPipeline;

  /** Oldest first. A batch stays until it and all before it have their results. */
  private final Deque<Batch> inFlight = new ArrayDeque<>();

  private int itemsInFlight;
  private boolean isTouched;

  private record Waiting(OpId op, NewItem item, long deadline, Consumer<Result<Reply>> done) {
    /** An item with chunks is alone in its batch. */
    boolean isChunked() {
      return item.upload() != LedgerMessage.Add.NO_UPLOAD;
    }

    int bytes() {
      return item.payload().size()
          + (item.position().isPresent() ? item.position().get().bytes() : 0);
    }
  }

  private static final class Batch {
    final List<Waiting> items;
    Optional<Result<Reply>> result = Optional.empty();

    Batch(List<Waiting> items) {
      this.items = items;
    }

    OpId last() {
      return items.getLast().op();
    }
  }

  /** {@code emptied} runs when the lane becomes idle, after which it is not used again. */
  AppendLane(
      OperationClient client,
      LedgerName ledger,
      Duration timeout,
      BooleanSupplier mayPipeline,
      Runnable emptied) {
    this.mayPipeline = mayPipeline;
    this.client = client;
    this.ledger = ledger;
    this.togetherNanos = timeout.dividedBy(PARTS).toNanos();
    this.emptied = emptied;
  }

  /**
   * Queues an item until {@link #endTurn}; returns whether it is the first of this turn. Deadlines
   * must not decrease.
   */
  boolean add(OpId op, NewItem item, long deadline, Consumer<Result<Reply>> done) {
    waiting.add(new Waiting(op, item, deadline, done));
    boolean isFirst = !isTouched;
    isTouched = true;
    return isFirst;
  }

  void endTurn() {
    isTouched = false;
    send();
    checkEmpty();
  }

  private void send() {
    if (waiting.isEmpty() || !(inFlight.isEmpty() || mayFollow())) {
      return;
    }
    List<Waiting> items = next();
    Optional<OpId> previous = Optional.ofNullable(inFlight.peekLast()).map(Batch::last);
    Batch batch = new Batch(items);
    inFlight.add(batch);
    itemsInFlight += items.size();
    List<OpId> ops = items.stream().map(Waiting::op).toList();
    List<Bytes> payloads = items.stream().map(each -> each.item().payload()).toList();
    List<OutboxPosition.InBatch> positions = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      if (items.get(i).item().position().isPresent()) {
        positions.add(new OutboxPosition.InBatch(i, items.get(i).item().position().get()));
      }
    }
    LedgerMessage.Add add =
        new LedgerMessage.Add(
            ledger,
            ops,
            payloads,
            0,
            FairShare.ANONYMOUS,
            items.get(0).item().upload(),
            positions,
            fingerprints(items));
    String token = client.node.callers.ofRequest.apply(add);
    client.execute(
        ledger.id(),
        add.chargedTo(token),
        items.get(0).deadline(),
        () -> false,
        request ->
            previous.isEmpty() || batch.equals(inFlight.peek())
                ? request
                : new LedgerMessage.AddNext(previous.get(), (LedgerMessage.Add) request),
        result -> onReply(batch, result));
  }

  /**
   * The leader may know a named item from another request, which would say nothing about the rest
   * of its batch. A lane that is behind waits, because full batches catch up sooner.
   */
  private boolean mayFollow() {
    return inFlight.size() < MAX_REQUESTS
        && itemsInFlight + waiting.size() <= MAX_ITEMS
        && !inFlight.getLast().last().isNamed()
        && mayPipeline.getAsBoolean();
  }

  private static List<Long> fingerprints(List<Waiting> items) {
    return items.stream().allMatch(each -> each.item().fingerprint() == RequestKey.UNCHECKED)
        ? List.of()
        : items.stream().map(each -> each.item().fingerprint()).toList();
  }

  /** Takes the next batch, of at least one item. */
  private List<Waiting> next() {
    List<Waiting> items = new ArrayList<>();
    long until = waiting.element().deadline() + togetherNanos;
    long bytes = 0;
    Waiting next = waiting.peek();
    while (next != null
        && items.size() < MAX_ITEMS
        && (items.isEmpty()
            || (bytes + next.bytes() <= MAX_BYTES
                && !next.isChunked()
                && !items.get(0).isChunked()))
        && next.deadline() - until <= 0) {
      bytes += next.bytes();
      items.add(waiting.remove());
      next = waiting.peek();
    }
    return items;
  }

  private void onReply(Batch batch, Result<Reply> result) {
    batch.result = Optional.of(result);
    while (!inFlight.isEmpty() && inFlight.element().result.isPresent()) {
      Batch oldest = inFlight.remove();
      itemsInFlight -= oldest.items.size();
      complete(oldest.items, oldest.result.orElseThrow());
    }
    send();
    checkEmpty();
  }

  private static void complete(List<Waiting> items, Result<Reply> result) {
    if (result instanceof Result.Ok<Reply> ok
        && ok.value() instanceof DataReply.WriteAllReply all
        && all.each().size() == items.size()) {
      for (int i = 0; i < items.size(); i++) {
        items.get(i).done().accept(Result.ok(all.each().get(i)));
      }
    } else {
      items.forEach(item -> item.done().accept(result));
    }
  }

  private void checkEmpty() {
    if (!isTouched && waiting.isEmpty() && inFlight.isEmpty()) {
      emptied.run();
    }
  }
}
