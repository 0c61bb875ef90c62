package io.kringle.bench.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets the systems of a benchmark run one at a time, and collects their figures. In each round, all
 * systems run one workload before any runs the next, so that they meet the machine in the same
 * state. A system that fails takes no more turns, and the others continue.
 */
public final class Turns {
  /** The round that precedes the measured ones, which count from 1. */
  public static final int WARM_UP = 0;

  /** The metric that counts failed operations. It is summed over all rounds, with the warm-up. */
  public static final String FAILURES = "failures";

  /** Runs the turns. */
  public interface Runner {
    /** Returns the value of each metric, or none if the system does not run this workload. */
    Map<String, Double> run(Contender system, String workload, int round)
        throws IOException, InterruptedException;
  }

  /** Identifies a figure. */
  public record Key(Contender system, String workload, String metric) {}

  private final List<Contender> systems;
  private final Runner runner;
  private final Map<Contender, IOException> failed = new EnumMap<>(Contender.class);

  public Turns(List<Contender> systems, Runner runner) {
    this.systems = List.copyOf(systems);
    this.runner = runner;
  }

  /** Runs a range of rounds, and returns the figures of the systems that completed all of them. */
  public Map<Key, Figure> run(List<String> workloads, int firstRound, int lastRound)
      throws InterruptedException {
    Map<Key, List<Double>> values = new LinkedHashMap<>();
    for (int round = firstRound; round <= lastRound; round++) {
      List<Contender> order = new ArrayList<>(systems);
      Collections.rotate(order, firstRound - round);
      for (String workload : workloads) {
        for (Contender system : order) {
          for (Map.Entry<String, Double> metric : turn(system, workload, round).entrySet()) {
            if (round != WARM_UP || metric.getKey().equals(FAILURES)) {
              Key key = new Key(system, workload, metric.getKey());
              values.computeIfAbsent(key, first -> new ArrayList<>()).add(metric.getValue());
            }
          }
        }
      }
    }
    values.keySet().removeIf(key -> failed.containsKey(key.system()));
    Map<Key, Figure> figures = new LinkedHashMap<>();
    values.forEach((key, rounds) ->
        figures.put(key, key.metric().equals(FAILURES) ? sum(rounds) : new Figure(rounds)));
    return figures;
  }

  private Map<String, Double> turn(Contender system, String workload, int round)
      throws InterruptedException {
    try {
      return failed.containsKey(system) ? Map.of() : runner.run(system, workload, round);
    } catch (IOException failure) {
      failed.put(system, failure);
      return Map.of();
    }
  }

  private static Figure sum(List<Double> rounds) {
    return new Figure(List.of(rounds.stream().mapToDouble(Double::doubleValue).sum()));
  }

  /** Returns the systems that have failed so far, with the cause. */
  public Map<Contender, IOException> failed() {
    return Collections.unmodifiableMap(failed);
  }
}
