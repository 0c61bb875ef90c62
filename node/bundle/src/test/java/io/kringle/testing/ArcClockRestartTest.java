package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.Registration;
import io.kringle.Retention;
import io.kringle.Schedule;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.TopicMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Everything that is due by an arc's clock fires across restarts: never early, and hardly late. */
final class ArcClockRestartTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration DELAY = Duration.ofSeconds(60);
  private static final Duration UPTIME = Duration.ofSeconds(23);

  /** The ring is restarted twice within the delay. */
  private static final int RESTARTS = 2;

  private enum Deadline {
    TIME_TO_LIVE,
    DELAYED_TASK,
    PERIOD,
    TOPIC_AGE,
    REMEMBERED_REPLY
  }

  /** The way of restarting, and the most time that each restart may lose. */
  enum Restart {
    STOP_ONE(1, true, false, Duration.ofMillis(100)),
    CRASH_ONE(1, false, false, Duration.ofSeconds(5)),
    CRASH_THREE(3, false, false, Duration.ofSeconds(5)),
    ROLLING_STOP(3, true, true, Duration.ofMillis(100)),
    ROLLING_CRASH(3, false, true, Duration.ofSeconds(5));

    final int nodes;
    final boolean isOrderly;
    final boolean isRolling;
    final Duration maxLoss;

    Restart(int nodes, boolean isOrderly, boolean isRolling, Duration maxLoss) {
      this.nodes = nodes;
      this.isOrderly = isOrderly;
      this.isRolling = isRolling;
      this.maxLoss = maxLoss;
    }
  }

  private SimulatedRing<Kringle> ring;
  private int handled;

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void elapsedTimeOfDeadlinesSurvivesRestart(Restart restart) {
    for (Deadline deadline : Deadline.values()) {
      ring = SimulatedRing.builder().nodes(restart.nodes).seed(3).start();
      ring.run(Duration.ofSeconds(10));
      handled = 0;
      Duration due = ring.now().plus(DELAY);
      set(deadline);
      for (int i = 0; i < RESTARTS; i++) {
        ring.run(UPTIME);
        due = due.plus(restart(restart));
      }

      ring.run(due.minusMillis(500).minus(ring.now()));
      assertThat(hasFired(deadline)).as("%s, just before it is due", deadline).isFalse();
      Duration latest = due.plus(restart.maxLoss.multipliedBy(RESTARTS)).plusMillis(300);
      ring.run(latest.minus(ring.now()));
      assertThat(hasFired(deadline)).as("%s, after it is due", deadline).isTrue();
      ring.close();
    }
  }

  /** Returns the time for which all nodes were down. */
  private Duration restart(Restart restart) {
    if (restart.isRolling) {
      for (int node = 0; node < ring.size(); node++) {
        end(node, restart);
        ring.restart(node);
        get(ring.joined(node));
        ring.run(Duration.ofSeconds(1));
      }
      return Duration.ZERO;
    }
    IntStream.range(0, ring.size()).forEach(node -> end(node, restart));
    ring.run(MINUTE);
    IntStream.range(0, ring.size()).forEach(ring::restart);
    IntStream.range(0, ring.size()).forEach(node -> get(ring.joined(node)));
    return MINUTE;
  }

  private void end(int node, Restart restart) {
    if (restart.isOrderly) {
      get(ring.stop(node));
    } else {
      ring.crash(node);
    }
  }

  private void set(Deadline deadline) {
    Kringle node = ring.node(0);
    switch (deadline) {
      case TIME_TO_LIVE -> get(node.store().put("k", "v", DELAY));
      case DELAYED_TASK -> get(queue().enqueue("task", TaskOptions.DEFAULT.after(DELAY)));
      case PERIOD -> get(queue().schedules().put("s", Schedule.every("60s"), "task"));
      case TOPIC_AGE -> {
        get(node.topics().setRetention("t", new Retention(10, 1_000, DELAY)));
        get(node.topics().publish("t", "message"));
      }
      case REMEMBERED_REPLY -> call();
    }
  }

  /** Looks without writing, as a write would persist the clock. */
  private boolean hasFired(Deadline deadline) {
    return switch (deadline) {
      case TIME_TO_LIVE -> get(ring.node(0).store().get("k")).value().isEmpty();
      case DELAYED_TASK, PERIOD -> !get(queue().status()).oldest().isZero();
      case TOPIC_AGE -> retained().isEmpty();
      case REMEMBERED_REPLY -> call() > 1;
    };
  }

  private List<TopicMessage> retained() {
    List<TopicMessage> messages = new ArrayList<>();
    SubscribeOptions all = SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest());
    get(ring.node(0).topics().subscribe("t", messages::add, all));
    ring.run(Duration.ofMillis(200));
    return messages;
  }

  private int call() {
    List<Registration> handlers = new ArrayList<>();
    for (int node = 0; node < ring.size(); node++) {
      handlers.add(service(node).deduplicated(DELAY).handle(request -> ++handled));
    }
    int reply =
        get(service(0).call("key", "request", CallOptions.timeout("5s").idempotencyKey("id")));
    handlers.forEach(Registration::close);
    return reply;
  }

  private KringleService<String, Integer> service(int node) {
    return ring.node(node).services().service("count", String.class, Integer.class);
  }

  private KringleQueue<String> queue() {
    return ring.node(0).tasks().queue("q", String.class);
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }
}
