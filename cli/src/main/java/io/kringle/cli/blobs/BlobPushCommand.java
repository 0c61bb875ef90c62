package io.kringle.cli.blobs;

import io.kringle.BlobStatus;
import io.kringle.blobs.http.BlobJson;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Distributes a blob to many nodes, and prints the result of each. */
@Command(
    name = "push",
    description = {
      "Make every node download a blob, and print each node's result.",
      "The command exits 1 if a node failed, and 3 if there is no such blob or no node has the tag."
    })
final class BlobPushCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "ID|NAME", description = BlobCommand.BLOB)
  private String blob = "";

  @Option(names = "--tag", paramLabel = "TAG", description = "Only the nodes with this tag.")
  private Optional<String> tag = Optional.empty();

  @Override
  public void run() {
    BlobClient blobs = new BlobClient(node.client());
    List<BlobJson.Delivery> results = new ArrayList<>();
    var push = CompletableFuture.supplyAsync(() -> blobs.push(blob, tag, results::add));
    BlobJson.Pushed summary;
    try {
      if (Terminal.isErr()) {
        showProgress(blobs, push);
      }
      summary = push.join();
    } catch (CompletionException failure) {
      throw CommandFailure.unwrap(failure);
    }
    results.forEach(result -> node.print(result, format(result)));
    if (summary.nodes() == 0) {
      throw new CommandFailure(Exit.NOT_FOUND, "no node has the tag '" + tag.orElse("") + "'");
    } else if (summary.failed() > 0) {
      throw CommandFailure.failed(
          summary.failed() + " of " + Plural.of(summary.nodes(), "node") + " did not get the blob");
    }
  }

  private static String format(BlobJson.Delivery result) {
    String outcome =
        result
            .failure()
            .map(reason -> "failed: " + reason)
            .orElse(String.format(Locale.ROOT, "ok in %.1f s", result.elapsedMillis() / 1e3));
    return TerminalEscapes.text(result.name() + ": " + outcome);
  }

  /** Shows the average progress of the nodes that are still downloading. */
  private void showProgress(BlobClient blobs, CompletableFuture<BlobJson.Pushed> push) {
    try (Progress bar = Progress.onTerminal("bytes per node", blobs.status(blob).info().length())) {
      boolean isDone = false;
      while (!isDone) {
        isDone = push.thenApply(any -> true).completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
        BlobStatus status = blobs.status(blob);
        double pieces =
            status.nodes().stream()
                .mapToInt(BlobStatus.Copy::pieceCount)
                .filter(count -> count < status.info().pieces())
                .average()
                .orElse(push.isDone() ? status.info().pieces() : 0);
        bar.accept((long) (status.info().length() * pieces / Math.max(1, status.info().pieces())));
      }
    } catch (CommandFailure noStatus) {
      // The push goes on without a bar, and reports its own failure.
    }
  }
}
