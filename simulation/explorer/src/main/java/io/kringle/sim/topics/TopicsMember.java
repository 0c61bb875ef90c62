package io.kringle.sim.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.GroupOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Member;
import io.kringle.pubsub.TopicOperations.Membership;
import io.kringle.ring.Result;
import io.kringle.sim.ExploreProcess;
import io.kringle.sim.ExploreRing;
import io.kringle.sim.ExploreStage;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A member of a group for as long as the run lasts, at any node: joins again when its node has
 * died, or it has left. It acknowledges at once, later, or never, and gives some messages back.
 */
final class TopicsMember {
  private static final Duration SOONEST_LOOK = Duration.ofMillis(50);
  private static final Duration LATEST_LOOK = Duration.ofSeconds(2);
  private static final Duration MIN_WORK = Duration.ofMillis(1);
  private static final Duration MAX_WORK = Duration.ofSeconds(2);
  private static final List<Duration> TIMEOUT =
      List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(30));

  /** So short that a message is given up, by its last attempt, while the run looks on. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final int MAX_ROOM = 16;
  private static final double LEAVES = 0.02;
  private static final double GIVES_BACK = 0.1;
  private static final double WORKS = 0.3;
  private static final double FORGETS = 0.02;

  private final ExploreStage stage;
  private final ExploreRing<StackNode> ring;
  private final TopicsLog log;
  private final TopicsGroup group;
  private final GroupOptions options;
  private Optional<Stay> present = Optional.empty();
  private boolean settled;

  TopicsMember(ExploreStage stage, ExploreRing<StackNode> ring, TopicsLog log, TopicsGroup group) {
    this.stage = stage;
    this.ring = ring;
    this.log = log;
    this.group = group;
    SeededRandom random = stage.random();
    Start from = random.chance(0.5) ? new Start.Now() : new Start.Oldest();
    Duration pause = group.isPoisoned() ? PAUSE : GroupOptions.DEFAULT.retryDelay();
    options =
        GroupOptions.DEFAULT
            .from(from)
            .retryDelay(pause)
            .concurrency(random.between(1, MAX_ROOM))
            .ackTimeout(random.pick(TIMEOUT));
  }

  /** Begins, and goes on by itself. */
  void begin() {
    look();
    stage.simulation().at(stage.random().between(SOONEST_LOOK, LATEST_LOOK), this::begin);
  }

  /** From now on it stays, and forgets nothing. */
  void settle() {
    settled = true;
  }

  private void look() {
    List<ExploreProcess<StackNode>> awake = ring.awake();
    if (present.filter(Stay::isAlive).isPresent()) {
      if (!settled && stage.random().chance(LEAVES)) {
        present.get().leave();
      }
    } else if (!awake.isEmpty()) {
      Stay stay = new Stay(stage.random().pick(awake));
      present = Optional.of(stay);
      stay.begin();
    }
  }

  /** From joining at one life of a node to the end of either. */
  private final class Stay implements Member {
    private final ExploreProcess<StackNode> process;
    private final StackNode node;
    private Optional<Membership> membership = Optional.empty();
    private boolean over;

    Stay(ExploreProcess<StackNode> process) {
      this.process = process;
      this.node = process.node().orElseThrow();
    }

    boolean isAlive() {
      return !over && process.node().filter(node::equals).isPresent();
    }

    void begin() {
      node.topics().join(group.topic(), group.name(), this, options, this::told);
    }

    private void told(Result<Membership> done) {
      if (done instanceof Result.Ok<Membership> ok) {
        membership = Optional.of(ok.value());
        group.confirmed();
      } else {
        over = true;
      }
    }

    /** Nothing may come once that is confirmed. */
    void leave() {
      membership.ifPresent(member -> member.leave(() -> over = true));
    }

    @Override
    public void handed(Event event, Consumer<Boolean> handled) {
      if (over || membership.isEmpty()) {
        log.wrong(
            "number %d came to %s outside of a membership".formatted(event.sequence(), group));
      }
      String text = new String(event.payload().array(), UTF_8);
      log.handed(event.topic(), event.sequence(), text);
      SeededRandom random = stage.random();
      if (group.cannotHandle(text)) {
        handled.accept(false);
      } else if (random.chance(GIVES_BACK)) {
        handled.accept(false);
      } else if (random.chance(WORKS)) {
        stage
            .simulation()
            .at(random.between(MIN_WORK, MAX_WORK), () -> acknowledge(event, handled));
      } else if (settled || !random.chance(FORGETS)) {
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
