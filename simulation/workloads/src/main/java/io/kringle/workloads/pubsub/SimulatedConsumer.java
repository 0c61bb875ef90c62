package io.kringle.workloads.pubsub;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions.Start;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Simulates a member of a consumer group that rejoins at a random node after it crashes or leaves.
 * It acknowledges immediately, later or never, and rejects some messages. Sometimes it is stuck, or
 * the whole group is absent. Once the faults have ended, it neither leaves nor drops
 * acknowledgements.
 */
final class SimulatedConsumer {
  private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration MIN_WORK = Duration.ofMillis(1);
  private static final Duration MAX_WORK = Duration.ofSeconds(2);
  private static final List<Duration> TIMEOUT =
      List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(30));

  /** Short enough that a poison message uses up its attempts during the run. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final int MAX_CONCURRENCY = 16;
  private static final Duration MIN_ABSENCE = Duration.ofSeconds(3);
  private static final Duration MAX_ABSENCE = Duration.ofSeconds(20);

  /** So few that a stuck member alone makes no dead letter. */
  private static final int STUCK_TIMEOUTS = 2;

  private static final double ALL_LEAVE = 0.01;
  private static final double GETS_STUCK = 0.01;
  private static final double LEAVES = 0.02;
  private static final double GIVES_BACK = 0.1;
  private static final double WORKS = 0.3;
  private static final double FORGETS = 0.02;

  private final RingContext context;
  private final TopicsChecker checker;
  private final ConsumerGroupChecker group;
  private final GroupOptions options;
  private Optional<Session> present = Optional.empty();

  SimulatedConsumer(RingContext context, TopicsChecker checker, ConsumerGroupChecker group) {

    this.context = context;

    this.checker = checker;
    this.group = group;
    SeededRandom random = context.random();
    Start from = random.chance(0.5) ? new Start.Now() : new Start.Oldest();
    Duration pause = group.isPoisoned() ? PAUSE : GroupOptions.DEFAULT.retryDelay();
    options =
        GroupOptions.DEFAULT
            .from(from)
            .keyPrefix(group.keyPrefix)
            .retryDelay(pause)
            .concurrency(random.between(1, MAX_CONCURRENCY))
            .ackTimeout(random.pick(TIMEOUT));
  }

  void begin() {
    poll();
    context.after(context.random().between(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL), this::begin);
  }

  private void poll() {
    SeededRandom random = context.random();
    boolean mayFail = !context.haveFaultsEnded();
    if (mayFail && random.chance(ALL_LEAVE)) {
      group.absentUntil = context.now() + random.between(MIN_ABSENCE, MAX_ABSENCE).toNanos();
    }
    boolean isAbsent = mayFail && context.now() < group.absentUntil;
    if (present.filter(Session::isAlive).isPresent()) {
      if (isAbsent || (mayFail && random.chance(LEAVES))) {
        present.get().leave();
      } else if (mayFail && random.chance(GETS_STUCK)) {
        present.get().stuckUntil = context.now() + STUCK_TIMEOUTS * options.ackTimeout().toNanos();
      }
    } else if (!isAbsent) {
      present = context.anyCaller().map(Session::new);
      present.ifPresent(Session::begin);
    }
  }

  /** One membership on one process. */
  private final class Session implements TopicHandler {
    private final Application node;
    private Optional<GroupMembership> membership = Optional.empty();
    private final boolean asksForGaps = TopicsChecker.drawAsksForGaps(context);
    private long stuckUntil;
    private boolean over;

    Session(Application node) {
      this.node = node;
    }

    boolean isAlive() {
      return !over && node.isRunning();
    }

    void begin() {
      context.follow(
          node,
          "the join of a group",
          node.kringle().topics().join(group.topic(), group.name(), this, options),
          joined -> {
            membership = Optional.of(joined);
            group.confirmed(context.now());
          },
          failure -> over = true);
    }

    /** Leaves the group. No message may arrive after the outcome, which a restart can fail. */
    void leave() {
      membership.ifPresent(member ->
          context.follow(
              node, "leaving a group", member.leave(), _ -> over = true, _ -> over = true));
    }

    @Override
    public void missed(MissedMessages gap) {
      if (asksForGaps) {
        group.missed(gap);
      } else {
        TopicHandler.super.missed(gap);
      }
    }

    @Override
    public void ended(KringleException reason) {
      over = true;
      if (reason.kind() == KringleException.Kind.MISSED_MESSAGES) {
        checker.endedByGap(!asksForGaps, "a member of " + group);
      }
    }

    @Override
    public void received(TopicMessage message) {
      if (over) {
        context.fail(
            "message %d was delivered to a consumer that is not currently a member of %s"
                .formatted(message.sequence(), group));
      }
      DerivedHeaders.check(context, message.text(), message.headers());
      checker.seen(message.topic(), message.sequence(), message.text());
    }

    @Override
    public CompletionStage<?> accept(TopicMessage message) {
      received(message);
      group.begun(message);
      CompletableFuture<Boolean> handled = new CompletableFuture<>();
      if (!context.haveFaultsEnded() && context.now() < stuckUntil) {
        return handled;
      }
      Runnable acknowledge =
          () -> {
            group.acknowledged(message);
            handled.complete(true);
          };
      SeededRandom random = context.random();
      if (group.cannotHandle(message.text()) || random.chance(GIVES_BACK)) {
        handled.completeExceptionally(new IllegalStateException("bad luck"));
      } else if (random.chance(WORKS)) {
        node.after(random.between(MIN_WORK, MAX_WORK), acknowledge);
      } else if (context.haveFaultsEnded() || !random.chance(FORGETS)) {
        acknowledge.run();
      }
      return handled;
    }
  }
}
