package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.JsonValues;
import io.kringle.cli.support.RawOutput;
import java.net.http.HttpResponse;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code get K}: prints a value as it is, byte for byte. */
@Command(
    name = "get",
    description = {
      "Print the value of a key; exit 3 if it has none.",
      "Its bytes are printed as they are, with a newline behind them on a terminal only."
    },
    mixinStandardHelpOptions = true)
final class GetCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "K", description = "The key.")
  private String key = "";

  @Option(
      names = "--stale-ok",
      description = "Any replica may answer, without a majority: maybe an old value.")
  private boolean staleOk;

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("key", key);
    NodeClient http = node.connect();
    HttpResponse<byte[]> response =
        http.send(http.request(NodeClient.key(key) + (staleOk ? "?stale-ok" : "")).GET().build());
    NodeClient.expect(response, 200);
    if (node.json()) {
      System.out.println(
          JsonValues.entry(key, NodeClient.version(response).orElse(0L), response.body()));
    } else {
      RawOutput.print(response.body());
    }
    return Exit.DONE;
  }
}
