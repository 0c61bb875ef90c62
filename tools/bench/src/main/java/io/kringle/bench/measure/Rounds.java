package io.kringle.bench.measure;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Repeats a benchmark's measurement and selects the median. */
public final class Rounds {
  private Rounds() {}

  /** One measurement. */
  public interface Round<T> {
    T run() throws InterruptedException;
  }

  public static <T> List<T> run(int count, Round<T> round) throws InterruptedException {
    List<T> results = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      results.add(round.run());
    }
    return results;
  }

  public static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }

  /** Sorts the rounds in place by a figure, and returns the middle round. */
  public static <T> T sortForMedian(List<T> rounds, ToDoubleFunction<T> figure) {
    rounds.sort(Comparator.comparingDouble(figure));
    return rounds.get(rounds.size() / 2);
  }
}
