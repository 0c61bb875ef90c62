package io.kringle.cli.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandJson;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Reads, raises or removes the minimum fencing token that writes to a key may carry. This minimum,
 * the key's fence, is the newest token that the key has seen.
 */
@Command(
    name = "fence",
    description =
        "Print, raise or remove the highest fencing token recorded for a key; exit 3 if"
            + " there is none.")
final class FenceCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();
  @ArgGroup private final Change change = new Change();

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  static final class Change {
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

  @Override
  public void run() {
    if (change.remove) {
      node.client().delete(StorePaths.FENCE, key).send();
      print(Optional.empty());
    } else if (change.token.isPresent()) {
      ArgumentChecks.atLeast(1, "--raise", change.token.get());
      node.client()
          .put(StorePaths.FENCE, key)
          .header(StoreJson.FENCE_HEADER, change.token.map(String::valueOf))
          .send();
      print(change.token);
    } else {
      NodeResponse response = node.client().get(StorePaths.FENCE, key).send();
      print(Optional.of(response.as(StoreJson.Fence.class).fence()));
    }
  }

  private void print(Optional<Long> fence) {
    ObjectNode json = CommandJson.MAPPER.createObjectNode().put("key", key);
    fence.ifPresent(token -> json.put("fence", token));
    System.out.println(node.json() ? json : fence.map(String::valueOf).orElse("none"));
  }
}
