package io.kringle.pubsub.messages;

import io.kringle.pubsub.Attempts;
import io.kringle.pubsub.GroupName;
import io.kringle.ring.Schema;

/**
 * Assigns the ids that identify publish/subscribe message types on the wire: 200 to 249, 453, 454,
 * 464 to 468, and 1020 to 1039.
 */
public final class TopicWireNumbers {
  private TopicWireNumbers() {}

  /** Registers all messages. The ring registers the ring types that they contain. */
  public static void register(Schema schema) {
    schema
        .addCarried(200, TreeMessage.JoinTree.class)
        .add(201, TreeMessage.Adopt.class)
        .add(202, TreeMessage.ParentHeartbeat.class)
        .add(203, TreeMessage.Refresh.class)
        .add(204, TreeMessage.NotParent.class)
        .add(205, TreeMessage.Leave.class)
        .addCarried(206, ConsumerMessage.SubscriptionTombstone.class)
        .add(207, TreeMessage.FetchRequest.class)
        .add(208, TreeMessage.FetchResponse.class)
        .add(209, TreeMessage.Invite.class)
        .add(210, TreeMessage.Invited.class)
        .add(211, TreeMessage.MessageBatch.class)
        .addCarried(212, TreeMessage.ProbeRequest.class)
        .addCarried(213, TreeMessage.ProbeResponse.class)
        .addCarried(214, TreeMessage.Offer.class)
        .addCarried(215, TreeMessage.Accepted.class)
        .addCarried(216, TreeMessage.Declined.class)
        .add(217, MessageId.class)
        .add(218, NumberedMessage.class)
        .add(219, TreeMessage.TakenOver.class)
        .addCarried(220, TreeMessage.RootRedirect.class)
        .addCarried(221, TreeMessage.AskClient.class)
        .add(222, TreeMessage.MessageBundle.class)
        .add(223, TreeMessage.JoinDenied.class)
        .addCarried(224, IndexMessage.ReadConsumers.class)
        .addCarried(225, GroupMessage.Republish.class)
        .addCarried(226, GroupMessage.Republished.class)
        .addCarried(227, ConsumerMessage.CommittedOffset.class)
        .add(228, ConsumerMessage.FailedMessage.class)
        .add(229, TreeMessage.Branch.class)
        .addCarried(230, RingWideMessage.BroadcastRequest.class)
        .addCarried(231, RingWideMessage.BroadcastResponse.class)
        .add(232, RingWideMessage.Flood.class)
        .addCarried(233, GroupMessage.MemberReport.class)
        .addCarried(234, GroupMessage.ReportAck.class)
        .addCarried(235, ConsumerMessage.Holder.class)
        .addCarried(236, GroupMessage.Deliver.class)
        .addCarried(237, GroupMessage.DeliverAck.class)
        .addCarried(1038, GroupMessage.DeliverAll.class)
        .addCarried(1039, GroupMessage.DeliverAllAck.class)
        .add(238, GroupName.class)
        .addCarried(239, IndexMessage.IndexEntry.class)
        .addCarried(240, IndexMessage.UpdateIndex.class)
        .addCarried(241, IndexMessage.IndexUpdated.class)
        .addCarried(242, IndexMessage.ReadIndex.class)
        .addCarried(243, IndexMessage.IndexPage.class)
        .addCarried(244, ConsumerMessage.ReadConsumer.class)
        .addCarried(245, ConsumerMessage.ConsumerState.class)
        .addCarried(246, ConsumerMessage.Commit.class)
        .addCarried(247, ConsumerMessage.CommitResult.class)
        .addCarried(248, ConsumerMessage.DeleteConsumer.class)
        .addCarried(249, ConsumerMessage.ConsumerDeleted.class)
        .add(453, ConsumerMessage.LastFailure.class)
        .add(454, GroupMessage.FailureReason.class)
        .addCarried(464, ConsumerMessage.HoldState.class)
        .addCarried(465, GroupMessage.GapNotice.class)
        .add(466, TreeMessage.Crowded.class)
        .add(467, TreeMessage.NoRoom.class)
        .add(468, GroupMessage.Handled.class)
        .addCarried(1020, ConsumerMessage.SeekConsumer.class)
        .addCarried(1021, ConsumerMessage.ConsumerSought.class)
        .addCarried(1022, ConsumerMessage.CountMatches.class)
        .addCarried(1023, ConsumerMessage.MatchCount.class)
        .addCarried(1024, FilterMessage.OpenFilter.class)
        .addCarried(1025, FilterMessage.FilterOpened.class)
        .add(1026, FilterMessage.Matches.class)
        .add(1027, FilterMessage.FilterAcks.class)
        .addCarried(1028, FilterMessage.CheckFilters.class)
        .addCarried(1029, FilterMessage.LostFilters.class)
        .add(1030, FilterMessage.Match.class)
        .add(1031, FilterMessage.FilterPosition.class)
        .add(1032, Attempts.class)
        .add(1033, ConsumerMessage.Parking.class)
        .add(1034, ConsumerMessage.ParkedKey.class);
  }
}
