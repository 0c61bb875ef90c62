package io.kringle.cli.store;

import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.store.http.StoreJson;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --fence}, which adds a fencing token to the writes of a command. */
final class FenceOption {
  @Option(
      names = "--fence",
      paramLabel = "TOKEN",
      description =
          "The fencing token of a lease. The write is rejected if a higher token is already"
              + " recorded for the key.")
  private Optional<Long> token = Optional.empty();

  boolean isPresent() {
    return token.isPresent();
  }

  void check() {
    token.ifPresent(value -> ArgumentChecks.atLeast(1, "--fence", value));
  }

  NodeRequest addTo(NodeRequest request) {
    check();
    return request.header(StoreJson.FENCE_HEADER, token.map(String::valueOf));
  }
}
