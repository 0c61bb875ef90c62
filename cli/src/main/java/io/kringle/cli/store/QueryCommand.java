package io.kringle.cli.store;

import io.kringle.IndexField;
import io.kringle.ScanOptions;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.store.http.IndexJson;
import io.kringle.store.http.StorePaths;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Queries a secondary index. The values get the types of its fields. */
@Command(
    name = "query",
    description = {
      "Print the records that an index selects, in its order; exit 3 if it does not exist.",
      "Each line has the key and the value, as in 'kringle scan'. The bounds apply to the field"
          + " after the equal ones."
    })
final class QueryCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "MAP", description = IndexCommand.MAP)
  private String map = "";

  @Parameters(index = "1", paramLabel = "INDEX", description = IndexCommand.INDEX)
  private String index = "";

  @Parameters(index = "2..*", paramLabel = "VALUE", description = "The values of the first fields.")
  private List<String> equal = List.of();

  @Option(names = "--at-least", paramLabel = "VALUE", description = "The inclusive lower bound.")
  private Optional<String> atLeast = Optional.empty();

  @Option(
      names = "--greater-than",
      paramLabel = "VALUE",
      description = "The exclusive lower bound.")
  private Optional<String> greaterThan = Optional.empty();

  @Option(names = "--at-most", paramLabel = "VALUE", description = "The inclusive upper bound.")
  private Optional<String> atMost = Optional.empty();

  @Option(names = "--less-than", paramLabel = "VALUE", description = "The exclusive upper bound.")
  private Optional<String> lessThan = Optional.empty();

  @Option(names = "--descending", description = "Begin with the highest values.")
  private boolean isDescending;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Print at most N records. Default: all.")
  private Optional<Long> limit = Optional.empty();

  @Option(names = "--count", description = "Print only the number of records.")
  private boolean counts;

  private List<IndexField> fields = List.of();

  @Override
  public void run() {
    limit.ifPresent(number -> ArgumentChecks.atLeast(1, "--limit", number));
    NodeClient client = node.client();
    client
        .get(StorePaths.INDEXES)
        .param("map", map)
        .noTimeout()
        .read(IndexJson.IndexList.class)
        .indexes()
        .stream()
        .filter(each -> each.name().equals(index))
        .forEach(each -> fields = each.fields());
    long left = limit.orElse(Long.MAX_VALUE);
    Optional<String> after = Optional.empty();
    do {
      IndexJson.Matches page =
          client
              .post(StorePaths.QUERY, map, index)
              .json(query((int) Math.min(left, ScanOptions.MAX_LIMIT), after))
              .noTimeout()
              .read(IndexJson.Matches.class);
      page.count().ifPresent(count -> node.print(page, count.toString()));
      page.records().orElse(List.of()).forEach(record -> ScanCommand.print(node, record));
      left -= page.records().orElse(List.of()).size();
      after = page.next();
    } while (after.isPresent() && left > 0);
  }

  private IndexJson.Query query(int size, Optional<String> after) {
    int next = equal.size();
    return new IndexJson.Query(
        Optional.of(IntStream.range(0, next).mapToObj(i -> typed(i, equal.get(i))).toList()),
        atLeast.map(text -> typed(next, text)),
        greaterThan.map(text -> typed(next, text)),
        atMost.map(text -> typed(next, text)),
        lessThan.map(text -> typed(next, text)),
        Optional.of(isDescending),
        Optional.of(size),
        after,
        Optional.of(counts));
  }

  /** Text that does not have its field's type stays text, so that the node says what is wrong. */
  private Object typed(int field, String text) {
    IndexField.Type type = field < fields.size() ? fields.get(field).type() : IndexField.Type.TEXT;
    if (type == IndexField.Type.BOOLEAN && List.of("true", "false").contains(text)) {
      return Boolean.valueOf(text);
    }
    try {
      return type == IndexField.Type.NUMBER ? new BigDecimal(text) : text;
    } catch (NumberFormatException notANumber) {
      return text;
    }
  }
}
