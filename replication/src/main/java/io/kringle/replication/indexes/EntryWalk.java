package io.kringle.replication.indexes;

import io.kringle.common.Bytes;
import io.kringle.replication.KeyScan;
import io.kringle.replication.StorageReader;
import io.kringle.replication.StorageReader.KeyRange;
import io.kringle.replication.indexes.SecondaryIndexMessage.EntryPage;
import io.kringle.replication.indexes.SecondaryIndexMessage.Query;
import io.kringle.replication.messages.stored.IndexEntries;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.ArcShares;
import io.kringle.replication.records.KeyWalk;
import io.kringle.replication.records.RecordRows;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads one key range's share of a page of a query, at its leader. The key index only suggests
 * records: each is listed at the first of its own entries that the query selects.
 */
final class EntryWalk {
  /** Limit the work of one step. */
  private static final int MAX_ENTRIES = 2_000;

  private static final int MAX_READ_BYTES = 2 << 20;

  private final Replica replica;
  private final Query query;
  private final KeyRange selected;
  private final Comparator<String> order;
  private final Arc ids;
  private final int share;
  private final boolean isExact;
  private final long now;
  private final List<KeyScan.Listed> found = new ArrayList<>();

  /** The records that have an intent or have expired, and so must be read one by one. */
  final Set<String> unsettled = new LinkedHashSet<>();

  Optional<Id> damaged = Optional.empty();
  private Optional<String> next = Optional.empty();
  private int visited;
  private int ofOtherArcs;
  private int count;
  private int readBytes;
  private int replyBytes;

  EntryWalk(Replica replica, Query query, KeyRange selected) {
    this.replica = replica;
    this.query = query;
    this.selected = selected;
    this.order = EntryPages.order(selected.isDescending());
    this.ids = ArcShares.part(replica.range(), query.id(), query.to());
    this.share = ArcShares.of(ids, query.limit());
    this.isExact = replica.node.keyIndex.entryDoubts() == 0;
    this.now = replica.clock.now();
  }

  /** Walks once. The reader may be that of a dry run. */
  void run(StorageReader reader) {
    reader.index(
        query.from().isEmpty() ? selected : selected.startingAt(query.from()),
        (position, until) -> {
          next = visit(reader, position, until) ? Optional.empty() : Optional.of(position);
          return next.isEmpty();
        });
  }

  /** The entries of the node's other arcs fill the page too, unless they may be stale. */
  private boolean isFull() {
    int own = found.size() + unsettled.size();
    return visited >= MAX_ENTRIES
        || readBytes >= MAX_READ_BYTES
        || (!query.countOnly()
            && (own >= share || (isExact && own + ofOtherArcs >= query.limit())));
  }

  /** Returns false if the entry must wait for the next request. */
  private boolean visit(StorageReader reader, String position, long until) {
    if (isFull()) {
      return false;
    }
    visited++;
    String key = IndexEntries.recordOf(position);
    Id id = Id.ofKey(key);
    if (!ids.contains(id)) {
      ofOtherArcs++;
      return true;
    }
    if (query.countOnly() && isExact && (until == 0 || now < until)) {
      count++;
      return true;
    }
    Match match = read(reader, id, key);
    if (match == null) {
      return true;
    }
    if (match.state().intent().isPresent() || match.state().isExpired(now)) {
      unsettled.add(key);
      return true;
    }
    return !match.position().equals(position) || add(match);
  }

  private record Match(String position, StoredState state) {}

  /** Returns a record with the first of its entries that the query selects; null without one. */
  private @Nullable Match read(StorageReader reader, Id id, String key) {
    RowRead<Stored> row = RowRead.of(replica.node.codec, Stored.class, reader.record(id, key));
    String first = null;
    for (String entry : row.value().map(Stored::indexEntries).orElse(List.of())) {
      String position = IndexEntries.key(entry, key);
      if (selected.contains(position) && (first == null || order.compare(position, first) < 0)) {
        first = position;
      }
    }
    Optional<StoredState> state =
        first == null
            ? Optional.empty()
            : RecordRows.whole(replica.node.codec, reader, id, row.value().orElse(null));
    if (row.isDamaged() || (first != null && state.isEmpty())) {
      damaged = Optional.of(id);
    }
    readBytes += state.flatMap(StoredState::value).map(Bytes::size).orElse(0);
    return first == null || state.isEmpty() ? null : new Match(first, state.get());
  }

  /** Returns false if the reply has no room for the record. */
  private boolean add(Match match) {
    if (!query.countOnly()) {
      StoredState state = match.state();
      Bytes value = query.selection().areMismatches() ? Bytes.EMPTY : state.value().orElseThrow();
      replyBytes += KeyWalk.replyBytes(match.position(), state.contentType(), value.size());
      if (!found.isEmpty() && replyBytes > KeyWalk.MAX_REPLY_BYTES) {
        return false;
      }
      found.add(
          new KeyScan.Listed(
              match.position(),
              state.version(),
              value,
              state.contentType(),
              state.timeToLive(now),
              state.fence()));
    }
    count++;
    return true;
  }

  /** Adds an {@link #unsettled} record, in the step in which it has been read without an intent. */
  void settled(String key) {
    Match match = read(replica.node.storage, Id.ofKey(key), key);
    if (match != null
        && order.compare(match.position(), query.from()) >= 0
        && isBeforeNext(match.position())) {
      // Its place may precede records that are on the page, so the page ends there if it is full.
      if (!add(match)) {
        endBefore(match);
      }
    }
  }

  private boolean isBeforeNext(String position) {
    return next.filter(end -> order.compare(position, end) >= 0).isEmpty();
  }

  private void endBefore(Match match) {
    found.sort(Comparator.comparing(KeyScan.Listed::key, order));
    boolean isFirst = order.compare(match.position(), found.getFirst().key()) < 0;
    next = Optional.of(isFirst ? found.getFirst().key() : match.position());
    found.removeIf(record -> !isBeforeNext(record.key()));
    count = found.size();
    replyBytes =
        found.stream()
            .mapToInt(it -> KeyWalk.replyBytes(it.key(), it.contentType(), it.value().size()))
            .sum();
    if (isFirst) {
      add(match);
    }
  }

  int replyBytes() {
    return replyBytes;
  }

  EntryPage page(String index) {
    return new EntryPage(index, found, count, ids.to(), next);
  }
}
