package io.kringle.cli.backup;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.cli.support.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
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
      "Write all data of a running ring to a file. Requires the role admin.",
      "Each arc (key range) is copied as a consistent snapshot, but different arcs are"
          + " copied at different times. The backup file appears only when it is complete, and"
          + " only its owner can read it. The command exits 1 if any data could not be copied."
    })
final class BackupCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final RateLimit rate = new RateLimit();

  @Parameters(paramLabel = "FILE", description = "The backup file; - for standard output or input.")
  private String file = "";

  @Option(
      names = "--verify",
      description = "Verify an existing backup file instead of writing one. Needs no running node.")
  private boolean verifies;

  @Override
  public Integer call() throws IOException {
    if (verifies) {
      BackupSummary summary = verify(file).summary();
      node.print(summary, "the backup is complete and intact: " + summary.text());
    } else if (file.equals("-")) {
      if (Terminal.isOut()) {
        throw CommandFailure.usage("a backup is binary: redirect the output, or name a file");
      }
      System.err.println("backed up " + write(System.out).text());
    } else {
      BackupSummary summary = writeFile(Path.of(file).toAbsolutePath());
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

  private BackupSummary writeFile(Path target) throws IOException {
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      throw CommandFailure.usage("'" + file + "' is not a regular file; use - for a pipe");
    }
    Path directory = Objects.requireNonNull(target.getParent());
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw CommandFailure.usage("cannot create a file in '" + directory + "'");
    }
    // A temporary file has the mode 600 from the start.
    Path partial = Files.createTempFile(directory, "." + target.getFileName(), ".partial");
    partial.toFile().deleteOnExit();
    try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
      BackupSummary summary = write(Channels.newOutputStream(channel));
      channel.force(true);
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      return summary;
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private BackupSummary write(OutputStream out) throws IOException {
    LongConsumer pacer = rate.pacer();
    BackupEndpoint ring = new HttpBackupEndpoint(node.client());
    Progress progress = Progress.of("bytes written");
    try {
      BackupSummary summary = BackupRun.write(ring, out, progress.andThen(pacer));
      progress.finish();
      return summary;
    } catch (CommandFailure | IllegalArgumentException | IOException failure) {
      throw CommandFailure.failed("the backup failed: " + failure.getMessage());
    }
  }
}
