package io.kringle.replication.records;

import io.kringle.Names;
import io.kringle.replication.Edit;
import io.kringle.replication.Records;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.ReadQueue;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Serves reads and writes of key-value records at the Raft leader, and expires them. */
public final class RecordLeader implements LeaderDuty {
  public final RecordReader reader;

  private final ArcLeader leader;

  public final HeldRequests held;
  public final WriteReceipts receipts;
  public final OutboxLeader outboxes;
  private final RecordWriter writer;
  private final ExpiryQueue expiry;
  private final AlarmQueue alarms;
  private final TombstoneCollector tombstones;
  RecordInterceptor interceptor = write -> false;
  private boolean interceptsAll;

  RecordLeader(
      ArcLeader leader, Records.AlarmListener alarmListener, Records.AlarmListener outboxListener) {
    Replica replica = leader.replica;
    this.leader = leader;
    this.held = new HeldRequests(replica.node.world, replica.node.callers);
    this.receipts = new WriteReceipts(leader);
    this.writer = new RecordWriter(leader, this);
    this.reader = new RecordReader(leader, this);
    this.expiry = new ExpiryQueue(leader);
    this.alarms = new AlarmQueue(replica, leader.leadership, alarmListener);
    this.outboxes = new OutboxLeader(leader, outboxListener);
    this.tombstones = new TombstoneCollector(replica, leader.overlay);
  }

  /** Sets the interceptor of the writes of transactions and updates. */
  public void intercept(RecordInterceptor ofTransactions) {
    interceptor = ofTransactions;
  }

  /** Sets whether the interceptor sees plain writes too, because it has reserved a key. */
  public void interceptAll(boolean isReserved) {
    interceptsAll = isReserved;
  }

  boolean intercepts(RecordMessage.WriteRequest request) {
    return interceptsAll
        || request.update().isPresent()
        || request.turn() != 0
        || request.write().is(Edit.Prepare.class);
  }

  /** Admits a write to the key with this id, and replies when its entry is applied. */
  public void write(Id id, RecordMessage.WriteRequest request, Consumer<ClientMessage.Reply> done) {
    writer.write(id, request, done);
  }

  /** Reads a record, linearizably. */
  public void read(Id id, RecordMessage.Read read, Consumer<ClientMessage.Reply> done) {
    ReadQueue.Read request = reply -> reader.read(id, read.key(), reply);
    // The operator's access token must stay readable during a restore.
    ReadQueue.Read checked =
        read.key().startsWith(Names.INTERNAL) ? request : leader.unlessClosed(request);
    leader.inOrder(
        id,
        read.bytes(),
        RecordRows.reads(leader.replica.node.codec, id, read.key()),
        () -> leader.confirm(checked, done),
        done);
  }

  void readAttached(RecordMessage.ReadAttached read, Consumer<ClientMessage.Reply> done) {
    Id id = Id.ofKey(read.key());
    ReadQueue.Read request = leader.unlessClosed(reply -> reader.readAttached(id, read, reply));
    whenLoaded(id, read.key(), () -> leader.confirm(request, done), done);
  }

  void readOutbox(RecordMessage.ReadOutbox read, Consumer<ClientMessage.Reply> done) {
    Id id = Id.ofKey(read.key());
    ReadQueue.Read request = leader.unlessClosed(reply -> reader.readOutbox(id, read.key(), reply));
    whenLoaded(id, read.key(), () -> leader.confirm(request, done), done);
  }

  /** Starts a request once the rows of its record are in memory, after the earlier ones. */
  public void whenLoaded(Id id, String key, Runnable start, Consumer<ClientMessage.Reply> done) {
    leader.inOrder(
        id, key.length(), RecordRows.reads(leader.replica.node.codec, id, key), start, done);
  }

  void readAll(Map<Integer, String> keys, ReadReplies together) {
    int bytes = keys.values().stream().mapToInt(String::length).sum();
    leader.readMany(
        bytes, reader.reads(keys), reply -> reader.readAll(keys, together, reply), together::take);
  }

  void scan(RecordMessage.ScanRequest scan, Consumer<ClientMessage.Reply> done) {
    // Most counts end with their first page, for which a snapshot would cost more than it saves.
    if (scan.countOnly() && !scan.from().isEmpty()) {
      leader.confirmArrival(
          leader.unlessClosed(reply -> reader.countInBackground(scan, reply)), done);
    } else {
      leader.walk(
          0,
          from -> reader.walk(scan, from),
          (page, reply) -> reader.answer(scan, page, reply),
          done);
    }
  }

  @Override
  public void applied(List<DecodedRow> rows) {
    track(rows, false);
    // Before the replies, which may let a local transaction prepare the key again.
    for (int i = 0; i < rows.size() && !held.isEmpty(); i++) {
      if (LargeRecord.stateOf(rows.get(i).value())
          .filter(state -> state.intent().isEmpty())
          .isPresent()) {
        held.release(rows.get(i).key());
      }
    }
  }

  private void track(List<DecodedRow> rows, boolean isSwept) {
    for (int i = 0; i < rows.size(); i++) {
      StoredState state = LargeRecord.stateOf(rows.get(i).value()).orElse(null);
      if (state != null) {
        expiry.update(rows.get(i).key(), state);
        alarms.update(rows.get(i).key(), state);
        outboxes.update(rows.get(i).key(), state, isSwept);
      }
    }
  }

  /**
   * Tombstones do not count: no caller can see when they go, and an arc would not be silent for an
   * hour after each delete.
   */
  @Override
  public boolean hasDeadline() {
    return expiry.hasDeadline() || alarms.hasDeadline();
  }

  @Override
  public boolean needsSweep() {
    return expiry.needsSweep()
        || alarms.needsSweep()
        || outboxes.alarms.needsSweep()
        || receipts.needsSweep();
  }

  @Override
  public void sweepBegins() {
    expiry.sweepBegins();
    alarms.sweepBegins();
    outboxes.alarms.sweepBegins();
    receipts.sweepBegins();
  }

  @Override
  public void sweep(List<DecodedRow> rows) {
    track(rows, true);
    tombstones.collect(rows);
    receipts.sweep(rows);
  }

  @Override
  public void reset() {
    outboxes.clear();
  }

  @Override
  public void endWrites() {
    held.end();
  }

  @Override
  public void end() {
    expiry.end();
    alarms.end();
    outboxes.alarms.end();
  }
}
