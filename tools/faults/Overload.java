import java.io.PrintStream;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.Lease;
import io.kringle.ScanOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;

/**
 * A client of the scenario memory-limit. It takes a client's settings, runs each command on its
 * input for some seconds, and answers with a JSON object that counts the outcomes of its calls.
 */
final class Overload {
  private static final int VALUE_BYTES = 900_000;

  private final Kringle node;
  private final Map<String, Integer> outcomes = new ConcurrentHashMap<>();
  private final byte[] large = new byte[VALUE_BYTES];
  private long endAt;

  private Overload(Kringle node) {
    this.node = node;
    new SplittableRandom(1).nextBytes(large);
  }

  public static void main(String[] arguments) {
    PrintStream answers = System.out;
    // The node logs to standard output.
    System.setOut(System.err);
    try (Kringle node = Kringle.builder().config(Path.of(arguments[0])).startAndWait()) {
      Overload client = new Overload(node);
      answers.println("{}");
      for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
        answers.println(client.run(input.next(), Duration.ofSeconds(input.nextInt())));
      }
    }
  }

  private String run(String command, Duration time) {
    outcomes.clear();
    endAt = System.nanoTime() + time.toNanos();
    switch (command) {
      case "put" -> repeat(64, caller -> node.store().put("large/" + caller, large).await());
      case "scan" -> repeat(14, _ -> node.store().scan(ScanOptions.prefix("large/")).await());
      default -> standBy();
    }
    return new TreeMap<>(outcomes).toString().replaceAll("([\\w-]+)=", "\"$1\": ");
  }

  /** Makes small calls, one at a time, while it holds a lease. */
  private void standBy() {
    try (Lease lease = node.leases().acquire("bystander", Duration.ofSeconds(10), Duration.ofSeconds(30)).await()) {
      repeat(
          1,
          _ -> {
            node.store().put("small", new byte[100]).await();
            node.store().get("small").await();
          });
      if (!lease.isValid()) {
        outcomes.put("lost-lease", 1);
      }
    }
  }

  private void repeat(int callers, IntConsumer call) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < callers; i++) {
        int caller = i;
        threads.submit(() -> {
          while (System.nanoTime() - endAt < 0) {
            try {
              call.accept(caller);
              outcomes.merge("ok", 1, Integer::sum);
            } catch (KringleException failure) {
              if (outcomes.merge(failure.kind().name(), 1, Integer::sum) == 1) {
                System.err.println(failure);
              }
              Thread.sleep(100);
            }
          }
          return null;
        });
      }
    }
  }
}
