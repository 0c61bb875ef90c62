package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.StoreJson;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists keys, optionally with their values. */
@Command(
    name = "scan",
    description = {
      "List the keys that have a value, one per line, ordered by the hash of the key.",
      "Keys are escaped: \\n for a newline, \\t for a tab, \\\\ for a backslash, and"
          + " for example \\u001b for other control characters. With --json, each line is a"
          + " whole record, which 'kringle load' can import."
    })
final class ScanCommand implements Runnable {
  private static final int PAGE_SIZE = 500;

  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "List only keys with this prefix.")
  private String prefix = "";

  @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys to list.")
  private long limit = Long.MAX_VALUE;

  @Option(names = "--values", description = "Print each value after its key and a tab.")
  private boolean values;

  @Override
  public void run() {
    long remaining = ArgumentChecks.atLeast(1, "--limit", limit);
    NodeClient client = node.client();
    Optional<String> cursor = Optional.empty();
    do {
      StoreJson.Page page =
          client
              .get("/v1/kv")
              .param("limit", Math.min(PAGE_SIZE, remaining))
              .param("prefix", prefix)
              .param("after", cursor)
              .read(StoreJson.Page.class);
      page.records().stream().limit(remaining).forEach(this::print);
      remaining -= page.records().size();
      cursor = page.next();
    } while (cursor.isPresent() && remaining > 0);
  }

  private void print(StoreJson.Entry entry) {
    byte[] value = entry.content().bytes().orElseThrow();
    if (node.json()) {
      node.printValue(
          value,
          json -> {
            json.put("key", entry.key()).put("version", entry.version());
            entry.contentType().ifPresent(type -> json.put("contentType", type));
            entry.ttlMillis().ifPresent(millis -> json.put("ttlMillis", millis));
          });
    } else if (values) {
      Terminal.printLine(TerminalEscapes.text(entry.key()) + "\t", value);
    } else {
      System.out.println(TerminalEscapes.text(entry.key()));
    }
  }
}
