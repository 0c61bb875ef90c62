package io.kringle.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.Names;
import io.kringle.cli.client.BoundedOperations;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.security.RevokedTokens;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.cli.support.Terminal;
import io.kringle.http.model.BackupJson;
import io.kringle.node.operations.RestoreRun;
import io.kringle.node.operations.VerifiedBackup;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Fills an empty ring from a backup file, or merges some of its records into a ring in use. */
@Command(
    name = "restore",
    description = {
      "Fill an empty ring of any size from a backup.",
      "Requires the role admin.",
      "The whole file is verified before anything is written. The ring is closed to clients until"
          + " the restore is finished; after an interruption, repeat the same command."
    })
public final class RestoreCommand implements Callable<Integer> {
  private static final int MAX_IN_FLIGHT = 4;
  private static final int MAX_EPOCHS = 1_024;

  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final RateOption rate = new RateOption();

  @Parameters(paramLabel = "FILE", description = "The backup file.")
  private String file = "";

  @Option(
      names = "--merge-prefix",
      paramLabel = "PREFIX",
      description =
          "Restore only the records whose keys have this prefix. The ring need not be"
              + " empty: restored records overwrite the current values, and other keys are"
              + " unchanged.")
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--merge-range",
      paramLabel = "FROM..TO",
      description =
          "Merge only the records whose ids lie in this range, as printed by 'arc recover' for a"
              + " gap. Can be combined with --merge-prefix.")
  private Optional<String> range = Optional.empty();

  @Option(
      names = "--accept-data-loss",
      description =
          "Merge without asking, although a merge can split transactions and entities. Required"
              + " without a terminal.")
  private boolean acceptDataLoss;

  @Option(
      names = "--skip-epochs",
      paramLabel = "N",
      description =
          "Advance versions and fencing tokens by at least N epochs beyond the backup, up to 1024."
              + " Only needed if the clock was wrong at an earlier restore or recovery. Default:"
              + " 0.")
  private int epochs;

  @Option(
      names = "--tokens",
      description = "Restore the access tokens too, including those revoked since the backup.")
  private boolean restoresTokens;

  @Option(
      names = "--sessions",
      description = "Restore the sessions too, including those of users who have logged out since.")
  private boolean restoresSessions;

  @Override
  public Integer call() throws IOException {
    if (epochs < 0 || epochs > MAX_EPOCHS) {
      throw CommandFailure.usage(
          "--skip-epochs must be between 0 and " + MAX_EPOCHS + ", was " + epochs);
    }
    Path path = Path.of(file);
    if (file.equals("-") || (Files.exists(path) && !Files.isRegularFile(path))) {
      throw CommandFailure.usage("a restore reads its input twice, so it needs a regular file");
    }
    boolean isMerge = prefix.isPresent() || range.isPresent();
    if (isMerge && (restoresTokens || restoresSessions)) {
      throw CommandFailure.usage(
          "--tokens and --sessions belong to a full restore; to merge them, pass --merge-prefix %s or %s"
              .formatted(Names.TOKENS, Names.SESSIONS));
    }
    Arc ids = range.map(RestoreCommand::parse).orElse(Arc.CIRCLE);
    LongConsumer pacer = rate.pacer();
    NodeClient client = node.client();
    HttpBackupEndpoint ring = new HttpBackupEndpoint(client, false, false, Optional.empty());
    BlobBackup blobs = new BlobBackup(client, false);
    VerifiedBackup backup = BackupCommand.verify(file);
    BackupSummary summary = BackupSummary.of(backup.contents());
    ring.requireCurrentFormat();
    if (isMerge) {
      confirmMerge();
    }
    Progress progress = Progress.of("bytes restored", summary.bytes());
    ExecutorService writers = Executors.newFixedThreadPool(MAX_IN_FLIGHT);
    try (InputStream in = ProgressInputStream.open(file)) {
      RestoreRun run =
          new RestoreRun(
              ring,
              backup,
              backup.plan(Instant.now(), epochs),
              concurrently(writers),
              progress.andThen(pacer));
      if (isMerge) {
        long merged = run.merge(in, prefix.orElse(""), ids);
        progress.finish();
        node.print(
            summary.lacksRanges()
                ? Map.of("merged", merged, "missing", summary.missing())
                : Map.of("merged", merged),
            "merged " + BackupSummary.count(merged, "record") + summary.caveat());
      } else {
        boolean wrotePages = run.restore(in);
        long tokens = restoresTokens ? merge(run, Names.TOKENS) : 0;
        long sessions = restoresSessions ? merge(run, Names.SESSIONS) : 0;
        try (InputStream again = ProgressInputStream.open(file)) {
          run.restoreBlobs(
              again,
              (blob, content) ->
                  blobs.restore(blob, content, backup.nameOfUndescribedBlob(blob.id())));
        }
        progress.finish();
        report(summary, wrotePages, tokens + sessions, blobs);
      }
    } finally {
      writers.shutdownNow();
    }
    return Exit.DONE;
  }

  private long merge(RestoreRun run, String keys) throws IOException {
    try (InputStream in = ProgressInputStream.open(file)) {
      return run.merge(in, keys, Arc.CIRCLE);
    }
  }

  /** Fails if the operator declines the merge, or cannot be asked. */
  private void confirmMerge() throws IOException {
    Terminal.noteWrapped("kringle: warning: ", BackupJson.MERGE_WARNING);
    if (!acceptDataLoss && !(Terminal.isIn() && Terminal.isErr() && ask())) {
      throw CommandFailure.usage(
          "nothing was merged, because a merge can split transactions and entities: confirm it on"
              + " a terminal, or pass --accept-data-loss");
    }
  }

  private static boolean ask() throws IOException {
    System.err.print("Merge anyway? [y/N] ");
    System.err.flush();
    String answer = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
    return answer != null && answer.strip().matches("(?i)y|yes");
  }

  private static RestoreRun.Writers concurrently(Executor threads) {
    BoundedOperations writes = new BoundedOperations(MAX_IN_FLIGHT);
    return new RestoreRun.Writers() {
      @Override
      public void submit(Runnable write) {
        writes.submit(() -> CompletableFuture.runAsync(write, threads));
      }

      @Override
      public void await() {
        writes.await();
      }
    };
  }

  private static Arc parse(String range) {
    ArgumentChecks.matches(
        "[0-9a-f]{40}\\.\\.[0-9a-f]{40}",
        "--merge-range",
        "two ids of 40 hexadecimal digits as FROM..TO",
        range);
    int dots = range.indexOf("..");
    return new Arc(Id.ofHex(range.substring(0, dots)), Id.ofHex(range.substring(dots + 2)));
  }

  private void report(BackupSummary summary, boolean wrotePages, long merged, BlobBackup blobs) {
    if (wrotePages) {
      node.print(summary, "restored " + summary.text());
      if (!restoresTokens) {
        Terminal.note("note: access tokens come back only with --tokens");
      }
      if (!restoresSessions) {
        Terminal.note("note: sessions come back only with --sessions");
      }
      if (summary.omittedBlobs() > 0) {
        blobs.warnOfAll(
            "was not in the backup; the ring adopts the files in kept blobs/ directories, and"
                + " kringle status then names the blobs that you must put again or delete");
      }
    } else {
      long count = blobs.copied();
      List<String> added = new ArrayList<>();
      if (merged > 0) {
        added.add(BackupSummary.count(merged, "record"));
      }
      if (count > 0) {
        added.add(BackupSummary.count(count, "missing blob"));
      }
      node.print(
          new BackupSummary(merged, 0, 0, count, 0),
          "the ring was already restored from this backup; "
              + (added.isEmpty() ? "nothing was written" : "added " + String.join(" and ", added)));
    }
    if (restoresTokens) {
      RevokedTokens.warn();
    }
  }
}
