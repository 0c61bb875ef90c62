package io.kringle.replication.backup;

import io.kringle.common.Failure;
import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Epochs;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.backup.BackupMessage.Bookmark;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.context.BackgroundReads;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordRows;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the storage snapshots from which running backups read this node's key ranges. A snapshot
 * belongs to the node, not to a replica, so it survives splits and merges.
 *
 * <p>Invariant: the snapshots belong to at most {@value #MAX_OPEN} backups, and each has a timer
 * that closes it. A backup has one snapshot for each of its sections.
 */
public final class BackupSnapshots {
  private static final int MAX_OPEN = 8;
  private static final int MAX_SNAPSHOTS = 1_024;

  /**
   * As large as the chunks of other background reads, with which a backup takes turns. Added clocks
   * can enlarge a page by three fifths, which is within {@code BackupService.MAX_PAGE_BYTES}.
   */
  private static final int PAGE_BYTES = BackgroundReads.CHUNK_BYTES;

  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  /** Keeps a snapshot after its last page, in case that reply is lost. */
  private static final Duration LINGER = Duration.ofSeconds(5);

  private static final BackupMessage.Declined OVERLOADED =
      new BackupMessage.Declined(
          Failure.Kind.OVERLOADED,
          "a node already serves "
              + MAX_OPEN
              + " backups, which is the maximum; retry later (an abandoned backup expires after a"
              + " minute)");

  private final ReplicationContext node;
  private final RaftGroups groups;

  /** By number. */
  private final Map<Long, Snapshot> open = new LinkedHashMap<>();

  private final class Snapshot {
    final long number = node.world.random().nextLong();
    final ArcStorage.View view = node.storage.view();
    final long backup;
    final Arc range;
    final boolean includesDisposable;
    final BackupMessage.Content header;
    Timer timeout = Timer.NONE;

    /** Answers the request whose page is being read, if any, and ends that reading. */
    Consumer<ClientMessage.Reply> respond = none -> {};

    Snapshot(Replica replica, long backup, Arc range, boolean includesDisposable) {
      this.backup = backup;
      this.range = range;
      this.includesDisposable = includesDisposable;
      this.header = header(replica);
    }

    void closeAfter(Duration delay) {
      timeout.cancel();
      timeout = node.world.after(delay, this::close);
    }

    void close() {
      open.remove(number);
      timeout.cancel();
      respond.accept(new BackupMessage.SnapshotLost());
      view.close();
    }

    /** Jumps over the rest of a disposable collection, unless the backup includes it. */
    List<ArcStorage.StoredRecord> scan(
        Codec codec, Optional<ArcStorage.RecordKey> after, int maxBytes) {
      return RecordRows.scanWithReceipts(
          codec,
          view::scan,
          range,
          includesDisposable ? after : after.map(StorageKeys::skippingDisposable),
          maxBytes);
    }
  }

  BackupSnapshots(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
  }

  int size() {
    return open.size();
  }

  /** Returns an empty page of a backup that is taken now. */
  static BackupMessage.Content header(Replica replica) {
    Epochs epochs = replica.epochs();
    return new BackupMessage.Content(
        replica.clock.now(),
        BackupClock.now(replica.node.world),
        epochs.version(),
        epochs.recoveries(),
        List.of());
  }

  private static Optional<ArcStorage.RecordKey> key(Bookmark bookmark) {
    return Optional.of(bookmark.key()).filter(key -> !key.isEmpty()).map(StorageKeys::of);
  }

  /** Takes the snapshot of one section of a cut, from a replica whose leadership is confirmed. */
  ClientMessage.Reply take(Replica replica, CutMessage.TakeSnapshot request) {
    if (!replica.range().covers(request.range())) {
      return new BackupMessage.SnapshotLost();
    }
    if (isFull(request.backup()) || open.size() >= MAX_SNAPSHOTS) {
      return OVERLOADED;
    }
    Snapshot snapshot =
        new Snapshot(replica, request.backup(), request.range(), request.includesDisposable());
    open.put(snapshot.number, snapshot);
    snapshot.closeAfter(IDLE_TIMEOUT);
    return new CutMessage.Held(node.self().id(), snapshot.number);
  }

  private List<Snapshot> of(long backup) {
    return open.values().stream().filter(snapshot -> snapshot.backup == backup).toList();
  }

  private boolean isFull(long backup) {
    return open.values().stream()
            .mapToLong(each -> each.backup)
            .filter(other -> other != backup)
            .distinct()
            .count()
        >= MAX_OPEN;
  }

  ClientMessage.Reply renew(CutMessage.Renew request) {
    of(request.backup())
        .forEach(each -> each.closeAfter(request.isFinished() ? LINGER : IDLE_TIMEOUT));
    return new CutMessage.Renewed();
  }

  /** Reads the decision of a transaction as of a snapshot. */
  ClientMessage.Reply decision(CutMessage.ReadDecision request) {
    Snapshot snapshot = open.get(request.snapshot());
    if (snapshot == null) {
      return new BackupMessage.SnapshotLost();
    }
    Id id = Id.ofKey(request.primary());
    // A record precedes the reserved rows of its id.
    for (ArcStorage.StoredRecord row :
        snapshot.view.scan(new Arc(id, id.next()), Optional.empty(), 1)) {
      if (row.key().equals(request.primary())) {
        return RecordChecksum.open(node.codec, row.record())
            .flatMap(LargeRecord::stateOf)
            .map(state -> state.intentOf(request.transaction()).filter(Intent::isCommitted))
            .<ClientMessage.Reply>map(commit -> new CutMessage.Decision(commit.isPresent()))
            .orElseGet(BackupMessage.SnapshotLost::new);
      }
    }
    return new CutMessage.Decision(false);
  }

  /** Replies with a further page. Returns false if this node does not have the snapshot. */
  boolean resume(long backup, Bookmark after, Consumer<ClientMessage.Reply> done) {
    Optional<Snapshot> found =
        Optional.ofNullable(open.get(after.snapshot()))
            .filter(snapshot -> snapshot.backup == backup);
    found.ifPresent(snapshot -> page(snapshot, key(after), done));
    return found.isPresent();
  }

  /** A backup reads one page of a snapshot at a time, so an earlier request was given up. */
  private void page(
      Snapshot snapshot, Optional<ArcStorage.RecordKey> after, Consumer<ClientMessage.Reply> done) {
    snapshot.respond.accept(new ClientMessage.Busy());
    snapshot.closeAfter(IDLE_TIMEOUT);
    Timer job =
        node.background.submit(
            Priority.NORMAL,
            snapshot.view,
            codec -> read(codec, snapshot, after),
            page -> send(snapshot, page));
    snapshot.respond =
        reply -> {
          snapshot.respond = none -> {};
          job.cancel();
          done.accept(reply);
        };
  }

  private void send(Snapshot snapshot, Page page) {
    if (page.damaged().isPresent()) {
      Id id = page.damaged().get();
      snapshot.close();
      groups.at(id).ifPresent(group -> group.replica.damaged(id));
    } else {
      snapshot.closeAfter(IDLE_TIMEOUT);
      snapshot.respond.accept(
          new BackupMessage.PageReply(
              snapshot.range, snapshot.header.with(page.rows()), page.next()));
    }
  }

  private record Page(List<Row> rows, Optional<Bookmark> next, Optional<Id> damaged) {}

  /** Runs on another thread. */
  private static Page read(Codec codec, Snapshot snapshot, Optional<ArcStorage.RecordKey> after) {
    List<Row> rows = new ArrayList<>();
    Optional<ArcStorage.RecordKey> last = after;
    for (ArcStorage.StoredRecord each : snapshot.scan(codec, after, PAGE_BYTES)) {
      Optional<ArcStorage.RecordKey> previous = last;
      last = Optional.of(new ArcStorage.RecordKey(each.id(), each.key()));
      if (!snapshot.includesDisposable && StorageKeys.isDisposable(each.id(), each.key())) {
        continue;
      }
      Optional<Stored> value = RecordChecksum.open(codec, each.record());
      if (value.isEmpty()) {
        return new Page(List.of(), Optional.empty(), Optional.of(each.id()));
      }
      if (value.get() instanceof Stored.WriteReceipt receipt
          && receipt.expires() < snapshot.header.time()) {
        continue;
      }
      BackupRows.of(previous, each, value.get())
          .forEach(row -> rows.add(withIntent(row, value.get())));
    }
    Optional<Bookmark> next =
        last.filter(key -> !snapshot.scan(codec, Optional.of(key), 1).isEmpty())
            .map(key -> new Bookmark(snapshot.number, key.key()));
    return new Page(rows, next, Optional.empty());
  }

  /** The node that reads the page replaces the intent by its outcome. */
  private static Row withIntent(Row row, Stored stored) {
    return stored instanceof StoredState state && row.value() instanceof StoredState copy
        ? new Row(row.key(), copy.with(state.intent()))
        : row;
  }
}
