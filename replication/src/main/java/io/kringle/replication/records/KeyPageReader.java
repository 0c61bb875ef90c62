package io.kringle.replication.records;

import io.kringle.common.Bytes;
import io.kringle.replication.KeyScan;
import io.kringle.replication.StorageReader;
import io.kringle.replication.Versioned;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Locked;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordMessage.KeyPage;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads one key range's share of a page of a scan in key order, at the range's leader. */
final class KeyPageReader {
  /** Other arcs' keys fill a page too, so a walk passes only a page of keys and this margin. */
  private static final int SPARE_KEYS = 32;

  /** A chunk of a large count, which takes some tens of milliseconds. */
  private static final int BACKGROUND_KEYS = 25_000;

  private final RecordMessage.ScanRequest request;
  private final List<String> expired;
  private final Arc ids;
  private final int limit;
  private final long now;
  private final KeyWalk walk;
  private final List<KeyScan.Listed> found = new ArrayList<>();
  private final List<String> locked = new ArrayList<>();
  private int count;

  /** {@code expired} collects the omitted expired keys, which must be deleted before the reply. */
  KeyPageReader(Replica replica, RecordMessage.ScanRequest request, List<String> expired) {
    this.request = request;
    this.expired = expired;
    this.ids = ArcShares.part(replica.range(), request.id(), request.to());
    this.limit = Math.min(request.limit(), KeyScan.MAX_LIMIT);
    this.now = replica.clock.now();
    boolean withValues = !request.keysOnly() && !request.countOnly();
    this.walk =
        new KeyWalk(
            replica,
            ids,
            request.countOnly() ? limit : ArcShares.of(ids, limit),
            withValues,
            this::list);
    walk.limitKeys(request.countOnly() ? KeyWalk.MAX_KEYS : limit + SPARE_KEYS);
    if (!withValues && replica.node.keyIndex.isExact(ids)) {
      walk.trustIndex(now, !request.countOnly(), this::addKey);
    }
    if (request.withAlarms()) {
      walk.withAlarms();
    }
  }

  /** Reads the page, once. The reader may be that of a dry run. */
  KeyPage read(StorageReader reader) {
    Optional<String> next = walk.dryRun(reader, request.prefix(), request.from());
    return new KeyPage(found, count, ids.to(), next);
  }

  /** Counts many more keys than {@link #read} would, on the thread that owns the codec. */
  KeyPage countInBackground(StorageReader reader, Codec codec) {
    walk.decodeWith(codec);
    walk.limitKeys(BACKGROUND_KEYS);
    return read(reader);
  }

  /** Returns whether the page has met a corrupt record, which this reports. */
  boolean reportDamage() {
    walk.reportDamage();
    return walk.isDamaged();
  }

  private boolean list(String key, StoredState state) {
    // A count takes so long that it might find newly expired keys in every repetition.
    if (state.isExpired(now) && !request.countOnly()) {
      expired.add(key);
      return false;
    }
    if (state.intent().isPresent() || state.isExpired(now)) {
      locked.add(key);
    } else {
      add(key, state.versioned(now));
    }
    return true;
  }

  private void add(String key, Versioned record) {
    if (request.keysOnly() || request.countOnly()) {
      addKey(key);
      return;
    }
    count++;
    found.add(
        new KeyScan.Listed(
            key,
            record.version(),
            record.value().orElseThrow(),
            record.contentType(),
            record.timeToLive(),
            record.fence()));
  }

  private void addKey(String key) {
    count++;
    if (!request.countOnly()) {
      found.add(new KeyScan.Listed(key, 0, Bytes.EMPTY, Optional.empty(), Optional.empty(), 0));
    }
  }

  /**
   * Returns the keys that the page omits until they are read one by one, such as those with an
   * intent.
   */
  List<String> locked() {
    return locked;
  }

  /** Completes the page with the replies to reads of the {@link #locked} keys. */
  ClientMessage.Reply complete(KeyPage page, List<ClientMessage.Reply> replies) {
    for (int i = 0; i < replies.size(); i++) {
      if (!(replies.get(i) instanceof DataReply.ReadReply record)) {
        return replies.get(i);
      }
      if (record.value().isPresent()) {
        add(locked.get(i), record.versioned());
      }
    }
    found.sort(Comparator.comparing(KeyScan.Listed::key, KeyScan.ORDER));
    // A value may have grown since the walk.
    boolean fits =
        found.size() <= 1
            || found.stream().mapToLong(KeyScan.Listed::bytes).sum() <= ReadReplies.MAX_BYTES;
    return fits ? new KeyPage(found, count, page.end(), page.next()) : new Locked();
  }
}
