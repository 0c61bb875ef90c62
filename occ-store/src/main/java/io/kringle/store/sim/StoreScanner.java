package io.kringle.store.sim;

import io.kringle.replication.Scan;
import io.kringle.ring.Id;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.store.StoreConfig;
import io.kringle.store.sim.StoreHistory.Answer;
import io.kringle.store.sim.StoreHistory.Observation;
import io.kringle.store.sim.StoreHistory.Request;
import io.kringle.testkit.history.Operation.Get;
import io.kringle.testkit.history.Operation.Nothing;
import io.kringle.testkit.history.Operation.Outcome;
import io.kringle.testkit.history.Operation.Read;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Simulates a client that repeatedly scans all records by page. A page counts as a read of every
 * key in its range; an unlisted key has no value. Pages are contiguous, so a scan reads each key
 * once.
 */
final class StoreScanner {
  private static final Comparator<Scan.Position> ORDER =
      Comparator.comparing(Scan.Position::id).thenComparing(Scan.Position::key);

  private final int client;
  private final StoreHistory history;
  private final List<String> keys;
  private Scan.Position from = Scan.START;

  StoreScanner(int client, StoreHistory history, List<String> keys) {
    this.client = client;
    this.history = history;
    this.keys = keys;
  }

  /** Requests the next page, and starts a new scan after the last page. */
  Request step(SimulatedProcess<StackNode> at, int limit) {
    Scan scan = new Scan(from, "", limit);
    Request request = history.begin(client, at, List.of());
    at.runningNode()
        .records()
        .scan(
            scan,
            StoreConfig.DEFAULT.timeout(),
            result ->
                request.complete(
                    result.isOk() ? Answer.OK : Answer.UNAVAILABLE,
                    result.fold(page -> read(scan, page), failure -> List.of())));
    return request;
  }

  boolean isAtStart() {
    return from.equals(Scan.START);
  }

  private List<Observation> read(Scan scan, Scan.Page page) {
    Map<String, Outcome> listed = new HashMap<>();
    for (Scan.Listed each : page.records()) {
      Outcome read = new Read(each.version(), Optional.of(StoreCalls.text(each.value())));
      boolean isNew = listed.put(each.key(), read) == null;
      if (!isNew || !keys.contains(each.key()) || !isWithin(each.key(), scan, page)) {
        history.violation(
            "the scan %s returned the key '%s', which does not belong in the page %s"
                .formatted(scan, each.key(), page));
      }
    }
    boolean stands = page.next().filter(next -> ORDER.compare(next, scan.from()) <= 0).isPresent();
    if (stands || page.records().size() > scan.limit()) {
      history.violation("%s returned an invalid page: %s".formatted(scan, page));
    }
    from = page.next().orElse(Scan.START);
    List<Observation> observed = new ArrayList<>();
    for (String key : keys) {
      if (isWithin(key, scan, page)) {
        observed.add(new Observation(key, new Get(), listed.getOrDefault(key, new Nothing())));
      }
    }
    return observed;
  }

  private static boolean isWithin(String key, Scan scan, Scan.Page page) {
    Scan.Position place = new Scan.Position(Id.ofKey(key), key);
    return ORDER.compare(place, scan.from()) > 0
        && page.next().filter(next -> ORDER.compare(place, next) > 0).isEmpty();
  }
}
