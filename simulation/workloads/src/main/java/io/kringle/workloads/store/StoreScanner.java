package io.kringle.workloads.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Records;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.store.StoreConfig;
import io.kringle.testkit.history.Operation.Conflict;
import io.kringle.testkit.history.Operation.Get;
import io.kringle.testkit.history.Operation.IfAbsent;
import io.kringle.testkit.history.Operation.Nothing;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.testkit.history.Operation.Write;
import io.kringle.workloads.store.StoreHistory.Answer;
import io.kringle.workloads.store.StoreHistory.Observation;
import io.kringle.workloads.store.StoreHistory.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Simulates a client that scans and counts the keys of a range. A page counts as a read of every
 * key in its range; an unlisted key has no value. Pages are contiguous, so a scan reads each key
 * once.
 */
final class StoreScanner {
  /** Keys that have a value throughout a run. The last two would swap in the order of UTF-16. */
  static final List<String> FIXED = List.of("fixed/", "fixed/z", "fixed/\uFB01", "fixed/😀");

  /** Independent of the order that the protocol uses. */
  private static final Comparator<String> ORDER =
      Comparator.comparing(key -> key.getBytes(UTF_8), Arrays::compareUnsigned);

  private static final List<String> PREFIXES = List.of("", "", "fixed/", "key", "key 1");
  private static final Duration TIMEOUT = StoreConfig.DEFAULT.timeout();

  private final int client;
  private final StoreHistory history;
  private final List<String> keys;

  /** The next page of the current scan; empty between scans. */
  private Optional<KeyScan> next = Optional.empty();

  StoreScanner(int client, StoreHistory history, List<String> keys) {
    this.client = client;
    this.history = history;
    this.keys = keys.stream().sorted(ORDER).toList();
  }

  /** Continues the current scan, or starts a scan or count of a random range. */
  Request step(SimulatedProcess<StackNode> at, SeededRandom random) {
    if (next.isPresent()) {
      return page(at, next.get());
    }
    String from = random.chance(0.5) ? "" : random.pick(keys) + random.pick(List.of("", "!"));
    KeyScan scan =
        new KeyScan(random.pick(PREFIXES), from, random.between(1, 5), random.chance(0.3));
    return random.chance(0.25) ? count(at, scan) : page(at, scan);
  }

  /** Continues the current scan, or starts one of all records. */
  Request step(SimulatedProcess<StackNode> at) {
    return page(at, next.orElse(new KeyScan("", "", keys.size(), false)));
  }

  boolean isAtStart() {
    return next.isEmpty();
  }

  private Request page(SimulatedProcess<StackNode> at, KeyScan scan) {
    Request request = history.begin(client, at, List.of());
    records(at).scan(scan, TIMEOUT, completing(request, page -> read(scan, page)));
    return request;
  }

  private Request count(SimulatedProcess<StackNode> at, KeyScan scan) {
    Request request = history.begin(client, at, List.of());
    records(at)
        .count(scan.prefix(), scan.from(), TIMEOUT, completing(request, sum -> counted(scan, sum)));
    return request;
  }

  private static Records records(SimulatedProcess<StackNode> at) {
    return at.runningNode().records();
  }

  private static <T> Consumer<Result<T>> completing(
      Request request, Function<T, List<Observation>> meaning) {
    return result ->
        request.complete(
            result.isOk() ? Answer.OK : Answer.UNAVAILABLE,
            result.fold(meaning, failure -> List.of()));
  }

  private List<Observation> read(KeyScan scan, KeyScan.Page page) {
    List<String> range = range(scan, page.next());
    List<String> listed = page.records().stream().map(KeyScan.Listed::key).toList();
    boolean isValid =
        listed.equals(range.stream().filter(listed::contains).toList())
            && listed.size() <= scan.limit()
            && page.next()
                .filter(
                    key -> !key.startsWith(scan.prefix()) || ORDER.compare(key, scan.from()) <= 0)
                .isEmpty()
            && page.records().stream()
                .allMatch(each -> (each.value().size() == 0) == scan.keysOnly());
    if (!isValid) {
      history.violation("%s returned an invalid page: %s".formatted(scan, page));
    }
    next = page.next().map(key -> new KeyScan(scan.prefix(), key, scan.limit(), scan.keysOnly()));
    List<Observation> observed = new ArrayList<>();
    for (KeyScan.Listed each : page.records()) {
      Read read = new Read(each.version(), Optional.of(each.value().toUtf8()));
      observed.add(
          scan.keysOnly() ? present(each.key()) : new Observation(each.key(), new Get(), read));
    }
    range.stream().filter(key -> !listed.contains(key)).forEach(key -> observed.add(absent(key)));
    return observed;
  }

  /** A count says something about single keys only if it includes all changing keys, or none. */
  private List<Observation> counted(KeyScan scan, long count) {
    List<String> range = range(scan, Optional.empty());
    List<String> changing = range.stream().filter(key -> !FIXED.contains(key)).toList();
    int fixed = range.size() - changing.size();
    if (count < fixed || count > range.size()) {
      history.violation(
          "the count of %s is %d, not %d to %d".formatted(scan, count, fixed, range.size()));
    }
    return count == fixed || count == range.size()
        ? changing.stream().map(key -> count == fixed ? absent(key) : present(key)).toList()
        : List.of();
  }

  private List<String> range(KeyScan scan, Optional<String> end) {
    return keys.stream()
        .filter(key -> key.startsWith(scan.prefix()) && ORDER.compare(key, scan.from()) >= 0)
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
