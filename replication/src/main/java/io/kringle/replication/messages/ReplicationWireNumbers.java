package io.kringle.replication.messages;

import io.kringle.Names;
import io.kringle.Retention;
import io.kringle.WriteCondition;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.CommandId;
import io.kringle.replication.Edit;
import io.kringle.replication.Epochs;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.KeyScan;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.Ledgers;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskReport;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.replication.messages.stored.RestoreMark;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.messages.stored.TombstoneWatermark;
import io.kringle.ring.Arc;
import io.kringle.ring.Schema;
import io.kringle.spi.RestorePlan;

/**
 * Assigns the numbers that identify replication's message types on the wire: 100 to 199, 300 to
 * 349, and 500 to 549. The ring registers {@code Peer} and {@code Endpoint}.
 */
public final class ReplicationWireNumbers {

  private ReplicationWireNumbers() {}

  /** Registers every type that replication sends or stores. */
  public static void register(Schema schema) {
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
        .addCarried(113, PastSplit.class)
        .addCarried(114, TombstoneWatermark.class)
        .add(115, Configuration.class)
        .addCarried(116, ArcMeta.class)
        .addCarried(117, Entry.Noop.class)
        .addCarried(118, Entry.Put.class)
        .addCarried(119, Entry.ChangeMembers.class)
        .addCarried(120, Entry.Split.class)
        .add(121, OpId.class)
        .addCarried(122, StoredState.class)
        .add(123, StoredState.CompletedOp.class)
        .add(124, Write.class)
        .add(125, WriteCondition.Always.class)
        .add(126, WriteCondition.Absent.class)
        .add(127, WriteCondition.Present.class)
        .add(128, WriteCondition.AtVersion.class)
        .add(129, WriteOutcome.Written.class)
        .add(130, WriteOutcome.Conflict.class)
        .addCarried(131, Entry.Expire.class)
        .addCarried(132, Entry.Collect.class)
        .add(133, Entry.Tombstone.class)
        .addCarried(134, Entry.Audit.class)
        .addCarried(135, ClientMessage.Locate.class)
        .addCarried(136, RecordMessage.Read.class)
        .addCarried(137, RecordMessage.WriteRequest.class)
        .addCarried(138, ClientMessage.Located.class)
        .addCarried(139, RecordMessage.ReadReply.class)
        .addCarried(140, RecordMessage.WriteReply.class)
        .addCarried(141, ClientMessage.NotLeader.class)
        .addCarried(142, ClientMessage.Dropped.class)
        .addCarried(143, ClientMessage.Busy.class)
        .addCarried(144, ClientMessage.NoMajority.class)
        .addCarried(145, RecordMessage.Forgotten.class)
        .addCarried(146, ClientMessage.OutOfSpace.class)
        .addCarried(147, RecordMessage.ReadStale.class)
        .addCarried(148, RecordMessage.ScanRequest.class)
        .add(150, RepairMessage.AuditReport.class)
        .add(151, RepairMessage.DigestMismatch.class)
        .add(152, RepairMessage.RepairRequest.class)
        .add(153, RepairMessage.RepairReply.class)
        .addCarried(154, KeyScan.Listed.class)
        .addCarried(155, RecordMessage.ReadAll.class)
        .addCarried(156, RecordMessage.ReadAllReply.class)
        .addCarried(157, RecordMessage.ReadAllReply.At.class)
        .addCarried(158, RecordMessage.WriteAll.class)
        .addCarried(159, RecordMessage.WriteAllReply.class)
        .addCarried(160, LedgerMessage.Add.class)
        .addCarried(161, Entry.AddItems.class)
        .addCarried(162, WatchMessage.WatchRequest.class)
        .addCarried(163, WatchMessage.WatchReply.class)
        .addCarried(164, WatchMessage.Change.class)
        .addCarried(165, LedgerHead.class)
        .add(167, Retention.class)
        .addCarried(169, Entry.KeepItems.class)
        .add(171, RecoveryFence.class)
        .add(172, RecoveryMessage.Survey.class)
        .add(173, RecoveryMessage.SurveyReply.class)
        .add(174, RecoveryMessage.ReplicaInfo.class)
        .add(175, RecoveryMessage.Recovered.class)
        .add(176, Arc.class)
        .addCarried(177, ArcStatus.class)
        .add(178, ArcStatus.Lag.class)
        .add(179, ArcHealth.class)
        .addCarried(181, LedgerMessage.ReadLedger.class)
        .addCarried(182, LedgerMessage.Retain.class)
        .addCarried(183, LedgerMessage.Added.class)
        .addCarried(184, LedgerMessage.Retained.class)
        .addCarried(185, LedgerMessage.LedgerPage.class)
        .addCarried(186, ClientMessage.NeighboursRequest.class)
        .addCarried(187, ClientMessage.NeighboursReply.class)
        .addCarried(188, RemovedReplica.class)
        .addCarried(189, LedgerMessage.NotNext.class)
        .add(191, MemberMessage.Away.class)
        .add(192, MemberMessage.AwayReply.class)
        .add(323, MemberMessage.Newcomer.class)
        .addCarried(193, ClientMessage.ConfigurationRequest.class)
        .addCarried(194, ClientMessage.ConfigurationReply.class)
        .add(195, DiskMessage.RestartNotice.class)
        .add(196, DiskMessage.RestartReply.class)
        .add(197, DiskState.class)
        .add(198, DiskReport.class)
        .addCarried(199, DiskReport.All.class)
        .add(170, DiskMessage.DiskReports.class)
        .addCarried(300, LedgerItems.class)
        .addCarried(301, Entry.PrepareMerge.class)
        .addCarried(302, Entry.RollbackMerge.class)
        .addCarried(303, Entry.CommitMerge.class)
        .addCarried(304, Merging.class)
        .addCarried(305, PastMerge.class)
        .addCarried(306, Stored.CollectionItem.class)
        .addCarried(307, Entry.ChangeCollection.class)
        .addCarried(308, ItemCollections.Item.class)
        .addCarried(309, CollectionMessage.CollectionRequest.class)
        .addCarried(310, CollectionMessage.CollectionReply.class)
        .addCarried(166, CollectionMessage.CollectionRejected.class)
        .addCarried(168, CollectionMessage.DeleteCollection.class)
        .addCarried(311, Entry.Tick.class)
        .add(312, Edit.Increment.class)
        .add(313, Edit.ExpiryOnly.class)
        .add(314, Edit.KeepExpiry.class)
        .add(315, WriteOutcome.Incremented.class)
        .add(316, WriteOutcome.NotANumber.class)
        .add(317, WriteOutcome.Overflow.class)
        .add(318, Edit.RaiseFence.class)
        .add(319, Edit.RemoveFence.class)
        .add(320, WriteOutcome.Fenced.class)
        .addCarried(324, BackupMessage.Declined.class)
        .addCarried(325, ClientMessage.Restoring.class)
        .add(326, RestorePlan.class)
        .add(327, RestoreMark.class)
        .addCarried(328, Entry.RestoreRow.class)
        .addCarried(329, Entry.MarkRestore.class)
        .add(330, BackupMessage.Row.class)
        .add(331, BackupMessage.Bookmark.class)
        .addCarried(332, BackupMessage.Content.class)
        .addCarried(333, BackupMessage.ReadPage.class)
        .addCarried(334, BackupMessage.PageReply.class)
        .addCarried(335, BackupMessage.SnapshotLost.class)
        .addCarried(336, BackupMessage.TakeStep.class)
        .addCarried(337, BackupMessage.StepTaken.class)
        .addCarried(338, BackupMessage.WriteRows.class)
        .addCarried(339, BackupMessage.RowsWritten.class)
        .addCarried(340, LedgerMessage.DescribeLedger.class)
        .addCarried(341, LedgerMessage.LedgerSummary.class)
        .add(342, Ledgers.Summary.class)
        .addCarried(344, RecordMessage.KeyPage.class)
        .addCarried(345, LedgerMessage.AddAll.class)
        .addCarried(346, LedgerMessage.AddAllReply.class)
        .add(347, LedgerEpochs.class)
        .add(348, LedgerEpochs.Start.class)
        .add(321, Epochs.class)
        .addCarried(322, SetAsideReplica.class)
        .addCarried(180, BackupMessage.CreateEmpty.class)
        .add(349, UpdateAttempt.class)
        .addCarried(500, Receipt.class)
        .add(501, CommandId.class);
    schema.allowFromClients(
        ClientMessage.Locate.class,
        WatchMessage.WatchRequest.class,
        CollectionMessage.CollectionRequest.class,
        RecordMessage.Read.class,
        RecordMessage.ReadAll.class,
        RecordMessage.ReadStale.class,
        RecordMessage.ScanRequest.class,
        LedgerMessage.Add.class,
        LedgerMessage.AddAll.class,
        LedgerMessage.ReadLedger.class,
        LedgerMessage.Retain.class,
        LedgerMessage.DescribeLedger.class);
    // Whoever can write Kringle's own records can create an access token.
    String rule = "for keys outside " + Names.INTERNAL;
    schema
        .allowFromClientsIf(
            RecordMessage.WriteRequest.class, rule, (client, one) -> !one.write().isInternal())
        .allowFromClientsIf(
            RecordMessage.WriteAll.class,
            rule,
            (client, all) -> all.writes().stream().noneMatch(one -> one.write().isInternal()));
  }
}
