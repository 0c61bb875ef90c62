package io.kringle.replication.messages;

import io.kringle.common.Ranges;
import io.kringle.replication.messages.stored.DiskReport;
import java.util.List;

/** A message by which nodes detect that the disk of one of them has lost writes. */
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
   * Announces a restart, and requests the sender's highest known storage sequence number.
   *
   * @param bootId drawn at random at each start
   * @param start the sequence number at the start
   */
  record RestartNotice(long bootId, long start) implements DiskMessage {
    public RestartNotice {
      Ranges.notNegative("a sequence number", start);
    }
  }

  /**
   * Answers a {@link RestartNotice}, or a promise from a disk that has lost writes.
   *
   * @param bootId of the receiver
   * @param sequence the receiver's sequence number before its restart, if it restarted with less;
   *     else 0
   */
  record RestartReply(long bootId, long sequence) implements DiskMessage {
    public RestartReply {
      Ranges.notNegative("a sequence number", sequence);
    }
  }

  /** Carries the leader's knowledge of its voters' disks to those voters. */
  record DiskReports(List<DiskReport> members) implements DiskMessage {
    /** Exceeds the number of voters of any arc. */
    static final int MAX_REPORTS = 64;

    public DiskReports {
      Ranges.atMost("the number of members", MAX_REPORTS, members.size());
      members = List.copyOf(members);
    }
  }
}
