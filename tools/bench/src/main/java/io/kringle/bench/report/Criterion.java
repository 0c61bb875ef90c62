package io.kringle.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.OptionalDouble;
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
  static final Criterion COLD_PUTS = new Criterion("writes after a start", "cold", "rate-1");
  static final Criterion START = new Criterion("start time", "start", "seconds");
  static final Criterion MEMORY = new Criterion("memory", "memory", "mib");
  static final Criterion MIXED = new Criterion("half writes (YCSB A)", "ycsb-a", "rate");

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
  static final List<Criterion> ALL =
      Stream.of(RATES, LATENCIES, COSTS, YCSB).flatMap(List::stream).toList();

  OptionalDouble of(ComparisonResults results, Contender system) {
    return results.value(system, workload, metric);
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
