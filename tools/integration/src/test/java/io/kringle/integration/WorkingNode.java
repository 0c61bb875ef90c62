package io.kringle.integration;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.TaskContext;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A node like that of the command line, with an application that works on tasks. Each has a time in
 * its body, by {@link System#nanoTime}, on Linux the same clock for all processes. Beside the data
 * of the node is a line for each attempt, from the moment in which it begins.
 */
public final class WorkingNode {
  static final String QUEUE = "loaves";

  private static final int TAKES_MILLIS = 50;

  private WorkingNode() {}

  /** Runs it until the process is asked to end, by the arguments of {@code kringle node}. */
  public static void main(String[] given) throws IOException {
    List<String> arguments = List.of(given);
    String runs = arguments.get(arguments.indexOf("--data") + 1) + ".runs";
    PrintStream lines =
        new PrintStream(new FileOutputStream(runs, true), true, StandardCharsets.UTF_8);
    Kringle node = ApplicationProcess.builder(given).startAndWait();
    node.tasks()
        .queue(QUEUE, String.class)
        .workAsync((task, run) -> run(task, run, lines), KringleQueue.DEFAULT_CONCURRENCY);
    ApplicationProcess.serve(node);
  }

  private static CompletionStage<Optional<?>> run(String task, TaskContext run, PrintStream lines) {
    long waited = System.nanoTime() - Long.parseLong(task);
    lines.println(new Attempt(run.key(), run.attempt(), TimeUnit.NANOSECONDS.toMillis(waited)));
    return new CompletableFuture<Optional<?>>()
        .completeOnTimeout(Optional.empty(), TAKES_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * An attempt, as a line tells of it.
   *
   * @param waited how long after the time in the body it began
   */
  record Attempt(String task, int number, long waited) {
    static Attempt of(String line) {
      String[] parts = line.split(" ", -1);
      return new Attempt(parts[0], Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
    }

    @Override
    public String toString() {
      return task + " " + number + " " + waited;
    }
  }
}
