package io.kringle.workloads.transactions;

import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.MapEntry;
import io.kringle.MapPage;
import io.kringle.ScanOptions;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Writes a map, one write at a time for each key, and checks the queries of its indexes against the
 * values that each key may have had meanwhile. One of the indexes is dropped and declared again.
 */
final class IndexChecker {
  static final Figure QUERIES =
      Figure.total("queries", "queries of indexes whose pages were checked");

  private static final String MAP = "items";
  private static final String BY_GROUP = "by-group";
  private static final String BY_TAG = "by-tag";
  private static final int KEYS = 24;
  private static final int GROUPS = 3;
  private static final int RANKS = 10;

  private final RingContext context;

  /** The writes of each key. Only the last may be unacknowledged. */
  private final Map<String, List<Change>> histories = new LinkedHashMap<>();

  /** The keys that may be written now. One whose write has an unknown outcome never returns. */
  private final List<String> idle = new ArrayList<>();

  private int restores;

  /**
   * A value, which {@code serial} makes unique.
   *
   * @param rank an {@link Integer}, or text that the index cannot hold
   */
  public record Item(String group, Object rank, List<Integer> tags, int serial, String padding) {}

  private static final class Change {
    final Optional<Item> value;
    long acknowledgedAt = Long.MAX_VALUE;

    Change(Optional<Item> value) {
      this.value = value;
    }
  }

  /** A query, and what it means. */
  private record Question(IndexQuery query, Predicate<Item> selects, Comparator<Item> order) {}

  IndexChecker(RingContext context) {
    this.context = context;
  }

  private static KringleMap<Item> map(Application node) {
    return node.kringle().store().map(MAP, Item.class);
  }

  void prepare() {
    context.insist(
        "the declaration of " + BY_GROUP,
        node -> map(node).index(BY_GROUP, IndexField.text("group"), IndexField.number("rank")));
  }

  void act(Application node) {
    SeededRandom random = context.random();
    if (random.chance(0.03)) {
      context.follow(
          node,
          "a change of an index",
          random.chance(0.7) ? declareTags(node) : map(node).dropIndex(BY_TAG),
          _ -> {});
    } else if (random.chance(0.5)) {
      write(node);
    } else {
      Question question = random.chance(0.7) ? byGroup() : byTag();
      read(node, question, Optional.empty(), new ArrayList<>(), context.now(), restores);
    }
  }

  private static KringleFuture<Boolean> declareTags(Application node) {
    return map(node).index(BY_TAG, IndexField.number("tags"));
  }

  private String takeKey() {
    if (idle.isEmpty() || histories.size() < KEYS) {
      String key = String.valueOf(histories.size());
      Change absent = new Change(Optional.empty());
      absent.acknowledgedAt = Long.MIN_VALUE;
      histories.put(key, new ArrayList<>(List.of(absent)));
      return key;
    }
    return idle.remove(context.random().between(0, idle.size() - 1));
  }

  private Optional<Item> draw() {
    SeededRandom random = context.random();
    Object rank = random.chance(0.05) ? "none" : (Object) random.between(-RANKS, RANKS);
    List<Integer> tags =
        IntStream.range(0, random.between(0, 3)).mapToObj(_ -> random.between(0, RANKS)).toList();
    Item item =
        new Item(
            "g" + random.between(1, GROUPS),
            rank,
            tags,
            random.between(0, 1 << 30),
            "x".repeat(random.chance(0.1) ? 5_000 : 0));
    return Optional.of(item).filter(_ -> random.chance(0.85));
  }

  private void write(Application node) {
    if (idle.isEmpty() && histories.size() >= KEYS * (4 + restores)) {
      return;
    }
    Map<String, Change> changes = new TreeMap<>();
    IntStream.range(0, context.random().between(1, 3))
        .forEach(_ -> changes.put(takeKey(), new Change(draw())));
    changes.forEach((key, change) -> history(key).add(change));
    int ring = restores;
    Consumer<Boolean> ended =
        isWritten ->
            changes.forEach((key, change) -> {
              if (ring == restores) {
                change.acknowledgedAt = context.now();
                history(key).removeIf(each -> !isWritten && each.equals(change));
                idle.add(key);
              }
            });
    new ClientCall(context, node)
        .follow(
            send(node, changes),
            _ -> ended.accept(true),
            failure -> {
              if (ClientCall.outcomeOf(failure) == Outcome.FAILED) {
                ended.accept(false);
              }
            });
  }

  private List<Change> history(String key) {
    return histories.getOrDefault(key, Collections.emptyList());
  }

  private static KringleFuture<?> send(Application node, Map<String, Change> changes) {
    KringleMap<Item> map = map(node);
    if (changes.size() == 1) {
      Map.Entry<String, Change> only = changes.entrySet().iterator().next();
      return only.getValue()
          .value
          .<KringleFuture<?>>map(item -> map.put(only.getKey(), item))
          .orElseGet(() -> map.delete(only.getKey()));
    }
    return node.kringle()
        .store()
        .transact(transaction ->
            changes.forEach((key, change) ->
                change.value.ifPresentOrElse(
                    item -> transaction.map(map).put(key, item),
                    () -> transaction.map(map).delete(key))));
  }

  private Question byGroup() {
    SeededRandom random = context.random();
    String group = "g" + random.between(1, GROUPS);
    int above = random.between(-RANKS - 1, 0);
    IndexQuery query =
        IndexQuery.on(BY_GROUP)
            .equalTo(group)
            .greaterThan(above)
            .limit(random.between(1, KEYS / 2));
    Predicate<Item> selects =
        item -> item.group().equals(group) && item.rank() instanceof Integer rank && rank > above;
    Comparator<Item> order = Comparator.comparing(item -> (Integer) item.rank());
    return random.chance(0.5)
        ? new Question(query, selects, order)
        : new Question(query.descending(), selects, order.reversed());
  }

  private Question byTag() {
    int least = context.random().between(0, RANKS);
    return new Question(
        IndexQuery.on(BY_TAG).atLeast(least).limit(context.random().between(1, KEYS)),
        item -> item.tags().stream().anyMatch(tag -> tag >= least),
        Comparator.comparing(item ->
            item.tags().stream().filter(tag -> tag >= least).min(Integer::compare).orElseThrow()));
  }

  private void read(
      Application node,
      Question question,
      Optional<String> after,
      List<MapEntry<Item>> found,
      long begun,
      int ring) {
    context.follow(
        node,
        "a query",
        map(node).query(question.query().after(after)),
        page -> {
          found.addAll(page.entries());
          if (page.next().isPresent()) {
            read(node, question, page.next(), found, begun, ring);
          } else if (ring == restores) {
            context.count(QUERIES);
            violation(question, found, begun)
                .ifPresent(text -> context.fail(question.query() + " " + text));
          }
        });
  }

  /** Returns the values that a key may have had at any moment since a time. */
  private List<Optional<Item>> valuesSince(String key, long time) {
    List<Optional<Item>> values = new ArrayList<>();
    for (Change change : history(key).reversed()) {
      values.add(change.value);
      if (change.acknowledgedAt < time) {
        break;
      }
    }
    return values;
  }

  private Optional<String> violation(Question question, List<MapEntry<Item>> found, long begun) {
    List<Item> items = found.stream().map(entry -> entry.value().orElseThrow()).toList();
    for (int i = 0; i < found.size(); i++) {
      if (!question.selects().test(items.get(i))
          || !valuesSince(found.get(i).key(), begun).contains(found.get(i).value())) {
        return Optional.of(
            "returns %s, which does not match or is outdated".formatted(found.get(i)));
      }
      if (i > 0 && question.order().compare(items.get(i - 1), items.get(i)) > 0) {
        return Optional.of("returns %s out of order".formatted(found.get(i)));
      }
    }
    for (String key : histories.keySet()) {
      List<Optional<Item>> values = valuesSince(key, begun);
      long times = found.stream().filter(entry -> entry.key().equals(key)).count();
      if (values.size() == 1
          && values.getFirst().filter(question.selects()).isPresent()
          && times != 1) {
        return Optional.of(
            "returns the unchanged record %s/%s %d times".formatted(MAP, key, times));
      }
    }
    return Optional.empty();
  }

  /** Each key may now have any of its values, and is left alone. */
  void restored() {
    restores++;
    idle.clear();
    histories
        .values()
        .forEach(history -> history.forEach(change -> change.acknowledgedAt = Long.MAX_VALUE));
  }

  void audit() {
    context.insist("the declaration of " + BY_TAG, IndexChecker::declareTags);
    context.complete(this::compareWithScan);
  }

  private Optional<String> compareWithScan(Application node) {
    KringleMap<Item> map = map(node);
    Optional<MapPage<Item>> all =
        context.ask(node, map.scan(ScanOptions.prefix("").withLimit(ScanOptions.MAX_LIMIT)));
    if (all.filter(page -> page.next().isEmpty()).isEmpty()) {
      return Optional.of("the scan of " + MAP + " fails");
    }
    List<Item> items =
        all.get().entries().stream().map(entry -> entry.value().orElseThrow()).toList();
    long ranked = items.stream().filter(item -> item.rank() instanceof Integer).count();
    List<Optional<Long>> expected =
        List.of(
            Optional.of(ranked),
            Optional.of(items.stream().filter(item -> !item.tags().isEmpty()).count()),
            Optional.of(items.size() - ranked));
    List<Optional<Long>> counted =
        List.of(
            context.ask(node, map.count(IndexQuery.on(BY_GROUP))),
            context.ask(node, map.count(IndexQuery.on(BY_TAG))),
            context
                .ask(node, map.indexes())
                .map(each -> each.stream().mapToLong(IndexStatus::mismatches).sum()));
    return Optional.of("the indexes count %s, but the records %s".formatted(counted, expected))
        .filter(_ -> !counted.equals(expected));
  }
}
