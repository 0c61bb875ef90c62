package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeResponse;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Adds to a counter. */
@Command(
    name = "increment",
    description = "Add to a counter and print its new value. A key without a value counts as 0.")
final class IncrementCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final FenceOption fence = new FenceOption();

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DELTA",
      description = "The amount, which may be negative. Default: 1.")
  private long delta = 1;

  @Override
  public void run() {
    NodeResponse response =
        fence.addTo(node.client().post(StorePaths.COUNTER, key)).param("by", delta).send();
    System.out.println(
        node.json() ? response.text().strip() : response.as(StoreJson.Counter.class).value());
  }
}
