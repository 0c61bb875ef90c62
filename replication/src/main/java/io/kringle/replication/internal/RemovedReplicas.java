package io.kringle.replication.internal;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.PastMerge;
import io.kringle.replication.messages.PastSplit;
import io.kringle.replication.messages.RemovedReplica;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The replicas that this node has given up, each with the configuration that removed it. Without
 * this, a former leader that has not heard of the removal could make this node a member again. Both
 * together might be a majority of an old configuration, and decide beside the present group.
 *
 * <p>Invariant: a new replica of the arc begins only for a leader with a newer configuration than
 * the one that removed the last replica. At most {@value #MAX_REMOVALS} removals are remembered;
 * beyond that the oldest is forgotten.
 */
public final class RemovedReplicas {
  static final int MAX_REMOVALS = 16_384;

  private final Codec codec;
  private final Map<Long, RemovedReplica> byArc = new TreeMap<>();
  private long latest;

  RemovedReplicas(Codec codec) {
    this.codec = codec;
  }

  /** A removal was found on the disk. */
  public void restore(long arc, RemovedReplica removed) {
    byArc.put(arc, removed);
    latest = Math.max(latest, removed.number());
  }

  /**
   * Remembers a removal in place of the replica's metadata.
   *
   * @param term of the replica
   * @param generation of a committed configuration that this node is no member of
   * @param batch that takes the replica away
   */
  public void add(long arc, long term, long generation, ArcStorage.Batch batch) {
    add(arc, new RemovedReplica(generation, term, ++latest, Optional.empty(), List.of()), batch);
  }

  /**
   * Remembers that an arc ended by being merged.
   *
   * @param splits which it had been through
   */
  public void add(
      long arc, long term, PastMerge merge, List<PastSplit> splits, ArcStorage.Batch batch) {
    long generation = merge.whole().generation();
    add(arc, new RemovedReplica(generation, term, ++latest, Optional.of(merge), splits), batch);
  }

  private void add(long arc, RemovedReplica removed, ArcStorage.Batch batch) {
    byArc.put(arc, removed);
    batch.putMeta(arc, Bytes.of(codec.encode(removed)));
    if (byArc.size() > MAX_REMOVALS) {
      long oldest =
          byArc.entrySet().stream()
              .min(Comparator.comparing(each -> each.getValue().number()))
              .orElseThrow()
              .getKey();
      byArc.remove(oldest);
      batch.removeMeta(oldest);
    }
  }

  /** A new replica of the arc begins, and its metadata replace the removal. */
  public void opened(long arc) {
    byArc.remove(arc);
  }

  /** The removal of an arc's replica. */
  public Optional<RemovedReplica> find(long arc) {
    return Optional.ofNullable(byArc.get(arc));
  }

  /**
   * The removal of an arc's replica, if a node that knows of no configuration after {@code
   * generation} has not heard of it.
   */
  public Optional<RemovedReplica> unknownTo(long arc, long generation) {
    return Optional.ofNullable(byArc.get(arc))
        .filter(removed -> generation <= removed.generation());
  }
}
