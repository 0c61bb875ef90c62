package io.kringle.replication.context;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.ring.Codec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Remembers the replicas that this node has deleted, each with the Raft configuration that removed
 * the node. Otherwise a former leader that missed the removal could add this node again, and the
 * two might form a majority of an old configuration beside the current group.
 *
 * <p>Invariant: only a leader with a newer configuration than the removal creates a new replica of
 * the arc. Beyond {@value #MAX_REMOVALS} removals, the oldest is forgotten.
 */
public final class RemovedReplicas {
  static final int MAX_REMOVALS = 16_384;

  private final Codec codec;
  private final Map<Long, RemovedReplica> byArc = new TreeMap<>();
  private long latest;

  RemovedReplicas(Codec codec) {
    this.codec = codec;
  }

  public void restore(long arc, RemovedReplica removed) {
    byArc.put(arc, removed);
    latest = Math.max(latest, removed.number());
  }

  /**
   * Replaces a replica's metadata with a removal, in the batch that deletes the replica.
   *
   * @param generation of a committed configuration that excludes this node
   */
  public void add(
      long arc, long term, long generation, Optional<CommittedTerms> history, Batch batch) {
    add(
        arc,
        new RemovedReplica(generation, term, ++latest, Optional.empty(), List.of(), history),
        batch);
  }

  /** Records that an arc, with these past splits, ended in a merge. */
  public void add(
      long arc,
      long term,
      PastMerge merge,
      List<PastSplit> splits,
      Optional<CommittedTerms> history,
      Batch batch) {
    long generation = merge.whole().generation();
    add(
        arc,
        new RemovedReplica(generation, term, ++latest, Optional.of(merge), splits, history),
        batch);
  }

  private void add(long arc, RemovedReplica removed, Batch batch) {
    byArc.put(arc, removed);
    batch.putMeta(arc, Bytes.of(codec.encode(removed)));
    if (byArc.size() > MAX_REMOVALS) {
      long oldest =
          byArc.entrySet().stream()
              .min(Comparator.comparingLong(each -> each.getValue().number()))
              .orElseThrow()
              .getKey();
      byArc.remove(oldest);
      batch.removeMeta(oldest);
    }
  }

  /** Forgets the removal, because the metadata of a new replica replaces it. */
  public void opened(long arc) {
    byArc.remove(arc);
  }

  public Optional<RemovedReplica> find(long arc) {
    return Optional.ofNullable(byArc.get(arc));
  }

  /** Returns what the deleted replicas of these arcs had committed. */
  public List<CommittedTerms> histories(long... arcs) {
    return LongStream.of(arcs)
        .distinct()
        .boxed()
        .flatMap(arc -> find(arc).flatMap(RemovedReplica::history).stream())
        .toList();
  }

  /** Returns the removal of a replica, if a node at {@code generation} has missed it. */
  public Optional<RemovedReplica> unknownTo(long arc, long generation) {
    return find(arc).filter(removed -> generation <= removed.generation());
  }
}
