package io.kringle.pubsub.protocol.group;

import io.kringle.GroupOptions;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicOperations.Member;
import io.kringle.pubsub.TopicOperations.Membership;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.GroupMessage.Deliver;
import io.kringle.pubsub.messages.GroupMessage.DeliverAck;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.GroupMessage.Redirect;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.Delivery;
import io.kringle.routing.Responder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Manages one node's part in consumer groups: its local consumers, and the dispatchers of the
 * groups that it leads. {@link TopicsConfig} bounds both, and the dispatchers share a part of the
 * heap.
 *
 * <p>Invariant: exactly one timer runs while there are dispatchers.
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
  private final Map<GroupName, GroupDispatcher> dispatchers = new LinkedHashMap<>();
  private final Map<Long, GroupMember> members = new LinkedHashMap<>();

  /** The token of the first member of each dispatcher. */
  private final Map<GroupName, String> tokens = new HashMap<>();

  /** The dispatchers and their reserved bytes. */
  private final FairShare shares;

  private long numbers;
  private boolean ticking;

  public SharedGroups(TopicsContext context, TopicOperations topics) {
    this.context = context;
    this.topics = topics;
    this.shares = FairShare.ofStored(context.config().maxTopics(), maxBytes());
    this.numbers = context.world().random().nextLong() >>> 2;
    context.routing().onDeliver(MemberReport.class, this::onReport);
    context
        .routing()
        .onDeliver(Deliver.class, (delivery, request, responder) -> onDeliver(request, responder));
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

  /** Returns the number of members of a group; 0 unless this node dispatches to them. */
  public int memberCount(GroupName name) {
    GroupDispatcher dispatcher = dispatchers.get(name);
    return dispatcher == null ? 0 : dispatcher.memberCount();
  }

  private void onDeliver(Deliver request, Responder responder) {
    GroupMember member = members.get(request.member());
    if (member != null && member.name().equals(request.name()) && member.onDeliver(request)) {
      responder.reply(new DeliverAck(request.message().sequence()));
    } else {
      responder.fail(Failure.Kind.REFUSED, "the consumer group member is not on this node");
    }
  }

  /** A new dispatcher reads the group's offset, so the first report waits until that is loaded. */
  private void onReport(Delivery delivery, MemberReport report, Responder responder) {
    if (dispatchers.containsKey(report.name())) {
      serve(report, responder);
    } else {
      // If too many reads wait, the request is dropped, and times out at the member.
      context.ledgers().prefetchLocal(report.name().ledger(), 0, () -> serve(report, responder));
    }
  }

  private void serve(MemberReport report, Responder responder) {
    Id ledger = report.name().ledger();
    Optional<Peer> leader = context.otherLeader(ledger);
    if (context.ledgers().leads(ledger)) {
      dispatch(report, responder);
    } else if (leader.isPresent()) {
      responder.reply(new Redirect(leader.get()));
    } else {
      responder.fail(
          Failure.Kind.UNAVAILABLE,
          context.self() + " does not know which node leads consumer group " + report.name());
    }
  }

  private void dispatch(MemberReport report, Responder responder) {
    GroupDispatcher known = dispatchers.get(report.name());
    if (known != null) {
      known.report(report, responder);
      return;
    }
    String token = context.tokenOf(report.node());
    if (!shares.admits(token) || freeBytes() < bytesOf(MIN_WINDOW)) {
      responder.fail(
          Failure.Kind.OVERLOADED,
          context.self()
              + " already leads the maximum number of consumer groups for its heap and"
              + " limits, or the token has had its share of them");
    } else {
      int window = nextWindow();
      tokens.put(report.name(), token);
      shares.add(token, 1, bytesOf(window));
      GroupDispatcher dispatcher = new GroupDispatcher(context, topics, report.name(), window);
      dispatchers.put(report.name(), dispatcher);
      dispatcher.report(report, responder);
      dispatcher.begin(report.startAfter());
      tickLater();
    }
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

  private void tickLater() {
    if (!ticking) {
      ticking = true;
      context.after(TopicsConfig.BEAT, this::tick);
    }
  }

  private void tick() {
    for (GroupName name : List.copyOf(dispatchers.keySet())) {
      GroupDispatcher dispatcher = dispatchers.get(name);
      if (dispatcher != null && !dispatcher.tick()) {
        dispatchers.remove(name);
        shares.add(Objects.requireNonNull(tokens.remove(name)), -1, -bytesOf(dispatcher.window()));
      }
    }
    ticking = false;
    if (!dispatchers.isEmpty()) {
      tickLater();
    }
  }

  public void checkInvariants() {
    dispatchers.values().forEach(GroupDispatcher::checkInvariants);
    members.values().forEach(GroupMember::checkInvariants);
    Invariant.holds(ticking != dispatchers.isEmpty(), "the dispatchers' timer is wrong", ticking);
  }
}
