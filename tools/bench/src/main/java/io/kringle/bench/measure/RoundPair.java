package io.kringle.bench.measure;

import java.util.ArrayList;
import java.util.List;

/** One benchmark round of an operation, and one of the operation with which it is compared. */
public record RoundPair(Measured subject, Measured reference) {
  /** Returns the subject's rate as a multiple of the reference's. */
  public double ratio() {
    return subject.rate() / reference.rate();
  }

  /** Returns the pair with the median ratio. */
  public static RoundPair median(List<RoundPair> rounds) {
    return Rounds.sortForMedian(new ArrayList<>(rounds), RoundPair::ratio);
  }

  /** Prints the median pair, and returns whether its ratio reaches a target. */
  public static boolean compare(String what, String other, List<RoundPair> rounds, double target) {
    RoundPair median = median(rounds);
    Measured reference = median.reference();
    return new ResultLine()
        .add("what=%s", what)
        .add(median.subject())
        .add("%s=%.0f/s %s-p99-us=%.1f", other, reference.rate(), other, reference.micros(99))
        .add("%s-cpu-us=%.1f", other, reference.processorMicros())
        .add("%s-failures=%d", other, reference.failures())
        .add("ratio=%.2f target=%.2f", median.ratio(), target)
        .printVerdict(median.ratio() >= target);
  }
}
