package io.kringle.replication.context;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.messages.stored.LostWrites;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Remembers the ids for which this node may have forgotten votes or acknowledged entries. A loss
 * casts doubt on the whole circle, and each replica clears its own range once it has caught up. So
 * doubt passes through splits and merges, and covers replicas that were lost altogether (ADR 14).
 *
 * <p>Invariant: after a loss, the {@link #sequence} exceeds every number that was reported before.
 */
public final class Doubts {

  /** More changes than any storage makes. */
  static final long JUMP = 1L << 44;

  /** No higher number is believed, so that a jump cannot overflow. */
  public static final long MAX_SEQUENCE = 1L << 62;

  private final ArcStorage storage;
  private final Codec codec;

  /** Each value holds up to the next key, around the circle. Empty if all ids are intact. */
  private final NavigableMap<Id, Integrity> borders = new TreeMap<>();

  private long offset;

  Doubts(ArcStorage storage, Codec codec) {
    this.storage = storage;
    this.codec = codec;
  }

  public void restore(LostWrites stored) {
    offset = stored.offset();
    stored.borders().forEach(border -> borders.put(border.from(), border.integrity()));
  }

  /** Returns the sequence number that other nodes compare with what they have seen. */
  public long sequence() {
    return offset + storage.sequence();
  }

  /** Returns the part of the {@link #sequence} that only a loss raises. */
  public long offset() {
    return offset;
  }

  /** Returns the worst integrity of any id in a range. */
  public Integrity of(Arc range) {
    if (borders.isEmpty()) {
      return Integrity.INTACT;
    }
    Integrity worst = at(range.from());
    for (Map.Entry<Id, Integrity> border : borders.entrySet()) {
      worst = range.contains(border.getKey()) ? worse(worst, border.getValue()) : worst;
    }
    return worst;
  }

  private Integrity at(Id id) {
    Map.Entry<Id, Integrity> before = borders.floorEntry(id);
    return (before == null ? borders.lastEntry() : before).getValue();
  }

  private static Integrity worse(Integrity one, Integrity other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  /**
   * Casts doubt on all ids.
   *
   * @param reported the highest sequence number that another node has reported; 0 if none has
   */
  public void cast(Integrity loss, long reported) {
    offset = Math.max(sequence(), reported) + JUMP;
    borders.replaceAll((id, before) -> worse(before, loss));
    if (borders.isEmpty()) {
      borders.put(Id.ZERO, loss);
    }
    save(storage::integrityRecorded);
  }

  /** Casts doubt on the ids of a replica that is about to be discarded with all its promises. */
  public void cast(Arc range) {
    if (borders.isEmpty()) {
      borders.put(Id.ZERO, Integrity.INTACT);
    }
    set(range, worse(of(range), Integrity.TRUNCATED));
  }

  /** Ends the doubt about a range. The batches that justify this must be committed already. */
  public void clear(Arc range) {
    if (of(range) != Integrity.INTACT) {
      set(range, Integrity.INTACT);
    }
  }

  private void set(Arc range, Integrity integrity) {
    borders.put(range.to(), at(range.to()));
    borders.keySet().removeIf(range::contains);
    borders.put(range.from(), integrity);
    Integrity before = borders.lastEntry().getValue();
    for (Iterator<Integrity> values = borders.values().iterator(); values.hasNext(); ) {
      Integrity here = values.next();
      if (here == before) {
        values.remove();
      }
      before = here;
    }
    if (borders.isEmpty() && integrity != Integrity.INTACT) {
      borders.put(Id.ZERO, integrity);
    }
    save(() -> {});
  }

  private void save(Runnable durable) {
    List<LostWrites.Border> all =
        borders.entrySet().stream()
            .map(each -> new LostWrites.Border(each.getKey(), each.getValue()))
            .toList();
    ArcStorage.Batch batch = storage.batch();
    batch.putMeta(LostWrites.META_KEY, Bytes.of(codec.encode(new LostWrites(offset, all))));
    batch.requireSync();
    storage.commitAhead(
        batch,
        result -> {
          if (result.isOk()) {
            durable.run();
          }
        });
  }
}
