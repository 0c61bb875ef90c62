package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The options of a benchmark, given as {@code --name value}, with their defaults. */
final class BenchOptions {
  private static final int BAD_USAGE = 2;

  private final Map<String, String> values = new HashMap<>();

  private BenchOptions(List<String> words) {
    for (int i = 0; i + 1 < words.size(); i += 2) {
      values.put(words.get(i).replaceFirst("^--", ""), words.get(i + 1));
    }
  }

  /**
   * Parses a command line and prints the machine's description, or exits with a usage message.
   *
   * @param defaults a command line that sets every option
   */
  static BenchOptions parse(String[] given, String defaults) {
    BenchOptions options = new BenchOptions(List.of(defaults.split(" ", -1)));
    Map<String, String> overrides = new BenchOptions(List.of(given)).values;
    if (given.length % 2 != 0 || !options.values.keySet().containsAll(overrides.keySet())) {
      System.err.println("options, with their defaults: " + defaults);
      System.exit(BAD_USAGE);
    }
    options.values.putAll(overrides);
    System.out.println(Machine.describe());
    System.out.println(Load.CALLBACKS);
    return options;
  }

  String text(String name) {
    return texts(name).get(0);
  }

  List<String> texts(String name) {
    return List.of(Objects.requireNonNull(values.get(name), name).split(",", -1));
  }

  int number(String name) {
    return Integer.parseInt(text(name));
  }

  List<Integer> numbers(String name) {
    return texts(name).stream().map(Integer::valueOf).toList();
  }

  Duration millis(String name) {
    return Duration.ofMillis(number(name));
  }

  Duration seconds(String name) {
    return Duration.ofSeconds(number(name));
  }

  /** A part of a benchmark. */
  interface Part {
    /** Returns whether the targets, if any, were met. */
    boolean run() throws IOException, InterruptedException;
  }

  /** Runs the parts that an option selects, and returns whether all have met their targets. */
  boolean runParts(String name, Map<String, Part> parts) throws IOException, InterruptedException {
    if (!parts.keySet().containsAll(texts(name))) {
      throw new IllegalArgumentException(
          "--" + name + " must be among " + new TreeSet<>(parts.keySet()));
    }
    boolean holds = true;
    for (String part : texts(name)) {
      holds &= Objects.requireNonNull(parts.get(part)).run();
    }
    return holds;
  }

  /** Discards as many rounds as an option says, and returns the next {@code --rounds}. */
  <T> List<T> afterWarmUp(String name, Rounds.Round<T> round) throws InterruptedException {
    Rounds.run(number(name), round);
    return Rounds.run(number("rounds"), round);
  }

  /** Keeps {@code --in-flight} operations of a node running for {@code --millis}. */
  Measured drive(Kringle node, Supplier<CompletionStage<?>> operation) throws InterruptedException {
    return BenchRing.drive(node, number("in-flight"), millis("millis"), operation);
  }

  /** Like {@link #drive}, for operations that may block. It counts failures instead of throwing. */
  Measured driveOnThreads(Supplier<CompletionStage<?>> operation) throws InterruptedException {
    return Load.closedLoop(number("in-flight"), millis("millis"), Load.THREADS, operation);
  }
}
