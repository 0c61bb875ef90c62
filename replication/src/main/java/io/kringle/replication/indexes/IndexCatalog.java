package io.kringle.replication.indexes;

import io.kringle.Names;
import io.kringle.WriteCondition;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.IndexDefinition;
import io.kringle.replication.IndexDefinition.Catalog;
import io.kringle.replication.Records;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.indexes.SecondaryIndexMessage.CatalogReply;
import io.kringle.replication.indexes.SecondaryIndexMessage.Refusal;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads and changes the record with the definitions of all indexes, on a member. */
record IndexCatalog(Records records, Codec codec) {
  /** Every arc has the definitions in its marks. This is enough for about 300 usual ones. */
  static final int MAX_BYTES = 16 << 10;

  /** Bounds the entries of a record, which must fit a log entry beside the largest value. */
  static final int MAX_PER_MAP = 8;

  /** Longer than an attempt of the request that waits, whose repetition gains from the result. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  void read(Consumer<Result<List<IndexDefinition>>> done) {
    records.read(
        Catalog.KEY,
        TIMEOUT,
        result -> done.accept(result.then(this::decode).map(Catalog::indexes)));
  }

  private Result<Catalog> decode(Versioned record) {
    try {
      if (record.value().isEmpty()) {
        return Result.ok(Catalog.EMPTY);
      } else if (codec.decode(record.value().get().array()) instanceof Catalog catalog) {
        return Result.ok(catalog);
      }
    } catch (MalformedMessageException malformed) {
      return unreadable(String.valueOf(malformed.getMessage()));
    }
    return unreadable("it has another type");
  }

  private static Result<Catalog> unreadable(String reason) {
    return Result.failed(
        Failure.Kind.CORRUPT, "cannot read the record " + Catalog.KEY + ": " + reason);
  }

  void declare(IndexDefinition index, Consumer<Reply> done) {
    change(all -> with(all, index), done);
  }

  private static Result<List<IndexDefinition>> with(
      List<IndexDefinition> all, IndexDefinition index) {
    IndexDefinition known =
        all.stream().filter(it -> it.is(index.map(), index.name())).findFirst().orElse(null);
    if (known != null) {
      return known.equals(index)
          ? Result.ok(all)
          : Result.failed(
              Failure.Kind.INVALID,
              "%s exists with the fields %s, not %s; choose another name, or drop it first"
                  .formatted(
                      IndexDefinition.describe(index.map(), index.name()),
                      known.fields(),
                      index.fields()));
    }
    return all.stream().filter(it -> it.map().equals(index.map())).count() < MAX_PER_MAP
        ? Result.ok(Stream.concat(all.stream(), Stream.of(index)).toList())
        : Result.failed(
            Failure.Kind.INVALID,
            "the map %s already has %d indexes, which is the maximum"
                .formatted(Names.abbreviate(index.map()), MAX_PER_MAP));
  }

  void drop(String map, String name, Consumer<Reply> done) {
    change(all -> Result.ok(all.stream().filter(it -> !it.is(map, name)).toList()), done);
  }

  /**
   * Both changes are idempotent, so the sender repeats one that has met a conflict or a failure.
   */
  private void change(
      Function<List<IndexDefinition>, Result<List<IndexDefinition>>> edit, Consumer<Reply> done) {
    Async<Versioned> stored = read -> records.read(Catalog.KEY, TIMEOUT, read);
    stored
        .<Reply>then(record ->
            replied ->
                decode(record)
                    .proceed(
                        replied,
                        catalog ->
                            edit.apply(catalog.indexes())
                                .proceed(replied, next -> write(record, catalog, next, replied))))
        .start(result -> done.accept(result.fold(reply -> reply, IndexCatalog::refusal)));
  }

  private void write(
      Versioned record, Catalog before, List<IndexDefinition> next, Consumer<Result<Reply>> done) {
    Bytes value = Bytes.of(codec.encode(new Catalog(next, before.unknown())));
    if (next.equals(before.indexes())) {
      done.accept(Result.ok(new CatalogReply(false)));
    } else if (value.size() > MAX_BYTES) {
      done.accept(
          Result.failed(
              Failure.Kind.INVALID,
              "the definitions of the ring's indexes would exceed %d bytes; drop another index first"
                  .formatted(MAX_BYTES)));
    } else {
      records.write(
          new Write(Catalog.KEY, WriteCondition.version(record.version()), Optional.of(value)),
          TIMEOUT,
          result ->
              done.accept(
                  result.map(outcome ->
                      outcome instanceof WriteOutcome.Written
                          ? new CatalogReply(true)
                          : new ClientMessage.Busy())));
    }
  }

  private static Reply refusal(Failure failure) {
    return switch (failure.kind()) {
      case INVALID, CORRUPT -> new Refusal(failure.kind(), failure.message());
      case UNAVAILABLE -> new Refusal(Failure.Kind.UNAVAILABLE, failure.message());
      default -> new ClientMessage.Dropped();
    };
  }
}
