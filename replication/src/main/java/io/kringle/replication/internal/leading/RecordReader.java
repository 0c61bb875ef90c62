package io.kringle.replication.internal.leading;

import io.kringle.common.Bytes;
import io.kringle.replication.Reads;
import io.kringle.replication.internal.consensus.Leadership;
import io.kringle.replication.internal.consensus.ReadQueue;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads records from the leader's replica, once it is confirmed to be still the leader. */
final class RecordReader {
  private final Replica replica;
  private final Leadership leadership;
  private final ReadQueue reads;

  RecordReader(Replica replica, Leadership leadership, ReadQueue reads) {
    this.replica = replica;
    this.leadership = leadership;
    this.reads = reads;
  }

  void read(Id id, String key, Consumer<ClientMessage.Reply> done) {
    if (!replica.range().contains(id)) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    Optional<StoredState> state = replica.read(id, key);
    if (state.isEmpty()) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      replica.damaged(id);
    } else if (state.get().isExpired(replica.clock.now())) {
      expireFirst(List.of(key), reply -> read(id, key, reply), done);
    } else {
      done.accept(RecordMessage.ReadReply.of(state.get().versioned(replica.clock.now())));
    }
  }

  /** Returns the reads of {@link #readAll}. */
  Reads reads(Map<Integer, String> keys) {
    return from -> {
      long bytes = 0;
      for (String key : keys.values()) {
        // A stored record is larger than its value.
        if (bytes <= 2L * ReadReplies.MAX_BYTES) {
          bytes += from.record(Id.ofKey(key), key).map(Bytes::size).orElse(0);
        }
      }
    };
  }

  /** Returns the reads of {@link #scan}. */
  Reads reads(RecordMessage.ScanRequest scan) {
    return from -> {
      if (replica.range().contains(scan.id())) {
        new KeyPageReader(replica, scan, new ArrayList<>()).dryRun(from);
      }
    };
  }

  /** Reads records until the reply is full; {@code keys} maps each reply position to its key. */
  void readAll(Map<Integer, String> keys, ReadReplies replies, Consumer<ClientMessage.Reply> done) {
    List<RecordMessage.ReadAllReply.At> found = new ArrayList<>();
    List<String> expired = new ArrayList<>();
    List<Id> damaged = new ArrayList<>();
    int bytes = 0;
    boolean full = false;
    for (Map.Entry<Integer, String> each : keys.entrySet()) {
      Id id = Id.ofKey(each.getValue());
      if (!replica.range().contains(id)) {
        continue;
      }
      Optional<StoredState> state = replica.read(id, each.getValue());
      bytes += state.flatMap(StoredState::value).map(Bytes::size).orElse(0);
      full = !replies.isEnoughFor(bytes) && !(found.isEmpty() && replies.isEmpty());
      if (full) {
        break;
      }
      state.ifPresentOrElse(
          record -> {
            if (record.isExpired(replica.clock.now())) {
              expired.add(each.getValue());
            }
            found.add(
                new RecordMessage.ReadAllReply.At(
                    each.getKey(),
                    RecordMessage.ReadReply.of(record.versioned(replica.clock.now()))));
          },
          () -> damaged.add(id));
    }
    if (expired.isEmpty()) {
      done.accept(new RecordMessage.ReadAllReply(found, full));
      damaged.forEach(replica::damaged);
    } else {
      expireFirst(expired, reply -> readAll(keys, replies, reply), done);
    }
  }

  void scan(RecordMessage.ScanRequest scan, Consumer<ClientMessage.Reply> done) {
    List<String> expired = new ArrayList<>();
    Optional<RecordMessage.KeyPage> page =
        replica.range().contains(scan.id())
            ? new KeyPageReader(replica, scan, expired).page()
            : Optional.empty();
    if (page.isEmpty()) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    } else if (expired.isEmpty()) {
      done.accept(page.get());
    } else {
      expireFirst(expired, reply -> scan(scan, reply), done);
    }
  }

  /** Commits the expiry before replying, or another leader might still return the record. */
  private void expireFirst(
      List<String> keys, ReadQueue.Read request, Consumer<ClientMessage.Reply> done) {
    if (leadership.mayPropose()) {
      for (String key : keys) {
        replica.append(new Entry.Expire(replica.term(), key, replica.clock.now()));
      }
      reads.add(request, replica.log.last(), done);
      replica.touch();
    } else {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    }
  }
}
