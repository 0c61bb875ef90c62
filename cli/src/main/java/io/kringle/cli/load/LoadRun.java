package io.kringle.cli.load;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.AdminPaths;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs a bulk load with a progress bar, and prints a summary even if the process is interrupted.
 */
public final class LoadRun {
  private final ClientOptions node;
  private final ProgressInputStream source;
  private final LoadBatch.Target target;
  private final boolean reportsNew;
  private final LoadCounts counts = new LoadCounts();

  /** Prepares a load. With {@code reportsNew}, the summary also counts the rows that were new. */
  public LoadRun(
      ClientOptions node, ProgressInputStream source, LoadBatch.Target target, boolean reportsNew) {
    this.node = node;
    this.source = source;
    this.target = target;
    this.reportsNew = reportsNew;
  }

  /** Passes all rows of the input to the loader. */
  public interface Feeder {
    void feed(BulkLoader loader) throws IOException, InterruptedException;
  }

  public int load(Feeder feeder, BooleanSupplier wantsSummary)
      throws IOException, InterruptedException {
    NodeClient client = node.client();
    // Fails early if the node is unreachable or the token invalid; 403 is a valid, narrower token.
    NodeResponse probe = client.get(AdminPaths.NODE).exchange();
    if (probe.status() != 403) {
      probe.requireSuccess();
    }
    // Rows that are read but not yet stored do not count as progress.
    Progress progress =
        Progress.onStandardError("loaded", stored -> source.fraction() * counts.fraction());
    BulkLoader loader = new BulkLoader(List.of(client), target, counts, progress);
    long start = System.nanoTime();
    Thread hook = new Thread(() -> summarize(progress, start));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      feeder.feed(loader);
      loader.finish();
    } finally {
      if (removeHook(hook) && wantsSummary.getAsBoolean()) {
        summarize(progress, start);
      }
    }
    return counts.refused() == 0 ? Exit.DONE : Exit.FAILED;
  }

  /** Removes the hook; returns false if the JVM is already shutting down. */
  private static boolean removeHook(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      return false;
    }
  }

  private void summarize(Progress progress, long start) {
    progress.finish();
    double seconds = (System.nanoTime() - start) / 1e9;
    for (LoadCounts.Refusal refusal : counts.refusals()) {
      Terminal.note("  line " + refusal.line() + ": " + TerminalEscapes.text(refusal.reason()));
    }
    long unlisted =
        counts.refused() - counts.refusals().stream().mapToLong(LoadCounts.Refusal::rows).sum();
    if (unlisted > 0) {
      Terminal.note("  and " + unlisted + " more");
    }
    long rate = Math.round(counts.stored() / Math.max(1e-3, seconds));
    if (node.json()) {
      ObjectNode summary = CommandJson.MAPPER.createObjectNode().put("stored", counts.stored());
      if (reportsNew) {
        summary.put("new", counts.created.get());
      } else {
        summary.put("overwritten", counts.overwritten());
      }
      System.out.println(
          summary
              .put("refused", counts.refused())
              .put("skipped", counts.skipped.get())
              .put("retried", counts.retried.get())
              .put("seconds", seconds)
              .put("rate", rate));
    } else {
      System.out.printf(
          Locale.ROOT,
          "stored %,d%s, refused %,d%s, retried %,d, in %.1f s, %,d/s%n",
          counts.stored(),
          reportsNew
              ? String.format(Locale.ROOT, " (%,d new)", counts.created.get())
              : overwritten(),
          counts.refused(),
          counts.skipped.get() == 0
              ? ""
              : String.format(Locale.ROOT, ", skipped %,d without data", counts.skipped.get()),
          counts.retried.get(),
          seconds,
          rate);
    }
  }

  private String overwritten() {
    return counts.overwritten() == 0 && !counts.hasTooManyKeys()
        ? ""
        : String.format(
            Locale.ROOT,
            " (%s%,d overwrote an earlier row with the same key)",
            counts.hasTooManyKeys() ? "at least " : "",
            counts.overwritten());
  }
}
