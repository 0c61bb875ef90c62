package io.kringle.sim.overlay;

import java.time.Duration;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The probability distributions for how long a simulated node stays in the ring. */
public enum NodeLifetimes {
  /** The memoryless distribution. */
  EXPONENTIAL,

  /**
   * The Pareto distribution with shape 2 and a minimum of half the mean. Most sessions are short
   * and some are very long, as measured in file-sharing networks. The sessions of the initial nodes
   * start with the lookups.
   */
  PARETO;

  /** Returns the quantile for a probability below 1, in multiples of the mean. */
  double inMeans(double uniform) {
    return switch (this) {
      case EXPONENTIAL -> -StrictMath.log(1 - uniform);
      case PARETO -> 0.5 / StrictMath.sqrt(1 - uniform);
    };
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  Duration draw(Duration mean, RandomGenerator random) {
    return Duration.ofNanos((long) (mean.toNanos() * inMeans(random.nextDouble())));
  }
}
