package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeResponse;
import io.kringle.store.http.StorePaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the value of a key. */
@Command(
    name = "get",
    description = {
      "Print the value of a key; exit 3 if it has none.",
      "The bytes are printed unchanged. A newline is appended only on a terminal."
    })
final class GetCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Option(
      names = "--stale-ok",
      description = "Read from any replica, without a quorum. The value may be stale.")
  private boolean staleOk;

  @Override
  public void run() {
    NodeResponse response =
        node.client().get(StorePaths.RECORD, key).flag("stale-ok", staleOk).send();
    node.printValue(
        response.body(), json -> json.put("key", key).put("version", response.version()));
  }
}
