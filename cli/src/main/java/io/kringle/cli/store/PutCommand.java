package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Payloads;
import io.kringle.store.http.StorePaths;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the value of a key. */
@Command(
    name = "put",
    description =
        "Store a value under a key; exit 4 if --if-version or --if-absent is not satisfied.")
final class PutCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final FenceOption fence = new FenceOption();
  @ArgGroup private final Condition condition = new Condition();

  @Parameters(index = "0", paramLabel = "KEY", description = "The key: 1 to 1024 bytes of UTF-8.")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value. Default: standard input.")
  private Optional<String> value = Optional.empty();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "Delete the record after this time, such as 500ms, 90s, 5m or 2h.")
  private Optional<Duration> timeToLive = Optional.empty();

  static final class Condition {
    @Option(
        names = "--if-version",
        paramLabel = "N",
        description = "Write only if the key is at this version.")
    private Optional<Long> version = Optional.empty();

    @Option(names = "--if-absent", description = "Write only if the key has no value.")
    private boolean absent;
  }

  @Override
  public void run() {
    NodeRequest request =
        node.client()
            .put(StorePaths.RECORD, key)
            .param("ttl", timeToLive)
            .ifVersion(condition.version)
            .header("If-None-Match", condition.absent ? Optional.of("*") : Optional.empty())
            .body(Payloads.read(value));
    printVersion(node, key, fence.addTo(request).send().version());
  }

  static void printVersion(ClientOptions node, String key, long version) {
    System.out.println(
        node.json()
            ? CommandJson.MAPPER.createObjectNode().put("key", key).put("version", version)
            : "version " + version);
  }
}
