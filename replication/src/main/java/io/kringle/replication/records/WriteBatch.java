package io.kringle.replication.records;

import io.kringle.common.Callbacks;
import io.kringle.replication.StorageReader;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage.MutationReply;
import io.kringle.replication.messages.ClientMessage.NotLeader;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply.WriteAllReply;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Starts the writes of a batch in order. It loads their records first, so that the writes of each
 * arc share an entry. Writes to large records take several steps ({@link ReadBudget}).
 */
final class WriteBatch {
  /** More than a step takes, because a row is somewhat larger than its value. */
  private static final int MAX_LOADED_BYTES = ReadBudget.BYTES * 5 / 4;

  /** Not zero: the event loop would run all steps before it reads from the network again. */
  private static final Duration PAUSE = Duration.ofMillis(1);

  private final ReplicationContext node;
  private final BiConsumer<WriteRequest, Consumer<Reply>> writer;
  private final Deque<Pending> left = new ArrayDeque<>();

  private record Pending(WriteRequest write, Consumer<Reply> done) {}

  private WriteBatch(ReplicationContext node, BiConsumer<WriteRequest, Consumer<Reply>> writer) {
    this.node = node;
    this.writer = writer;
  }

  /**
   * Replies once all writes have a result. Drops leader hints, as the caller must look up several
   * leaders. The reply has no room for the records that the conflicts of updates bring.
   */
  static void start(
      ReplicationContext node,
      RecordMessage.WriteAll all,
      BiConsumer<WriteRequest, Consumer<Reply>> writer,
      Consumer<Reply> reply) {
    WriteBatch batch = new WriteBatch(node, writer);
    Callbacks.gather(
        all.writes(),
        (WriteRequest write, Consumer<Reply> done) ->
            batch.left.add(new Pending(write.withoutUpdate(), done)),
        each ->
            reply.accept(new WriteAllReply(each.stream().map(WriteBatch::withoutHints).toList())));
    batch.loadAndWrite();
  }

  private static MutationReply withoutHints(Reply reply) {
    return reply instanceof NotLeader ? NotLeader.UNKNOWN : (MutationReply) reply;
  }

  private void loadAndWrite() {
    int bytes = left.stream().mapToInt(each -> each.write().bytes()).sum();
    if (!node.waiting.inAnyOrder(bytes, this::load, this::writeSome)) {
      writeSome();
    }
  }

  private void load(StorageReader reader) {
    long bytes = 0;
    for (Pending each : left) {
      String key = each.write().key();
      bytes += RecordRows.load(node.codec, reader, Id.ofKey(key), key);
      if (bytes > MAX_LOADED_BYTES) {
        return;
      }
    }
  }

  private void writeSome() {
    ReadBudget budget = new ReadBudget(node);
    while (!left.isEmpty() && !budget.isSpent()) {
      Pending next = left.remove();
      writer.accept(next.write(), next.done());
    }
    if (!left.isEmpty()) {
      node.world.after(PAUSE, node.callers.bind(this::loadAndWrite));
    }
  }
}
