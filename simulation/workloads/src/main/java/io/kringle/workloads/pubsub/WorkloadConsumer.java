package io.kringle.workloads.pubsub;

import io.kringle.GroupOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Member;
import io.kringle.pubsub.TopicOperations.Membership;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Simulates a member of a consumer group that rejoins at a random node after it crashes or leaves.
 * It acknowledges immediately, later or never, and rejects some messages. Once the faults have
 * ended, it neither leaves nor drops acknowledgements.
 */
final class WorkloadConsumer {
  private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration MIN_WORK = Duration.ofMillis(1);
  private static final Duration MAX_WORK = Duration.ofSeconds(2);
  private static final List<Duration> TIMEOUT =
      List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(30));

  /** Short enough that a poison message uses up its attempts during the run. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final int MAX_CONCURRENCY = 16;
  private static final double LEAVES = 0.02;
  private static final double GIVES_BACK = 0.1;
  private static final double WORKS = 0.3;
  private static final double FORGETS = 0.02;

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private final TopicsChecker checker;
  private final ConsumerGroupChecker group;
  private final GroupOptions options;
  private Optional<Session> present = Optional.empty();

  WorkloadConsumer(
      RunContext context,
      SimulatedCluster<StackNode> ring,
      TopicsChecker checker,
      ConsumerGroupChecker group) {
    this.context = context;
    this.ring = ring;
    this.checker = checker;
    this.group = group;
    SeededRandom random = context.random();
    Start from = random.chance(0.5) ? new Start.Now() : new Start.Oldest();
    Duration pause = group.isPoisoned() ? PAUSE : GroupOptions.DEFAULT.retryDelay();
    options =
        GroupOptions.DEFAULT
            .from(from)
            .retryDelay(pause)
            .concurrency(random.between(1, MAX_CONCURRENCY))
            .ackTimeout(random.pick(TIMEOUT));
  }

  void begin() {
    poll();
    context.after(context.random().between(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL), this::begin);
  }

  private void poll() {
    if (present.filter(Session::isAlive).isPresent()) {
      if (!ring.haveFaultsEnded() && context.random().chance(LEAVES)) {
        present.get().leave();
      }
    } else {
      present = ring.anyCaller().map(Session::new);
      present.ifPresent(Session::begin);
    }
  }

  /** One membership on one node instance. */
  private final class Session implements Member {
    private final SimulatedProcess<StackNode> process;
    private final StackNode node;
    private Optional<Membership> membership = Optional.empty();
    private boolean over;

    Session(SimulatedProcess<StackNode> process) {
      this.process = process;
      this.node = process.runningNode();
    }

    boolean isAlive() {
      return !over && process.runs(node);
    }

    void begin() {
      node.layer(TopicsLayer.class)
          .topics()
          .join(group.topic(), group.name(), this, options, this::joined);
    }

    private void joined(Result<Membership> done) {
      if (done instanceof Result.Ok<Membership> ok) {
        membership = Optional.of(ok.value());
        group.confirmed(context.now());
      } else {
        over = true;
      }
    }

    /** Leaves the group. No message may arrive after the confirmation. */
    void leave() {
      membership.ifPresent(member -> member.leave(() -> over = true));
    }

    @Override
    public void deliver(Event event, Consumer<Boolean> handled) {
      if (over || membership.isEmpty()) {
        context.fail(
            "message %d was delivered to a consumer that is not currently a member of group %s"
                .formatted(event.sequence(), group));
      }
      String text = event.payload().toUtf8();
      checker.seen(event.topic(), event.sequence(), text);
      SeededRandom random = context.random();
      if (group.cannotHandle(text)) {
        handled.accept(false);
      } else if (random.chance(GIVES_BACK)) {
        handled.accept(false);
      } else if (random.chance(WORKS)) {
        context.after(random.between(MIN_WORK, MAX_WORK), () -> acknowledge(event, handled));
      } else if (ring.haveFaultsEnded() || !random.chance(FORGETS)) {
        acknowledge(event, handled);
      }
    }

    private void acknowledge(Event event, Consumer<Boolean> handled) {
      if (isAlive()) {
        group.acknowledged(event.sequence());
        handled.accept(true);
      }
    }
  }
}
