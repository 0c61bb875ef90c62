package io.kringle.replication.messages;

import io.kringle.replication.ArcStorage;
import io.kringle.ring.Added;
import java.util.List;

/** What is said of a node and its disk, rather than of an arc. */
public sealed interface DiskMessage extends ReplicationMessage {
  @Override
  default long arc() {
    return 0;
  }

  @Override
  default long generation() {
    return 0;
  }

  @Override
  default long term() {
    return 0;
  }

  /**
   * The sender has restarted, and asks how far its storage is known to have been.
   *
   * @param bootId drawn at random for this life of the node
   * @param start {@link ArcStorage#sequence} of its storage when it started
   * @param lossAccepted whether it knows that it has lost something, and goes on without that
   * @param doubted whether it knows that it has lost something, and does not vote for that reason;
   *     repeated every few seconds while that lasts
   */
  record RestartNotice(long bootId, long start, boolean lossAccepted, boolean doubted)
      implements DiskMessage {
    /** Checks the range. */
    public RestartNotice {
      FieldRanges.notNegative("a sequence number", start);
    }
  }

  /**
   * Answers it; also whatever is promised on a disk that has lost something.
   *
   * @param bootId as told
   * @param sequence that the other's storage is known to have had in an earlier life, if that is
   *     more than it has started with; else 0
   * @param disk what the answering node knows of its own disk
   * @param sparing arcs that the answering node leads, and that do without the other's records; at
   *     most {@value #MAX_SPARING}, and none if nothing was lost
   */
  record RestartReply(long bootId, long sequence, DiskIntegrity disk, @Added List<Long> sparing)
      implements DiskMessage {
    /** Many more than two nodes share in a ring of any size. */
    public static final int MAX_SPARING = 1_024;

    /** Checks the ranges, and copies the list. */
    public RestartReply {
      FieldRanges.notNegative("a sequence number", sequence);
      FieldRanges.atMost(MAX_SPARING, "the number of arcs", sparing.size());
      sparing = List.copyOf(sparing);
    }
  }

  /**
   * A leader tells the voters of its arc what it has heard of their disks.
   *
   * @param members at most {@value #MAX_REPORTS}
   */
  record DiskReports(List<DiskReport> members) implements DiskMessage {
    /** More than there are voters of any arc. */
    static final int MAX_REPORTS = 64;

    /** Checks the number, and copies the list. */
    public DiskReports {
      FieldRanges.atMost(MAX_REPORTS, "the number of members", members.size());
      members = List.copyOf(members);
    }
  }
}
