package io.kringle.cli.backup;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.OutputPath;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.cli.support.Terminal;
import io.kringle.common.io.AtomicFile;
import io.kringle.node.operations.BackupRun;
import io.kringle.node.operations.OperationFailure;
import io.kringle.node.operations.VerifiedBackup;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes all data of a running ring to a file, or verifies such a file. */
@Command(
    name = "backup",
    description = {
      "Write all data of a running ring to a file.",
      "Requires the role admin.",
      "The backup has the whole ring as of one moment, and the content of blobs. The file appears"
          + " only when it is complete, and only its owner can read it. The command exits 1 if any"
          + " data could not be copied."
    })
public final class BackupCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final RateOption rate = new RateOption();

  @Parameters(paramLabel = "FILE", description = "The backup file; - for standard output or input.")
  private String file = "";

  @Option(
      names = "--verify",
      description = "Verify an existing backup file instead of writing one. Needs no running node.")
  private boolean verifies;

  @Option(
      names = "--blobs",
      negatable = true,
      description =
          "Include the content of blobs, which is the default; or only their descriptions.")
  private Optional<Boolean> wantsBlobs = Optional.empty();

  @Option(
      names = "--caches",
      description = "Include the entries of caches. Default: leave them out.")
  private boolean includesCaches;

  @Option(
      names = "--partial",
      description =
          "Skip the key ranges and blobs that are unavailable. The file names them, and --verify"
              + " exits 1 for such a file unless --partial is given too.")
  private boolean allowsPartial;

  @Option(
      names = "--set-aside",
      paramLabel = "NUMBER",
      description =
          "Write a partial backup of a replica that this node has set aside, because its range has"
              + " continued without its data. 'kringle status' shows the number.")
  private Optional<String> setAside = Optional.empty();

  @Override
  public Integer call() throws IOException {
    if (setAside.isPresent() && wantsBlobs.orElse(false)) {
      throw CommandFailure.usage("a replica that is set aside has no blob content: omit --blobs");
    }
    if (setAside.isPresent() && includesCaches) {
      throw CommandFailure.usage("a replica that is set aside has no caches: omit --caches");
    }
    if (verifies) {
      BackupSummary summary = BackupSummary.of(verify(file).contents());
      node.print(
          summary,
          (summary.isPartial() || summary.omittedBlobs() > 0
                  ? "the backup is intact: "
                  : "the backup is complete and intact: ")
              + summary.text());
      return summary.isPartial() && !allowsPartial ? Exit.FAILED : Exit.DONE;
    } else if (file.equals("-")) {
      if (Terminal.isOut()) {
        throw CommandFailure.usage("a backup is binary: redirect the output, or name a file");
      }
      Terminal.note("backed up " + write(System.out).text());
    } else {
      BackupSummary summary = writeFile();
      node.print(summary, "backed up " + summary.text());
    }
    return Exit.DONE;
  }

  static VerifiedBackup verify(String file) throws IOException {
    try (ProgressInputStream in = ProgressInputStream.open(file)) {
      return VerifiedBackup.read(
          in, Progress.onStandardError("bytes verified", bytes -> in.fraction()));
    }
  }

  private BackupSummary writeFile() throws IOException {
    try (AtomicFile target = AtomicFile.create(OutputPath.of(file), true)) {
      BackupSummary summary = write(target.out());
      target.commit();
      return summary;
    }
  }

  private BackupSummary write(OutputStream out) throws IOException {
    LongConsumer pacer = rate.pacer();
    NodeClient client = node.client();
    boolean includesBlobs = wantsBlobs.orElse(setAside.isEmpty());
    HttpBackupEndpoint ring =
        new HttpBackupEndpoint(client, allowsPartial, includesCaches, setAside);
    BlobBackup blobs = new BlobBackup(client, allowsPartial);
    Progress progress = Progress.of("bytes written");
    try {
      BackupSummary summary =
          BackupSummary.of(
              BackupRun.write(
                  ring,
                  includesBlobs ? Optional.of(blobs) : Optional.empty(),
                  out,
                  progress.andThen(pacer)));
      progress.finish();
      if (setAside.isEmpty()) {
        ring.warnOfEarlierNodes();
      }
      if (includesBlobs && summary.lacksRanges() && summary.blobs() == 0) {
        Terminal.note(
            "note: the backup has no blobs. If the list of blobs is in a missing range, copy the"
                + " directory blobs/ of each node");
      }
      return summary;
    } catch (CommandFailure | OperationFailure | IllegalArgumentException | IOException failure) {
      throw CommandFailure.failed("the backup failed: " + failure.getMessage());
    }
  }
}
