package io.kringle.pubsub.protocol;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.ring.Requirement.in;
import static io.kringle.ring.Requirement.ring;
import static io.kringle.ring.Requirement.rule;
import static io.kringle.ring.Requirement.topic;

import io.kringle.KringleTopics;
import io.kringle.common.access.Role;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.FilterMessage;
import io.kringle.pubsub.messages.GroupMessage;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.messages.MessageId;
import io.kringle.pubsub.messages.RingWideMessage;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.protocol.admin.TopicIndex;
import io.kringle.pubsub.protocol.support.ChunkLedger;
import io.kringle.replication.LedgerName;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.ring.Peer;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;

/**
 * Declares which permissions a client needs for the messages of topics and broadcasts. A client is
 * a leaf of a tree, so it sends nothing that a parent or a dispatcher sends.
 */
public final class TopicPermissions {
  private TopicPermissions() {}

  public static void declare(Schema schema) {
    subscriptions(schema);
    anycasts(schema);
    index(schema);
    ledgers(schema);
    consumers(schema);
    schema
        .allowFromClients(
            GroupMessage.Republish.class, again -> topic(again.name().topic(), PUBLISH))
        .allowFromClients(
            RingWideMessage.BroadcastRequest.class, all -> broadcast(all.origin(), all.id()))
        .allowFromClients(RingWideMessage.Flood.class, all -> broadcast(all.origin(), all.id()));
  }

  private static Requirement broadcast(Peer origin, MessageId id) {
    return Requirement.from(origin).and(Requirement.from(id.publisher())).and(ring(PUBLISH));
  }

  private static void subscriptions(Schema schema) {
    schema
        .allowFromAllClients(GroupMessage.DeliverAck.class)
        .allowFromAllClients(GroupMessage.DeliverAllAck.class)
        .allowFromClients(
            FilterMessage.OpenFilter.class,
            open -> Requirement.from(open.client()).and(topic(open.topic(), READ, WORK)))
        // These reach only the sender's own filters.
        .allowFromAllClients(FilterMessage.FilterAcks.class)
        .allowFromAllClients(FilterMessage.CheckFilters.class)
        .allowFromClients(TreeMessage.JoinTree.class, TopicPermissions::join)
        .onDenial(
            TreeMessage.JoinTree.class,
            (join, reason) -> new TreeMessage.JoinDenied(join.topic(), reason))
        .allowFromClients(TreeMessage.Adopt.class, adopt -> join(adopt.join()))
        .allowFromClients(TreeMessage.Refresh.class, refresh -> topic(refresh.topic(), READ, WORK))
        .allowFromClients(TreeMessage.Leave.class, leave -> topic(leave.topic(), READ, WORK));
  }

  private static void ledgers(Schema schema) {
    schema
        .allowFromClients(LedgerMessage.Add.class, TopicPermissions::publish)
        .allowFromClients(
            LedgerMessage.AddAll.class,
            all -> Requirement.each(all.adds(), TopicPermissions::publish))
        .allowFromClients(LedgerMessage.AddNext.class, next -> publish(next.add()))
        .allowFromClients(LedgerMessage.AddChunk.class, add -> ledger(add.name(), PUBLISH))
        .allowFromClients(LedgerMessage.ReadChunk.class, read -> ledger(read.name(), READ, WORK))
        .allowFromClients(LedgerMessage.Retain.class, retain -> eitherLedger(retain.name(), ADMIN))
        .allowFromClients(
            LedgerMessage.ReadLedger.class, read -> eitherLedger(read.name(), READ, WORK))
        .allowFromClients(
            LedgerMessage.DescribeLedger.class,
            describe -> eitherLedger(describe.name(), READ, MONITOR));
  }

  /** A forged position would make the topic drop the messages of an entity. */
  private static Requirement publish(LedgerMessage.Add add) {
    return ledger(add.name(), PUBLISH)
        .and(rule("without an outbox", sender -> add.positions().isEmpty()));
  }

  private static Requirement ledger(LedgerName name, Role... roles) {
    String topic = name.parts().get(name.parts().size() - 1);
    boolean isOfTopic = name.parts().size() == 1;
    return topic(topic, roles).and(rule("for the ledger of a topic", sender -> isOfTopic));
  }

  private static Requirement eitherLedger(LedgerName name, Role... roles) {
    String topic = name.parts().getLast();
    return ledger(name.equals(ChunkLedger.name(topic)) ? LedgerName.of(topic) : name, roles);
  }

  /** The leader sends deliveries and notices to the node that a request names. */
  private static void consumers(Schema schema) {
    schema
        .allowFromClients(
            GroupMessage.MemberReport.class,
            report ->
                in(report.collection())
                    .and(Requirement.from(report.node()))
                    .and(topic(report.name().topic(), WORK)))
        .allowFromClients(
            GroupMessage.Handled.class, handled -> topic(handled.name().topic(), WORK))
        .allowFromClients(
            ConsumerMessage.Commit.class,
            commit -> Requirement.from(commit.node()).and(consumer(commit.consumer(), WORK)))
        .allowFromClients(
            ConsumerMessage.ReadConsumer.class,
            read -> consumer(read.consumer(), READ, WORK, MONITOR))
        .allowFromClients(
            ConsumerMessage.CountMatches.class, count -> consumer(count.consumer(), READ, MONITOR))
        .allowFromClients(
            ConsumerMessage.DeleteConsumer.class, delete -> consumer(delete.consumer(), ADMIN))
        .allowFromClients(
            ConsumerMessage.SeekConsumer.class, seek -> consumer(seek.consumer(), ADMIN));
  }

  private static Requirement consumer(IndexMessage.IndexEntry consumer, Role... roles) {
    return in(ConsumerMessage.collection(consumer)).and(topic(consumer.topic(), roles));
  }

  private static Requirement join(TreeMessage.JoinTree join) {
    return Requirement.from(join.child()).and(topic(join.topic(), READ, WORK));
  }

  private static void anycasts(Schema schema) {
    schema
        .allowFromClients(TreeMessage.ProbeRequest.class, probe -> topic(probe.topic(), PUBLISH))
        .allowFromClients(TreeMessage.Offer.class, TopicPermissions::offer)
        .allowFromClients(
            TreeMessage.AskClient.class,
            ask ->
                topic(ask.topic(), PUBLISH)
                    .and(ask.offer().map(TopicPermissions::offer).orElse(Requirement.NONE)))
        .allowFromClients(
            TreeMessage.ProbeResponse.class,
            probed ->
                Requirement.from(probed.node())
                    .and(rule("without children", sender -> probed.children().isEmpty()))
                    .and(topic(probed.topic(), WORK)))
        .allowFromClients(TreeMessage.Accepted.class, accepted -> topic(accepted.topic(), WORK))
        .allowFromClients(TreeMessage.Declined.class, declined -> topic(declined.topic(), WORK));
  }

  /** An offer with the id of another node's anycast would get the reply to that. */
  private static Requirement offer(TreeMessage.Offer offer) {
    return Requirement.from(offer.id().publisher()).and(topic(offer.topic(), PUBLISH));
  }

  private static void index(Schema schema) {
    schema
        .allowFromClients(IndexMessage.UpdateIndex.class, TopicPermissions::update)
        .allowFromClients(
            IndexMessage.ReadIndex.class, read -> in(TopicIndex.TOPICS).and(list(read.prefix())))
        .allowFromClients(
            IndexMessage.ReadConsumers.class,
            read -> in(TopicIndex.CONSUMERS).and(topic(read.topic(), READ, MONITOR)));
  }

  private static Requirement update(IndexMessage.UpdateIndex update) {
    IndexMessage.IndexEntry entry = update.entry();
    Requirement addition =
        entry.kind() == IndexMessage.Kind.TOPIC
            ? topic(entry.topic(), PUBLISH, WORK)
            : topic(entry.topic(), WORK);
    return in(TopicIndex.collection(entry))
        .and(update.present() ? addition : topic(entry.topic(), ADMIN));
  }

  /** A short prefix may also match the dead-letter topics of all other topics. */
  private static Requirement list(String prefix) {
    return topic(KringleTopics.DEAD_LETTER_PREFIX.startsWith(prefix) ? "" : prefix, MONITOR);
  }
}
