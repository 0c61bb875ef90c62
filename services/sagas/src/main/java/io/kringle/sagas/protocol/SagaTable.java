package io.kringle.sagas.protocol;

import io.kringle.SagaState;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.IncompleteItems;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.ExpiringKeys;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.StoredItems;
import io.kringle.sagas.SagasConfig;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.SagaAck;
import io.kringle.sagas.messages.SagaMessage.SagaPayload;
import io.kringle.sagas.messages.SagaRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Stores the progress of all sagas that share a definition, indexes them by state, and removes
 * finished ones. Beyond {@code sagas.max-retained}, the oldest leave the index, and are found only
 * by their ids for the rest of the retention. Reads include uncommitted changes.
 */
final class SagaTable {
  private static final String RECORD = "s";
  private static final String PAYLOAD = "p";
  private static final String EARLIER = "x";

  /** Names the input among the payloads of a saga; no step has this name. */
  private static final String INPUT = "";

  /** Bounds one change, as each saga may have a key for every step. */
  private static final int MAX_REMOVALS = 256;

  private static final int SALVAGED_BYTES = 64 * 1024;

  /** The assumed heap of a saga in the indexes, without its id. */
  private static final int INDEX_BYTES = 72;

  final CollectionView items;

  /** The finished sagas that have left the index. If an id is in both, the index counts. */
  final ExpiringKeys<SagaRecord> earlier;

  private final SagasConfig config;
  private final NavigableMap<String, SagaState> states = new TreeMap<>();
  private final Map<SagaState, Integer> counts = new EnumMap<>(SagaState.class);

  /** Oldest first. */
  private final Deque<Finished> finished = new ArrayDeque<>();

  private String name = "";
  private long heapBytes;

  private record Finished(String id, long at) {}

  SagaTable(ServiceContext context, SagasConfig config) {
    this.items = context.items();
    this.config = config;
    earlier =
        new ExpiringKeys<>(
            context,
            EARLIER,
            SagaRecord.class,
            saga -> saga.changedAt() + config.retention().toMillis() - 1,
            (key, saga) -> states.containsKey(saga.id()) ? List.of() : payloadKeys(saga));
  }

  /** Builds the index from the stored sagas, and returns the active ones. */
  List<SagaRecord> load() {
    List<SagaRecord> active = new ArrayList<>();
    items
        .all(SagaRecord.class, RECORD)
        .map(CollectionView.Found::item)
        .forEach(saga -> {
          index(saga);
          if (saga.state().isActive()) {
            active.add(saga);
          }
        });
    List<Finished> byAge =
        finished.stream().sorted(Comparator.comparingLong(Finished::at)).toList();
    finished.clear();
    finished.addAll(byAge);
    active.sort(Comparator.comparingLong(SagaRecord::changedAt));
    return active;
  }

  /** Returns the name of the sagas in a suspended collection, if one of the first is readable. */
  static Optional<String> salvageName(StoredItems stored) {
    return stored.page(RECORD, SALVAGED_BYTES).stream()
        .flatMap(item -> item.salvage(SagaRecord.class).stream())
        .map(SagaRecord::name)
        .filter(name -> SagaClient.collection(name).equals(stored.id()))
        .findFirst();
  }

  /** Removes the sagas whose input is lost, and the payloads of lost sagas. */
  static void mend(IncompleteItems items) {
    items.retain(RECORD, id -> items.has(PAYLOAD + id + "/" + INPUT));
    items.retain(EARLIER, id -> items.has(PAYLOAD + id + "/" + INPUT));
    items.retain(
        PAYLOAD,
        rest -> {
          String id = rest.substring(0, rest.indexOf('/'));
          return items.has(RECORD + id) || items.has(EARLIER + id);
        });
  }

  /** Ids are in hexadecimal, so that keys have the same order in UTF-8 and in UTF-16. */
  private static String key(String prefix, String id) {
    return prefix + hex(id);
  }

  private static String hex(String id) {
    return HexFormat.of().formatHex(Bytes.utf8(id).array());
  }

  private static List<String> payloadKeys(SagaRecord saga) {
    return Stream.concat(Stream.of(INPUT), saga.plan().stream().map(PlannedStep::name))
        .map(step -> payloadKey(saga.id(), step))
        .toList();
  }

  private static String payloadKey(String id, String step) {
    return key(PAYLOAD, id) + "/" + step;
  }

  /** Returns the name of the sagas; empty if there never was one. */
  String name() {
    return name;
  }

  long heapBytes() {
    return heapBytes;
  }

  boolean isEmpty() {
    return states.isEmpty();
  }

  int count(SagaState state) {
    return counts.getOrDefault(state, 0);
  }

  int unfinished() {
    return states.size() - finished.size();
  }

  Optional<SagaRecord> find(String id) {
    return states.containsKey(id)
        ? items.find(SagaRecord.class, key(RECORD, id))
        : earlier.find(hex(id));
  }

  /** Makes the dry run of {@link #load}. */
  static void prefetchIndex(CollectionView items) {
    items.prefetchAll(RECORD);
  }

  /** Names the record of a saga, and its input. */
  static void prefetch(String id, ItemPrefetcher items) {
    items.item(key(RECORD, id));
    items.item(payloadKey(id, INPUT));
  }

  /** Names the record that a saga has once it has left the index. */
  static void prefetchEarlier(String id, ItemPrefetcher items) {
    items.item(key(EARLIER, id));
  }

  /** Names the results of a saga's steps, once its record is in memory. */
  void prefetchResults(String id, ItemPrefetcher prefetcher) {
    find(id)
        .ifPresent(
            saga -> saga.plan().forEach(step -> prefetcher.item(payloadKey(id, step.name()))));
  }

  Optional<Bytes> input(String id) {
    return result(id, INPUT);
  }

  Optional<Bytes> result(String id, String step) {
    return items.find(SagaPayload.class, payloadKey(id, step)).map(SagaPayload::bytes);
  }

  List<SagaRecord> list(SagaMessage.ListSagas request) {
    return listed(request).stream().flatMap(id -> find(id).stream()).toList();
  }

  /** Makes the dry run of {@link #list}. */
  void prefetchList(SagaMessage.ListSagas request, ItemPrefetcher prefetcher) {
    listed(request).forEach(id -> prefetcher.item(key(RECORD, id)));
  }

  private List<String> listed(SagaMessage.ListSagas request) {
    List<String> ids = new ArrayList<>();
    for (Map.Entry<String, SagaState> saga : states.tailMap(request.after(), false).entrySet()) {
      if (ids.size() == request.limit()) {
        break;
      }
      if (request.states().contains(saga.getValue())) {
        ids.add(saga.getKey());
      }
    }
    return ids;
  }

  /** Returns a batch that stores the input of a new saga. */
  WriteBatch withInput(String id, Bytes input) {
    WriteBatch draft = items.batch();
    earlier.remove(draft, hex(id));
    draft.put(payloadKey(id, INPUT), new SagaPayload(input));
    draft.markAddsData();
    return draft;
  }

  /** Returns a batch that stores the result of a step. */
  WriteBatch withResult(String id, String step, Bytes result) {
    WriteBatch draft = items.batch();
    draft.put(payloadKey(id, step), new SagaPayload(result));
    return draft;
  }

  /** Proposes a saga together with a batch. */
  Result<SagaAck> put(SagaRecord saga, WriteBatch draft) {
    draft.put(key(RECORD, saga.id()), saga);
    Result<SagaAck> result = items.change(draft, new SagaAck(true));
    if (result.isOk()) {
      index(saga);
    }
    return result;
  }

  private void index(SagaRecord saga) {
    name = saga.name();
    // The indexes share one copy of the id.
    String id = states.containsKey(saga.id()) ? states.ceilingKey(saga.id()) : saga.id();
    Optional.ofNullable(states.put(id, saga.state()))
        .ifPresentOrElse(this::uncount, () -> heapBytes += bytesOf(id));
    counts.merge(saga.state(), 1, Integer::sum);
    if (saga.state().isFinished()) {
      finished.add(new Finished(id, saga.changedAt()));
    }
  }

  private static long bytesOf(String id) {
    return INDEX_BYTES + LeaderMemory.bytesOf(id);
  }

  private void uncount(SagaState state) {
    counts.merge(state, -1, Integer::sum);
  }

  /** Returns how many finished sagas are too old or too many, up to one batch. */
  int expired(long now) {
    int count = 0;
    for (Finished oldest : finished) {
      boolean isExpired = finished.size() - count > config.maxRetained() || isOld(oldest, now);
      if (!isExpired || count == MAX_REMOVALS) {
        break;
      }
      count++;
    }
    return count;
  }

  private boolean isOld(Finished saga, long now) {
    return now - saga.at() >= config.retention().toMillis();
  }

  /** Makes the dry run of {@link #removeOldest}. */
  void prefetchOldest(int count) {
    finished.stream().limit(count).forEach(oldest -> find(oldest.id()));
  }

  /**
   * Removes the sagas that finished first from the index, as many of {@code count} as fit into one
   * batch. Those that are not too old move to {@link #earlier}.
   */
  void removeOldest(int count, long now) {
    WriteBatch draft = items.batch();
    int removed = 0;
    for (Finished oldest : finished) {
      if (removed == count || !draft.hasCapacity()) {
        break;
      }
      draft.remove(key(RECORD, oldest.id()));
      find(oldest.id())
          .ifPresent(saga -> {
            if (isOld(oldest, now)) {
              payloadKeys(saga).forEach(draft::remove);
            } else {
              earlier.put(draft, hex(saga.id()), saga);
            }
          });
      removed++;
    }
    if (removed > 0 && items.change(draft).isEmpty()) {
      for (int i = 0; i < removed; i++) {
        String id = finished.remove().id();
        Optional.ofNullable(states.remove(id)).ifPresent(this::uncount);
        heapBytes -= bytesOf(id);
      }
    }
  }
}
