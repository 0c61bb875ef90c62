package io.kringle.beside;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Prints a table that compares the median benchmark results of several task queues. Each queue is
 * compared with the round of Kringle just before its own, so that whatever else the machine does
 * concerns both.
 */
public final class Report {
  private static final String KRINGLE = "tasks";

  /** The target ratio of Kringle's throughput to each queue's. */
  private static final Map<String, Double> MARKS =
      Map.of("bullmq", 2.0, "db-scheduler", 10.0, "hazelcast", 1.0);

  private static final int MARKED_IN_FLIGHT = 64;

  /** By the number in flight, then by the queue, in the order in which they were measured. */
  private final Map<Integer, Map<String, List<Round>>> rounds = new TreeMap<>();

  private boolean missed;

  private Report() {}

  /** Reads the results from a file, and exits with code 1 if a target is missed. */
  public static void main(String[] given) throws IOException {
    Report report = new Report();
    Files.readAllLines(Path.of(given[0])).forEach(report::add);
    report.print();
    System.exit(report.missed ? 1 : 0);
  }

  /** One round of a queue, with the ratio of Kringle's preceding throughput to this round's. */
  private record Round(Map<String, String> result, double ratio) {
    double get(String name) {
      return Double.parseDouble(result.get(name));
    }
  }

  private void add(String line) {
    Map<String, String> result =
        Arrays.stream(line.split(" "))
            .filter(part -> part.contains("="))
            .map(part -> part.split("=", 2))
            .collect(Collectors.toMap(part -> part[0], part -> part[1]));
    Map<String, List<Round>> all =
        rounds.computeIfAbsent(
            Integer.valueOf(result.get("in-flight")), inFlight -> new LinkedHashMap<>());
    List<Round> ofKringle = all.computeIfAbsent(KRINGLE, what -> new ArrayList<>());
    Round alone = new Round(result, 1);
    if (result.get("what").equals(KRINGLE)) {
      ofKringle.add(alone);
    } else {
      double ratio = ofKringle.get(ofKringle.size() - 1).get("done") / alone.get("done");
      all.computeIfAbsent(result.get("what"), what -> new ArrayList<>())
          .add(new Round(result, ratio));
    }
  }

  private void print() {
    System.out.println(
        "| in flight | | finished | accepted in | begun after | processor time | Kringle |");
    System.out.println("|---|---|---|---|---|---|---|");
    rounds.forEach(
        (inFlight, all) ->
            all.forEach((what, some) -> System.out.println(row(inFlight, what, some))));
  }

  private String row(int inFlight, String what, List<Round> some) {
    boolean isKringle = what.equals(KRINGLE);
    double ratio = median(some.stream().mapToDouble(Round::ratio).toArray());
    String verdict = "";
    if (!isKringle && inFlight == MARKED_IN_FLIGHT) {
      boolean holds = ratio >= MARKS.get(what);
      missed |= !holds;
      verdict =
          String.format(Locale.ROOT, ", mark %.0f %s", MARKS.get(what), holds ? "holds" : "missed");
    }
    return String.format(
        Locale.ROOT,
        "| %d | %s | %s/s | %s / %s ms | %s / %s ms | %.0f µs | %s |",
        inFlight,
        isKringle ? "Kringle" : what,
        String.format(Locale.ROOT, "%,.0f", median(some, "done")).replace(',', ' '),
        millis(median(some, "enqueue-us")),
        millis(median(some, "enqueue-p99-us")),
        millis(median(some, "start-us")),
        millis(median(some, "start-p99-us")),
        median(some, "cpu-us"),
        isKringle ? "" : String.format(Locale.ROOT, "%.2f times%s", ratio, verdict));
  }

  private static double median(List<Round> some, String name) {
    return median(some.stream().mapToDouble(round -> round.get(name)).toArray());
  }

  private static double median(double[] values) {
    Arrays.sort(values);
    return values[values.length / 2];
  }

  /** Formats milliseconds with two significant digits. */
  private static String millis(double micros) {
    double millis = micros / 1_000;
    int decimals = millis < 0.995 ? 2 : millis < 9.95 ? 1 : 0;
    return String.format(Locale.ROOT, "%." + decimals + "f", millis);
  }
}
