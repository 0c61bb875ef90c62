package io.kringle.replication.protocol;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.Write;
import io.kringle.replication.WritePressure;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.RepairMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.ReplicaFixture;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** The messages that a hostile node could forge about a replica's arc. */
enum Forgery {
  REMOVED {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new MemberMessage.Removed(
          group.replica.arc,
          Integer.MAX_VALUE,
          group.replica.term(),
          List.of(),
          Optional.empty(),
          List.of());
    }
  },
  REMOVED_BY_THE_LAST_GENERATION {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new MemberMessage.Removed(
          group.replica.arc,
          SenderVerificationTest.LAST_OF_LINEAGE,
          SenderVerificationTest.LAST_OF_LINEAGE,
          List.of(),
          Optional.empty(),
          List.of());
    }
  },
  RECOVERED {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      RecoveryFence fence =
          new RecoveryFence(
              group.replica.arc,
              group.replica.range().from(),
              group.replica.range().to(),
              1L << 52,
              group.replica.configuration().voters(),
              0,
              0,
              0,
              List.of());
      return new RecoveryMessage.Recovered(
          group.replica.arc, fence.generation(), fence.generation(), fence, List.of());
    }
  },
  VOTE {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new ElectionMessage.RequestVote(
          group.replica.arc,
          group.replica.range(),
          group.replica.generation() + 1,
          SenderVerificationTest.LAST_OF_LINEAGE,
          false,
          1_000_000,
          group.replica.term(),
          Optional.empty(),
          false);
    }
  },
  VOTE_OF_THE_NEXT_TERM {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new ElectionMessage.RequestVote(
          group.replica.arc,
          group.replica.range(),
          group.replica.generation(),
          group.replica.term() + 1,
          false,
          1_000_000,
          group.replica.term(),
          Optional.empty(),
          false);
    }
  },
  ENTRIES {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return entries(group, group.replica.term() + 1);
    }
  },
  ENTRIES_OF_THE_LAST_TERM {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return entries(group, SenderVerificationTest.LAST_OF_LINEAGE);
    }
  },
  ENTRIES_OF_THE_SAME_TERM {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return entries(group, group.replica.term());
    }
  },
  OFFER {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return offer(
          group.replica.arc,
          group.replica.configuration(),
          group.replica.term() + 1,
          from,
          group.replica.node.self());
    }
  },
  OFFER_OF_THE_SAME_TERM {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return offer(
          group.replica.arc,
          group.replica.configuration(),
          group.replica.term(),
          from,
          group.replica.node.self());
    }
  },
  CHUNK {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new SnapshotMessage.Chunk(
          group.replica.arc,
          group.replica.generation(),
          group.replica.term() + 1,
          group.replica.log.last(),
          group.replica.term(),
          Optional.empty(),
          List.of(),
          true,
          0);
    }
  },
  DENIAL {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new ElectionMessage.NotLeading(
          group.replica.arc, group.replica.generation(), SenderVerificationTest.LAST_OF_LINEAGE);
    }
  },
  ANSWER_TO_A_VOTE {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new ElectionMessage.VoteReply(
          group.replica.arc,
          group.replica.generation(),
          SenderVerificationTest.LAST_OF_LINEAGE,
          false,
          group.replica.term() + 1,
          true,
          false,
          Optional.empty());
    }
  },
  ANSWER_TO_ENTRIES {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new LogMessage.AppendReply(
          group.replica.arc,
          group.replica.generation(),
          SenderVerificationTest.LAST_OF_LINEAGE,
          true,
          Long.MAX_VALUE,
          0,
          0,
          true,
          Optional.empty(),
          false,
          false,
          false,
          WritePressure.NONE);
    }
  },
  STANDING {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new SnapshotMessage.SnapshotStatus(
          group.replica.arc,
          0,
          SenderVerificationTest.LAST_OF_LINEAGE,
          0,
          0,
          Id.ZERO,
          Optional.empty(),
          true,
          Optional.empty());
    }
  },
  HAND_OVER {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new ElectionMessage.TimeoutNow(
          group.replica.arc, group.replica.generation(), group.replica.term());
    }
  },
  DIFFERENCE {
    @Override
    ReplicationMessage of(RaftGroup group, Peer from) {
      return new RepairMessage.DigestMismatch(
          group.replica.arc,
          group.replica.generation(),
          group.replica.term(),
          group.replica.range().from(),
          group.replica.range().to());
    }
  };

  abstract ReplicationMessage of(RaftGroup group, Peer from);

  private static ReplicationMessage entries(RaftGroup group, long term) {
    Write write = new Write("k", WriteCondition.NONE, Optional.of(Bytes.utf8("forged")));
    Entry entry = ReplicaFixture.entry(term, write);
    return new LogMessage.Append(
        group.replica.arc,
        group.replica.generation(),
        term,
        group.replica.log.last(),
        group.replica.log.lastTerm(),
        List.of(Bytes.of(group.replica.node.codec.encode(entry))),
        group.replica.log.last() + 1,
        1,
        0,
        0,
        Optional.empty(),
        0);
  }

  static SnapshotMessage.InstallSnapshot offer(
      long arc, Configuration before, long term, Peer from, Peer to) {
    Configuration configuration =
        new Configuration(
            before.from(),
            before.to(),
            before.generation() + 1,
            List.of(from),
            List.of(to),
            before.fence());
    return new SnapshotMessage.InstallSnapshot(
        arc,
        configuration.generation(),
        term,
        true,
        1_000_000,
        term,
        List.of(),
        configuration,
        List.of(),
        ArcMarks.NONE,
        0);
  }
}
