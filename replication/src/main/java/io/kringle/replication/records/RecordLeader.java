package io.kringle.replication.records;

import io.kringle.Names;
import io.kringle.replication.Reads;
import io.kringle.replication.Records;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Effects;
import io.kringle.replication.raft.ReadQueue;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.WriteBuffer;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Serves reads and writes of key-value records at the Raft leader, and expires them. */
public final class RecordLeader implements LeaderDuty {
  public final RecordReader reader;

  private final ArcLeader leader;
  private final List<RecordInterceptor> interceptors = new ArrayList<>();
  private final HeldRequests held;
  private final RecordWriter writer;
  private final ExpiryQueue expiry;
  private final AlarmQueue alarms;
  private final TombstoneCollector tombstones;

  RecordLeader(ArcLeader leader, Records.AlarmListener alarmListener) {
    Replica replica = leader.replica;
    this.leader = leader;
    this.held = new HeldRequests(replica.node.world, replica.node.callers);
    this.writer = new RecordWriter(leader, held, interceptors);
    this.reader = new RecordReader(leader, held, interceptors);
    this.expiry = new ExpiryQueue(replica, leader.leadership);
    this.alarms = new AlarmQueue(replica, leader.leadership, alarmListener);
    this.tombstones = new TombstoneCollector(replica);
  }

  /** Adds an interceptor, which sees each write before those that were added earlier. */
  public void intercept(RecordInterceptor interceptor) {
    interceptors.add(0, interceptor);
  }

  /** Admits a write to the key with this id, and replies when its entry is applied. */
  public void write(Id id, RecordMessage.WriteRequest request, Consumer<ClientMessage.Reply> done) {
    Runnable write = () -> writer.write(id, request, done);
    leader.inOrder(id, request.bytes(), Reads.record(id, request.key()), write, done);
  }

  /** Reads a record, linearizably. */
  public void read(RecordMessage.Read read, Consumer<ClientMessage.Reply> done) {
    Id id = Id.ofKey(read.key());
    ReadQueue.Read request = reply -> reader.read(id, read.key(), reply);
    // The operator's access token must stay readable during a restore.
    ReadQueue.Read checked =
        read.key().startsWith(Names.INTERNAL) ? request : leader.unlessClosed(request);
    leader.inOrder(
        id, read.bytes(), Reads.record(id, read.key()), () -> leader.confirm(checked, done), done);
  }

  void readAttached(RecordMessage.ReadAttached read, Consumer<ClientMessage.Reply> done) {
    Id id = Id.ofKey(read.key());
    ReadQueue.Read request = leader.unlessClosed(reply -> reader.readAttached(id, read, reply));
    leader.inOrder(
        id,
        read.key().length(),
        Reads.record(id, read.key()),
        () -> leader.confirm(request, done),
        done);
  }

  void readAll(Map<Integer, String> keys, ReadReplies together) {
    int bytes = keys.values().stream().mapToInt(String::length).sum();
    leader.readMany(
        bytes, reader.reads(keys), reply -> reader.readAll(keys, together, reply), together::take);
  }

  void scan(RecordMessage.ScanRequest scan, Consumer<ClientMessage.Reply> done) {
    leader.readMany(0, reader.reads(scan), reply -> reader.scan(scan, reply), done);
  }

  @Override
  public void applied(Effects effects) {
    List<RecordMachine.Touched> changed = effects.of(RecordMachine.Touched.class);
    for (RecordMachine.Touched touched : changed) {
      expiry.update(touched.key(), touched.state());
      alarms.update(touched.key(), touched.state());
    }
    // Before the replies, which may let a local transaction prepare the key again.
    for (RecordMachine.Touched touched : changed) {
      if (!held.isEmpty() && touched.state().intent().isEmpty()) {
        held.release(touched.key());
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
    return alarms.needsSweep();
  }

  @Override
  public void sweepBegins() {
    alarms.sweepBegins();
  }

  @Override
  public void sweep(List<WriteBuffer.Row> rows) {
    for (WriteBuffer.Row row : rows) {
      if (row.value() instanceof StoredState state) {
        expiry.update(row.key(), state);
        alarms.update(row.key(), state);
      }
    }
    tombstones.collect(rows);
  }

  @Override
  public void endWrites() {
    held.end();
  }

  @Override
  public void end() {
    expiry.end();
    alarms.end();
  }
}
