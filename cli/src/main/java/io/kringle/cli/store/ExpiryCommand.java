package io.kringle.cli.store;

import io.kringle.DurationText;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.CommandFailure;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads, sets or removes the expiry of a key. */
@Command(
    name = "expiry",
    description = "Print, set or remove the time to live of a key; exit 3 if it has no value.")
final class ExpiryCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final FenceOption fence = new FenceOption();
  @ArgGroup private final Change change = new Change();

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  static final class Change {
    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description = "Delete the record after this time, such as 500ms, 90s, 5m or 2h.")
    private Optional<Duration> timeToLive = Optional.empty();

    @Option(names = "--remove", description = "Keep the record until it is deleted.")
    private boolean remove;
  }

  @Override
  public void run() {
    if (change.remove || change.timeToLive.isPresent()) {
      NodeRequest request =
          change.remove
              ? node.client().delete(StorePaths.EXPIRY, key)
              : node.client().put(StorePaths.EXPIRY, key).param("ttl", change.timeToLive);
      PutCommand.printVersion(node, key, fence.addTo(request).send().version());
      return;
    }
    if (fence.isPresent()) {
      throw CommandFailure.usage(
          "--fence applies only when the expiry is changed; add --ttl or --remove");
    }
    NodeResponse response = node.client().get(StorePaths.EXPIRY, key).send();
    Optional<Duration> left =
        response.as(StoreJson.Expiry.class).ttlMillis().map(Duration::ofMillis);
    System.out.println(
        node.json() ? response.text().strip() : left.map(DurationText::of).orElse("never"));
  }
}
