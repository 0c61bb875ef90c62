package io.kringle.replication.indexes;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcIndex;
import io.kringle.replication.messages.stored.EntryWriter;
import io.kringle.replication.messages.stored.IndexEntries;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.records.RecordRows;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Compares a node's entries of secondary indexes with its records, in the background, and mends
 * them. An audit checks that each record has the entries of its value, that the key index has them,
 * and that it has no others. After rows were copied or dropped, that last part runs at once.
 */
final class IndexAudit {
  private static final Logger LOG = Logs.get(IndexAudit.class);
  private static final int CHUNK_KEYS = 256;
  private static final int CHUNK_BYTES = 2 << 20;

  /** The pause after each chunk of an audit, which thus takes 1 to 2 % of a processor. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final ReplicationContext node;
  private final RaftGroups groups;
  private final Prefetch prefetch;

  /** The prefixes of the key index that the current pass has yet to read, and its next key. */
  private final Deque<String> prefixes = new ArrayDeque<>();

  private String from = "";

  /** The doubts that the current pass removes; 0 in an audit. */
  private long doubts;

  private long auditAt;
  private long repairs;
  private boolean isRunning;
  private boolean hasFailed;

  /** The indexes of an arc that this node leads, all of which are complete. */
  private record Led(Arc range, List<ArcIndex> indexes) {}

  /** The keys of records and entries that seem to be wrong, and where the others begin. */
  private record Chunk(List<String> suspects, Optional<String> next) {}

  IndexAudit(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
    this.prefetch = new Prefetch(node.storage);
    this.auditAt = node.world.now() + node.config.auditEvery().toNanos();
  }

  long repairs() {
    return repairs;
  }

  /** Starts a pass if one is due. */
  void maintain() {
    if (isRunning || hasFailed || !node.acceptsBulkWrites()) {
      return;
    }
    if (node.keyIndex.entryDoubts() != doubts) {
      doubts = node.keyIndex.entryDoubts();
      prefixes.clear();
      prefixes.add(IndexEntries.PREFIX);
      from = "";
    } else if (prefixes.isEmpty() && node.world.now() - auditAt >= 0) {
      beginAudit();
    }
    if (!prefixes.isEmpty()) {
      step();
    }
  }

  private void beginAudit() {
    auditAt = node.world.now() + node.config.auditEvery().toNanos();
    for (ArcLeader leader : groups.leaders()) {
      if (!leader.replica.marks().indexes().isEmpty()) {
        // Whoever has dropped an index may have died before it told this arc.
        leader.duty(IndexLeader.class).builder.adopt(_ -> {});
      }
    }
    groups.all().stream()
        .flatMap(group -> group.replica.marks().indexes().stream())
        .map(index -> index.definition().map() + '/')
        .distinct()
        .forEach(prefixes::add);
    if (node.keyIndex.hasEntries()) {
      prefixes.add(IndexEntries.PREFIX);
    }
  }

  private void step() {
    isRunning = true;
    String prefix = prefixes.getFirst();
    String start = from;
    List<Led> led =
        groups.leaders().stream()
            .map(leader -> new Led(leader.replica.range(), leader.replica.marks().indexes()))
            .filter(arc -> arc.indexes().stream().allMatch(ArcIndex::isComplete))
            .toList();
    node.background.submit(
        doubts == 0 ? Priority.ROUTINE : Priority.NORMAL,
        (reader, codec) -> new Check(reader, codec, led).chunk(prefix, start),
        chunk -> mend(chunk, led));
  }

  /** The chunk is outdated by now, so each suspect is checked again. */
  private void mend(Chunk chunk, List<Led> led) {
    if (!prefetch.isReady(
        reader -> chunk.suspects().forEach(new Check(reader, node.codec, led)::isWrong),
        () -> mend(chunk, led))) {
      return;
    }
    ArcStorage.Batch batch = node.storage.batch();
    Check check = new Check(node.storage, node.codec, led);
    chunk.suspects().stream().filter(check::isWrong).forEach(key -> mend(key, check, batch));
    from = chunk.next().orElse("");
    if (chunk.next().isEmpty()) {
      prefixes.removeFirst();
    }
    if (prefixes.isEmpty() && doubts != 0 && doubts == node.keyIndex.entryDoubts()) {
      // Counts trust an index without the marker, so it must be the last to go in a crash too.
      doubts = 0;
      node.keyIndex.entriesPruned(batch);
      node.storage.commit(batch, this::written);
    } else if (!chunk.suspects().isEmpty()) {
      node.storage.commitReplayable(batch, this::written);
    }
    node.world.after(
        doubts == 0 ? PAUSE : Duration.ZERO,
        () -> {
          isRunning = false;
          maintain();
        });
  }

  private void written(Result<Void> result) {
    hasFailed |= !result.isOk();
  }

  private void mend(String suspect, Check check, ArcStorage.Batch batch) {
    boolean isEntry = suspect.startsWith(IndexEntries.PREFIX);
    String key = isEntry ? IndexEntries.recordOf(suspect) : suspect;
    Id id = Id.ofKey(key);
    boolean hasMended = true;
    if (isEntry) {
      batch.removeKey(suspect);
    } else {
      Stored row = check.row(key).value().orElseThrow();
      hasMended = check.lacksEntry(key, row);
      EntryWriter.putEntries(key, row, batch);
      hasMended |=
          groups
              .leading(id)
              .filter(it -> it.duty(IndexLeader.class).builder.mend(id, key))
              .isPresent();
    }
    // Rows and entries differ for a while after a copy, and during the replay of a log.
    if (hasMended
        && node.keyIndex.entryDoubts() == 0
        && groups.at(id).filter(group -> group.consistency.holds()).isPresent()) {
      if (Long.bitCount(++repairs) == 1) {
        LOG.warn(
            "an audit has mended the index entries of {} ({} records so far)",
            Names.abbreviate(key),
            repairs);
      }
    }
  }

  /** Compares rows and entries as a reader sees them, on the thread that owns the codec. */
  private static final class Check {
    private final StorageReader reader;
    private final Codec codec;
    private final List<Led> led;
    private long readBytes;

    Check(StorageReader reader, Codec codec, List<Led> led) {
      this.reader = reader;
      this.codec = codec;
      this.led = led;
    }

    Chunk chunk(String prefix, String start) {
      List<String> keys = new ArrayList<>();
      reader.keys(prefix, start, key -> keys.add(key) && keys.size() <= CHUNK_KEYS);
      List<String> suspects = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        if (i == CHUNK_KEYS || readBytes > CHUNK_BYTES) {
          return new Chunk(suspects, Optional.of(keys.get(i)));
        }
        if (isWrong(keys.get(i))) {
          suspects.add(keys.get(i));
        }
      }
      return new Chunk(suspects, Optional.empty());
    }

    RowRead<Stored> row(String key) {
      return RowRead.of(codec, Stored.class, reader.record(Id.ofKey(key), key));
    }

    /** A corrupt row keeps its entries, so that a query finds the damage. */
    boolean isWrong(String key) {
      if (key.startsWith(IndexEntries.PREFIX)) {
        RowRead<Stored> row = row(IndexEntries.recordOf(key));
        return !row.isDamaged()
            && row.value()
                .filter(it -> it.indexEntries().contains(IndexEntries.entryOf(key)))
                .isEmpty();
      }
      return row(key)
          .value()
          .filter(row -> lacksEntry(key, row) || differsFromValue(key, row))
          .isPresent();
    }

    boolean lacksEntry(String key, Stored row) {
      long until = row.entriesUntil();
      return row.indexEntries().stream()
          .map(entry -> IndexEntries.key(entry, key))
          .anyMatch(position -> {
            boolean[] isThere = {false};
            reader.index(
                new StorageReader.KeyRange(position, position + '\0', false),
                (_, time) -> {
                  isThere[0] = time == until;
                  return false;
                });
            return !isThere[0];
          });
    }

    /** Only the leader checks this. The audit of replicas compares the other rows with its own. */
    private boolean differsFromValue(String key, Stored row) {
      Id id = Id.ofKey(key);
      return led.stream()
          .filter(arc -> arc.range().contains(id))
          .anyMatch(arc ->
              RecordRows.whole(codec, reader, id, row)
                  .filter(state -> {
                    readBytes += state.value().map(Bytes::size).orElse(0);
                    return !IndexEntries.of(arc.indexes(), key, state).equals(row.indexEntries());
                  })
                  .isPresent());
    }
  }
}
