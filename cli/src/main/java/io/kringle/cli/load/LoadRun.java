package io.kringle.cli.load;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.ProgressInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** A load from its first row to its summary. Interrupted, it says how far it came. */
public final class LoadRun {
  private final ClientOptions node;
  private final ProgressInputStream source;
  private final LoadBatch.Target target;
  private final boolean tellsNew;
  private final LoadCounts counts = new LoadCounts();

  /**
   * A load that has not begun.
   *
   * @param tellsNew whether the summary has how many rows were not there before
   */
  public LoadRun(
      ClientOptions node, ProgressInputStream source, LoadBatch.Target target, boolean tellsNew) {
    this.node = node;
    this.source = source;
    this.target = target;
    this.tellsNew = tellsNew;
  }

  /** Gives rows to the loader. */
  public interface Rows {
    void feed(BulkLoader loader) throws IOException, InterruptedException;
  }

  /**
   * Loads all.
   *
   * @param isWorthTelling whether there is to be a summary
   * @return the exit code
   */
  public int load(Rows rows, BooleanSupplier isWorthTelling)
      throws IOException, InterruptedException {
    NodeClient http = node.connect();
    // Fails early if the node is unreachable or the token invalid; 403 is a valid, narrower token.
    NodeClient.expect(http.send(http.request("/v1/ring").GET().build()), 200, 403);
    // What is read and not stored yet is not done.
    Progress progress =
        Progress.onStandardError("loaded", stored -> source.share() * counts.share());
    BulkLoader loader = new BulkLoader(List.of(http), target, counts, progress);
    long start = System.nanoTime();
    Thread interrupted = new Thread(() -> conclude(loader, progress, start));
    Runtime.getRuntime().addShutdownHook(interrupted);
    try {
      rows.feed(loader);
      loader.finish();
    } finally {
      if (isRunning(interrupted) && isWorthTelling.getAsBoolean()) {
        conclude(loader, progress, start);
      }
    }
    return counts.refused() == 0 ? Exit.DONE : Exit.FAILED;
  }

  /** Takes the hook back, unless it runs already. */
  private static boolean isRunning(Thread interrupted) {
    try {
      return Runtime.getRuntime().removeShutdownHook(interrupted);
    } catch (IllegalStateException ending) {
      return false;
    }
  }

  private void conclude(BulkLoader loader, Progress progress, long start) {
    progress.finish();
    summarize(loader, (System.nanoTime() - start) / 1e9, System.err);
  }

  private void summarize(BulkLoader loader, double seconds, PrintStream report) {
    for (BulkLoader.Refusal refusal : loader.refusals()) {
      report.println("  line " + refusal.line() + ": " + refusal.reason());
    }
    long unnamed = counts.refused() - loader.refusals().size();
    if (unnamed > 0) {
      report.println("  and " + unnamed + " more");
    }
    long rate = Math.round(counts.stored() / Math.max(1e-3, seconds));
    if (node.json()) {
      ObjectNode summary = CommandJson.MAPPER.createObjectNode().put("stored", counts.stored());
      if (tellsNew) {
        summary.put("new", counts.added());
      }
      System.out.println(
          summary
              .put("refused", counts.refused())
              .put("retried", counts.retried())
              .put("seconds", seconds)
              .put("rate", rate));
    } else {
      System.out.printf(
          Locale.ROOT,
          "stored %,d%s, refused %,d, retried %,d, in %.1f s, %,d/s%n",
          counts.stored(),
          tellsNew ? String.format(Locale.ROOT, " (%,d new)", counts.added()) : "",
          counts.refused(),
          counts.retried(),
          seconds,
          rate);
    }
  }
}
