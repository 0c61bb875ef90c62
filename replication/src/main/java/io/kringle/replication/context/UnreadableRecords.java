package io.kringle.replication.context;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.UnreadableRanges;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import java.util.List;
import java.util.Optional;

/**
 * Remembers where a corrupt table has left gaps in this node's records. A key in a gap looks
 * absent, so a replica with a gap serves nothing until it has repaired it.
 *
 * <p>Invariant: a gap is forgotten only in the batch that replaces or removes its records, or that
 * begins a snapshot of them.
 */
public final class UnreadableRecords {
  private final Codec codec;
  private List<Arc> gaps = List.of();

  UnreadableRecords(Codec codec) {
    this.codec = codec;
  }

  public void restore(UnreadableRanges stored) {
    gaps = stored.arcs();
  }

  /** Returns a part of a range that lies in a gap, if there is one. */
  public Optional<Arc> anyIn(Arc range) {
    return gaps.stream().flatMap(gap -> gap.within(range).stream()).findFirst();
  }

  /** Forgets the gaps in a range. */
  public void clear(Arc range, ArcStorage.Batch batch) {
    if (anyIn(range).isPresent()) {
      gaps = gaps.stream().flatMap(gap -> gap.without(range).stream()).toList();
      batch.putMeta(UnreadableRanges.META_KEY, Bytes.of(codec.encode(UnreadableRanges.of(gaps))));
    }
  }
}
