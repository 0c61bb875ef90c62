package io.kringle.workloads.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KeyPage;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.ScanOptions;
import io.kringle.StoreEntry;
import io.kringle.StorePage;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.workload.Padding;
import io.kringle.testkit.history.Operation.Conflict;
import io.kringle.testkit.history.Operation.Get;
import io.kringle.testkit.history.Operation.IfAbsent;
import io.kringle.testkit.history.Operation.Nothing;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.testkit.history.Operation.Write;
import io.kringle.workloads.store.StoreHistory.Answer;
import io.kringle.workloads.store.StoreHistory.Observation;
import io.kringle.workloads.store.StoreHistory.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Simulates a client that scans and counts the keys of a range. A page counts as a read of every
 * key in its range; an unlisted key has no value. Pages are contiguous, so a scan reads each key
 * once.
 */
final class StoreScanner {
  /**
   * The ends of the keys that have a value throughout a run. The last two would swap in the order
   * of UTF-16.
   */
  static final List<String> FIXED = List.of("fixed/", "fixed/z", "fixed/\uFB01", "fixed/😀");

  /** Independent of the order that the protocol uses. */
  private static final Comparator<String> ORDER =
      Comparator.comparing(key -> key.getBytes(UTF_8), Arrays::compareUnsigned);

  private static final List<String> PREFIXES = List.of("", "", "fixed/", "key", "key 1");

  private final int client;
  private final StoreHistory history;
  private final String namespace;
  private final List<String> keys;

  /** The next page of the current scan; empty between scans. */
  private Optional<Scan> next = Optional.empty();

  /** A request for a page. {@code from} is the first key that the page may list. */
  private record Scan(ScanOptions options, String from, boolean keysOnly) {}

  /** Creates a scanner of the keys that begin with the namespace, which must all be given. */
  StoreScanner(int client, StoreHistory history, String namespace, List<String> keys) {
    this.namespace = namespace;
    this.client = client;
    this.history = history;
    this.keys = keys.stream().sorted(ORDER).toList();
  }

  /** Continues the current scan, or starts a scan or count of a random range. */
  Request step(Application at, SeededRandom random) {
    if (next.isPresent()) {
      return page(at, next.get());
    }
    String prefix = namespace + random.pick(PREFIXES);
    if (random.chance(0.25)) {
      return history
          .begin(client, at, List.of())
          .follow(
              at.kringle().store().count(prefix),
              sum -> Answer.OK,
              sum -> counted(prefix, sum),
              failure -> List.of());
    }
    String from = random.chance(0.5) ? "" : random.pick(keys) + random.pick(List.of("", "!"));
    return page(
        at,
        new Scan(
            ScanOptions.prefix(prefix).withFrom(from).withLimit(random.between(1, 5)),
            from,
            random.chance(0.3)));
  }

  /** Continues the current scan, or starts one of all records. */
  Request step(Application at) {
    return page(at, next.orElse(new Scan(ScanOptions.prefix(namespace), "", false)));
  }

  boolean isAtStart() {
    return next.isEmpty();
  }

  private Request page(Application at, Scan scan) {
    KringleStore store = at.kringle().store();
    KringleFuture<StorePage> page =
        scan.keysOnly()
            ? store.scanKeys(scan.options()).thenApply(StoreScanner::withoutValues)
            : store.scan(scan.options());
    return history
        .begin(client, at, List.of())
        .follow(page, any -> Answer.OK, found -> read(scan, found), failure -> List.of());
  }

  private static StorePage withoutValues(KeyPage page) {
    return new StorePage(
        page.keys().stream().map(key -> new StoreEntry(key, 0, Optional.empty())).toList(),
        page.next(),
        page.missing());
  }

  /** Returns the key at which a cursor continues, so that a page counts for its whole range. */
  private static String keyOf(String cursor) {
    return new String(
        Base64.getUrlDecoder().decode(cursor.substring(cursor.indexOf('.') + 1)), UTF_8);
  }

  private List<Observation> read(Scan scan, StorePage page) {
    List<String> listed = page.entries().stream().map(StoreEntry::key).toList();
    Optional<String> end = page.next().map(StoreScanner::keyOf);
    List<String> range = range(scan.options().prefix(), scan.from(), end);
    boolean isValid =
        listed.equals(range.stream().filter(listed::contains).toList())
            && listed.size() <= scan.options().limit()
            && end.filter(key ->
                    !key.startsWith(scan.options().prefix())
                        || ORDER.compare(key, scan.from()) <= 0)
                .isEmpty()
            && page.entries().stream().allMatch(each -> each.isPresent() != scan.keysOnly());
    if (!isValid) {
      history.violation("%s returned an invalid page: %s".formatted(scan, page));
    }
    next = end.map(key -> new Scan(scan.options().withAfter(page.next()), key, scan.keysOnly()));
    List<Observation> observed = new ArrayList<>();
    for (StoreEntry each : page.entries()) {
      observed.add(
          scan.keysOnly()
              ? present(each.key())
              : new Observation(
                  each.key(),
                  new Get(),
                  new Read(each.version(), each.text().map(Padding::remove))));
    }
    range.stream().filter(key -> !listed.contains(key)).forEach(key -> observed.add(absent(key)));
    return observed;
  }

  /** A count says something about single keys only if it includes all changing keys, or none. */
  private List<Observation> counted(String prefix, long count) {
    List<String> range = range(prefix, "", Optional.empty());
    List<String> changing =
        range.stream().filter(key -> !FIXED.contains(key.substring(namespace.length()))).toList();
    int fixed = range.size() - changing.size();
    if (count < fixed || count > range.size()) {
      history.violation(
          "the count of '%s' is %d, not %d to %d".formatted(prefix, count, fixed, range.size()));
    }
    return count == fixed || count == range.size()
        ? changing.stream().map(key -> count == fixed ? absent(key) : present(key)).toList()
        : List.of();
  }

  private List<String> range(String prefix, String from, Optional<String> end) {
    return keys.stream()
        .filter(key -> key.startsWith(prefix) && ORDER.compare(key, from) >= 0)
        .filter(key -> end.isEmpty() || ORDER.compare(key, end.get()) < 0)
        .toList();
  }

  private static Observation absent(String key) {
    return new Observation(key, new Get(), new Nothing());
  }

  /** The history has no read without a value, but a refused creation says the same. */
  private static Observation present(String key) {
    return new Observation(key, new Write(Optional.of("listed"), new IfAbsent()), new Conflict());
  }
}
