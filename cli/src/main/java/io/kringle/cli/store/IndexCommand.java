package io.kringle.cli.store;

import io.kringle.IndexField;
import io.kringle.IndexStatus;
import io.kringle.MismatchPage;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import io.kringle.store.http.IndexJson;
import io.kringle.store.http.StorePaths;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Declares, lists and drops secondary indexes. */
@Command(
    name = "index",
    description = "Find records by their JSON fields; manage the indexes.",
    subcommands = QueryCommand.class)
public final class IndexCommand {
  static final String MAP = "The map: the part of its keys before the first slash.";
  static final String INDEX = "The name of the index.";

  @Command(
      description = {
        "Declare an index; repeating that changes nothing.",
        "The servers then keep it for all writers. On a large map, they go on building it after"
            + " this command has ended."
      })
  void create(
      @Mixin ClientOptions node,
      @Parameters(index = "0", paramLabel = "MAP", description = MAP) String map,
      @Parameters(index = "1", paramLabel = "INDEX", description = INDEX) String index,
      @Parameters(
              index = "2..*",
              arity = "1..*",
              paramLabel = "FIELD:TYPE",
              description =
                  "Up to four fields, such as address.city:text. The types are text, number,"
                      + " boolean and time.")
          List<String> fields) {
    IndexJson.Declaration declaration =
        new IndexJson.Declaration(fields.stream().map(IndexCommand::field).toList());
    node.print(
        node.client().put(StorePaths.INDEX, map, index).json(declaration),
        IndexJson.Declared.class,
        declared ->
            declared.isComplete()
                ? "complete"
                : "being built; 'kringle index list' shows the progress");
  }

  private static IndexJson.Field field(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 0) {
      throw CommandFailure.usage(
          "a field needs its type, as in customer:text; was " + TerminalEscapes.text(text));
    }
    return new IndexJson.Field(text.substring(0, colon), text.substring(colon + 1));
  }

  @Command(description = "List the indexes, with their progress and their mismatches.")
  void list(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "MAP", arity = "0..1", description = "Only those of this map.")
          Optional<String> map) {
    node.print(
        node.client().get(StorePaths.INDEXES).param("map", map).noTimeout(),
        IndexJson.IndexList.class,
        IndexCommand::table);
  }

  private static String table(IndexJson.IndexList all) {
    TextTable table = new TextTable("MAP", "INDEX", "FIELDS", "STATE", "MISMATCHES");
    for (IndexStatus index : all.indexes()) {
      table.add(
          index.map(),
          index.name(),
          index.fields().stream().map(IndexField::toString).collect(Collectors.joining(" ")),
          index.isComplete() ? "complete" : "building, " + index.examined() + " records read",
          index.isComplete() ? index.mismatches() : "-");
    }
    return all.indexes().isEmpty() ? "no indexes" : table.toString();
  }

  @Command(description = "List the records that an index cannot hold, each with the reason.")
  void mismatches(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "MAP", description = MAP) String map,
      @Parameters(paramLabel = "INDEX", description = INDEX) String index) {
    NodeClient client = node.client();
    new Pager<>(
            () -> client.get(StorePaths.MISMATCHES, map, index),
            MismatchPage.class,
            MismatchPage::next)
        .forEach(page ->
            page.mismatches()
                .forEach(each ->
                    node.print(
                        each,
                        TerminalEscapes.text(map + '/' + each.key())
                            + '\t'
                            + TerminalEscapes.text(each.reason()))));
  }

  @Command(description = "Drop an index, and keep the records; exit 3 if it does not exist.")
  void drop(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "MAP", description = MAP) String map,
      @Parameters(paramLabel = "INDEX", description = INDEX) String index) {
    node.client().delete(StorePaths.INDEX, map, index).send();
  }
}
