package io.kringle.workloads;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.WorldFilter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Bugs of merging arcs, which forget something of what both had: a storage that does so with the
 * batch that makes one arc of two. All members do the same, so that no comparison of their records
 * shows it. One bug strikes in a split instead.
 */
public final class ForgetfulMerge implements WorldFilter {
  private static final int EVERYTHING = Integer.MAX_VALUE;

  private final Codec codec;
  private final Forgotten what;

  /** What a bug forgets. */
  public enum Forgotten {
    /** The last record of the whole. */
    RECORD,
    /** The outcomes of writes that may be tried again. */
    OUTCOMES,
    /** The last items of ledgers. */
    ITEMS,
    /** The fences of records. */
    FENCES,
    /** The fences of the half that a split creates; merges forget nothing. */
    FENCES_IN_A_SPLIT
  }

  public ForgetfulMerge(Codec codec, Forgotten what) {
    this.codec = codec;
    this.what = what;
  }

  @Override
  public World around(Peer self, World world, Supplier<Inbound> node) {
    return world;
  }

  @Override
  public ArcStorage around(ArcStorage storage) {
    return new Forgetting(storage);
  }

  /** A batch that knows whether it merges arcs. */
  private final class Observed implements ArcStorage.Batch {
    private final ArcStorage.Batch batch;
    private boolean isMerge;
    private int arcs;
    private Optional<Arc> whole = Optional.empty();

    Observed(ArcStorage.Batch batch) {
      this.batch = batch;
    }

    @Override
    public void requireSync() {
      batch.requireSync();
    }

    @Override
    public void putMeta(long arc, Bytes encoded) {
      Message meta = codec.decode(encoded.array());
      isMerge |= meta instanceof RemovedReplica removed && removed.merge().isPresent();
      if (meta instanceof ArcMeta begun && !begun.installing()) {
        whole = Optional.of(begun.configuration().arc());
        arcs++;
      }
      batch.putMeta(arc, encoded);
    }

    @Override
    public void removeMeta(long arc) {
      batch.removeMeta(arc);
    }

    @Override
    public void putLog(long arc, long index, Bytes entry) {
      batch.putLog(arc, index, entry);
    }

    @Override
    public void removeLog(long arc, long first, long last) {
      batch.removeLog(arc, first, last);
    }

    @Override
    public void putRecord(Id id, String key, Bytes record) {
      batch.putRecord(id, key, record);
    }

    @Override
    public void removeRecord(Id id, String key) {
      batch.removeRecord(id, key);
    }

    @Override
    public void removeRecords(Arc arc) {
      batch.removeRecords(arc);
    }

    @Override
    public void putKey(String key, long expires) {
      batch.putKey(key, expires);
    }

    @Override
    public void removeKey(String key) {
      batch.removeKey(key);
    }

    /** A split stores the metadata of both halves in one batch, that of the new half last. */
    private boolean isAffected() {
      return what == Forgotten.FENCES_IN_A_SPLIT ? !isMerge && arcs == 2 : isMerge;
    }

    private void forget(List<ArcStorage.StoredRecord> records) {
      for (int i = records.size() - 1; i >= 0; i--) {
        ArcStorage.StoredRecord record = records.get(i);
        Optional<Stored> stored = RecordChecksum.open(codec, record.record());
        if (stored.isPresent() && forget(record, stored.get())) {
          return;
        }
      }
    }

    /** Whether that was enough. */
    private boolean forget(ArcStorage.StoredRecord record, Stored stored) {
      if (stored instanceof StoredState state) {
        switch (what) {
          case RECORD -> {
            batch.removeRecord(record.id(), record.key());
            return true;
          }
          case OUTCOMES -> put(record, state, false, state.fence());
          case FENCES, FENCES_IN_A_SPLIT -> put(record, state, true, 0);
          case ITEMS -> {}
        }
      }
      boolean isItem = what == Forgotten.ITEMS && stored instanceof LedgerItems;
      if (isItem) {
        batch.removeRecord(record.id(), record.key());
      }
      return isItem;
    }

    private void put(
        ArcStorage.StoredRecord record, StoredState state, boolean keepsOutcomes, long fence) {
      StoredState forgetful =
          new StoredState(
              state.index(),
              state.changed(),
              state.version(),
              state.value(),
              state.time(),
              state.expires(),
              keepsOutcomes ? state.done() : List.of(),
              state.forgotten(),
              state.contentType(),
              fence,
              state.intent(),
              state.attachment(),
              state.outbox());
      batch.putRecord(record.id(), record.key(), RecordChecksum.close(codec, forgetful));
    }
  }

  private final class Forgetting extends ForwardingStorage {
    Forgetting(ArcStorage storage) {
      super(storage);
    }

    @Override
    public Batch batch() {
      return new Observed(super.batch());
    }

    @Override
    public void commit(Batch batch, Consumer<Result<Void>> durable) {
      Observed observed = (Observed) batch;
      observed
          .whole
          .filter(any -> observed.isAffected())
          .ifPresent(whole -> observed.forget(scan(whole, Optional.empty(), EVERYTHING)));
      super.commit(observed.batch, durable);
    }

    @Override
    public void commitReplayable(Batch batch, Consumer<Result<Void>> written) {
      super.commitReplayable(((Observed) batch).batch, written);
    }

    @Override
    public void commitAhead(Batch batch, Consumer<Result<Void>> durable) {
      super.commitAhead(((Observed) batch).batch, durable);
    }
  }
}
