package io.kringle.store.http;

import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;

import io.kringle.DurationText;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.common.access.Grant;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.RequestJson;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A get, put or delete in the body of a batch or a transaction.
 *
 * @param write empty for a get
 */
record KeyOperation(String key, Optional<StoreWrite> write) {
  /** Rejects a malformed operation with 400; {@code item} names it in the error. */
  static KeyOperation parse(String item, StoreJson.Operation json) {
    List<String> keys =
        Stream.of(json.get(), json.put(), json.delete()).flatMap(Optional::stream).toList();
    if (keys.size() != 1) {
      throw badRequest(item + " must have exactly one of 'get', 'put' and 'delete'");
    }
    String key = keys.get(0);
    Optional<WriteCondition> condition = condition(item, json);
    if (json.put().isPresent()) {
      if (!json.contentType().map(MediaType::isValid).orElse(true)) {
        throw badRequest(
            "%s.contentType must be non-blank text of up to %d characters, without control characters"
                .formatted(item, MediaType.MAX_LENGTH));
      }
      byte[] value = RequestJson.bytes(item, json.value(), json.base64());
      Optional<Duration> ttl = json.ttl().map(text -> ttl(item, text));
      WriteCondition when = condition.orElse(WriteCondition.NONE);
      StoreWrite put = new StoreWrite(key, Optional.of(value), when, ttl, json.contentType());
      return new KeyOperation(key, Optional.of(put));
    }
    if (json.value().or(json::base64).or(json::ttl).or(json::contentType).isPresent()) {
      throw badRequest(item + ": value, base64, ttl and contentType apply only to 'put'");
    }
    if (json.get().isPresent() && condition.isPresent()) {
      throw badRequest(item + ": conditions apply only to 'put' and 'delete'");
    }
    return new KeyOperation(
        key,
        json.delete()
            .map(StoreWrite::delete)
            .map(write -> condition.map(write::when).orElse(write)));
  }

  private static Optional<WriteCondition> condition(String item, StoreJson.Operation json) {
    if (json.ifVersion().orElse(0L) < 0) {
      throw badRequest(item + ".ifVersion must not be negative");
    }
    List<WriteCondition> conditions = new ArrayList<>();
    json.ifVersion().map(WriteCondition::version).ifPresent(conditions::add);
    if (json.ifAbsent()) {
      conditions.add(WriteCondition.ABSENT);
    }
    if (json.ifPresent()) {
      conditions.add(WriteCondition.PRESENT);
    }
    if (conditions.size() > 1) {
      throw badRequest(item + " may have only one condition");
    }
    return conditions.stream().findFirst();
  }

  private static Duration ttl(String item, String text) {
    return DurationText.parse(text)
        .orElseThrow(() -> badRequest(item + ".ttl must be a duration, " + DurationText.EXAMPLES));
  }

  boolean isRead() {
    return write.isEmpty();
  }

  /** Rejects a caller that lacks the role or the prefix with 403. */
  void authorize(Grant caller) {
    ProblemException.forbidIf(caller.keyDenial(isRead() ? READ : WRITE, key));
  }

  static StoreJson.Result found(StoreEntry entry, long version) {
    int status = entry.isPresent() ? 200 : 404;
    return StoreJson.Result.of(
        entry.key(), status, version, entry.contentType(), JsonBytes.of(entry.value()));
  }

  static StoreJson.Result written(StoreWrite write, WriteResult outcome, long version) {
    int status;
    if (write.value().isPresent()) {
      status = outcome.written() ? (outcome.created() ? 201 : 200) : 412;
    } else {
      status =
          outcome.written() ? 204 : write.condition().equals(WriteCondition.PRESENT) ? 404 : 412;
    }
    return StoreJson.Result.of(write.key(), status, version, Optional.empty(), JsonBytes.NONE);
  }
}
