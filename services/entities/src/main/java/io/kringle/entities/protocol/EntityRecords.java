package io.kringle.entities.protocol;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.EntityMetadata.ArchivedReplies;
import io.kringle.entities.messages.EntityMetadata.KeyedReply;
import io.kringle.entities.messages.MaintenanceMessage.Page;
import io.kringle.replication.Edit;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads and writes the state of durable entities (persistent actors) in the replicated store. */
record EntityRecords(Records records, Codec codec) {
  /** Outlasts the election of a leader. The callers' retries cover longer outages. */
  static final Duration MAX_TIMEOUT = Duration.ofSeconds(5);

  private static final int PAGE_SIZE = 256;

  /**
   * An entity as it is stored.
   *
   * @param time the entity's clock when it was read
   */
  record Stored(
      long version, EntitySnapshot snapshot, Optional<String> contentType, long time, int bytes) {}

  void read(EntityId entity, Records.Parts parts, Duration timeout, Consumer<Result<Stored>> done) {
    records.readAttached(
        entity.recordKey(),
        parts,
        timeout,
        result -> done.accept(result.then(attached -> decode(entity, attached))));
  }

  private Result<Stored> decode(EntityId entity, Records.Attached attached) {
    Optional<Bytes> state = attached.record().value();
    return metadata(attached.data())
        .map(metadata ->
            Result.ok(
                new Stored(
                    attached.record().version(),
                    new EntitySnapshot(state, metadata, attached.hasOutlivedValue()),
                    attached.record().contentType(),
                    metadata.clock() + attached.age().toMillis(),
                    state.map(Bytes::size).orElse(0) + attached.data().size())))
        .orElseGet(() ->
            Result.failed(
                Failure.Kind.CORRUPT,
                "the record of " + entity + " was written by a later version of Kringle"));
  }

  private Optional<EntityMetadata> metadata(Bytes data) {
    return data.size() == 0
        ? Optional.of(EntityMetadata.EMPTY)
        : decode(EntityMetadata.class, data);
  }

  private <T> Optional<T> decode(Class<T> type, Bytes data) {
    try {
      return Optional.of(codec.decode(data.array())).filter(type::isInstance).map(type::cast);
    } catch (MalformedMessageException malformed) {
      return Optional.empty();
    }
  }

  /** Replaces one version of an entity, and its alarm. */
  void write(
      EntityId entity,
      long version,
      EntitySnapshot snapshot,
      Optional<String> contentType,
      Optional<Duration> alarm,
      Duration timeout,
      Consumer<Result<WriteOutcome>> done) {
    EntityMetadata metadata = snapshot.metadata();
    Bytes data = metadata.isEmpty() ? Bytes.EMPTY : Bytes.of(codec.encode(metadata));
    records.write(
        new Write(
            entity.recordKey(),
            new WriteCondition.AtVersion(version),
            snapshot.state(),
            Optional.empty(),
            snapshot.state().isPresent() ? contentType : Optional.empty(),
            Optional.of(new Edit.Attach(data, alarm)),
            0),
        timeout,
        done);
  }

  /** Stores replies in a record of their own. */
  void writeReplies(
      String key,
      ArchivedReplies replies,
      Duration timeToLive,
      Consumer<Result<WriteOutcome>> done) {
    Optional<Bytes> value = Optional.of(Bytes.of(codec.encode(replies)));
    records.write(
        new Write(key, WriteCondition.NONE, value, Optional.of(timeToLive)), MAX_TIMEOUT, done);
  }

  /** Reads what {@link #writeReplies} has stored; nothing if that is gone or unreadable. */
  void readReplies(String key, Duration timeout, Consumer<Result<List<KeyedReply>>> done) {
    records.read(
        key,
        timeout,
        result ->
            done.accept(
                result.map(record ->
                    record
                        .value()
                        .flatMap(data -> decode(ArchivedReplies.class, data))
                        .map(ArchivedReplies::replies)
                        .orElse(List.of()))));
  }

  /** Lists the entities of a type that have a state or an alarm, as all with a backlog do. */
  void list(String type, String from, Consumer<Result<Page>> done) {
    records.scan(
        new KeyScan(EntityId.recordPrefix(type), from, PAGE_SIZE, true, List.of(), true),
        MAX_TIMEOUT,
        result -> done.accept(result.map(EntityRecords::entities)));
  }

  private static Page entities(KeyScan.Page page) {
    return new Page(
        page.records().stream().flatMap(each -> EntityId.ofRecord(each.key()).stream()).toList(),
        page.next());
  }
}
