package io.kringle.replication.records;

import io.kringle.common.Bytes;
import io.kringle.common.Callbacks;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Outboxes;
import io.kringle.replication.Posting;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply.ReadReply;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.ReadQueue;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordMessage.AttachedReply;
import io.kringle.replication.records.RecordMessage.KeyPage;
import io.kringle.replication.records.RecordMessage.ReadAllReply.At;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads records from the leader's replica, once it is confirmed to be still the leader. A read
 * waits for the intent of its record. It needs no new confirmation afterwards, because every later
 * state of the replica was current at some time during the read.
 */
public final class RecordReader {
  /** Beyond this size of the pages that wait for intents, a scan must retry. */
  private static final long MAX_WAITING_PAGE_BYTES = 8 << 20;

  /** Beyond this, a count goes on in small pages, so that many counts cannot starve a snapshot. */
  private static final int MAX_BACKGROUND_BACKLOG = 4;

  private final Replica replica;
  private final ArcLeader leader;
  private final RecordLeader records;

  private long waitingPageBytes;

  RecordReader(ArcLeader leader, RecordLeader records) {
    this.replica = leader.replica;
    this.leader = leader;
    this.records = records;
  }

  /** Reads a record, and waits for its intent for a while. */
  public void read(Id id, String key, Consumer<Reply> done) {
    read(id, key, replica.node.world.now() + HeldRequests.MAX_HOLD_NANOS, done);
  }

  void readAttached(Id id, RecordMessage.ReadAttached request, Consumer<Reply> done) {
    read(
        id,
        request.key(),
        reply -> {
          if (reply instanceof ReadReply) {
            // In the step of that reply, so the state is the same, and in the cache.
            find(id, request.key(), done)
                .map(state -> AttachedReply.of(state, request.parts(), replica.clock.now()))
                .ifPresent(done);
          } else {
            done.accept(reply);
          }
        });
  }

  void readOutbox(Id id, String key, Consumer<Reply> done) {
    find(id, key, done)
        .ifPresent(state -> {
          long staged =
              state.intent().flatMap(Intent::write).stream()
                  .flatMap(write -> write.postings().stream())
                  .mapToLong(Posting::transaction)
                  .findFirst()
                  .orElse(0);
          done.accept(
              new RecordMessage.OutboxReply(
                  new Outboxes.Content(state.outbox(), staged, replica.marks().lastVersion(0))));
        });
  }

  /** Reads a record, and waits for its intent until a time. */
  public void read(Id id, String key, long until, Consumer<Reply> done) {
    read(id, key, until, false, done);
  }

  /** Reads a record so that it sees all writes that were admitted before. */
  public void readAfterLog(Id id, String key, long until, Consumer<Reply> done) {
    if (leader.leadership.mayPropose()) {
      leader.readAfterLog(reply -> read(id, key, until, true, reply), done);
    } else {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    }
  }

  /** Returns the state of a record; if this replica cannot tell, it redirects the caller. */
  public Optional<StoredState> find(Id id, String key, Consumer<Reply> done) {
    if (!replica.range().contains(id)) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return Optional.empty();
    }
    Optional<StoredState> state = RecordRows.read(replica, id, key);
    if (state.isEmpty()) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      replica.damaged(id);
    }
    return state;
  }

  private void read(Id id, String key, long until, boolean isAfterLog, Consumer<Reply> done) {
    StoredState state = find(id, key, done).orElse(null);
    if (state == null) {
      return;
    }
    if (state.intent().isPresent()) {
      records.interceptor.blocked(key, state);
      Runnable retry =
          isAfterLog
              ? () -> readAfterLog(id, key, until, done)
              : () -> read(id, key, until, false, done);
      records.held.hold(key, key.length(), until, retry, done);
    } else if (state.isExpired(replica.clock.now())) {
      expireFirst(List.of(key), reply -> read(id, key, until, isAfterLog, reply), done);
    } else {
      done.accept(ReadReply.of(state.versioned(replica.clock.now())));
    }
  }

  /** Returns the reads of {@link #readAll}. */
  Reads reads(Map<Integer, String> keys) {
    return from -> {
      long bytes = 0;
      for (String key : keys.values()) {
        // A stored record is larger than its value.
        if (bytes <= 2L * ReadReplies.MAX_BYTES) {
          bytes += RecordRows.load(replica.node.codec, from, Id.ofKey(key), key);
        }
      }
    };
  }

  /** A page of a scan, and the expired keys that it omits. */
  record Walked(KeyPageReader reader, KeyPage page, List<String> expired) {}

  /** Reads a page; empty if the scan begins outside the arc. */
  Optional<Walked> walk(RecordMessage.ScanRequest scan, StorageReader from) {
    if (!replica.range().contains(scan.id())) {
      return Optional.empty();
    }
    List<String> expired = new ArrayList<>();
    KeyPageReader reader = new KeyPageReader(replica, scan, expired);
    return Optional.of(new Walked(reader, reader.read(from), expired));
  }

  /** Reads records until the reply is full; {@code keys} maps each reply position to its key. */
  void readAll(Map<Integer, String> keys, ReadReplies replies, Consumer<Reply> done) {
    List<At> found = new ArrayList<>();
    List<String> expired = new ArrayList<>();
    List<Id> damaged = new ArrayList<>();
    List<Integer> locked = new ArrayList<>();
    int bytes = 0;
    boolean full = false;
    for (Map.Entry<Integer, String> each : keys.entrySet()) {
      Id id = Id.ofKey(each.getValue());
      if (!replica.range().contains(id)) {
        continue;
      }
      Optional<StoredState> state = RecordRows.read(replica, id, each.getValue());
      if (state.flatMap(StoredState::intent).isPresent()) {
        locked.add(each.getKey());
        continue;
      }
      bytes += state.flatMap(StoredState::value).map(Bytes::size).orElse(0);
      full = !replies.fits(bytes, found.isEmpty());
      if (full) {
        break;
      }
      if (state.isEmpty()) {
        damaged.add(id);
        continue;
      }
      long now = replica.clock.now();
      if (state.get().isExpired(now)) {
        expired.add(each.getValue());
      }
      found.add(new At(each.getKey(), ReadReply.of(state.get().versioned(now))));
    }
    if (expired.isEmpty()) {
      done.accept(new RecordMessage.ReadAllReply(found, full, locked));
      damaged.forEach(replica::damaged);
    } else {
      expireFirst(expired, reply -> readAll(keys, replies, reply), done);
    }
  }

  private void scan(RecordMessage.ScanRequest scan, Consumer<Reply> done) {
    answer(scan, walk(scan, replica.node.storage), done);
  }

  void answer(RecordMessage.ScanRequest scan, Optional<Walked> found, Consumer<Reply> done) {
    Walked walked = found.orElse(null);
    if (walked == null || walked.reader().reportDamage()) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    } else if (!walked.expired().isEmpty()) {
      expireFirst(walked.expired(), reply -> scan(scan, reply), done);
    } else {
      fillIn(walked.reader(), walked.page(), done);
    }
  }

  /**
   * Counts a large chunk of keys in the background. Its snapshot follows the confirmation, and is
   * of this arc's records if the term and the range still last afterwards.
   */
  void countInBackground(RecordMessage.ScanRequest scan, Consumer<Reply> done) {
    Arc range = replica.range();
    if (!range.contains(scan.id())) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    if (replica.node.background.backlog() >= MAX_BACKGROUND_BACKLOG) {
      leader.readApplied(from -> walk(scan, from), reply -> scan(scan, reply), done);
      return;
    }
    KeyPageReader reader = new KeyPageReader(replica, scan, List.of());
    replica.node.background.submit(
        Priority.NORMAL,
        reader::countInBackground,
        page -> {
          if (leader.overlay.covers(scan.id())
              && !leader.isClosed()
              && range.equals(replica.range())
              && !reader.reportDamage()) {
            fillIn(reader, page, done);
          } else {
            done.accept(ClientMessage.NotLeader.UNKNOWN);
          }
        });
  }

  /**
   * Waits for each locked key by itself, because among many busy keys some intent is always there.
   */
  private void fillIn(KeyPageReader reader, KeyPage page, Consumer<Reply> done) {
    if (reader.locked().isEmpty()) {
      done.accept(page);
      return;
    }
    long bytes = page.records().stream().mapToLong(KeyScan.Listed::bytes).sum();
    if (waitingPageBytes >= MAX_WAITING_PAGE_BYTES) {
      done.accept(new ClientMessage.Locked());
      return;
    }
    waitingPageBytes += bytes;
    Callbacks.<String, Reply>gather(
        reader.locked(),
        (key, reply) -> read(Id.ofKey(key), key, reply),
        replies -> {
          waitingPageBytes -= bytes;
          done.accept(reader.complete(page, replies));
        });
  }

  /** Commits the expiry before replying, or another leader might still return the record. */
  private void expireFirst(List<String> keys, ReadQueue.Read request, Consumer<Reply> done) {
    if (leader.leadership.mayPropose()) {
      keys.forEach(key -> ExpiryQueue.expire(leader, key));
    }
    if (leader.leadership.mayPropose()) {
      leader.readAfterLog(request, done);
    } else {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    }
  }
}
