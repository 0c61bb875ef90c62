package io.kringle.sim.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Runs the activities on all nodes, and checks that these nodes are in one ring. */
final class Traffic {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration LULL_INTERVAL = Duration.ofSeconds(10);

  private final LifecycleContext context;
  private final Fleet fleet;
  private final OperatorTerminal terminal;
  private final List<Activity> activities;
  private final List<Application> started = new ArrayList<>();
  private Optional<String> ringId = Optional.empty();
  private boolean areApplicationsOn;
  private boolean isBusy;

  Traffic(
      LifecycleContext context, Fleet fleet, OperatorTerminal terminal, List<Activity> activities) {
    this.terminal = terminal;
    this.context = context;
    this.fleet = fleet;
    this.activities = activities;
  }

  List<Activity> activities() {
    return activities;
  }

  /** Starts the checks. The applications wait for {@link #startApplications}. */
  void begin() {
    watch();
    activities.forEach(this::repeat);
  }

  void startApplications() {
    areApplicationsOn = true;
    isBusy = true;
  }

  /** Starts no further operations. The handlers continue. */
  void calmDown() {
    isBusy = false;
  }

  /** Expects a new ring, whose applications wait for {@link #startApplications}. */
  void ringDestroyed(long backupNanos) {
    areApplicationsOn = false;
    isBusy = false;
    ringId = Optional.empty();
    activities.forEach(activity -> activity.ringDestroyed(backupNanos));
  }

  /** Takes a step of every activity, and returns all that is pending. */
  List<String> pending(Function<Activity, Optional<String>> step) {
    return activities.stream().flatMap(activity -> step.apply(activity).stream()).toList();
  }

  private Duration interval() {
    return terminal.isInLull() ? LULL_INTERVAL : INTERVAL;
  }

  private void watch() {
    started.removeIf(process -> !process.isRunning());
    for (Application process : fleet.joined()) {
      if (areApplicationsOn && !started.contains(process)) {
        started.add(process);
        activities.forEach(activity -> activity.start(process));
      }
      process.ringId().ifPresent(id -> isIn(process, id));
    }
    activities.forEach(Activity::check);
    context.after(interval(), this::watch);
  }

  private void isIn(Application process, String ring) {
    ringId = ringId.or(() -> Optional.of(ring));
    if (!ringId.get().equals(ring)) {
      context.fail(
          "there are two rings: %s is in %s instead of %s".formatted(process, ring, ringId.get()));
    }
  }

  private void repeat(Activity activity) {
    List<Application> running = started.stream().filter(Application::isRunning).toList();
    if (isBusy && !running.isEmpty()) {
      activity.act(context.random().pick(running));
    }
    context.after(context.random().about(interval()), () -> repeat(activity));
  }
}
