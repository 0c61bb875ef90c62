package io.kringle.replication.protocol;

import io.kringle.Retention;
import io.kringle.WriteCondition;
import io.kringle.common.RequestKey;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Edit;
import io.kringle.replication.Epochs;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.backup.BackupMessage;
import io.kringle.replication.backup.CutMessage;
import io.kringle.replication.indexes.SecondaryIndexMessage;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.RepairMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.AppliedEntries;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Attachment;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskReport;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.LostWrites;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.replication.messages.stored.RestoreMark;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.messages.stored.SpaceCharge;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.replication.messages.stored.UnreadableRanges;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.service.collections.CollectionMessage;
import io.kringle.replication.transactions.TransactionMessage;
import io.kringle.replication.watches.HintMessage;
import io.kringle.replication.watches.WatchMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Schema;
import io.kringle.spi.RestorePlan;

/**
 * Assigns the numbers that identify replication's message types on the wire: 100 to 199, 300 to
 * 349, 459 to 463, 500 to 597, and 921 to 923. It lists those of Raft, of requests and of the
 * stored formats; each subject adds its own. The ring registers {@code Peer} and {@code Endpoint}.
 */
public final class ReplicationWireNumbers {

  private static final String PACKAGE = "io.kringle.replication.";

  private ReplicationWireNumbers() {}

  /** Registers every type that replication sends or stores, and completes the schema. */
  public static void register(Schema schema) {
    registerOnDemand(schema);
    schema.complete();
  }

  /** Registers the reads and writes of records, and {@linkplain Schema#defer defers} the rest. */
  public static void registerOnDemand(Schema schema) {
    registerRequests(schema);
    RecordMessage.register(schema);
    SecondaryIndexMessage.register(schema);
    // A reference to a method of another class would load that class.
    schema
        .defer(PACKAGE + "transactions.", deferred -> TransactionMessage.register(deferred))
        .defer(PACKAGE + "service.", deferred -> CollectionMessage.register(deferred))
        .defer(PACKAGE + "ledgers.", deferred -> LedgerMessage.register(deferred))
        .defer(PACKAGE + "watches.", ReplicationWireNumbers::registerWatches)
        .defer(PACKAGE + "messages.", ReplicationWireNumbers::registerReplicas)
        .defer(PACKAGE + "backup.", ReplicationWireNumbers::registerBackups);
  }

  private static void registerRequests(Schema schema) {
    schema
        .add(121, OpId.class)
        .add(124, Write.class)
        .add(125, WriteCondition.Always.class)
        .add(126, WriteCondition.Absent.class)
        .add(127, WriteCondition.Present.class)
        .add(128, WriteCondition.AtVersion.class)
        .add(129, WriteOutcome.Written.class)
        .add(130, WriteOutcome.Conflict.class)
        .addCarried(135, ClientMessage.Locate.class)
        .addCarried(138, ClientMessage.Located.class)
        .addCarried(139, DataReply.ReadReply.class)
        .addCarried(140, DataReply.WriteReply.class)
        .addCarried(141, ClientMessage.NotLeader.class)
        .addCarried(142, ClientMessage.Dropped.class)
        .addCarried(143, ClientMessage.Busy.class)
        .addCarried(144, ClientMessage.NoMajority.class)
        .addCarried(145, ClientMessage.Forgotten.class)
        .addCarried(146, ClientMessage.OutOfSpace.class)
        .addCarried(159, DataReply.WriteAllReply.class)
        .add(176, Arc.class)
        .addCarried(177, ArcStatus.class)
        .add(178, ArcStatus.Lag.class)
        .add(179, ArcHealth.class)
        .addCarried(183, DataReply.Added.class)
        .addCarried(189, DataReply.NotNext.class)
        .add(312, Edit.Increment.class)
        .add(313, Edit.ExpiryOnly.class)
        .add(314, Edit.KeepExpiry.class)
        .add(315, WriteOutcome.Incremented.class)
        .add(316, WriteOutcome.NotANumber.class)
        .add(317, WriteOutcome.Overflow.class)
        .add(318, Edit.RaiseFence.class)
        .add(319, Edit.RemoveFence.class)
        .add(320, WriteOutcome.Fenced.class)
        .addCarried(325, ClientMessage.Restoring.class)
        .add(503, Edit.Prepare.class)
        .add(504, Edit.Settle.class)
        .add(505, WriteOutcome.Contended.class)
        .add(506, WriteOutcome.TooLarge.class)
        .add(507, WriteOutcome.Settled.class)
        .addCarried(514, ClientMessage.Locked.class)
        .add(526, Edit.Attach.class)
        .add(921, RequestKey.class)
        .add(922, WriteOutcome.KeyUsed.class);
    schema.allowFromAllClients(ClientMessage.Locate.class);
  }

  private static void registerWatches(Schema schema) {
    HintMessage.register(schema);
    WatchMessage.register(schema);
  }

  private static void registerBackups(Schema schema) {
    BackupMessage.register(schema);
    CutMessage.register(schema);
  }

  private static void registerReplicas(Schema schema) {
    registerRaft(schema);
    registerStored(schema);
  }

  private static void registerRaft(Schema schema) {
    schema
        .add(100, ElectionMessage.RequestVote.class)
        .add(101, ElectionMessage.VoteReply.class)
        .add(102, LogMessage.Append.class)
        .add(103, LogMessage.AppendReply.class)
        .add(104, SnapshotMessage.Chunk.class)
        .add(105, SnapshotMessage.Item.class)
        .add(106, SnapshotMessage.SnapshotStatus.class)
        .add(190, SnapshotMessage.InstallSnapshot.class)
        .add(107, ElectionMessage.TimeoutNow.class)
        .add(108, ElectionMessage.Ping.class)
        .add(109, ElectionMessage.NotLeading.class)
        .add(110, MemberMessage.StaleCheck.class)
        .add(111, MemberMessage.Removed.class)
        .add(112, MemberMessage.Leave.class)
        .add(150, RepairMessage.AuditReport.class)
        .add(151, RepairMessage.DigestMismatch.class)
        .add(152, RepairMessage.RepairRequest.class)
        .add(153, RepairMessage.RepairReply.class)
        .add(172, RecoveryMessage.Survey.class)
        .add(173, RecoveryMessage.SurveyReply.class)
        .add(174, RecoveryMessage.ReplicaInfo.class)
        .add(175, RecoveryMessage.Recovered.class)
        .addCarried(186, ClientMessage.NeighboursRequest.class)
        .addCarried(187, ClientMessage.NeighboursReply.class)
        .add(191, MemberMessage.Away.class)
        .add(192, MemberMessage.AwayReply.class)
        .add(323, MemberMessage.Newcomer.class)
        .addCarried(193, ClientMessage.ConfigurationRequest.class)
        .addCarried(194, ClientMessage.ConfigurationReply.class)
        .add(195, DiskMessage.RestartNotice.class)
        .add(196, DiskMessage.RestartReply.class)
        .add(170, DiskMessage.DiskReports.class)
        .add(169, LogMessage.Reinstate.class);
  }

  private static void registerStored(Schema schema) {
    schema
        .addCarried(113, PastSplit.class)
        .addCarried(114, ArcMarks.class)
        .add(115, Configuration.class)
        .addCarried(116, ArcMeta.class)
        .add(569, ArcMeta.Age.class)
        .addCarried(117, Entry.Noop.class)
        .addCarried(118, Entry.Rows.class)
        .addCarried(119, Entry.ChangeMembers.class)
        .addCarried(120, Entry.Split.class)
        .addCarried(122, StoredState.class)
        .add(123, StoredState.CompletedOp.class)
        .add(131, RowChange.class)
        .addCarried(132, LargeRecord.class)
        .addCarried(133, Stored.Value.class)
        .addCarried(923, Stored.WriteReceipt.class)
        .addCarried(134, Entry.Audit.class)
        .addCarried(165, LedgerHead.class)
        .add(167, Retention.class)
        .add(171, RecoveryFence.class)
        .addCarried(188, RemovedReplica.class)
        .add(197, DiskState.class)
        .add(198, DiskReport.class)
        .add(460, LogMessage.CommitNotice.class)
        .add(549, SpaceCharge.class)
        .addCarried(199, DiskReport.All.class)
        .addCarried(300, LedgerItems.class)
        .addCarried(301, Entry.PrepareMerge.class)
        .addCarried(302, Entry.RollbackMerge.class)
        .addCarried(303, Entry.CommitMerge.class)
        .addCarried(304, Merging.class)
        .addCarried(305, PastMerge.class)
        .addCarried(306, Stored.CollectionItem.class)
        .add(307, Entry.RowGroup.class)
        .addCarried(308, ItemCollections.Item.class)
        .addCarried(311, Entry.Tick.class)
        .add(326, RestorePlan.class)
        .add(327, RestoreMark.class)
        .add(347, LedgerEpochs.class)
        .add(348, LedgerEpochs.Start.class)
        .add(321, Epochs.class)
        .addCarried(500, Receipt.class)
        .add(508, Intent.class)
        .add(527, Attachment.class)
        .addCarried(161, Entry.Resume.class)
        .addCarried(545, LostWrites.class)
        .add(546, LostWrites.Border.class)
        .addCarried(547, AppliedEntries.class)
        .add(548, AppliedEntries.Position.class)
        .addCarried(149, UnreadableRanges.class)
        .add(343, UnreadableRanges.Range.class)
        .add(461, TermStart.class)
        .add(462, CommittedTerms.class)
        .addCarried(550, LedgerHead.Holds.class)
        .add(551, LedgerHead.Holds.Hold.class)
        .addCarried(552, LedgerItems.Upload.class)
        .add(553, LedgerItems.Upload.Extent.class)
        .addCarried(554, LedgerItems.Upload.Chunk.class)
        .addCarried(564, LedgerItems.Receipt.class)
        .add(565, OutboxPosition.class)
        .add(566, OutboxPosition.Cursor.class)
        .add(567, OutboxPosition.InBatch.class)
        .addCarried(568, ClientMessage.QuotaReached.class);
  }
}
