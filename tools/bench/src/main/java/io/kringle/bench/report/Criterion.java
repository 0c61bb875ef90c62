package io.kringle.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A quantity by which the documents compare systems: one metric of one workload. */
record Criterion(String label, String workload, String metric) {
  static final Criterion GETS = new Criterion("reads", "get", "rate");
  static final Criterion PUTS = new Criterion("writes", "put", "rate");
  static final Criterion UPDATES = new Criterion("updates", "update", "rate");
  static final Criterion MESSAGES = new Criterion("messages", "topic", "rate");
  static final Criterion ONE_GET = new Criterion("read latency", "one-get", "p50-ms");
  static final Criterion ONE_PUT = new Criterion("write latency", "one-put", "p50-ms");
  static final Criterion DELIVERY = new Criterion("message latency", "delivery", "p50-ms");
  static final Criterion LISTING = new Criterion("listing latency", "list", "p50-ms");
  static final Criterion GET_TAIL = new Criterion("p99 of reads", "get", "p99-ms");
  static final Criterion PUT_TAIL = new Criterion("p99 of writes", "put", "p99-ms");
  static final Criterion COLD_PUTS = new Criterion("writes after a start", "start", "rate-1");
  static final Criterion START = new Criterion("start time", "start", "seconds");
  static final Criterion MEMORY = new Criterion("memory", "memory", "mib");
  static final Criterion MIXED = new Criterion("half writes (YCSB A)", "ycsb-a", "rate");

  /** The rows of the README: three for speed, and two for what a JVM costs. */
  static final List<Criterion> SUMMARY = List.of(GETS, PUTS, ONE_PUT, START, MEMORY);

  static final List<Criterion> OVERVIEW = List.of(GETS, PUTS, MIXED);
  static final List<Criterion> RATES = List.of(GETS, PUTS, UPDATES, MESSAGES);
  static final List<Criterion> LATENCIES = List.of(ONE_GET, ONE_PUT, DELIVERY, LISTING);
  static final List<Criterion> COSTS = List.of(GET_TAIL, PUT_TAIL, COLD_PUTS, START, MEMORY);
  static final List<Criterion> YCSB =
      List.of(
          MIXED,
          new Criterion("mostly reads (YCSB B)", "ycsb-b", "rate"),
          new Criterion("only reads (YCSB C)", "ycsb-c", "rate"),
          new Criterion("recent keys (YCSB D)", "ycsb-d", "rate"),
          new Criterion("scans (YCSB E)", "ycsb-e", "rate"),
          new Criterion("read, then write (YCSB F)", "ycsb-f", "rate"));
  static final List<Criterion> MILLION =
      List.of(
          new Criterion("loading 1 M", "million-load", "rate"),
          new Criterion("reads of 1 M", "million-get", "rate"),
          new Criterion("writes of 1 M", "million-put", "rate"),
          new Criterion("half writes of 1 M", "million-mix", "rate"),
          new Criterion("memory with 1 M", "million-memory", "mib"));
  static final List<Criterion> ALL =
      Stream.of(RATES, LATENCIES, COSTS, YCSB, MILLION).flatMap(List::stream).toList();

  Optional<Figure> of(ComparisonResults results, Contender system) {
    return results.figure(system, workload, metric);
  }

  /**
   * Returns how many times better than a rival Kringle was in each round. There is no such factor
   * if one of them completed no operation in a round.
   */
  Optional<Figure> advantage(ComparisonResults results, Contender rival) {
    Optional<Figure> kringle = of(results, rival.counterpart()).filter(ours -> ours.min() > 0);
    Optional<Figure> other = of(results, rival).filter(theirs -> theirs.min() > 0);
    return kringle.flatMap(
        ours -> other.map(theirs -> isRate() ? ours.dividedBy(theirs) : theirs.dividedBy(ours)));
  }

  /** Returns the label, or only the name of a YCSB workload. */
  String shortLabel() {
    return label.replaceAll(".*\\((.*)\\)", "$1");
  }

  boolean isRate() {
    return metric.startsWith("rate");
  }

  /** Formats a value with two significant digits, since runs differ by more than the third. */
  String format(double value) {
    return digits(value / divisor(value)) + unit(value);
  }

  /** Formats the median, followed by the range of the rounds in the same unit. */
  String format(Figure figure) {
    return format(figure.median()) + range(figure, divisor(figure.median()));
  }

  static String formatFactor(Figure factor) {
    return digits(factor.median()) + "×" + range(factor, 1);
  }

  private static String range(Figure figure, int divisor) {
    return figure.isRepeated()
        ? " (" + digits(figure.min() / divisor) + "–" + digits(figure.max() / divisor) + ")"
        : "";
  }

  private int divisor(double value) {
    return isRate() && value >= 995 ? 1000 : 1;
  }

  private String unit(double value) {
    if (isRate()) {
      return divisor(value) == 1 ? "/s" : " k/s";
    }
    return metric.endsWith("ms") ? " ms" : metric.equals("mib") ? " MiB" : " s";
  }

  static String digits(double value) {
    return round(value, 2).toPlainString();
  }

  static BigDecimal round(double value, int digits) {
    return BigDecimal.valueOf(value).round(new MathContext(digits)).stripTrailingZeros();
  }
}
