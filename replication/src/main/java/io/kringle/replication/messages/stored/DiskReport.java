package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.List;

/**
 * A Raft peer's latest report of how many write batches its disk has stored. It includes the peer's
 * latest boot id.
 */
public record DiskReport(Id id, long incarnation, long bootId, long sequence) {
  public DiskReport {
    Ranges.notNegative("a sequence number", sequence);
  }

  /**
   * The disk reports that a node persists beside its {@link ArcMeta}.
   *
   * @param members the other members of its groups
   * @param charges the tokens that have filled the last part of its own disk
   */
  public record All(List<DiskReport> members, List<SpaceCharge> charges) implements Message {
    public All {
      members = List.copyOf(members);
      charges = List.copyOf(charges);
    }
  }
}
