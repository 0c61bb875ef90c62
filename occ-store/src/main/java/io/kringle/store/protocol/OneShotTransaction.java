package io.kringle.store.protocol;

import io.kringle.CommitResult;
import io.kringle.Names;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.Effect;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.store.protocol.KeyValues.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A transaction that is given as data (conditions, writes and reads) instead of a function. It
 * reads the keys of the conditions, so the failed ones are those of one moment.
 */
public final class OneShotTransaction implements TransactionBody<Map<String, Entry>> {
  private final Map<String, WriteCondition> conditions;
  private final List<Write> writes;
  private final List<String> reads;
  private final List<Effect> effects;

  /** The writes that meet those of other copies of the request, if it has an idempotency key. */
  private final List<Write> keyed;

  /** The conditions are sorted, so that the order of an unordered map has no effect. */
  public OneShotTransaction(
      Map<String, WriteCondition> conditions, List<Write> writes, List<String> reads) {
    this(conditions, writes, reads, List.of(), Optional.empty());
  }

  /**
   * Creates a transaction with messages and tasks; {@code once} is the key that its writes have.
   */
  public OneShotTransaction(
      Map<String, WriteCondition> conditions,
      List<Write> writes,
      List<String> reads,
      List<Effect> effects,
      Optional<RequestKey> once) {
    this.effects = List.copyOf(effects);
    this.keyed =
        writes.isEmpty() && !effects.isEmpty()
            ? once.map(key -> Postings.spare(key.name().hashCode()).once(once)).stream().toList()
            : writes.stream().filter(write -> write.once().isPresent()).toList();
    this.conditions = new TreeMap<>(conditions);
    this.conditions
        .values()
        .forEach(condition -> Objects.requireNonNull(condition, "a condition is null"));
    this.writes = List.copyOf(writes);
    this.reads = List.copyOf(reads);
  }

  /** Returns the reason why the transaction must not run, if any. */
  public Optional<Failure> violation() {
    Set<String> keys = new LinkedHashSet<>();
    for (Write write : writes) {
      if (!keys.add(write.key())) {
        return Optional.of(
            TransactionLimits.invalid(
                "the transaction writes the key " + Names.abbreviate(write.key()) + " twice"));
      }
    }
    keys.addAll(keysToRead());
    if (keys.isEmpty() && effects.isEmpty()) {
      return Optional.of(TransactionLimits.NO_KEYS);
    }
    if (allConditions()
        .anyMatch(
            each -> each.getValue() instanceof WriteCondition.AtVersion at && at.version() < 0)) {
      return Optional.of(TransactionLimits.invalid("a version must be at least 0"));
    }
    return Stream.concat(
            keys.stream().map(key -> TransactionLimits.ofKey(key, keys.size())),
            writes.stream().map(TransactionLimits::ofWrite))
        .flatMap(Optional::stream)
        .findFirst()
        .or(() -> TransactionLimits.ofBytes(writtenBytes()))
        .or(() -> TransactionLimits.ofEffects(effects));
  }

  private long writtenBytes() {
    return writes.stream().mapToLong(write -> write.value().map(Bytes::size).orElse(0)).sum();
  }

  private Stream<Map.Entry<String, WriteCondition>> allConditions() {
    Stream<Map.Entry<String, WriteCondition>> ofWrites =
        writes.stream()
            .filter(write ->
                write.value().isPresent() || !write.condition().equals(WriteCondition.PRESENT))
            .filter(write -> !write.condition().equals(WriteCondition.NONE))
            .map(write -> Map.entry(write.key(), write.condition()));
    return Stream.concat(conditions.entrySet().stream(), ofWrites);
  }

  /** A delete reads its key, because it must not create a version if there is no value. */
  private List<String> keysToRead() {
    Stream<String> deleted =
        writes.stream().filter(write -> write.value().isEmpty()).map(Write::key);
    return Stream.of(allConditions().map(Map.Entry::getKey), deleted, reads.stream())
        .flatMap(Function.identity())
        .distinct()
        .toList();
  }

  @Override
  public void run(Reader reader, Consumer<Decision<Map<String, Entry>>> done) {
    reader.read(keysToRead(), result -> done.accept(result.fold(this::decide, Decision::failed)));
  }

  private Decision<Map<String, Entry>> decide(List<Entry> entries) {
    Map<String, Entry> found = new HashMap<>();
    entries.forEach(entry -> found.put(entry.key(), entry));
    long readBytes =
        entries.stream().mapToLong(entry -> entry.value().map(Bytes::size).orElse(0)).sum();
    Optional<Failure> excess = TransactionLimits.ofBytes(readBytes + writtenBytes());
    if (excess.isPresent()) {
      return Decision.failed(excess.get());
    }
    List<Write> effective =
        writes.stream()
            .filter(write -> write.value().isPresent() || entry(found, write.key()).isPresent())
            .toList();
    // Copies of a request must meet on the same records, whichever of them exist at the time.
    List<Write> applied =
        keyed.isEmpty() || (effective.isEmpty() && effects.isEmpty()) ? effective : keyed;
    return failed(found).isEmpty()
        ? new Decision<>(applied, effects, Result.ok(found))
        : new Decision<>(List.of(), Result.ok(found));
  }

  private static StoreEntry entry(Map<String, Entry> found, String key) {
    return Objects.requireNonNull(found.get(key)).toStoreEntry();
  }

  private List<StoreEntry> failed(Map<String, Entry> found) {
    return allConditions()
        .filter(each -> !holds(each.getValue(), entry(found, each.getKey())))
        .map(Map.Entry::getKey)
        .distinct()
        .sorted(KeyScan.ORDER)
        .map(key -> entry(found, key))
        .toList();
  }

  private static boolean holds(WriteCondition condition, StoreEntry entry) {
    if (condition instanceof WriteCondition.AtVersion at) {
      return at.version() == entry.version();
    }
    return condition.equals(WriteCondition.NONE)
        || condition.equals(WriteCondition.PRESENT) == entry.isPresent();
  }

  /** Runs the transaction, and reports its result as the Java API presents it. */
  public void commit(KeyValues store, Consumer<Result<CommitResult>> done) {
    store.transact(
        this,
        committed -> {
          Result<CommitResult> result = committed.map(this::result);
          boolean hasNoEffect =
              committed.fold(it -> it.writes().isEmpty(), WriteOutcome.KeyUsed.FAILURE::equals);
          if (hasNoEffect && !keyed.isEmpty()) {
            recall(store, result, done);
          } else {
            done.accept(result);
          }
        });
  }

  /**
   * Finds out whether another copy of the request has committed. If none has, these writes, whose
   * condition never holds, leave receipts that stop any copy that is still under way.
   */
  private void recall(
      KeyValues store, Result<CommitResult> own, Consumer<Result<CommitResult>> done) {
    List<Write> probes =
        keyed.stream()
            .map(write ->
                new Write(write.key(), WriteCondition.version(Long.MAX_VALUE), Optional.empty())
                    .once(write.once()))
            .toList();
    store.writeAll(
        probes,
        all ->
            all.then(Result::all)
                .proceed(
                    done,
                    outcomes -> {
                      if (outcomes.stream().anyMatch(WriteOutcome.Written.class::isInstance)) {
                        done.accept(
                            Result.ok(new CommitResult(List.of(), replayed(outcomes), List.of())));
                      } else if (own.isOk()) {
                        done.accept(own);
                      } else {
                        // The first copy wrote nothing, although the conditions hold by now.
                        store.getAll(
                            List.copyOf(conditions.keySet()),
                            read ->
                                done.accept(
                                    read.then(Result::all)
                                        .map(entries ->
                                            new CommitResult(
                                                entries.stream().map(Entry::toStoreEntry).toList(),
                                                entries.isEmpty() ? replayed(outcomes) : List.of(),
                                                List.of()))));
                      }
                    }));
  }

  private List<WriteResult> replayed(List<WriteOutcome> outcomes) {
    List<WriteResult> results = new ArrayList<>();
    for (Write write : writes) {
      results.add(
          outcomes.get(results.size()) instanceof WriteOutcome.Written written
              ? result(write, written)
              : new WriteResult(false, 0, false, false));
    }
    return results;
  }

  private static WriteResult result(Write write, WriteOutcome.Written written) {
    boolean isPut = write.value().isPresent();
    return new WriteResult(
        isPut || !written.created(), written.version(), isPut, isPut && written.created());
  }

  private CommitResult result(Committed<Map<String, Entry>> committed) {
    Map<String, Entry> found = committed.result();
    List<StoreEntry> failed = failed(found);
    List<WriteResult> results = new ArrayList<>();
    for (Write write : failed.isEmpty() ? writes : List.<Write>of()) {
      WriteOutcome.Written written = committed.writes().get(write.key());
      results.add(
          written == null
              ? new WriteResult(false, entry(found, write.key()).version(), false, false)
              : result(write, written));
    }
    return new CommitResult(failed, results, reads.stream().map(key -> entry(found, key)).toList());
  }
}
