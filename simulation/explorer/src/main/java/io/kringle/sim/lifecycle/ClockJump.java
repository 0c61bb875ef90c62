package io.kringle.sim.lifecycle;

import io.kringle.Finding;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Simulates a jump of wall clocks ({@link Procedure#CLOCK_JUMP}), and checks the reaction. A node
 * whose clock has jumped must say so and keep the right time. A schedule must run within its period
 * once all clocks are right.
 */
record ClockJump(RingContext context, Fleet fleet, OperatorTerminal terminal, Operator operator) {
  private static final String NAME = "clock-jump";
  private static final List<Duration> JUMPS =
      List.of(Duration.ofDays(30), Duration.ofDays(-30), Duration.ofHours(1));
  private static final Duration LASTS = Duration.ofSeconds(10);

  /** One period of the schedule, and the time to notice the correction. */
  private static final Duration RESUMES = Duration.ofSeconds(75);

  void run() {
    operator.awaitCalm();
    operator.awaitStatus();
    Schedule everyMinute = Schedule.cron("* * * * *", "UTC").overlapping();

    terminal.insist("a schedule", node -> queue(node).schedules().put(NAME, everyMinute, ""));
    SeededRandom random = context.random();
    Duration jump = random.pick(JUMPS);
    List<SimulatedMachine> victims =
        random.chance(0.5) ? fleet.all() : List.of(random.pick(fleet.all()));
    terminal.note("the clocks of " + victims + " jump by " + jump);
    context.clocksAreSet();
    victims.forEach(victim -> fleet.ring().skew(victim.number(), jump));
    context.sleep(LASTS);
    victims.forEach(this::checkNoticed);
    victims.forEach(victim -> fleet.ring().skew(victim.number(), Duration.ZERO));
    long added = status().added();
    context.sleep(RESUMES);
    if (status().added() == added) {
      context.fail("the schedule is silent although the clocks are right: " + status());
    }
    fleet.members().stream()
        .filter(this::reportsSkew)
        .forEach(machine -> context.fail(machine + " reports a clock that is right"));

    terminal.insist("its removal", node -> queue(node).schedules().remove(NAME));
    terminal.insist("the removal of its tasks", node -> queue(node).purge());
  }

  private void checkNoticed(SimulatedMachine victim) {
    Instant right = Simulation.BEGIN.plusNanos(context.now());
    Instant used = victim.running().orElseThrow().kringle().clock().now();
    if (Duration.between(right, used).abs().compareTo(LASTS) > 0 || !reportsSkew(victim)) {
      context.fail("%s has not noticed its wrong clock, and uses %s".formatted(victim, used));
    }
  }

  private boolean reportsSkew(SimulatedMachine machine) {
    return terminal.ask(machine, Kringle::health).stream()
        .flatMap(health -> health.actions().stream())
        .anyMatch(line -> line.contains(Finding.CLOCK_SKEW.code()));
  }

  private ScheduleStatus status() {
    return terminal
        .insist("the schedule", node -> queue(node).schedules().find(NAME))
        .orElseThrow();
  }

  private static KringleQueue<String> queue(Kringle node) {
    return node.tasks().queue(NAME, String.class);
  }
}
