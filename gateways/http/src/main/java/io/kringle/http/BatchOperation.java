package io.kringle.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.DurationText;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One operation of a batch: {@code get}, {@code put} or {@code delete} names its key. */
sealed interface BatchOperation {
  /** Of one batch, reads and writes together. */
  int MAX_SIZE = 4_096;

  /** Reads a record. */
  record Read(String key) implements BatchOperation {}

  /** Puts or deletes a record. */
  record Change(StoreWrite write) implements BatchOperation {
    @Override
    public String key() {
      return write.key();
    }
  }

  /** The key that it is about. */
  String key();

  /**
   * Reads the body of a batch.
   *
   * @throws Problem.Refusal 400 if there are too many operations, one is malformed, or a key has
   *     two: they would be carried out in any order
   */
  static List<BatchOperation> parse(JsonNode body) {
    JsonNode listed = body.path("operations");
    if (!listed.isArray() || body.size() != 1) {
      throw new Problem.Refusal(400, "the body has one field, the list 'operations'");
    }
    if (listed.size() > MAX_SIZE) {
      throw new Problem.Refusal(
          400, "a batch has up to " + MAX_SIZE + " operations, this has " + listed.size());
    }
    List<BatchOperation> operations = new ArrayList<>();
    Set<String> keys = new HashSet<>();
    for (JsonNode each : listed) {
      BatchFields fields = new BatchFields("operation ", operations.size(), each);
      BatchOperation operation = operation(fields);
      fields.refuseOthers();
      if (!keys.add(operation.key())) {
        throw fields.refusal("'" + operation.key() + "' is in the batch already");
      }
      operations.add(operation);
    }
    return operations;
  }

  private static BatchOperation operation(BatchFields fields) {
    Optional<String> put = fields.text("put");
    Optional<String> delete = fields.text("delete");
    Optional<String> get = fields.text("get");
    if (put.isPresent() && delete.isEmpty() && get.isEmpty()) {
      return new Change(
          new StoreWrite(
              put.get(),
              Optional.of(fields.value()),
              condition(fields).orElse(WriteCondition.NONE),
              fields.text("ttl").map(text -> time(fields, text)),
              fields.text("contentType").map(type -> mediaType(fields, type))));
    } else if (delete.isPresent() && put.isEmpty() && get.isEmpty()) {
      StoreWrite write = StoreWrite.delete(delete.get());
      return new Change(condition(fields).map(write::when).orElse(write));
    } else if (get.isPresent() && put.isEmpty() && delete.isEmpty()) {
      return new Read(get.get());
    }
    throw fields.refusal("one of 'get', 'put' and 'delete' has the key");
  }

  private static Optional<WriteCondition> condition(BatchFields fields) {
    List<WriteCondition> conditions = new ArrayList<>();
    fields.version("ifVersion").map(WriteCondition::version).ifPresent(conditions::add);
    if (fields.flag("ifAbsent")) {
      conditions.add(WriteCondition.ABSENT);
    }
    if (fields.flag("ifPresent")) {
      conditions.add(WriteCondition.PRESENT);
    }
    if (conditions.size() > 1) {
      throw fields.refusal("there can be one condition");
    }
    return conditions.stream().findFirst();
  }

  private static String mediaType(BatchFields fields, String text) {
    if (!MediaType.isValid(text)) {
      throw fields.refusal(
          "'contentType' has up to "
              + MediaType.MAX_LENGTH
              + " characters, is not blank, and has no control characters");
    }
    return text;
  }

  private static Duration time(BatchFields fields, String text) {
    return DurationText.parse(text)
        .orElseThrow(() -> fields.refusal("'ttl' is a time, " + DurationText.EXAMPLES));
  }
}
