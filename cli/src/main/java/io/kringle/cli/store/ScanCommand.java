package io.kringle.cli.store;

import io.kringle.IdRange;
import io.kringle.KeyPage;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.PartialReads;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists keys, optionally with their values. */
@Command(
    name = "scan",
    description = {
      "List the keys that have a value.",
      "Prints one key per line, in the order of their UTF-8 bytes.",
      "Keys are escaped: \\n for a newline, \\t for a tab, \\\\ for a backslash, and"
          + " for example \\u001b for other control characters. With --json, each line is a"
          + " whole record, which 'kringle load' can import."
    })
public final class ScanCommand implements Runnable {
  private static final int PAGE_SIZE = 500;

  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "List only keys with this prefix.")
  private String prefix = "";

  @Option(names = "--from", paramLabel = "KEY", description = "Omit the keys before this one.")
  private Optional<String> from = Optional.empty();

  @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys to list.")
  private long limit = Long.MAX_VALUE;

  @Option(names = "--values", description = "Print each value after its key and a tab.")
  private boolean values;

  @Option(names = "--keys-only", description = "Read no values, even with --json.")
  private boolean keysOnly;

  @Option(
      names = "--partial",
      description = "Skip the key ranges that are unavailable, and name them on standard error.")
  private boolean partial;

  private final Set<IdRange> missing = new LinkedHashSet<>();

  @Override
  public void run() {
    ArgumentChecks.atLeast(1, "--limit", limit);
    if (keysOnly && values) {
      throw CommandFailure.usage("give either --keys-only or --values, not both");
    }
    NodeClient client = node.client();
    boolean needsValues = values || (node.json() && !keysOnly);
    try {
      if (needsValues) {
        printRecords(client);
      } else {
        printKeys(client);
      }
    } catch (CommandFailure failure) {
      throw partial ? failure : PartialReads.withHint(failure);
    }
    if (!missing.isEmpty()) {
      Terminal.note("the scan is partial: " + PartialReads.describe(missing));
    }
  }

  private void printRecords(NodeClient client) {
    new Pager<>(
            () -> request(client, StorePaths.RECORDS), StoreJson.Page.class, StoreJson.Page::next)
        .limit(limit, PAGE_SIZE, StoreJson.Page::records)
        .noTimeout()
        .forEach(page -> {
          page.records().forEach(entry -> print(node, entry));
          page.missing().ifPresent(missing::addAll);
        });
  }

  private void printKeys(NodeClient client) {
    new Pager<>(() -> request(client, StorePaths.KEYS), KeyPage.class, KeyPage::next)
        .limit(limit, PAGE_SIZE, KeyPage::keys)
        .noTimeout()
        .forEach(page -> {
          page.keys().forEach(key -> node.print(Map.of("key", key), TerminalEscapes.text(key)));
          missing.addAll(page.missing());
        });
  }

  private NodeRequest request(NodeClient client, String path) {
    return client.get(path).param("prefix", prefix).param("from", from).flag("partial", partial);
  }

  static void print(ClientOptions node, StoreJson.Entry entry) {
    byte[] value = entry.content().bytes().orElseThrow();
    if (node.json()) {
      node.printValue(
          value,
          json -> {
            json.put("key", entry.key()).put("version", entry.version());
            entry.contentType().ifPresent(type -> json.put("contentType", type));
            entry.ttlMillis().ifPresent(millis -> json.put("ttlMillis", millis));
          });
    } else {
      Terminal.printRow(TerminalEscapes.text(entry.key()) + "\t", value);
    }
  }
}
