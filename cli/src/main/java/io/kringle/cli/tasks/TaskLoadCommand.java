package io.kringle.cli.tasks;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.load.BulkLoader;
import io.kringle.cli.load.LoadBatch;
import io.kringle.cli.load.LoadRun;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.common.io.TextInput;
import io.kringle.http.model.JsonBytes;
import io.kringle.tasks.http.TaskJson;
import io.kringle.tasks.http.TaskPaths;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a task for each line of a file. */
@Command(
    name = "load",
    description = {
      "Add a task to a queue for each line of a file, in the order of the file. Blank lines are"
          + " skipped. A file that is one JSON array of objects has a task for each object.",
      "Each task is added once, even if its request is retried. Lines that cannot be added are"
          + " reported with their numbers, and the command then exits 1."
    })
final class TaskLoadCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Mixin private final QueueName queue = new QueueName();

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The file with one task per line; - for standard input.")
  private String file = "";

  @Mixin private final TaskOptionsMixin.Enqueue options = new TaskOptionsMixin.Enqueue();

  @Option(
      names = "--unique",
      paramLabel = "NAME",
      description =
          "Deduplication name that makes this command safe to repeat. A later run with the"
              + " same name skips each line whose task is still in the queue or was completed"
              + " recently, even if the line has moved within the file. Two identical lines in one"
              + " file create two tasks.")
  private Optional<String> unique = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ArgumentChecks.notEmpty("queue", queue.name);
    try (ProgressInputStream source = ProgressInputStream.open(file)) {
      InputStream lines = new BufferedInputStream(TextInput.of(source));
      return new LoadRun(node, source, new QueueTarget(), true)
          .load(loader -> feed(lines, loader), () -> true);
    }
  }

  /** The batch route of a queue. Unique keys make a retry harmless. */
  private final class QueueTarget implements LoadBatch.Target {
    @Override
    public boolean isOrdered() {
      return true;
    }

    @Override
    public NodeRequest request(NodeClient client, List<LoadBatch.Row> rows) {
      List<TaskJson.NewTask> tasks = new ArrayList<>();
      for (LoadBatch.Row row : rows) {
        JsonBytes body = row.json();
        tasks.add(new TaskJson.NewTask(body.value(), body.base64(), Optional.of(row.key())));
      }
      return options
          .addTo(client.post(TaskPaths.BATCH, queue.name))
          .json(new TaskJson.Batch(tasks));
    }
  }

  private void feed(InputStream in, BulkLoader loader) throws IOException, InterruptedException {
    Optional<LineDeduplicationKeys> byContent = unique.map(LineDeduplicationKeys::new);
    String load = UUID.randomUUID().toString();
    AtomicLong count = new AtomicLong();
    TaskFile.read(
        in,
        loader,
        (line, task) ->
            loader.put(
                line,
                byContent.isPresent()
                    ? byContent.get().next(task.array())
                    : load + " " + count.incrementAndGet(),
                task));
  }
}
