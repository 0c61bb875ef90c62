package io.kringle.cli.store;

import io.kringle.DeletedPage;
import io.kringle.DurationText;
import io.kringle.ScanOptions;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Payloads;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Progress;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Reads, writes, deletes and counts the records of the key-value store. */
public final class StoreCommands {

  private StoreCommands() {}

  @Command(
      description = {
        "Print the value of a key.",
        "Exits with 3 if the key has no value.",
        "The bytes are printed unchanged. A newline is appended only on a terminal."
      })
  static void get(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "KEY", description = "The key.") String key,
      @Option(
              names = "--stale-ok",
              description = "Read from any replica, without a quorum. The value may be stale.")
          boolean staleOk) {
    NodeResponse response =
        node.client().get(StorePaths.RECORD, key).flag("stale-ok", staleOk).send();
    node.printValue(
        response.body(), json -> json.put("key", key).put("version", response.version()));
  }

  static final class Condition {
    @Option(
        names = "--if-version",
        paramLabel = "N",
        description = "Write only if the key is at this version.")
    private Optional<Long> version = Optional.empty();

    @Option(names = "--if-absent", description = "Write only if the key has no value.")
    private boolean absent;
  }

  @Command(
      description = {
        "Store a value under a key.",
        "Exits with 4 if --if-version or --if-absent is not satisfied."
      })
  static void put(
      @Mixin ClientOptions node,
      @Mixin FenceOption fence,
      @ArgGroup @Nullable Condition condition,
      @Parameters(
              index = "0",
              paramLabel = "KEY",
              description = "The key: 1 to 1024 bytes of UTF-8.")
          String key,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "VALUE",
              description = "The value. Default: standard input.")
          Optional<String> value,
      @Option(
              names = "--ttl",
              paramLabel = "TIME",
              description = "Delete the record after this time, such as 500ms, 90s, 5m or 2h.")
          Optional<Duration> timeToLive) {
    NodeRequest request = node.client().put(StorePaths.RECORD, key).param("ttl", timeToLive);
    if (condition != null) {
      request
          .ifVersion(condition.version)
          .header("If-None-Match", condition.absent ? Optional.of("*") : Optional.empty());
    }
    request.body(Payloads.read(value));
    printVersion(node, key, fence.addTo(request).send().version());
  }

  private static void printVersion(ClientOptions node, String key, long version) {
    System.out.println(
        node.json()
            ? CommandJson.MAPPER.createObjectNode().put("key", key).put("version", version)
            : "version " + version);
  }

  @Command(
      description = {
        "Delete a key, or all keys with a prefix.",
        "Exits with 3 if the key has no value, and with 4 if --if-version does not match.",
        "With --prefix, delete keys page by page and print their number. This is not atomic; repeat"
            + " the command if it is interrupted."
      })
  static void delete(
      @Mixin ClientOptions node,
      @Mixin FenceOption fence,
      @Parameters(paramLabel = "KEY", arity = "0..1", description = "The key.")
          Optional<String> key,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              description = "Delete all keys with this prefix, which must not be empty.")
          Optional<String> prefix,
      @Option(
              names = "--if-version",
              paramLabel = "N",
              description = "Delete only if the key is at this version.")
          Optional<Long> version) {
    if (key.isPresent() == prefix.isPresent()) {
      throw CommandFailure.usage("give either a KEY or --prefix PREFIX");
    }
    if (key.isPresent()) {
      NodeRequest request = fence.addTo(node.client().delete(StorePaths.RECORD, key.get()));
      printVersion(node, key.get(), request.ifVersion(version).send().version());
      return;
    }
    ArgumentChecks.notEmpty("prefix", prefix.get());
    if (version.isPresent()) {
      throw CommandFailure.usage("--if-version applies to one KEY, not to --prefix");
    }
    deletePrefix(node, fence, prefix.get());
  }

  private static void deletePrefix(ClientOptions node, FenceOption fence, String start) {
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
              DeletedPage.class,
              DeletedPage::next)
          .noTimeout()
          .forEach(page -> progress.accept(deleted.addAndGet(page.deleted())));
    } finally {
      if (deleted.get() >= ScanOptions.MAX_LIMIT) {
        progress.finish();
      }
    }
    node.print(
        new DeletedPage(deleted.get(), Optional.empty()),
        "deleted " + Plural.of(deleted.get(), "key"));
  }

  @Command(
      description = {
        "Add to a counter and print its new value.",
        "A key without a value counts as 0."
      })
  static void increment(
      @Mixin ClientOptions node,
      @Mixin FenceOption fence,
      @Parameters(index = "0", paramLabel = "KEY", description = "The key.") String key,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "DELTA",
              defaultValue = "1",
              description = "The amount, which may be negative. Default: 1.")
          long delta,
      @Option(
              names = "--ttl",
              paramLabel = "TIME",
              description =
                  "If the key has no value, delete the new counter after this time, such as 90s.")
          Optional<Duration> timeToLive) {
    NodeRequest request =
        fence
            .addTo(node.client().post(StorePaths.COUNTER, key))
            .param("by", delta)
            .param("ttl", timeToLive);
    node.print(request, StoreJson.Counter.class, counter -> String.valueOf(counter.value()));
  }

  static final class ExpiryChange {
    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description = "Delete the record after this time, such as 500ms, 90s, 5m or 2h.")
    private Optional<Duration> timeToLive = Optional.empty();

    @Option(names = "--remove", description = "Keep the record until it is deleted.")
    private boolean remove;
  }

  @Command(
      description = {
        "Print, set or remove the time to live of a key.",
        "Exits with 3 if the key has no value."
      })
  static void expiry(
      @Mixin ClientOptions node,
      @Mixin FenceOption fence,
      @ArgGroup @Nullable ExpiryChange change,
      @Parameters(paramLabel = "KEY", description = "The key.") String key) {
    if (change != null && (change.remove || change.timeToLive.isPresent())) {
      NodeRequest request =
          change.remove
              ? node.client().delete(StorePaths.EXPIRY, key)
              : node.client().put(StorePaths.EXPIRY, key).param("ttl", change.timeToLive);
      printVersion(node, key, fence.addTo(request).send().version());
      return;
    }
    if (fence.isPresent()) {
      throw CommandFailure.usage(
          "--fence applies only when the expiry is changed; add --ttl or --remove");
    }
    node.print(
        node.client().get(StorePaths.EXPIRY, key),
        StoreJson.Expiry.class,
        expiry -> expiry.ttlMillis().map(Duration::ofMillis).map(DurationText::of).orElse("never"));
  }

  static final class FenceChange {
    @Option(
        names = "--raise",
        paramLabel = "TOKEN",
        description =
            "Reject future writes to the key that have a lower fencing token than this; exit"
                + " 7 if a higher token is already recorded.")
    private Optional<Long> token = Optional.empty();

    @Option(
        names = "--remove",
        description =
            "Forget the key's fencing token, so that even former lease holders can write again.")
    private boolean remove;
  }

  /** The fence of a key is the newest token that it has seen, and the minimum for later writes. */
  @Command(
      description = {
        "Print, raise or remove the highest fencing token of a key.",
        "Exits with 3 if no token is recorded for the key."
      })
  static void fence(
      @Mixin ClientOptions node,
      @ArgGroup @Nullable FenceChange change,
      @Parameters(paramLabel = "KEY", description = "The key.") String key) {
    Optional<Long> fence = change == null ? Optional.empty() : change.token;
    if (change != null && change.remove) {
      node.client().delete(StorePaths.FENCE, key).send();
    } else if (fence.isPresent()) {
      ArgumentChecks.atLeast(1, "--raise", fence.get());
      NodeRequest request = node.client().put(StorePaths.FENCE, key);
      request.header(StoreJson.FENCE_HEADER, fence.map(String::valueOf)).send();
    } else {
      fence =
          Optional.of(node.client().get(StorePaths.FENCE, key).read(StoreJson.Fence.class).fence());
    }
    ObjectNode json = CommandJson.MAPPER.createObjectNode().put("key", key);
    fence.ifPresent(token -> json.put("fence", token));
    System.out.println(node.json() ? json : fence.map(String::valueOf).orElse("none"));
  }

  @Command(description = "Print the number of keys that have a value.")
  static void count(
      @Mixin ClientOptions node,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              defaultValue = "",
              description = "Count only keys with this prefix.")
          String prefix) {
    NodeRequest request = node.client().get(StorePaths.COUNT).param("prefix", prefix);
    StoreJson.Count keys = request.transfer().as(StoreJson.Count.class);
    node.print(keys, String.valueOf(keys.count()));
  }
}
