package io.kringle.replication.backup;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Backups;
import io.kringle.replication.Integrity;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordRows;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.spi.BackupService.Page;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps the data of replicas that reappeared after an operator had given their key range up as
 * lost, or after the other replicas had lost writes, until an operator discards it. It may be the
 * only copy. The rows move from the records into backup pages, which are stored as the log of an
 * unused arc number, so that the node can replicate the range again.
 *
 * <p>Invariant: after every batch, each row is in the records or in a page. No replica is created
 * in a range whose rows are still being moved.
 */
public final class SetAsideReplicas {
  private static final int PAGE_BYTES = 128 * 1024;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final OperationClient client;
  private final ReplicationContext node;
  private final Map<Long, SetAsideReplica> byNumber = new TreeMap<>();

  public SetAsideReplicas(OperationClient client) {
    this.client = client;
    this.node = client.server().node;
  }

  /** Registers a stored description, and continues what a restart may have interrupted. */
  public void restore(long number, SetAsideReplica replica) {
    update(number, replica);
    if (replica.divergedIn() != 0) {
      reportLoss(replica.range(), replica.divergedIn(), Duration.ZERO);
    }
  }

  private void update(long number, SetAsideReplica replica) {
    byNumber.put(number, replica);
    if (replica.hasGaps() && replica.pages() == 0) {
      node.world.after(Duration.ZERO, () -> mend(number, replica));
    } else if (!replica.isComplete()) {
      node.world.after(Duration.ZERO, () -> movePage(number, replica));
    }
  }

  /** A restore takes the rows as they are, so they must fit together before the first one moves. */
  private void mend(long number, SetAsideReplica replica) {
    ArcStorage.Batch batch = node.storage.batch();
    client.server().groups.subjects.mend(replica.range(), batch);
    node.storage.commit(
        batch,
        result -> {
          if (result.isOk()) {
            movePage(number, replica);
          }
        });
  }

  /**
   * Takes over the records of a replica, in the batch that removes it. That includes the rows at
   * the end of its log, which may have been acknowledged.
   */
  public void add(Replica removed, ArcStorage.Batch batch) {
    if (!removed.hasRows()) {
      return;
    }
    Arc range = removed.range();
    removed.writeUnapplied(range, batch);
    long number = node.world.random().nextLong();
    SetAsideReplica replica =
        new SetAsideReplica(
            range,
            BackupSnapshots.header(removed),
            0,
            Optional.empty(),
            false,
            removed.isInstalling() || node.unreadable.anyIn(range).isPresent(),
            removed.integrity() == Integrity.DIVERGED ? removed.generation() : 0);
    batch.putMeta(number, Bytes.of(node.codec.encode(replica)));
    restore(number, replica);
  }

  /** Tells the leaders of a range of their loss, until all of them have resumed. */
  private void reportLoss(Arc range, long generation, Duration delay) {
    Consumer<Result<?>> retryIfFailed =
        result -> {
          if (!result.isOk()) {
            reportLoss(range, generation, RETRY_DELAY);
          }
        };
    node.world.after(
        delay, () -> new RingBackups(client, this).reportLoss(range, generation, retryIfFailed));
  }

  private void movePage(long number, SetAsideReplica before) {
    ArcStorage.Batch batch = node.storage.batch();
    Optional<ArcStorage.RecordKey> last = before.last().map(StorageKeys::of);
    List<ArcStorage.StoredRecord> chunk =
        RecordRows.scan(node.codec, node.storage::scan, before.range(), last, PAGE_BYTES);
    if (chunk.isEmpty()) {
      // Only the rows of large values are left.
      batch.removeRecords(before.range());
    }
    List<BackupMessage.Row> rows = new ArrayList<>();
    boolean isDamaged = false;
    for (ArcStorage.StoredRecord each : chunk) {
      Optional<Stored> value = RecordChecksum.open(node.codec, each.record());
      if (value.isEmpty()) {
        node.counters.damaged++;
        isDamaged = true;
      } else if (!StorageKeys.isDisposable(each.id(), each.key())) {
        rows.addAll(BackupRows.of(last, each, value.get()));
        last = Optional.of(new ArcStorage.RecordKey(each.id(), each.key()));
      }
      node.keyIndex.removeRecord(batch, each.id(), each.key());
    }

    SetAsideReplica after =
        new SetAsideReplica(
            before.range(),
            before.header(),
            before.pages() + 1,
            last.map(ArcStorage.RecordKey::key),
            chunk.isEmpty(),
            before.hasGaps() || isDamaged,
            before.divergedIn());
    batch.putLog(number, after.pages(), Bytes.of(node.codec.encode(before.header().with(rows))));
    batch.putMeta(number, Bytes.of(node.codec.encode(after)));
    // After a failed write, the storage accepts no further batch until the node restarts.
    node.storage.commit(
        batch,
        result -> {
          if (result.isOk()) {
            update(number, after);
          }
        });
  }

  /** Whether rows of the range are still being moved. */
  public boolean occupies(Arc range) {
    return byNumber.values().stream()
        .anyMatch(each -> !each.isComplete() && each.range().overlaps(range));
  }

  /** Describes each replica, by number. */
  public Map<Long, Backups.SetAside> list() {
    Map<Long, Backups.SetAside> all = new TreeMap<>();
    byNumber.forEach((number, replica) ->
        all.put(number, new Backups.SetAside(replica.range(), replica.hasGaps())));
    return all;
  }

  /**
   * Returns a page of a partial backup: the pages of the replica, and then all other ids as
   * missing.
   */
  public Result<Page> read(long number, Optional<String> cursor) {
    long index =
        cursor.map(text -> text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0).orElse(1L);
    return find(number).then(replica -> page(number, replica, index));
  }

  private static long lastIndex(SetAsideReplica replica) {
    return replica.pages() + (replica.range().isCircle() ? 0 : 1);
  }

  private Result<Page> page(long number, SetAsideReplica replica, long index) {
    if (index < 1 || index > lastIndex(replica)) {
      return Result.failed(Failure.Kind.INVALID, "the backup cursor is malformed");
    }
    String from = replica.range().from().toString();
    String to = replica.range().to().toString();
    if (index > replica.pages()) {
      return Result.ok(new Page(to, from, true, true, true, new byte[0], Optional.empty()));
    }
    byte[] content = node.storage.log(number, index, index, PAGE_BYTES).get(0).entry().array();
    Optional<String> next =
        index < lastIndex(replica) ? Optional.of(Long.toString(index + 1)) : Optional.empty();
    return Result.ok(
        new Page(from, to, index == 1, index == replica.pages(), false, content, next));
  }

  /** Deletes a replica's pages. */
  public void discard(long number, Consumer<Result<Void>> done) {
    find(number)
        .proceed(
            done,
            replica -> {
              byNumber.remove(number);
              ArcStorage.Batch batch = node.storage.batch();
              batch.removeLog(number, 1, replica.pages());
              batch.removeMeta(number);
              node.storage.commit(batch, done);
            });
  }

  private Result<SetAsideReplica> find(long number) {
    SetAsideReplica replica = byNumber.get(number);
    if (replica == null) {
      return Result.failed(
          Failure.Kind.INVALID,
          "this node has set aside no replica %016x; 'kringle status' names the node that has"
              .formatted(number));
    }
    return replica.isComplete()
        ? Result.ok(replica)
        : Result.failed(
            Failure.Kind.UNAVAILABLE, "the replica is still being set aside; retry later");
  }
}
