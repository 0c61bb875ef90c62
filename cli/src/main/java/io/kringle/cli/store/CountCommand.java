package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Counts keys. */
@Command(name = "count", description = "Print the number of keys that have a value.")
final class CountCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Count only keys with this prefix.")
  private String prefix = "";

  @Override
  public void run() {
    StoreJson.Count keys =
        node.client()
            .get(StorePaths.COUNT)
            .param("prefix", prefix)
            .transfer()
            .as(StoreJson.Count.class);
    node.print(keys, String.valueOf(keys.count()));
  }
}
