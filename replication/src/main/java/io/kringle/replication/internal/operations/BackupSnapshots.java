package io.kringle.replication.internal.operations;

import io.kringle.common.Failure;
import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.internal.group.RaftGroups;
import io.kringle.replication.messages.BackupMessage;
import io.kringle.replication.messages.BackupMessage.Bookmark;
import io.kringle.replication.messages.BackupMessage.ReadPage;
import io.kringle.replication.messages.BackupMessage.Row;
import io.kringle.replication.messages.BackupRows;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the storage snapshots from which running backups read this node's arcs. A snapshot belongs
 * to the node, not to a replica, so it survives splits and merges.
 *
 * <p>Invariant: there are at most {@value #MAX_OPEN} snapshots, one per backup, and each has a
 * timer that closes it.
 */
final class BackupSnapshots {
  private static final int MAX_OPEN = 8;
  private static final int PAGE_BYTES = 128 * 1024;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  /** Keeps a snapshot after its last page, in case that reply is lost. */
  private static final Duration LINGER = Duration.ofSeconds(5);

  private final ReplicationContext node;
  private final RaftGroups groups;
  private final Map<Long, Snapshot> open = new LinkedHashMap<>();

  private final class Snapshot {
    final long number = node.world.random().nextLong();
    final ArcStorage.View view = node.storage.view();
    final Arc range;
    final boolean includesCaches;
    final BackupMessage.Content header;
    Timer timeout = Timer.NONE;

    Snapshot(Replica replica, Arc range, boolean includesCaches) {
      this.range = range;
      this.includesCaches = includesCaches;
      this.header = replica.backupHeader();
    }

    /** Jumps over the rest of a shard of the caches, unless the backup includes them. */
    List<ArcStorage.StoredRecord> scan(Optional<ArcStorage.RecordKey> after, int maxBytes) {
      return view.scan(
          range, includesCaches ? after : after.map(StorageKeys::skippingCaches), maxBytes);
    }
  }

  BackupSnapshots(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
  }

  int size() {
    return open.size();
  }

  /** Returns the ids from {@code at} to the end of its arc, but not beyond {@code end}. */
  static Arc remainder(Arc arc, Id at, Id end) {
    return new Arc(at, !arc.isCircle() && new Arc(at, end).contains(arc.to()) ? arc.to() : end);
  }

  /** Returns the reads of a page. A snapshot shares most of its blocks with the current records. */
  Reads reads(ReadPage request) {
    Optional<ArcStorage.RecordKey> after =
        request
            .after()
            .map(bookmark -> StorageKeys.of(bookmark.key()))
            .map(key -> request.includesCaches() ? key : StorageKeys.skippingCaches(key));
    Optional<Arc> range =
        after.isPresent()
            ? Optional.ofNullable(open.get(request.backup())).map(snapshot -> snapshot.range)
            : groups.at(request.at()).map(group -> range(group.replica.range(), request));
    return reader -> range.ifPresent(arc -> Reads.chunk(arc, after, PAGE_BYTES).from(reader));
  }

  private static Arc range(Arc arc, ReadPage request) {
    return request.end().map(end -> remainder(arc, request.at(), end)).orElse(arc);
  }

  /** Takes a snapshot of a replica whose leadership is confirmed, and returns the first page. */
  ClientMessage.Reply start(Replica replica, ReadPage request) {
    Arc arc = replica.range();
    if (!arc.contains(request.at())) {
      return ClientMessage.NotLeader.UNKNOWN;
    }
    close(request.backup());
    if (open.size() >= MAX_OPEN) {
      return new BackupMessage.Declined(
          Failure.Kind.OVERLOADED,
          "a node already serves "
              + MAX_OPEN
              + " backups, which is the maximum; retry later (an abandoned backup expires after a"
              + " minute)");
    }
    Snapshot snapshot = new Snapshot(replica, range(arc, request), request.includesCaches());
    open.put(request.backup(), snapshot);
    return page(request.backup(), snapshot, Optional.empty());
  }

  /** Returns a further page; empty if this node does not have the snapshot. */
  Optional<ClientMessage.Reply> resume(long backup, Bookmark after) {
    return Optional.ofNullable(open.get(backup))
        .filter(snapshot -> snapshot.number == after.snapshot())
        .map(snapshot -> page(backup, snapshot, Optional.of(StorageKeys.of(after.key()))));
  }

  private ClientMessage.Reply page(
      long backup, Snapshot snapshot, Optional<ArcStorage.RecordKey> after) {
    List<Row> rows = new ArrayList<>();
    Optional<ArcStorage.RecordKey> last = after;
    for (ArcStorage.StoredRecord each : snapshot.scan(after, PAGE_BYTES)) {
      Optional<ArcStorage.RecordKey> previous = last;
      last = Optional.of(new ArcStorage.RecordKey(each.id(), each.key()));
      if (!snapshot.includesCaches && StorageKeys.isOfCaches(each.id(), each.key())) {
        continue;
      }
      Optional<Stored> value = RecordChecksum.open(node.codec, each.record());
      if (value.isEmpty()) {
        close(backup);
        node.world.after(
            Duration.ZERO,
            () -> groups.at(each.id()).ifPresent(group -> group.replica.damaged(each.id())));
        return new BackupMessage.SnapshotLost();
      }
      rows.addAll(BackupRows.of(previous, each, value.get()));
    }
    Optional<Bookmark> next =
        last.filter(key -> !snapshot.scan(Optional.of(key), 1).isEmpty())
            .map(key -> new Bookmark(snapshot.number, key.key()));
    snapshot.timeout.cancel();
    snapshot.timeout =
        node.world.after(next.isPresent() ? IDLE_TIMEOUT : LINGER, () -> close(backup));
    return new BackupMessage.PageReply(snapshot.range, snapshot.header.with(rows), next);
  }

  private void close(long backup) {
    Snapshot snapshot = open.remove(backup);
    if (snapshot != null) {
      snapshot.timeout.cancel();
      snapshot.view.close();
    }
  }
}
