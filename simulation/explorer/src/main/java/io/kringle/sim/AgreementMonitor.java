package io.kringle.sim;

import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Advances the time of a simulation, and polls whether the nodes agree on who is in the ring. A
 * check after every event would be too slow, so times are accurate to a quarter of a second, and
 * shorter disagreements may be missed.
 */
public final class AgreementMonitor {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** The time for which an agreement must hold. */
  private static final Duration STABLE_PERIOD = Duration.ofSeconds(10);

  private final Simulation simulation;
  private final Supplier<Optional<String>> disagreement;
  private final LongConsumer progress;
  private long begun;
  private Optional<Duration> agreedAfter = Optional.empty();
  private String lastDisagreement = "";

  /** Creates a monitor that reports the elapsed virtual seconds to {@code progress}. */
  public AgreementMonitor(
      Simulation simulation, Supplier<Optional<String>> disagreement, LongConsumer progress) {
    this.simulation = simulation;
    this.disagreement = disagreement;
    this.progress = progress;
  }

  /** Polls until the agreement is stable, within the given minimum and maximum time. */
  public void watch(Duration min, Duration max) {
    begun = simulation.now();
    poll();
    while (passed().compareTo(max) < 0 && (passed().compareTo(min) < 0 || !isSettled())) {
      simulation.run(POLL_INTERVAL);
      poll();
      progress.accept(passed().toSeconds());
    }
  }

  private void poll() {
    Optional<String> now = disagreement.get();
    if (now.isPresent()) {
      agreedAfter = Optional.empty();
      lastDisagreement = now.get();
    } else if (agreedAfter.isEmpty()) {
      agreedAfter = Optional.of(passed());
    }
  }

  private Duration passed() {
    return Duration.ofNanos(simulation.now() - begun);
  }

  private boolean isSettled() {
    return agreedAfter
        .filter(since -> passed().minus(since).compareTo(STABLE_PERIOD) >= 0)
        .isPresent();
  }

  /** Returns the start of the current agreement, or empty if the nodes disagree. */
  public Optional<Duration> agreedAfter() {
    return agreedAfter;
  }

  public String lastDisagreement() {
    return lastDisagreement;
  }
}
