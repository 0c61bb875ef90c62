package io.kringle.cli.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.RuntimeJsonMappingException;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.kringle.cli.support.CommandJson;
import io.kringle.common.Bytes;
import java.io.IOException;
import java.io.Reader;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads CSV (RFC 4180) with a header line. Each row becomes a JSON object of strings. */
final class CsvRowReader implements RowReader {
  private final MappingIterator<List<String>> rows;
  private final String field;
  private final List<String> header;

  /** An error in the header, which is reported as the only row. */
  private final Optional<Row> headerError;

  private boolean isErrorReported;

  CsvRowReader(Reader reader, String field) throws IOException {
    CsvMapper mapper =
        CsvMapper.builder()
            .enable(CsvParser.Feature.WRAP_AS_ARRAY, CsvParser.Feature.SKIP_EMPTY_LINES)
            .build();
    mapper.getFactory().setStreamReadConstraints(StreamReadConstraints.defaults());
    this.rows =
        mapper.readerForListOf(String.class).with(CsvSchema.emptySchema()).readValues(reader);
    this.field = field;
    this.header = rows.hasNext() ? rows.next() : List.of();
    this.headerError = headerError(header);
    if (headerError.isEmpty() && !header.isEmpty() && !header.contains(field)) {
      throw RowReader.noField(field, header);
    }
  }

  private static Optional<Row> headerError(List<String> header) {
    Set<String> names = new HashSet<>();
    for (String name : header) {
      if (RowReader.hasLoneSurrogate(name)) {
        return Optional.of(new Refused(1, "the header is not UTF-8"));
      }
      if (!names.add(name)) {
        return Optional.of(
            new Refused(
                1, "the CSV header has the column '" + name + "' twice, so no row is stored"));
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<Row> next() throws IOException {
    if (headerError.isPresent()) {
      Optional<Row> error = isErrorReported ? Optional.empty() : headerError;
      isErrorReported = true;
      return error;
    }
    long line = rows.getCurrentLocation().getLineNr();
    try {
      return rows.hasNext() ? Optional.of(row(line, rows.next())) : Optional.empty();
    } catch (RuntimeJsonMappingException malformed) {
      return Optional.of(new Refused(line, "not CSV: " + reason(malformed)));
    }
  }

  /** Returns the message without the source locations that Jackson adds. */
  private static String reason(RuntimeJsonMappingException malformed) {
    return malformed.getCause() instanceof JsonProcessingException cause
        ? cause.getOriginalMessage()
        : String.valueOf(malformed.getMessage());
  }

  private Row row(long line, List<String> values) {
    if (values.size() != header.size()) {
      return new Refused(
          line,
          values.size()
              + " values are in this row, but the number of columns in the header is "
              + header.size());
    }
    Map<String, String> object = new LinkedHashMap<>();
    for (int i = 0; i < values.size(); i++) {
      if (RowReader.hasLoneSurrogate(values.get(i))) {
        return new Refused(line, "not UTF-8");
      }
      object.put(header.get(i), values.get(i));
    }
    String key = object.getOrDefault(field, "");
    return key.isEmpty()
        ? new Keyless(line, header)
        : new Valid(line, key, Bytes.utf8(CommandJson.MAPPER.valueToTree(object).toString()));
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
