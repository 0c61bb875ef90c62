package io.kringle.pubsub.runtime;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.KringleFuture;
import io.kringle.MissedMessages;
import io.kringle.TopicHandler;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.pubsub.Rejection;
import io.kringle.pubsub.RemoteSubscriber;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.protocol.admin.TopicIndex;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Delivers an application's share of the messages of a consumer group. The member rejoins after a
 * restart of the node; unacknowledged messages are then redelivered to it or to another member.
 */
final class LiveMembership extends LiveConsumer implements GroupMembership {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private static final Rejection LAPSED =
      new Rejection(Rejection.Kind.DECLINED, "its member has not reached the group");

  private final String group;
  private final GroupOptions options;
  private final Executor workers;

  /** When the running calls of the handler began, including those of a previous stack. */
  private final Map<Long, Long> running = new ConcurrentHashMap<>();

  private volatile boolean isDraining;

  LiveMembership(
      LiveTopics topics, String topic, String group, TopicHandler handler, GroupOptions options) {
    super(topics, topic, handler, "a member of '" + group + "' of '" + topic + "'");
    this.group = group;
    this.options = options;
    this.workers =
        options.parallelism() == 1
            ? lane
            : topics.handlers().concurrent(name, options.parallelism());
  }

  @Override
  void connect(ProtocolStack stack, Consumer<Result<Registration>> done) {
    TopicIndex index = TopicsLayer.admin(stack).index();
    Consumer<Result<Registration>> confirmed =
        index.addConsumer(IndexMessage.Kind.GROUP, topic, group, done);
    Async<TopicOperations.Membership> join =
        joined -> TopicsLayer.topics(stack).join(topic, group, new Inbox(stack), options, joined);
    join.<Registration>map(membership -> membership::leave).start(confirmed);
  }

  @Override
  String group() {
    return group;
  }

  @Override
  boolean commitsOnClose() {
    return false;
  }

  @Override
  boolean allowsGaps() {
    return options.allowsGaps();
  }

  @Override
  boolean retries() {
    return true;
  }

  @Override
  void drain() {
    isDraining = true;
  }

  /** The group would take a member that just vanishes for lost, and blame one of its messages. */
  @Override
  CompletionStage<Void> reclaim() {
    if (!calls.isConnected()) {
      // While the node waits for its storage, neither a call nor a timer would end.
      return super.reclaim();
    }
    CompletableFuture<Void> over = new CompletableFuture<>();
    after(STOP_TIMEOUT, () -> over.complete(null));
    var _ = disconnect().onLoop().whenComplete((left, failure) -> over.complete(null));
    return over;
  }

  @Override
  public KringleFuture<Void> leave() {
    return disconnect();
  }

  private record Waiting(TopicOperations.Event event, Consumer<Boolean> handled) {}

  /**
   * Protects a slow handler from redeliveries: a message is queued once, and is skipped if an
   * earlier delivery has succeeded meanwhile.
   */
  private final class Inbox implements TopicOperations.Member {
    private final ProtocolStack stack;
    private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
    private volatile long leaseEnd;

    /** Used in steps of the node. */
    private Rejection lastFailure = Rejection.NONE;

    Inbox(ProtocolStack stack) {
      this.stack = stack;
    }

    @Override
    public void deliver(TopicOperations.Event event, Consumer<Boolean> handled) {
      long sequence = event.sequence();
      if (waiting.put(sequence, new Waiting(event, handled)) == null) {
        workers.execute(() -> run(sequence));
      }
    }

    @Override
    public void renewed(Duration lease) {
      leaseEnd = calls.nanos() + lease.toNanos();
    }

    @Override
    public void sought(long seek) {
      if (handler instanceof RemoteSubscriber remote) {
        remote.sought(seek);
      }
    }

    private void begin(Waiting delivery) {
      // After a pause of this process, another member may be far into the messages of the key.
      if (calls.nanos() - leaseEnd > 0
          && !Envelope.orderingKey(delivery.event().payload()).isEmpty()) {
        settle(Optional.of(LAPSED), delivery.handled());
        return;
      }
      handle(
          delivery.event(),
          failure -> {
            Waiting repeat = failure.isEmpty() ? waiting.remove(delivery.event().sequence()) : null;
            settle(
                failure,
                repeat == null ? delivery.handled() : delivery.handled().andThen(repeat.handled()));
          });
    }

    private void settle(Optional<Rejection> failure, Consumer<Boolean> handled) {
      calls.enter(
          stack,
          () -> {
            lastFailure = failure.orElse(Rejection.NONE);
            handled.accept(failure.isEmpty());
          });
    }

    @Override
    public Rejection lastFailure() {
      return lastFailure;
    }

    /** A redelivery waits for the earlier call for its message, which then runs it. */
    private void run(long sequence) {
      while (waiting.containsKey(sequence)
          && !isClosed()
          && !isDraining
          && running.putIfAbsent(sequence, calls.nanos()) == null) {
        try {
          Optional.ofNullable(waiting.remove(sequence)).ifPresent(this::begin);
        } finally {
          running.remove(sequence);
        }
      }
    }

    @Override
    public List<Long> waiting() {
      return waiting.keySet().stream().filter(each -> !running.containsKey(each)).sorted().toList();
    }

    @Override
    public boolean isStuck() {
      return areAllBusyFor(options.ackTimeout());
    }

    @Override
    public boolean isBlocked() {
      return handler instanceof RemoteSubscriber remote
          ? remote.isBlocked()
          : areAllBusyFor(TopicsConfig.BEAT);
    }

    private boolean areAllBusyFor(Duration time) {
      long limit = calls.nanos() - time.toNanos();
      return running.values().stream().filter(began -> began - limit < 0).count()
          >= options.parallelism();
    }

    @Override
    public List<Long> withdraw(LongPredicate isChosen) {
      return waiting().stream()
          .filter(sequence -> isChosen.test(sequence) && waiting.remove(sequence) != null)
          .toList();
    }

    @Override
    public void missed(MissedMessages gap, Consumer<Boolean> handled) {
      lane.execute(() -> report(gap, failure -> settle(failure, handled)));
    }

    @Override
    public void ended(Failure reason) {
      end(ApiFailures.of(reason));
    }
  }
}
