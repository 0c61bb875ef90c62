package io.kringle.bench.report;

/** Says whether a benchmark shows Kringle to be better or worse than another system. */
enum Verdict {
  BETTER,
  LEVEL,
  WORSE;

  /** Smaller differences do not survive a repetition of the run. */
  private static final double MARGIN = 1.2;

  /** Wider, because no other round confirms a single measurement. */
  private static final double SINGLE_MARGIN = 2;

  /** Judges the factors by which Kringle was better in each round, all of which must agree. */
  static Verdict of(Figure advantage) {
    double margin = advantage.isRepeated() ? MARGIN : SINGLE_MARGIN;
    if (advantage.median() >= margin && advantage.min() > 1) {
      return BETTER;
    }
    return advantage.median() <= 1 / margin && advantage.max() < 1 ? WORSE : LEVEL;
  }
}
