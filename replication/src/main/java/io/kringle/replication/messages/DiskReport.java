package io.kringle.replication.messages;

import io.kringle.replication.ArcStorage;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;

/**
 * How far a member's storage has been, by its own word.
 *
 * @param bootId of the member, the latest that was heard of
 * @param sequence highest {@link ArcStorage#sequence} in that life
 */
public record DiskReport(Id id, long incarnation, long bootId, long sequence) {
  public DiskReport {
    FieldRanges.notNegative("a sequence number", sequence);
  }

  /**
   * What a node keeps on its disk of the disks of members, beside its {@link ArcMeta}.
   *
   * @param members its fellows
   * @param doubted its own, if it was found to have lost something and that is not settled yet: as
   *     of which change it is, and up to which one others have heard of
   */
  public record All(List<DiskReport> members, @Added Optional<DiskState> doubted)
      implements Message {
    public All {
      members = List.copyOf(members);
    }
  }
}
