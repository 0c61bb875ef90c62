package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.Update;
import io.kringle.bench.measure.ResultLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Measures updates of one key by writers on three nodes, each node in its own process. Every update
 * adds one to the value, which must equal the number of successful updates at the end. Prints the
 * rate, the failures, and each node's share, the leader's first.
 */
public final class ContentionBenchmark {
  private static final String KEY = "contended";
  private static final String DEFAULTS =
      "--durability memory --writers 16,64,256 --seconds 5 --warm-up 25 --busy 0 --target 3000";
  private static final int WARM_UP_WRITERS = 64;

  private final BenchRing ring;
  private final UnaryOperator<String> local;
  private long expected;

  private ContentionBenchmark(BenchRing ring) {
    this.ring = ring;
    this.local = writers(ring.node());
  }

  /** Runs the benchmark, and exits with code 1 if an update fails or the rate is too low. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    BenchRing.measure(
        NodeRole.UPDATER,
        options.text("durability"),
        ring -> new ContentionBenchmark(ring).measure(options));
  }

  private boolean measure(BenchOptions options) throws IOException {
    round(WARM_UP_WRITERS, options.number("warm-up"));
    List<OtherProcess> busy = new ArrayList<>();
    for (int i = 0; i < options.number("busy"); i++) {
      busy.add(OtherProcess.start(Busy.class.getName()));
    }
    boolean holds = true;
    for (int writers : options.numbers("writers")) {
      holds &= report(writers, options);
    }
    for (OtherProcess process : busy) {
      process.close();
    }
    return holds;
  }

  private boolean report(int writers, BenchOptions options) throws IOException {
    long begin = System.nanoTime();
    List<Tally> nodes = round(writers, options.number("seconds"));
    long written = nodes.stream().mapToLong(Tally::written).sum();
    double rate = written * 1e9 / (System.nanoTime() - begin);
    long exhausted = nodes.stream().mapToLong(Tally::exhausted).sum();
    long failed = nodes.stream().mapToLong(Tally::failed).sum();
    long calls = nodes.stream().mapToLong(Tally::calls).sum();
    long slowest = nodes.stream().mapToLong(Tally::slowestMillis).max().orElseThrow();
    String shares =
        nodes.stream()
            .map(node -> Math.round(100.0 * node.written() / written) + "%")
            .collect(Collectors.joining("/"));
    boolean exact = number(ring.node().store().get(KEY).await().text().orElseThrow()) == expected;
    return new ResultLine()
        .add("writers=%d rate=%.0f exhausted=%d failed=%d", writers, rate, exhausted, failed)
        .add("shares=%s calls-per-update=%.2f", shares, (double) calls / written)
        .add("slowest-ms=%d exact=%b", slowest, exact)
        .printVerdict(exact && exhausted + failed == 0 && rate >= options.number("target"));
  }

  /** Divides the writers among the nodes, and returns the nodes' tallies, the leader's first. */
  private List<Tally> round(int writers, int seconds) throws IOException {
    int each = writers / BenchRing.COPIES;
    for (BenchRing.Other other : ring.others()) {
      other.process().ask(each + " " + seconds);
    }
    var unused = local.apply((writers - 2 * each) + " " + seconds);
    List<Tally> tallies = new ArrayList<>(List.of(Tally.parse(local.apply("tally"))));
    String leader = ring.locate(KEY).leader().orElseThrow();
    for (BenchRing.Other other : ring.others()) {
      int place = other.id().equals(leader) ? 0 : tallies.size();
      tallies.add(place, Tally.parse(other.process().ask("tally")));
    }
    expected += tallies.stream().mapToLong(Tally::written).sum();
    return tallies;
  }

  /** Returns a node's commands: "WRITERS SECONDS" starts a round, and "tally" awaits its end. */
  static UnaryOperator<String> writers(Kringle node) {
    List<Writer> running = new ArrayList<>();
    return command -> {
      if (command.equals("tally")) {
        Tally sum = running.stream().map(each -> each.ended.join()).reduce(Tally.NONE, Tally::plus);
        running.clear();
        return sum.line();
      }
      String[] words = command.split(" ", -1);
      long end = System.nanoTime() + number(words[1]) * 1_000_000_000L;
      for (int i = 0; i < number(words[0]); i++) {
        running.add(new Writer(node, end));
      }
      running.forEach(Writer::update);
      return "started";
    };
  }

  private static long number(String text) {
    return Long.parseLong(text);
  }

  /** Updates the key again and again, one update at a time. */
  private static final class Writer {
    private final Kringle node;
    private final long end;
    private final CompletableFuture<Tally> ended = new CompletableFuture<>();
    private Tally tally = Tally.NONE;
    private long calls;

    Writer(Kringle node, long end) {
      this.node = node;
      this.end = end;
    }

    void update() {
      long begin = System.nanoTime();
      calls = 0;
      node.store()
          .updateText(
              KEY,
              old -> {
                calls++;
                return Update.set(Long.toString(number(old.orElse("0")) + 1));
              })
          .whenComplete(
              (updated, failure) -> {
                long now = System.nanoTime();
                Throwable cause =
                    failure instanceof CompletionException ? failure.getCause() : failure;
                int exhausted =
                    cause instanceof KringleException known
                            && known.kind() == KringleException.Kind.RETRIES_EXHAUSTED
                        ? 1
                        : 0;
                int written = failure == null ? 1 : 0;
                long millis = (now - begin) / 1_000_000;
                tally =
                    tally.plus(
                        new Tally(written, exhausted, 1 - written - exhausted, calls, millis));
                if (now < end) {
                  update();
                } else {
                  ended.complete(tally);
                }
              });
    }
  }

  /**
   * Counts the outcomes of updates.
   *
   * @param failed failures other than exhausted retries
   * @param calls calls of the update functions
   */
  private record Tally(long written, long exhausted, long failed, long calls, long slowestMillis) {
    static final Tally NONE = new Tally(0, 0, 0, 0, 0);

    static Tally parse(String line) {
      long[] all = Arrays.stream(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
      return new Tally(all[0], all[1], all[2], all[3], all[4]);
    }

    String line() {
      return written + " " + exhausted + " " + failed + " " + calls + " " + slowestMillis;
    }

    Tally plus(Tally other) {
      return new Tally(
          written + other.written,
          exhausted + other.exhausted,
          failed + other.failed,
          calls + other.calls,
          Math.max(slowestMillis, other.slowestMillis));
    }
  }

  /** A child process that keeps one core busy until its input closes. */
  public static final class Busy {
    private Busy() {}

    /** Spins in a daemon thread. */
    public static void main(String[] given) throws IOException {
      Thread spinner =
          new Thread(
              () -> {
                while (!Thread.currentThread().isInterrupted()) {
                  Thread.onSpinWait();
                }
              });
      spinner.setDaemon(true);
      spinner.start();
      OtherProcess.serveAs("busy");
    }
  }
}
