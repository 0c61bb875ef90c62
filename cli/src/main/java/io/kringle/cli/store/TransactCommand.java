package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.common.io.TextInput;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.Request;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Runs a transaction that is given as JSON. The node validates the JSON. */
@Command(
    name = "transact",
    description = {
      "Check versions, and read and write several keys atomically.",
      "Exits with 4 if a condition fails.",
      "The JSON has the form {\"if\": [{\"key\": K, \"version\": V}], \"then\": [{\"put\": K,"
          + " \"value\": TEXT}, {\"delete\": K}, {\"get\": K}]}. Version 0 means that the key has"
          + " no value. {\"publish\": TOPIC, \"value\": TEXT} and {\"enqueue\": QUEUE, \"value\":"
          + " TEXT} take effect once, if it commits.",
      "Prints a line for each operation: the key, the outcome, the version and, for a get, the"
          + " value, separated by tabs."
    })
public final class TransactCommand implements Callable<Integer> {
  /** A transaction may wait for others much longer than a usual request takes. */
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(15);

  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final FenceOption fence = new FenceOption();

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "The file with the transaction. Default: -, which is standard input.")
  private String file = "-";

  @Override
  public Integer call() throws IOException {
    NodeRequest request = fence.addTo(node.client().post(StorePaths.TRANSACTIONS));
    NodeResponse response =
        request
            .header("Content-Type", Optional.of("application/json"))
            .body(read())
            .noTimeout()
            .exchangeWhileAlive(PROBE_INTERVAL);
    if (node.json() && (response.status() == 200 || response.status() == 412)) {
      System.out.println(response.text().strip());
    }
    response.requireSuccess();
    if (!node.json()) {
      response.as(StoreJson.Results.class).results().forEach(TransactCommand::print);
    }
    return Exit.DONE;
  }

  private byte[] read() throws IOException {
    try (InputStream source = ProgressInputStream.open(file)) {
      byte[] json = TextInput.of(source).readNBytes(Request.MAX_BATCH_BYTES + 1);
      if (json.length > Request.MAX_BATCH_BYTES) {
        throw CommandFailure.failed(
            "the transaction is larger than the maximum of " + Request.MAX_BATCH_BYTES + " bytes");
      }
      return json;
    }
  }

  private static void print(StoreJson.Result result) {
    JsonBytes content = result.content();
    Optional<String> value =
        content
            .value()
            .map(TerminalEscapes::text)
            .or(() -> content.bytes().map(TerminalEscapes::bytes));
    String outcome =
        switch (result.status()) {
          case 201 -> "created";
          case 202 -> "accepted";
          case 204 -> "deleted";
          case 404 -> "absent";
          default -> value.isPresent() ? "found" : "replaced";
        };
    System.out.println(
        String.join(
                "\t",
                TerminalEscapes.text(result.key()),
                outcome,
                String.valueOf(result.version().orElse(0L)))
            + value.map(text -> "\t" + text).orElse(""));
  }
}
