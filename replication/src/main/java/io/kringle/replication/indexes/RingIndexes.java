package io.kringle.replication.indexes;

import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.MismatchPage;
import io.kringle.Names;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.Result;
import io.kringle.replication.IndexDefinition;
import io.kringle.replication.Indexes;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Records;
import io.kringle.replication.indexes.SecondaryIndexMessage.CatalogReply;
import io.kringle.replication.indexes.SecondaryIndexMessage.Declare;
import io.kringle.replication.indexes.SecondaryIndexMessage.Drop;
import io.kringle.replication.indexes.SecondaryIndexMessage.Query;
import io.kringle.replication.indexes.SecondaryIndexMessage.Selection;
import io.kringle.replication.indexes.SecondaryIndexMessage.Survey;
import io.kringle.replication.indexes.SecondaryIndexMessage.Surveyed;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.ArcIndex;
import io.kringle.replication.messages.stored.FieldOrder;
import io.kringle.replication.messages.stored.IndexEntries;
import io.kringle.replication.records.KeyCollector;
import io.kringle.replication.records.ScanRounds;
import io.kringle.replication.requests.ArcWalk;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.requests.OperationServer;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Executes this node's declarations and queries of secondary indexes. */
public final class RingIndexes implements Indexes {
  private static final Id CATALOG = Id.ofKey(IndexDefinition.Catalog.KEY);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** The timeouts of a declaration and of a query that wait for an index build. */
  private static final Duration DECLARATION_WAIT = Duration.ofSeconds(3);

  private static final Duration QUERY_WAIT = Duration.ofMillis(500);
  private static final int MISMATCH_PAGE = 100;
  private static final int MAX_COUNTS = 4;

  private final OperationClient client;
  private Optional<IndexAudit> audit = Optional.empty();

  public RingIndexes(OperationClient client) {
    this.client = client;
  }

  /** Registers the leader and the requests, after those of records. */
  public void register(Records records) {
    OperationServer server = client.server();
    IndexCatalog catalog = new IndexCatalog(records, client.node.codec);
    audit = Optional.of(new IndexAudit(server.node, server.groups));
    server.groups.subjects.addDuty(leader -> new IndexLeader(leader, catalog));
    server.onLeader(
        Declare.class,
        _ -> CATALOG,
        IndexLeader.class,
        (_, it, reply) -> catalog.declare(it.index(), reply));
    server.onLeader(
        Drop.class,
        _ -> CATALOG,
        IndexLeader.class,
        (_, it, reply) -> catalog.drop(it.map(), it.name(), reply));
    server.onLeader(Survey.class, Survey::id, IndexLeader.class, IndexLeader::survey);
    server.onLeader(Query.class, Query::id, IndexLeader.class, IndexLeader::query);
  }

  /** Starts the audit of this node's entries, if that is due. Called twice a second. */
  public void maintain() {
    audit.ifPresent(IndexAudit::maintain);
  }

  @Override
  public void declare(IndexDefinition index, Duration timeout, Consumer<Result<Boolean>> done) {
    for (IndexField field : index.fields()) {
      // Such an index would be complete and empty. A stored one must still be decoded.
      if (field.path().startsWith("$.")
          || field.path().endsWith("]")
          || field.path().contains("].")) {
        client.fail(
            done,
            Failure.Kind.INVALID,
            "the path of a field has only names and dots, such as lines.product, which stands for"
                + " each element of a list; was "
                + Names.abbreviate(field.path()));
        return;
      }
    }
    change(new Declare(index), timeout)
        .then(
            _ -> await(index.map(), index.name(), client.node.deadline(DECLARATION_WAIT), timeout))
        .map(IndexStatus::isComplete)
        .start(done);
  }

  @Override
  public void drop(String map, String name, Duration timeout, Consumer<Result<Boolean>> done) {
    validated(
        () ->
            change(new Drop(map, name), timeout)
                .then(existed -> survey(map, timeout).map(_ -> existed)),
        done);
  }

  private Async<Boolean> change(ClientMessage request, Duration timeout) {
    return done ->
        client.call(CATALOG, request, timeout, CatalogReply.class, CatalogReply::hasChanged, done);
  }

  private <T> void validated(Supplier<Async<T>> operation, Consumer<Result<T>> done) {
    Async<T> valid;
    try {
      valid = operation.get();
    } catch (IllegalArgumentException invalid) {
      client.fail(done, Failure.Kind.INVALID, String.valueOf(invalid.getMessage()));
      return;
    }
    valid.start(done);
  }

  /** Makes every arc adopt the catalog, and sums up the states of their indexes. */
  private Async<List<IndexStatus>> survey(String map, Duration timeout) {
    ArcWalk.Visitor<List<ArcIndex>> visitor =
        (rest, visited) ->
            client.call(
                rest.from(),
                new Survey(rest.from(), map),
                timeout,
                Surveyed.class,
                it -> new ArcWalk.Piece<>(it.range(), it.indexes()),
                visited);
    Async<List<ArcWalk.Piece<List<ArcIndex>>>> walk =
        done -> ArcWalk.over(client, ArcWalk.sectors(client), oncePerArc(visitor), done);
    return walk.map(pieces -> sum(pieces.stream().map(ArcWalk.Piece::value).toList()));
  }

  /** A walk cuts an arc at the borders of sectors, but its records must count once. */
  private static ArcWalk.Visitor<List<ArcIndex>> oncePerArc(
      ArcWalk.Visitor<List<ArcIndex>> visitor) {
    Set<Id> seen = new HashSet<>();
    return (rest, visited) ->
        visitor.visit(
            rest,
            result ->
                visited.accept(
                    result.map(piece ->
                        seen.add(piece.range().from())
                            ? piece
                            : new ArcWalk.Piece<>(
                                piece.range(),
                                piece.value().stream()
                                    .map(it ->
                                        new ArcIndex(
                                            it.definition(), it.id(), false, it.cursor(), 0))
                                    .toList()))));
  }

  private static List<IndexStatus> sum(List<List<ArcIndex>> arcs) {
    List<ArcIndex> all = arcs.stream().flatMap(List::stream).toList();
    return all.stream()
        .map(ArcIndex::definition)
        .distinct()
        .sorted(
            Comparator.comparing(IndexDefinition::map, KeyScan.ORDER)
                .thenComparing(IndexDefinition::name))
        .map(index -> {
          List<ArcIndex> own = all.stream().filter(it -> it.definition().equals(index)).toList();
          boolean isComplete = own.stream().filter(ArcIndex::isComplete).count() == arcs.size();
          return new IndexStatus(
              index.map(),
              index.name(),
              index.fields(),
              isComplete,
              own.stream().mapToLong(ArcIndex::examined).sum(),
              0);
        })
        .toList();
  }

  /** Yields the state of an index once it is complete, or at a time. */
  private Async<IndexStatus> await(String map, String name, long until, Duration timeout) {
    return survey(map, timeout)
        .then(all ->
            done -> {
              IndexStatus index =
                  all.stream().filter(it -> it.name().equals(name)).findFirst().orElse(null);
              if (index == null) {
                done.accept(
                    Result.failed(
                        Failure.Kind.NOT_FOUND,
                        "the map %s has no index '%s'; %s"
                            .formatted(
                                Names.abbreviate(map),
                                name,
                                all.isEmpty()
                                    ? "declare it first"
                                    : "it has " + all.stream().map(IndexStatus::name).toList())));
              } else if (index.isComplete() || client.node.world.now() - until >= 0) {
                done.accept(Result.ok(index));
              } else {
                client.node.world.after(
                    POLL_INTERVAL, () -> await(map, name, until, timeout).start(done));
              }
            });
  }

  @Override
  public void list(String map, Duration timeout, Consumer<Result<List<IndexStatus>>> done) {
    validated(
        () -> {
          var _ = new Survey(CATALOG, map);
          return survey(map, timeout)
              .then(all -> Async.all(all, MAX_COUNTS, index -> withMismatches(index, timeout)));
        },
        done);
  }

  private Async<IndexStatus> withMismatches(IndexStatus index, Duration timeout) {
    if (!index.isComplete()) {
      return Async.of(index);
    }
    return count(mismatchesOf(index.map(), index.name()), timeout)
        .map(count ->
            new IndexStatus(
                index.map(), index.name(), index.fields(), true, index.examined(), count));
  }

  @Override
  public void query(
      String map, IndexQuery query, Duration timeout, Consumer<Result<KeyScan.Page>> done) {
    validated(
        () ->
            page(selection(map, query), query.after(), query.limit(), timeout)
                .map(RingIndexes::byRecord),
        done);
  }

  /** A record that has changed between two requests for one page is listed once. */
  private static KeyScan.Page byRecord(KeyScan.Page page) {
    Set<String> keys = new HashSet<>();
    List<KeyScan.Listed> records = new ArrayList<>(page.records().size());
    for (KeyScan.Listed each : page.records()) {
      String key = IndexEntries.recordOf(each.key());
      if (keys.add(key)) {
        records.add(
            new KeyScan.Listed(
                key,
                each.version(),
                each.value(),
                each.contentType(),
                each.timeToLive(),
                each.fence()));
      }
    }
    return new KeyScan.Page(records, page.next());
  }

  @Override
  public void count(String map, IndexQuery query, Duration timeout, Consumer<Result<Long>> done) {
    validated(() -> count(selection(map, query), timeout), done);
  }

  @Override
  public void mismatches(
      String map,
      String name,
      Optional<String> after,
      Duration timeout,
      Consumer<Result<MismatchPage>> done) {
    Function<KeyScan.Listed, MismatchPage.Mismatch> describe =
        each ->
            new MismatchPage.Mismatch(
                IndexEntries.recordOf(each.key()).substring(map.length() + 1),
                IndexEntries.reasonOf(each.key()).orElse(""));
    validated(
        () ->
            page(mismatchesOf(map, name), after, MISMATCH_PAGE, timeout)
                .map(page ->
                    new MismatchPage(page.records().stream().map(describe).toList(), page.next())),
        done);
  }

  private static Selection mismatchesOf(String map, String name) {
    return new Selection(map, name, List.of(), Optional.empty(), Optional.empty(), false, true);
  }

  private static Selection selection(String map, IndexQuery query) {
    Stream.concat(
            query.equal().stream(),
            Stream.concat(query.lower().stream(), query.upper().stream())
                .map(IndexQuery.Bound::value))
        .forEach(value -> {
          Ranges.atMost(
              "the length of a value in a query", FieldOrder.MAX_BYTES, value.text().length());
          Names.checkEncodable("a value in a query", value.text());
        });
    return new Selection(
        map,
        query.index(),
        query.equal(),
        query.lower(),
        query.upper(),
        query.isDescending(),
        false);
  }

  /** Yields records whose keys are their positions, and the cursor. */
  private Async<KeyScan.Page> page(
      Selection selection, Optional<String> after, int limit, Duration timeout) {
    Ranges.within("the limit of a page", limit, 1, KeyScan.MAX_LIMIT);
    String from =
        after
            .filter(cursor -> !cursor.isEmpty())
            .map(cursor ->
                EntryPages.position(selection, cursor)
                    .orElseThrow(() -> new IllegalArgumentException(EntryPages.FOREIGN_CURSOR)))
            .orElse("");
    Async<KeyScan.Page> attempt =
        done ->
            new KeyCollector(client, new EntryPages(selection, from, limit, false), timeout, done)
                .collect();
    return whenComplete(selection, attempt, timeout)
        .map(page ->
            new KeyScan.Page(
                page.records(), page.next().map(next -> EntryPages.cursor(selection, next))));
  }

  private Async<Long> count(Selection selection, Duration timeout) {
    Async<Long> attempt =
        done ->
            new ScanRounds(
                    client,
                    new EntryPages(selection, "", KeyScan.MAX_LIMIT, true),
                    () -> client.node.deadline(timeout),
                    _ -> {})
                .countAll(done);
    return whenComplete(selection, attempt, timeout);
  }

  /**
   * An arc may lack an index after a restore or a recovery, and then learns of it from the survey.
   */
  private <T> Async<T> whenComplete(Selection selection, Async<T> attempt, Duration timeout) {
    return done ->
        attempt.start(result -> {
          if (result.fold(_ -> true, failure -> !failure.equals(EntryPages.INCOMPLETE))) {
            done.accept(result);
          } else {
            await(selection.map(), selection.name(), client.node.deadline(QUERY_WAIT), timeout)
                .<T>then(index ->
                    index.isComplete()
                        ? attempt
                        : failed -> failed.accept(Result.failed(progress(index))))
                .start(done);
          }
        });
  }

  private static Failure progress(IndexStatus index) {
    return Failure.of(
        Failure.Kind.UNAVAILABLE,
        "%s is still being built, and has read %d records so far; retry later"
            .formatted(IndexDefinition.describe(index.map(), index.name()), index.examined()));
  }

  @Override
  public List<IndexDefinition> building() {
    return audit.isEmpty()
        ? List.of()
        : client.server().groups.leaders().stream()
            .flatMap(leader -> leader.replica.marks().indexes().stream())
            .filter(index -> !index.isDropped() && !index.isComplete())
            .map(ArcIndex::definition)
            .distinct()
            .toList();
  }

  @Override
  public long repairs() {
    return audit.map(IndexAudit::repairs).orElse(0L);
  }
}
