package io.kringle.sim;

import java.util.function.Function;

/**
 * A named statistic in the report of a simulation test, computed over all its runs.
 *
 * @param key the name in the JSON and the text report
 * @param description a short explanation for the text report
 * @param formula computes the value
 */
public record Figure(String key, String description, Function<Measurements, Number> formula) {
  /** The number of seeds. Every report has it. */
  public static final Figure RUNS = total("runs", "seeds that ran");

  /** The number of failed seeds. Every report has it. */
  public static final Figure VIOLATIONS = total("violations", "seeds that failed");

  /** The number of messages. Every workload measures it. */
  public static final Figure MESSAGES = total("messages", "messages sent between nodes");

  /** Returns a figure that sums the values given to {@link Measurements#add}. */
  public static Figure total(String key, String description) {
    return new Figure(key, description, measured -> measured.total(key));
  }

  /** Returns a figure that is the highest value given to {@link Measurements#max}. */
  public static Figure maximum(String key, String description) {
    return new Figure(key, description, measured -> measured.maximum(key));
  }

  /** Returns the value for these measurements. */
  public double of(Measurements measurements) {
    return formula.apply(measurements).doubleValue();
  }
}
