package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.load.BulkLoader;
import io.kringle.cli.load.LoadBatch;
import io.kringle.cli.load.LoadRun;
import io.kringle.cli.support.ProgressInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Loads a JSON or CSV file into the store. */
@Command(
    name = "load",
    description = {
      "Store every row of a file: JSON Lines, a JSON array or CSV.",
      "Without --key, the file must be the output of 'scan --json'. Each record is"
          + " stored with its exported value, content type and remaining time to live.",
      "With --key, each row is stored as JSON, with its key field as the key; JSON rows are stored "
          + "verbatim. Existing values are overwritten, and the last row of a key wins.",
      "Rows that cannot be stored are reported with their line numbers, and the command exits 1. If"
          + " the node is unavailable for a minute, the command stops and exits 5.",
      "An interrupted load prints how many rows it stored. It cannot be resumed: a new run starts"
          + " at the first row."
    })
public final class LoadCommand implements Callable<Integer> {

  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final FenceOption fence = new FenceOption();

  @Parameters(paramLabel = "FILE", description = "The file to load; - for standard input.")
  private String file = "";

  @Option(
      names = "--key",
      paramLabel = "FIELD",
      description =
          "The field of each row that holds its key. Omit it to load the output of 'scan --json'.")
  private String field = "";

  /** The fields of the first row without a key. */
  private Optional<List<String>> keyless = Optional.empty();

  private boolean hasKeys;

  @Override
  public Integer call() throws IOException, InterruptedException {
    fence.check();
    LoadBatch.Target target =
        (client, batch) -> fence.addTo(LoadBatch.Target.RECORDS.request(client, batch));
    try (ProgressInputStream source = ProgressInputStream.open(file)) {
      RowReader rows = RowReader.read(source, field);
      LoadRun run = new LoadRun(node, source, target, false);
      int exit =
          run.load(
              loader -> {
                for (Optional<RowReader.Row> row = rows.next();
                    row.isPresent();
                    row = rows.next()) {
                  store(row.get(), loader);
                }
              },
              () -> hasKeys || keyless.isEmpty());
      if (!hasKeys && keyless.isPresent()) {
        throw RowReader.noField(field, keyless.get());
      }
      return exit;
    }
  }

  private void store(RowReader.Row row, BulkLoader loader) throws InterruptedException {
    if (row instanceof RowReader.Refused refused) {
      loader.refuse(refused.line(), refused.reason(), refused.rows());
    } else if (row instanceof RowReader.Skipped) {
      loader.skip();
    } else if (row instanceof RowReader.Keyless keylessRow) {
      keyless = keyless.or(() -> Optional.of(keylessRow.fields()));
      loader.refuse(keylessRow.line(), "the key field '" + field + "' is missing");
    } else if (row instanceof RowReader.Valid valid) {
      hasKeys = true;
      loader.put(
          new LoadBatch.Row(
              valid.line(), valid.key(), valid.value(), valid.contentType(), valid.ttlMillis()));
    }
  }
}
