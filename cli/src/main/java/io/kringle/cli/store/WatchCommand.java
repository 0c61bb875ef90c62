package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.ReconnectingStream;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.JsonValues;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Prints the current values of keys and then each change, also across restarts of the node. */
@Command(
    name = "watch",
    description = {
      "Print the changes of a key, or of all keys with a prefix.",
      "Prints the current values first, and runs until interrupted.",
      "Each line has the version, the key (with control characters escaped), and the"
          + " value or 'deleted'. A line 'reset' means that the watch starts over, as after a lost"
          + " connection: forget all earlier lines. All current values follow."
    })
public final class WatchCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "KEY", arity = "0..1", description = "The key.")
  private String key = "";

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Watch all keys with this prefix; '' matches every key.")
  private Optional<String> prefix = Optional.empty();

  private Optional<String> lastId = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    if (prefix.isPresent() != key.isEmpty()) {
      throw CommandFailure.usage("give either a KEY or --prefix");
    }
    NodeClient client = node.client();
    String parameter = prefix.isPresent() ? "prefix" : "key";
    return ReconnectingStream.read(
        () ->
            client
                .get(StorePaths.WATCH)
                .param(parameter, prefix.orElse(key))
                .header("Last-Event-ID", lastId),
        this::print,
        () -> true);
  }

  private void print(EventStreamReader.Event event) {
    lastId = event.id().isEmpty() ? lastId : Optional.of(event.id());
    String type = event.type();
    if (type.equals("put") || type.equals("deleted")) {
      printChange(type, event.as(StoreJson.Entry.class));
    } else {
      printMarker(type);
    }
  }

  private void printMarker(String type) {
    if (node.json()) {
      System.out.println(CommandJson.MAPPER.createObjectNode().put("event", type));
    } else if (type.equals("reset")) {
      System.out.println(type);
    }
  }

  private void printChange(String type, StoreJson.Entry entry) {
    Optional<byte[]> value = entry.content().bytes();
    if (node.json()) {
      ObjectNode line = CommandJson.MAPPER.createObjectNode().put("event", type);
      line.put("key", entry.key()).put("version", entry.version());
      value.ifPresent(bytes -> JsonValues.put(line, bytes));
      System.out.println(line);
    } else {
      Terminal.printRow(
          entry.version() + "\t" + TerminalEscapes.text(entry.key()) + "\t",
          value.orElse(type.getBytes(StandardCharsets.UTF_8)));
    }
  }
}
