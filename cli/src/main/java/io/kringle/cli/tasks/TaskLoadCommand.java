package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KringleQueue;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.load.BulkLoader;
import io.kringle.cli.load.LoadBatch;
import io.kringle.cli.load.LoadRun;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.JsonValues;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.ring.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code task load Q FILE}: a task for each line. */
@Command(
    name = "load",
    description = {
      "Add a task to a queue for each line of a file, in the order of the file.",
      "Each is added once, however often it has to be sent. Lines that cannot be added are reported"
          + " with their numbers, and the command then exits 1."
    },
    mixinStandardHelpOptions = true)
final class TaskLoadCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "Q", description = "The queue.")
  private String queue = "";

  @Parameters(index = "1", paramLabel = "FILE", description = "The file; - for standard input.")
  private String file = "";

  @Mixin private final TaskOptionsMixin terms = new TaskOptionsMixin();

  @Option(
      names = "--unique",
      paramLabel = "NAME",
      description =
          "A name for the load. A later load with the same name skips the lines that the queue"
              + " has, or has completed recently, wherever they are in the file. A line that occurs"
              + " twice in one file is two tasks.")
  private Optional<String> unique = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ArgumentChecks.name("queue", queue);
    Query query = new Query();
    terms.addTo(query);
    String path = NodeClient.tasks(queue) + ":batch" + query;
    try (ProgressInputStream source = ProgressInputStream.open(file)) {
      InputStream lines = new BufferedInputStream(source);
      return new LoadRun(node, source, new Queue(path), true)
          .load(loader -> feed(lines, loader), () -> true);
    }
  }

  /** The batch route of a queue. Unique keys make a retry harmless. */
  private record Queue(String path) implements LoadBatch.Target {
    @Override
    public boolean isOrdered() {
      return true;
    }

    @Override
    public HttpRequest request(NodeClient http, List<LoadBatch.Row> rows) {
      ObjectNode body = CommandJson.MAPPER.createObjectNode();
      ArrayNode tasks = body.putArray("tasks");
      for (LoadBatch.Row row : rows) {
        JsonValues.putBytes(tasks.addObject().put("unique", row.key()), row.value().array());
      }
      return http.request(path)
          .POST(HttpRequest.BodyPublishers.ofByteArray(CommandJson.bytes(body)))
          .build();
    }
  }

  private void feed(InputStream in, BulkLoader loader) throws IOException, InterruptedException {
    Optional<LineKeys> byContent = unique.map(LineKeys::new);
    String load = UUID.randomUUID().toString();
    long number = 1;
    for (Optional<Bytes> line = next(in); line.isPresent(); line = next(in)) {
      if (line.get().size() > KringleQueue.MAX_TASK_BYTES) {
        loader.refuse(number, "longer than " + KringleQueue.MAX_TASK_BYTES + " bytes");
      } else {
        String key =
            byContent.isPresent() ? byContent.get().next(line.get().array()) : load + " " + number;
        loader.put(number, key, line.get());
      }
      number++;
    }
  }

  /** The next line without its end; a byte more than the longest if it is longer. */
  private static Optional<Bytes> next(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int each = in.read();
    if (each < 0) {
      return Optional.empty();
    }
    while (each >= 0 && each != '\n') {
      if (line.size() <= KringleQueue.MAX_TASK_BYTES) {
        line.write(each);
      }
      each = in.read();
    }
    return Optional.of(Bytes.of(line.toByteArray()));
  }
}
