package io.kringle.bench.report;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** The values of one quantity in the rounds of a benchmark, in the order of the rounds. */
public record Figure(List<Double> rounds) {
  /** Copies the values, of which there must be at least one. */
  public Figure {
    if (rounds.isEmpty()) {
      throw new IllegalArgumentException("a figure needs at least one round");
    }
    rounds = List.copyOf(rounds);
  }

  double median() {
    List<Double> sorted = rounds.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  double min() {
    return Collections.min(rounds);
  }

  double max() {
    return Collections.max(rounds);
  }

  boolean isRepeated() {
    return rounds.size() > 1;
  }

  /** Divides round by round, which cancels a slow phase of the machine that both figures saw. */
  Figure dividedBy(Figure divisor) {
    return new Figure(
        IntStream.range(0, rounds.size())
            .mapToObj(round -> rounds.get(round) / divisor.rounds.get(round))
            .toList());
  }
}
