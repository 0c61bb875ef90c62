package io.kringle.pubsub.protocol.group;

import io.kringle.GroupOptions;
import io.kringle.MissedMessages;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicOperations.Member;
import io.kringle.pubsub.TopicOperations.Membership;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.GroupMessage;
import io.kringle.pubsub.messages.GroupMessage.Deliver;
import io.kringle.pubsub.messages.GroupMessage.DeliverAck;
import io.kringle.pubsub.messages.GroupMessage.GapNotice;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.protocol.support.BacklogHold;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.service.ServiceContext;
import io.kringle.ring.Peer;
import io.kringle.routing.Responder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Manages one node's part in consumer groups: its local consumers, and the dispatchers of the
 * groups that it leads. {@link TopicsConfig} bounds both, and the dispatchers share a part of the
 * heap.
 */
public final class SharedGroups {
  /** The assumed heap of a dispatcher, and of the bookkeeping for each message in its window. */
  private static final int DISPATCHER_BYTES = 4 << 10;

  private static final int MESSAGE_BYTES = 320;
  private static final int MIN_WINDOW = 16;

  /** A window takes at most this fraction of the free memory, to leave some for later groups. */
  private static final int FRACTION = 16;

  private final TopicsContext context;
  private final TopicOperations topics;
  private final Consumer<GroupName> onDeadLetter;
  private final Map<GroupName, GroupDispatcher> dispatchers = new LinkedHashMap<>();
  private final Map<Long, GroupMember> members = new LinkedHashMap<>();

  /** The dispatchers and their reserved bytes. */
  private final FairShare shares;

  private long numbers;

  public SharedGroups(
      TopicsContext context, TopicOperations topics, Consumer<GroupName> onDeadLetter) {
    this.onDeadLetter = onDeadLetter;
    this.context = context;
    this.topics = topics;
    this.shares = FairShare.ofStored(context.config().maxTopics(), maxBytes());
    this.numbers = context.world().random().nextLong() >>> 2;

    context
        .routing()
        .onDeliver(
            Deliver.class,
            (delivery, request, responder) -> onDeliver(delivery.origin(), request, responder));
    context
        .routing()
        .onDeliver(
            GroupMessage.DeliverAll.class,
            (delivery, all, responder) -> responder.reply(onDeliverAll(delivery.origin(), all)));
    context
        .routing()
        .onDeliver(GapNotice.class, (delivery, notice, responder) -> onGap(notice, responder));
  }

  public void join(
      GroupName name, Member handler, GroupOptions options, Consumer<Result<Membership>> done) {
    if (members.size() >= context.config().maxSubscribers()) {
      String reason = " consumer group members are already on this node, which is the maximum";
      context.fail(done, Failure.Kind.OVERLOADED, members.size() + reason);
      return;
    }
    long number = numbers++;
    GroupMember member =
        new GroupMember(
            context, name, number, handler, options, () -> members.remove(number), done);
    members.put(number, member);
    member.begin();
  }

  public void health(HealthReport report) {
    dispatchers.values().forEach(dispatcher -> dispatcher.health(report));
  }

  public void handled(Peer from, GroupMessage.Handled handled) {
    Optional.ofNullable(dispatchers.get(handled.name()))
        .ifPresent(dispatcher -> dispatcher.handled(from, handled));
  }

  private void onDeliver(Peer dispatcher, Deliver request, Responder responder) {
    if (take(dispatcher, request)) {
      responder.reply(new DeliverAck(request.message().sequence()));
    } else {
      responder.fail(Failure.Kind.REFUSED, "the consumer group member is not on this node");
    }
  }

  private GroupMessage.DeliverAllAck onDeliverAll(Peer dispatcher, GroupMessage.DeliverAll all) {
    List<Integer> refused = new ArrayList<>();
    for (int i = 0; i < all.each().size(); i++) {
      if (!take(dispatcher, all.each().get(i))) {
        refused.add(i);
      }
    }
    return new GroupMessage.DeliverAllAck(refused);
  }

  private boolean take(Peer dispatcher, Deliver request) {
    GroupMember member = members.get(request.member());
    return member != null
        && member.name().equals(request.name())
        && member.onDeliver(dispatcher, request);
  }

  private void onGap(GapNotice notice, Responder responder) {
    GroupMember member = members.get(notice.member());
    MissedMessages gap = new MissedMessages(notice.name().topic(), notice.from(), notice.count());
    Consumer<Boolean> told =
        isHandled -> {
          if (isHandled) {
            responder.reply(new DeliverAck(notice.from()));
          } else {
            responder.fail(Failure.Kind.REFUSED, "the member has not handled the notice");
          }
        };
    if (member != null && member.name().equals(notice.name())) {
      member.onGap(gap, told);
    } else {
      told.accept(false);
    }
  }

  /** Returns a dispatcher that has not begun; empty if the node or the token has too many. */
  public Optional<GroupDispatcher> newDispatcher(
      ServiceContext service, BacklogHold hold, MemberReport first) {
    String token = context.tokenOf(first.node());
    if (!shares.admits(token) || freeBytes() < bytesOf(MIN_WINDOW)) {
      return Optional.empty();
    }
    int window = nextWindow();
    Consumer<GroupDispatcher> release =
        ended -> {
          dispatchers.remove(first.name(), ended);
          shares.add(token, -1, -bytesOf(window));
        };
    GroupDispatcher dispatcher =
        new GroupDispatcher(
            context,
            service,
            hold,
            topics,
            new DeadLetterTopic(context, topics, first.name(), onDeadLetter),
            window,
            first.keyPrefix(),
            release);
    shares.add(token, 1, bytesOf(window));
    dispatchers.put(first.name(), dispatcher);
    return Optional.of(dispatcher);
  }

  private long maxBytes() {
    return HeapShares.CONSUMER_GROUPS.of(context.world().maxHeapBytes());
  }

  private long freeBytes() {
    return maxBytes() - shares.bytes();
  }

  /** The later half of the memory is left for groups with the smallest window. */
  private int nextWindow() {
    long share = (freeBytes() - shares.bytes()) / 2 / FRACTION / MESSAGE_BYTES;
    return (int) Math.max(MIN_WINDOW, Math.min(CommittedOffset.WINDOW, share));
  }

  private static long bytesOf(int window) {
    return DISPATCHER_BYTES + (long) window * MESSAGE_BYTES;
  }

  public void shrinkCaches() {
    dispatchers.values().forEach(GroupDispatcher::shrinkCache);
  }

  public void checkInvariants() {
    dispatchers.values().forEach(GroupDispatcher::checkInvariants);
    members.values().forEach(GroupMember::checkInvariants);
  }
}
