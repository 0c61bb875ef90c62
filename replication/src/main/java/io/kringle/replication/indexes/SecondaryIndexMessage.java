package io.kringle.replication.indexes;

import static io.kringle.common.access.Role.WRITE;

import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.access.GatewayCallers;
import io.kringle.replication.IndexDefinition;
import io.kringle.replication.KeyScan;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.ArcIndex;
import io.kringle.replication.records.RecordPermissions;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.routing.SentOnce;
import java.util.List;
import java.util.Optional;

/** A request to change, describe or query secondary indexes, or its reply. */
public sealed interface SecondaryIndexMessage extends ClientMessage {

  /** Adds a definition to the catalog, unless it is there. */
  record Declare(IndexDefinition index) implements SecondaryIndexMessage, Mutation {}

  /** Removes a definition from the catalog. */
  record Drop(String map, String name) implements SecondaryIndexMessage, Mutation {
    public Drop {
      IndexDefinition.check(map, name);
    }
  }

  /** The reply to {@link Declare} and {@link Drop}. */
  record CatalogReply(boolean hasChanged) implements SecondaryIndexMessage, Reply {}

  /**
   * Asks an arc for the state of the indexes of a map, or with the empty name of all maps. The arc
   * first adopts the catalog.
   */
  record Survey(Id id, String map) implements SecondaryIndexMessage {
    public Survey {
      if (!map.isEmpty()) {
        IndexDefinition.checkMap(map);
      }
    }
  }

  /** The reply to {@link Survey}. */
  record Surveyed(Arc range, List<ArcIndex> indexes) implements SecondaryIndexMessage, Reply {
    public Surveyed {
      indexes = List.copyOf(indexes);
    }
  }

  /**
   * The entries that a query selects.
   *
   * @param areMismatches whether these are those of the records that the index cannot hold
   */
  record Selection(
      String map,
      String name,
      List<IndexQuery.Value> equal,
      Optional<IndexQuery.Bound> lower,
      Optional<IndexQuery.Bound> upper,
      boolean isDescending,
      boolean areMismatches) {
    public Selection {
      IndexDefinition.check(map, name);
      equal = Ranges.atMost("equal values", IndexField.MAX_FIELDS, equal);
    }
  }

  /**
   * Requests an {@link EntryPage}: the entries from the position {@code from} on, of records with
   * ids from {@code id} up to {@code to}. A position is the key of an entry in the key index.
   */
  record Query(Id id, Id to, Selection selection, String from, int limit, boolean countOnly)
      implements SecondaryIndexMessage, SentOnce {
    public Query {
      Ranges.within("the limit of a page", limit, 1, KeyScan.MAX_LIMIT);
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(
          new SlowLog.Subject("query", GatewayCallers.record(selection.map() + '/')));
    }
  }

  /**
   * A leader's part of a page, as in a scan. The key of each record is its position.
   *
   * @param index the id of the definition
   */
  record EntryPage(
      String index, List<KeyScan.Listed> records, int count, Id end, Optional<String> next)
      implements SecondaryIndexMessage, Reply {
    public EntryPage {
      records = List.copyOf(records);
      Ranges.notNegative("a count", count);
    }

    @Override
    public long valueBytes() {
      return records.stream().mapToLong(KeyScan.Listed::bytes).sum();
    }
  }

  /** Says that the arc does not have the whole index of a {@link Query}. */
  record Incomplete() implements SecondaryIndexMessage, Reply {}

  /** Rejects a request. */
  record Refusal(Failure.Kind kind, String reason) implements SecondaryIndexMessage, Rejection {
    @Override
    public boolean isTransient() {
      return kind == Failure.Kind.UNAVAILABLE;
    }
  }

  /** Registers the type numbers of these messages, and what a client needs to send them. */
  static void register(Schema schema) {
    schema
        .add(580, IndexField.class)
        .add(581, IndexDefinition.class)
        .addCarried(582, IndexDefinition.Catalog.class)
        .add(583, ArcIndex.class)
        .addCarried(584, Declare.class)
        .addCarried(585, Drop.class)
        .addCarried(586, CatalogReply.class)
        .addCarried(587, Survey.class)
        .addCarried(588, Surveyed.class)
        .add(589, IndexQuery.Value.class)
        .add(590, IndexQuery.Bound.class)
        .add(591, Selection.class)
        .addCarried(592, Query.class)
        .addCarried(593, EntryPage.class)
        .addCarried(594, Incomplete.class)
        .addCarried(595, Refusal.class);
    schema
        .allowFromClients(Declare.class, declare -> write(declare.index().map()))
        .allowFromClients(Drop.class, drop -> write(drop.map()))
        .allowFromClients(Survey.class, survey -> read(survey.map()).or(write(survey.map())))
        .allowFromClients(Query.class, query -> read(query.selection().map()));
  }

  /** A position reveals other records' fields and keys, so a reader needs the whole map. */
  private static Requirement read(String map) {
    return RecordPermissions.read(map.isEmpty() ? "" : map + '/');
  }

  private static Requirement write(String map) {
    return Requirement.key(map.isEmpty() ? "" : map + '/', WRITE);
  }
}
