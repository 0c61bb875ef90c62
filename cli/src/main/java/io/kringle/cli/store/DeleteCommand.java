package io.kringle.cli.store;

import io.kringle.ScanOptions;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Progress;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a key, or all keys with a prefix. */
@Command(
    name = "delete",
    description = {
      "Delete a key; exit 3 if it has no value, 4 if --if-version does not match.",
      "With --prefix, delete keys page by page and print their number. This is not atomic; repeat"
          + " the command if it is interrupted."
    })
final class DeleteCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final FenceOption fence = new FenceOption();

  @Parameters(paramLabel = "KEY", arity = "0..1", description = "The key.")
  private Optional<String> key = Optional.empty();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Delete all keys with this prefix, which must not be empty.")
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--if-version",
      paramLabel = "N",
      description = "Delete only if the key is at this version.")
  private Optional<Long> version = Optional.empty();

  @Override
  public void run() {
    if (key.isPresent() == prefix.isPresent()) {
      throw CommandFailure.usage("give either a KEY or --prefix PREFIX");
    }
    key.ifPresent(this::deleteKey);
    prefix.ifPresent(this::deletePrefix);
  }

  private void deleteKey(String name) {
    NodeResponse response =
        fence.addTo(node.client().delete(StorePaths.RECORD, name)).ifVersion(version).send();
    PutCommand.printVersion(node, name, response.version());
  }

  private void deletePrefix(String start) {
    ArgumentChecks.notEmpty("prefix", start);
    if (version.isPresent()) {
      throw CommandFailure.usage("--if-version applies to one KEY, not to --prefix");
    }
    NodeClient client = node.client();
    Progress progress = Progress.of("deleted");
    AtomicLong deleted = new AtomicLong();
    try {
      new Pager<>(
              () ->
                  fence
                      .addTo(client.delete(StorePaths.RECORDS))
                      .param("prefix", start)
                      .param("limit", ScanOptions.MAX_LIMIT),
              StoreJson.Deleted.class,
              StoreJson.Deleted::next)
          .noTimeout()
          .forEach(page -> progress.accept(deleted.addAndGet(page.deleted())));
    } finally {
      if (deleted.get() >= ScanOptions.MAX_LIMIT) {
        progress.finish();
      }
    }
    node.print(
        new StoreJson.Deleted(deleted.get(), Optional.empty()),
        "deleted " + Plural.of(deleted.get(), "key"));
  }
}
