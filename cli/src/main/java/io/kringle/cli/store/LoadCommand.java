package io.kringle.cli.store;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.load.BulkLoader;
import io.kringle.cli.load.LoadBatch;
import io.kringle.cli.load.LoadRun;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.cli.support.TerminalEscapes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code load FILE --key FIELD}: JSON Lines or CSV into the store. */
@Command(
    name = "load",
    description = {
      "Store every row of a file: JSON Lines, or CSV with a header line.",
      "Each row is stored under the value of its key field, as JSON: a JSON row as it stands there."
          + " A key that has a value already is overwritten; of several rows of a key the last one"
          + " stays.",
      "Rows that cannot be stored are reported with their line numbers, and the command then exits"
          + " 1. When the node does not take a row for a minute, it ends there and exits 5.",
      "Interrupted, it says how much is stored. Nothing is resumed: run again, it starts from the"
          + " first row."
    },
    mixinStandardHelpOptions = true)
final class LoadCommand implements Callable<Integer> {
  private static final int NAMED_FIELDS = 20;

  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "FILE", description = "The file; - for standard input.")
  private String file = "";

  @Option(
      names = "--key",
      required = true,
      paramLabel = "FIELD",
      description = "The field that holds the key.")
  private String field = "";

  /** The fields of the first row without a key, while no row had one. */
  private Optional<List<String>> keyless = Optional.empty();

  private boolean hasKeys;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (ProgressInputStream source = ProgressInputStream.open(file)) {
      RowReader rows = RowReader.read(source, field);
      LoadRun run = new LoadRun(node, source, LoadBatch.Target.RECORDS, false);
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
        throw noField(field, keyless.get());
      }
      return exit;
    }
  }

  /** No row of a file has the field that was named: one mistake, not one of each row. */
  static CommandFailure noField(String field, List<String> fields) {
    String some = String.join(", ", fields.subList(0, Math.min(fields.size(), NAMED_FIELDS)));
    return CommandFailure.usage(
        "no row has a key in a field '"
            + TerminalEscapes.text(field)
            + "'; the fields are "
            + TerminalEscapes.text(some)
            + (fields.size() > NAMED_FIELDS ? ", …" : ""));
  }

  private void store(RowReader.Row row, BulkLoader loader) throws InterruptedException {
    if (row instanceof RowReader.Refused refused) {
      loader.refuse(refused.line(), refused.reason());
    } else if (row instanceof RowReader.Keyless without) {
      keyless = keyless.or(() -> Optional.of(without.fields()));
      loader.refuse(without.line(), "no field '" + field + "' to take the key from");
    } else if (row instanceof RowReader.Good good) {
      hasKeys = true;
      loader.put(good.line(), good.key(), good.value());
    }
  }
}
