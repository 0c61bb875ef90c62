package io.kringle.replication.records;

import io.kringle.replication.Records;
import io.kringle.replication.Versioned;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage.NotLeader;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply.ReadReply;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.records.RecordMessage.ReadAll;
import io.kringle.replication.records.RecordMessage.ReadStale;
import io.kringle.replication.records.RecordMessage.ScanRequest;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.replication.requests.OperationServer;
import io.kringle.ring.Id;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** Registers key-value records with this node's Raft groups, and receives requests for them. */
public final class RecordServer {
  private final ReplicationContext node;
  private final OperationServer server;
  private final RaftGroups groups;

  Records.AlarmListener alarmListener = (key, done) -> done.run();
  Records.AlarmListener outboxListener = (key, done) -> done.run();

  public RecordServer(OperationServer server) {
    this.node = server.node;
    this.server = server;
    this.groups = server.groups;
  }

  /** Registers the leader and the requests. */
  public void register() {
    groups.subjects.addMender((range, batch) -> RecordRows.mend(node, range, batch));
    groups.subjects.addDuty(leader ->
        new RecordLeader(
            leader,
            (key, done) -> alarmListener.onAlarm(key, done),
            (key, done) -> outboxListener.onAlarm(key, done)));
    server.onLeader(
        RecordMessage.ReadOutbox.class,
        read -> Id.ofKey(read.key()),
        RecordLeader.class,
        RecordLeader::readOutbox);
    server.on(RecordMessage.Read.class, this::read);
    server.onLeader(
        RecordMessage.ReadAttached.class,
        read -> Id.ofKey(read.key()),
        RecordLeader.class,
        RecordLeader::readAttached);
    server.onLeader(ScanRequest.class, ScanRequest::id, RecordLeader.class, RecordLeader::scan);
    server.on(ReadAll.class, this::readAll);
    server.on(ReadStale.class, this::readStale);

    server.on(WriteRequest.class, this::write);
    server.on(
        RecordMessage.WriteAll.class,
        (all, reply) -> WriteBatch.start(node, all, this::write, reply));
  }

  /** Adds a listener for the intents that any local replica changes, with the arc's time. */
  public void onIntent(ObjLongConsumer<RowChange> listener) {
    node.onRowsApplied((range, index, entry) -> {
      for (int i = 0; i < entry.rows().size(); i++) {
        if (entry.rows().get(i).has(RowChange.LOCKED | RowChange.UNLOCKED)) {
          listener.accept(entry.rows().get(i), entry.time());
        }
      }
    });
  }

  private void write(WriteRequest write, Consumer<Reply> reply) {
    WriteRequest request = write.chargedTo(server.payer(write.token()));
    Id id = Id.ofKey(request.key());
    node.callers.claim(request.token());
    server.leading(id, RecordLeader.class, reply).ifPresent(here -> here.write(id, request, reply));
  }

  private void read(RecordMessage.Read read, Consumer<Reply> done) {
    Id id = Id.ofKey(read.key());
    server.leading(id, RecordLeader.class, done).ifPresent(leader -> leader.read(id, read, done));
  }

  private void readAll(ReadAll all, Consumer<Reply> reply) {
    Map<RecordLeader, Map<Integer, String>> here = new LinkedHashMap<>();
    for (int i = 0; i < all.keys().size(); i++) {
      String key = all.keys().get(i);
      Optional<RecordLeader> leading =
          groups.leading(Id.ofKey(key)).map(leader -> leader.duty(RecordLeader.class));
      if (leading.isPresent()) {
        here.computeIfAbsent(leading.get(), none -> new TreeMap<>()).put(i, key);
      }
    }
    if (here.isEmpty()) {
      reply.accept(NotLeader.UNKNOWN);
      return;
    }
    ReadReplies together = new ReadReplies(here.size(), reply);
    here.forEach((leading, keys) -> leading.readAll(keys, together));
  }

  private void readStale(ReadStale read, Consumer<Reply> reply) {
    Id id = Id.ofKey(read.key());
    readStale(
        read.key(),
        found ->
            reply.accept(found.isPresent() ? ReadReply.of(found.get()) : server.elsewhere(id)));
  }

  /**
   * Reads a possibly stale record, within the call or later; empty if there is no consistent local
   * replica, or too many requests wait for the disk.
   */
  void readStale(String key, Consumer<Optional<Versioned>> done) {
    Id id = Id.ofKey(key);
    Runnable read = () -> done.accept(stored(id, key));
    if (groups.at(id).isEmpty()
        || !node.waiting.inOrder(id, key.length(), RecordRows.reads(node.codec, id, key), read)) {
      done.accept(Optional.empty());
    }
  }

  private Optional<Versioned> stored(Id id, String key) {
    return groups
        .at(id)
        .filter(group -> group.consistency.holds() && !group.replica.marks().isClosed())
        .map(group -> group.replica)
        .flatMap(
            here -> RecordRows.read(here, id, key).map(state -> state.versioned(here.clock.now())));
  }
}
