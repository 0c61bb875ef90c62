package io.kringle.pubsub.protocol.group;

import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.GroupMessage.DeliverAck;
import io.kringle.pubsub.messages.GroupMessage.GapNotice;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.slf4j.Logger;

/**
 * Tells a consumer group of the messages that its topic has dropped. One member is told of each gap
 * before the offset passes it, so a notice may be repeated but is not lost.
 *
 * <p>There is at most one gap for each pending message, and one before each.
 */
final class GapNotices {
  private static final Logger LOG = Logs.get(GapNotices.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final TopicsContext context;
  private final GroupName name;
  private final GroupMembers members;
  private final Queue<Gap> gaps = new ArrayDeque<>();
  private boolean isInFlight;

  private record Gap(long from, long count, Runnable told) {}

  GapNotices(TopicsContext context, GroupName name, GroupMembers members) {
    this.context = context;
    this.name = name;
    this.members = members;
  }

  /** Queues a gap until {@link #send}; {@code told} runs once a member's handler knows of it. */
  void add(long from, long count, Runnable told) {
    LOG.warn(
        "{} has lost {} messages from number {} on, because the topic has dropped or deleted them",
        name,
        count,
        from);
    gaps.add(new Gap(from, count, told));
  }

  /** Sends the oldest notice, if a member has capacity. After a failure, the next call retries. */
  void send() {
    Gap gap = gaps.peek();
    if (gap != null && !isInFlight) {
      members.next(null).ifPresent(member -> send(gap, member));
    }
  }

  private void send(Gap gap, GroupMembers.Member member) {
    isInFlight = true;
    context
        .routing()
        .ask(
            member.node(),
            new GapNotice(name, member.number(), gap.from(), gap.count()),
            AskOptions.within(TIMEOUT),
            response -> {
              isInFlight = false;
              if (response instanceof Result.Ok<?> ok
                  && ok.value() instanceof DeliverAck
                  && gaps.remove(gap)) {
                gap.told().run();
              }
            });
  }

  boolean isEmpty() {
    return gaps.isEmpty();
  }

  void clear() {
    gaps.clear();
  }
}
