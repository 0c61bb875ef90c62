package io.kringle.testing;

import io.kringle.replication.ArcStatus;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.List;

/** An earlier state of the data directory of a simulated member, for Kringle's own tests. */
public final class DirectoryBackup {
  private final SimulatedDirectory directory;
  private final Peer owner;
  private final SimulatedDisk.Copy records;
  private final List<RememberedPeers.Remembered> peers;
  private final List<ArcStatus> arcs;
  private final long offset;

  /** Copies the directory of a running member, without its last {@code batches} of writes. */
  public DirectoryBackup(SimulatedRing<?> ring, int node, int batches) {
    directory = ring.member(node).directory();
    owner = RingInspector.self(ring, node);
    records = directory.records().copyWithout(batches);
    peers = directory.memory().peers().snapshot();
    arcs = RingInspector.arcs(ring, node);
    offset = RingInspector.stack(ring, node).replication().sequenceOffset();
  }

  /** Returns the identity that the member had. */
  public Peer owner() {
    return owner;
  }

  /** Returns the number of the last write in the copy. */
  public long sequence() {
    return offset + records.sequence();
  }

  /** Returns a time before which the copy lacks no write. */
  public long sinceNanos() {
    return records.sinceNanos();
  }

  /** Returns the arcs of which the member had replicas. */
  public List<ArcStatus> arcs() {
    return arcs;
  }

  /** Replaces the directory with this copy. The member must be down. */
  public void putBack() {
    directory.putBack(records, peers);
  }
}
