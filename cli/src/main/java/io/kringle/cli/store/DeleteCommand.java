package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeResponse;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a key. */
@Command(
    name = "delete",
    description = "Delete a key; exit 3 if it has no value, 4 if --if-version does not match.")
final class DeleteCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final FenceOption fence = new FenceOption();

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Option(
      names = "--if-version",
      paramLabel = "N",
      description = "Delete only if the key is at this version.")
  private Optional<Long> version = Optional.empty();

  @Override
  public void run() {
    NodeResponse response =
        fence.addTo(node.client().delete("/v1/kv/{key}", key)).ifVersion(version).send();
    PutCommand.printVersion(node, key, response.version());
  }
}
