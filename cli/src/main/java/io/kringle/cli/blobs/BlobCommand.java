package io.kringle.cli.blobs;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.BlobStatus;
import io.kringle.Finding;
import io.kringle.blobs.http.BlobPaths;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.OutputPath;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.FileFailures;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Stores, downloads and manages blobs. */
@Command(
    name = "blob",
    description = "Store large files, and distribute them to many nodes.",
    subcommands = BlobPushCommand.class)
public final class BlobCommand {
  static final String BLOB = "The id or a name of the blob.";

  /** The output of {@code blob get --json}. */
  record Downloaded(String id, long length) {}

  @Command(
      description = {
        "Store a file, and print its id.",
        "The command returns when the requested number of nodes have the file on disk."
      })
  void put(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "FILE", description = "The file; - for standard input.") String file,
      @Option(
              names = "--name",
              paramLabel = "NAME",
              description = "Create this name, or move it to the blob.")
          Optional<String> name,
      @Option(
              names = "--copies",
              paramLabel = "N",
              description =
                  "The number of durable copies, 1 to 16. Default: the setting blobs.copies, or a"
                      + " majority of that while nodes are down.")
          Optional<Integer> copies)
      throws IOException {
    copies.ifPresent(count -> ArgumentChecks.parsed(() -> BlobOptions.DEFAULT.copies(count)));
    BlobInfo blob = upload(node.client(), file, name, copies);
    node.print(blob, blob.id());
    if (blob.copies() < blob.wantedCopies()) {
      Terminal.note(
          "note: the blob has only %s; it gets the others when more nodes can store it"
              .formatted(copies(blob)));
    }
  }

  /** Moves on from a node that cannot write blobs, if the file can be read again. */
  private static BlobInfo upload(
      NodeClient nodes, String file, Optional<String> name, Optional<Integer> copies)
      throws IOException {
    Path path = Path.of(file);
    // Files in /proc have content although their size is zero.
    boolean isRegular = !file.equals("-") && Files.isRegularFile(path) && Files.size(path) > 0;
    for (int attempt = 1; ; attempt++) {
      try (InputStream in = ProgressInputStream.open(file)) {
        InputStream content = in;
        long length = 0;
        if (isRegular) {
          UnchangedFileStream unchanged = new UnchangedFileStream(in, path);
          content = unchanged;
          length = unchanged.size();
        }
        try (Progress bar = Progress.onTerminal("bytes sent", length)) {
          return new BlobClient(nodes).put(content, length, name, copies, bar);
        }
      } catch (CommandFailure failure) {
        if (!isRegular || attempt == nodes.size() || !isOfDisk(failure)) {
          throw failure;
        }
        Terminal.note("note: " + failure.getMessage());
        nodes.advance();
      }
    }
  }

  private static boolean isOfDisk(CommandFailure failure) {
    return Stream.of(Finding.STORAGE_FAILED, Finding.DISK_NEARLY_FULL)
        .anyMatch(finding -> String.valueOf(failure.getMessage()).contains(finding.tag("")));
  }

  @Command(
      description = {
        "Download a blob to a file; exit 3 if there is no such blob.",
        "The file appears, or is replaced, only when it is complete."
      })
  void get(
      @Mixin ClientOptions node,
      @Parameters(index = "0", paramLabel = "ID|NAME", description = BLOB) String blob,
      @Parameters(
              index = "1",
              paramLabel = "FILE",
              description = "The file; - for standard output.")
          String file)
      throws IOException {
    BlobClient blobs = new BlobClient(node.client());
    if (file.equals("-")) {
      copy(blobs, blob, System.out);
      return;
    }
    try (AtomicFile target = AtomicFile.create(OutputPath.of(file), false)) {
      Downloaded result = copy(blobs, blob, target.out());
      target.commit();
      if (node.json()) {
        node.print(result, "");
      }
    } catch (IOException unwritable) {
      throw CommandFailure.failed(
          "cannot write the file '" + file + "': " + FileFailures.explain(unwritable));
    }
  }

  private static Downloaded copy(BlobClient blobs, String blob, OutputStream out)
      throws IOException {
    try (BlobDownload in = blobs.open(blob);
        Progress bar = Progress.onTerminal("bytes received", in.length())) {
      byte[] buffer = new byte[64 << 10];
      long copied = 0;
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        out.write(buffer, 0, count);
        copied += count;
        bar.accept(copied);
      }
      return new Downloaded(in.id(), copied);
    }
  }

  @Command(description = "List the blobs with their size, copies and names.")
  void list(@Mixin ClientOptions node) {
    new BlobClient(node.client()).forEach(blob -> node.print(blob, format(blob)));
  }

  private static String copies(BlobInfo blob) {
    String wanted = blob.wantedCopies() + (blob.wantedCopies() == 1 ? " copy" : " copies");
    return blob.copies() < blob.wantedCopies() ? blob.copies() + " of " + wanted : wanted;
  }

  private static String format(BlobInfo blob) {
    return "%s  %8s  %13s  %s  %s"
        .formatted(
            blob.id(),
            TextTable.size(blob.length()),
            copies(blob),
            blob.created().truncatedTo(ChronoUnit.SECONDS),
            TerminalEscapes.text(String.join(", ", blob.names())))
        .stripTrailing();
  }

  @Command(
      description =
          "Show a blob and the pieces that each node has; exit 3 if there is no such blob.")
  void stat(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "ID|NAME", description = BLOB) String blob) {
    BlobStatus status = new BlobClient(node.client()).status(blob);
    TextTable table = new TextTable("NODE", "PIECES", "KEPT AS");
    for (BlobStatus.Copy copy : status.nodes()) {
      String kind = copy.durable() ? "durable copy" : "cache";
      table.add(
          copy.name(),
          copy.pieceCount() + "/" + status.info().pieces(),
          copy.pinned() ? kind + ", pinned" : kind);
    }
    String nodes = status.nodes().isEmpty() ? "no reachable node has this blob" : table.toString();
    node.print(status, format(status.info()) + "\n" + nodes);
  }

  @Command(description = "Download a blob to the node, and exempt it from eviction there.")
  void pin(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "ID|NAME", description = BLOB) String blob) {
    node.singleClient().put(BlobPaths.PIN, blob).transfer();
  }

  @Command(description = "Allow the node to evict a blob again.")
  void unpin(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "ID|NAME", description = BLOB) String blob) {
    node.singleClient().delete(BlobPaths.PIN, blob).send();
  }

  @Command(
      description =
          "Delete a blob and all its names, on all nodes; exit 3 if there is no such blob.")
  void delete(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "ID|NAME", description = BLOB) String blob) {
    node.client().delete(BlobPaths.BLOB, blob).send();
  }
}
