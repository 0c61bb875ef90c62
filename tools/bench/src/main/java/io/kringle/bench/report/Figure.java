package io.kringle.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** A quantity by which the documents compare systems: one metric of one workload. */
record Figure(String label, String workload, String metric) {
  static final Figure GETS = new Figure("gets", "get", "rate");
  static final Figure PUTS = new Figure("puts", "put", "rate");
  static final Figure UPDATES = new Figure("updates", "update", "rate");
  static final Figure MESSAGES = new Figure("topic messages", "topic", "rate");
  static final Figure ONE_GET = new Figure("one get", "one-get", "p50-ms");
  static final Figure ONE_PUT = new Figure("one put", "one-put", "p50-ms");
  static final Figure DELIVERY = new Figure("topic delivery", "delivery", "p50-ms");
  static final Figure LISTING = new Figure("prefix listing", "list", "p50-ms");
  static final Figure GET_TAIL = new Figure("p99 of gets", "get", "p99-ms");
  static final Figure PUT_TAIL = new Figure("p99 of puts", "put", "p99-ms");
  static final Figure COLD_PUTS = new Figure("cold puts", "cold", "rate-1");
  static final Figure START = new Figure("start time", "start", "seconds");
  static final Figure MEMORY = new Figure("memory", "memory", "mib");

  static final List<Figure> RATES = List.of(GETS, PUTS, UPDATES, MESSAGES);
  static final List<Figure> LATENCIES = List.of(ONE_GET, ONE_PUT, DELIVERY, LISTING);
  static final List<Figure> COSTS = List.of(GET_TAIL, PUT_TAIL, COLD_PUTS, START, MEMORY);
  static final List<Figure> YCSB =
      Stream.of("a", "b", "c", "d", "e", "f")
          .map(name -> new Figure("YCSB " + name.toUpperCase(Locale.ROOT), "ycsb-" + name, "rate"))
          .toList();

  OptionalDouble of(ComparisonResults results, Contender system) {
    return results.value(system, workload, metric);
  }

  boolean isRate() {
    return metric.startsWith("rate");
  }

  /** Formats a value with two significant digits, since runs differ by more than the third. */
  String format(double value) {
    if (isRate()) {
      return value < 995 ? digits(value) + "/s" : digits(value / 1000) + " k/s";
    }
    return digits(value) + (metric.endsWith("ms") ? " ms" : metric.equals("mib") ? " MiB" : " s");
  }

  static String digits(double value) {
    return round(value, 2).toPlainString();
  }

  static BigDecimal round(double value, int digits) {
    return BigDecimal.valueOf(value).round(new MathContext(digits)).stripTrailingZeros();
  }
}
