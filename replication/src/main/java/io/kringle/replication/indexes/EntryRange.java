package io.kringle.replication.indexes;

import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.IndexDefinition;
import io.kringle.replication.StorageReader.KeyRange;
import io.kringle.replication.indexes.SecondaryIndexMessage.Selection;
import io.kringle.replication.messages.stored.ArcIndex;
import io.kringle.replication.messages.stored.FieldOrder;
import io.kringle.replication.messages.stored.IndexEntries;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Translates the conditions of a query into a range of the key index. */
final class EntryRange {
  /** Follows a value in a bound that lies above all entries with that value. */
  private static final char ABOVE = IndexEntries.END + 1;

  private EntryRange() {}

  /** Fails with {@code INVALID} if the conditions do not fit the index. */
  static Result<KeyRange> of(ArcIndex index, Selection query) {
    String start = IndexEntries.PREFIX + index.id();
    if (query.areMismatches()) {
      return Result.ok(
          new KeyRange(
              start + IndexEntries.MISMATCH, start + (char) (IndexEntries.MISMATCH + 1), false));
    }
    List<IndexField> fields = index.definition().fields();
    int equal = query.equal().size();
    if (equal + (query.lower().isPresent() || query.upper().isPresent() ? 1 : 0) > fields.size()) {
      return Result.failed(
          Failure.Kind.INVALID,
          "the query has conditions for more fields than %s has: %s"
              .formatted(IndexDefinition.describe(query.map(), query.name()), fields));
    }
    return Result.all(
            IntStream.range(0, equal)
                .mapToObj(i -> encode(fields.get(i), query.equal().get(i)))
                .toList())
        .then(values -> {
          StringBuilder text = new StringBuilder(start).append(fields.size());
          values.forEach(value -> text.append(value).append(IndexEntries.END));
          String common = text.toString();
          int last = common.length() - 1;
          String afterAll = common.substring(0, last) + (char) (common.charAt(last) + 1);
          return border(common, fields, equal, query.lower(), true)
              .then(from ->
                  border(common, fields, equal, query.upper(), false)
                      .map(to ->
                          new KeyRange(
                              from.orElse(common), to.orElse(afterAll), query.isDescending())));
        });
  }

  private static Result<Optional<String>> border(
      String common,
      List<IndexField> fields,
      int field,
      Optional<IndexQuery.Bound> bound,
      boolean isLower) {
    return bound
        .map(it ->
            encode(fields.get(field), it.value())
                .map(value ->
                    Optional.of(
                        common + value + (it.isInclusive() == isLower ? IndexEntries.END : ABOVE))))
        .orElse(Result.ok(Optional.empty()));
  }

  private static Result<String> encode(IndexField field, IndexQuery.Value value) {
    boolean fits =
        value.type() == field.type()
            || (value.type() == IndexField.Type.TEXT && field.type() == IndexField.Type.TIME);
    return Optional.of(value.text())
        .filter(_ -> fits)
        .flatMap(text -> FieldOrder.encode(field.type(), text))
        .map(Result::ok)
        .orElseGet(() ->
            Result.failed(
                Failure.Kind.INVALID,
                "the query's value for the field '%s' must be %s, but is the %s %s"
                    .formatted(
                        field.path(),
                        FieldOrder.describe(field.type()),
                        value.type().name().toLowerCase(Locale.ROOT),
                        Names.abbreviate(value.text()))));
  }
}
