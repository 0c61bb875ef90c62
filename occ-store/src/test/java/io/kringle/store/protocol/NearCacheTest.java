package io.kringle.store.protocol;

import static io.kringle.store.protocol.StoreFixture.failure;
import static io.kringle.store.protocol.StoreFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.NearCacheOptions;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.store.protocol.KeyValues.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The near cache: each of its sentences. */
final class NearCacheTest {
  private final StoreFixture fixture = StoreFixture.create();
  private final FakeRecords records = fixture.records;
  private NearCache cache = open(NearCacheOptions.DEFAULT);

  private NearCache open(NearCacheOptions options) {
    return new NearCache(fixture.world, fixture.store, options);
  }

  private static Bytes bytes(String text) {
    return Bytes.utf8(text);
  }

  private void confirm() {
    records.watches.beFreshAsOf(fixture.simulation.now());
  }

  /** Reads, with a watch that has just been confirmed. */
  private Entry get(String key) {
    return value(read(key));
  }

  private Result<Entry> read(String key) {
    List<Result<Entry>> results = new ArrayList<>();
    cache.get(key, results::add);
    assertThat(results).as("results within the call").isEmpty();
    fixture.simulation.run(Duration.ofMillis(100));
    assertThat(results).hasSize(1);
    return results.get(0);
  }

  private <T> T soon(Consumer<Consumer<Result<T>>> call) {
    return value(outcome(call));
  }

  private <T> Result<T> outcome(Consumer<Consumer<Result<T>>> call) {
    List<Result<T>> results = new ArrayList<>();
    call.accept(results::add);
    fixture.simulation.run(Duration.ofMillis(100));
    assertThat(results).hasSize(1);
    return results.get(0);
  }

  private long reads() {
    return records.calls.stream().filter(call -> call.startsWith("read ")).count();
  }

  private static Entry entry(long version, String value) {
    return new Entry("k", version, Optional.of(bytes(value)));
  }

  /** Another client writes; the watch has not reported it yet. */
  private void elsewhere(long version, String value) {
    records.store("k", version, Optional.of(bytes(value)));
  }

  @Test
  void secondReadIsServedFromCache() {
    confirm();
    elsewhere(3, "v");
    assertThat(get("k")).isEqualTo(entry(3, "v"));
    assertThat(get("k")).isEqualTo(entry(3, "v"));
    assertThat(reads()).isEqualTo(1);
  }

  @Test
  void cachesAbsenceOfKey() {
    confirm();
    assertThat(get("k").version()).isZero();
    assertThat(get("k").value()).isEmpty();
    assertThat(reads()).isEqualTo(1);
  }

  @Test
  void changeNotificationInvalidatesEntry() {
    confirm();
    elsewhere(3, "v");
    get("k");
    elsewhere(4, "w");
    assertThat(get("k")).as("not told of yet").isEqualTo(entry(3, "v"));
    records.watches.changed("k", records.stored("k"));
    assertThat(get("k")).isEqualTo(entry(4, "w"));
  }

  @Test
  void notificationOfAlreadyCachedVersionKeepsEntry() {
    confirm();
    elsewhere(3, "v");
    get("k");
    records.watches.changed("k", new Versioned(3, Optional.empty()));
    get("k");
    assertThat(reads()).isEqualTo(1);
  }

  @Test
  void cachesNothingBeforeWatchIsConfirmed() {
    elsewhere(3, "v");
    get("k");
    assertThat(cache.count()).isZero();
    confirm();
    get("k");
    assertThat(cache.count()).isEqualTo(1);
  }

  @Test
  void readsFromStoreWhenWatchExceedsMaxStaleness() {
    confirm();
    elsewhere(3, "v");
    get("k");
    elsewhere(4, "w");
    fixture.simulation.run(NearCacheOptions.DEFAULT.maxStaleness().minusSeconds(1));
    assertThat(get("k")).as("as stale as is allowed").isEqualTo(entry(3, "v"));
    fixture.simulation.run(Duration.ofSeconds(1));
    assertThat(get("k")).isEqualTo(entry(4, "w"));
    elsewhere(5, "x");
    assertThat(get("k")).isEqualTo(entry(5, "x"));
  }

  @Test
  void doesNotCacheReadOvertakenByChange() {
    confirm();
    records.readsTake(Duration.ofMillis(10));
    elsewhere(3, "v");
    List<Result<Entry>> results = new ArrayList<>();
    cache.get("k", results::add);
    fixture.simulation.run(Duration.ofMillis(15));
    elsewhere(4, "w");
    records.watches.changed("k", records.stored("k"));
    fixture.simulation.run(Duration.ofMillis(10));
    assertThat(value(results.get(0))).isEqualTo(entry(3, "v"));
    assertThat(get("k")).isEqualTo(entry(4, "w"));
  }

  @Test
  void slowReadDoesNotOverwriteNewerCachedValue() {
    confirm();
    records.readsTake(Duration.ofMillis(10));
    elsewhere(3, "v");
    List<Result<Entry>> slow = new ArrayList<>();
    cache.get("k", slow::add);
    fixture.simulation.run(Duration.ofMillis(12));
    elsewhere(4, "w");
    records.readsTake(Duration.ofMillis(1));
    List<Result<Entry>> quick = new ArrayList<>();
    cache.get("k", quick::add);
    fixture.simulation.run(Duration.ofMillis(4));
    assertThat(value(quick.get(0))).isEqualTo(entry(4, "w"));
    fixture.simulation.run(Duration.ofMillis(10));
    assertThat(slow).hasSize(1);
    assertThat(get("k")).isEqualTo(entry(4, "w"));
  }

  @Test
  void watchResetInvalidatesOnlyKeysInItsRange() {
    confirm();
    elsewhere(3, "v");
    get("k");
    Id id = Id.ofKey("k");
    records.watches.reset(new Arc(id.next(), id));
    get("k");
    assertThat(reads()).isEqualTo(1);
    records.watches.reset(new Arc(id, id.next()));
    get("k");
    assertThat(reads()).isEqualTo(2);
  }

  @Test
  void doesNotCacheReadStartedBeforeWatchReset() {
    confirm();
    cache.get("k", done -> {});
    records.watches.reset(Arc.CIRCLE);
    fixture.simulation.run(Duration.ofMillis(100));
    assertThat(cache.count()).isZero();
  }

  @Test
  void conflictOfFencedWriteInvalidatesStaleEntry() {
    elsewhere(1, "first");
    confirm();
    assertThat(get("k")).isEqualTo(entry(1, "first"));
    elsewhere(2, "last");

    Write write = new Write("k", WriteCondition.ABSENT, Optional.of(bytes("v"))).guardedBy(5);
    this.<WriteOutcome>soon(done -> cache.put(write, done));

    assertThat(get("k")).isEqualTo(entry(2, "last"));
  }

  @Test
  void cachesSuccessfulWrite() {
    confirm();
    assertThat(
            this.<WriteOutcome>soon(done -> cache.put("k", bytes("v"), WriteCondition.NONE, done)))
        .isEqualTo(new WriteOutcome.Written(1, true));
    assertThat(get("k")).isEqualTo(entry(1, "v"));
    this.<WriteOutcome>soon(done -> cache.delete("k", WriteCondition.NONE, done));
    assertThat(get("k")).isEqualTo(new Entry("k", 2, Optional.empty()));
    assertThat(reads()).isZero();
  }

  @Test
  void cachesSuccessfulUpdate() {
    confirm();
    elsewhere(3, "v");
    this.<KeyValues.Updated>soon(
        done -> cache.update("k", now -> Update.set(bytes("w")), UpdateOptions.DEFAULT, done));
    long before = reads();
    assertThat(get("k")).isEqualTo(entry(4, "w"));
    assertThat(reads()).isEqualTo(before);
  }

  @Test
  void failedUpdateLeavesCachedEntryUnchanged() {
    confirm();
    elsewhere(3, "v");
    get("k");
    Result<KeyValues.Updated> thrown =
        outcome(done ->
            cache.update(
                "k",
                now -> {
                  now.value().orElseThrow().array()[0] = 'X';
                  throw new IllegalStateException("no");
                },
                UpdateOptions.DEFAULT,
                done));
    assertThat(failure(thrown).kind()).isEqualTo(Failure.Kind.REFUSED);
    records.failNextWrite(Failure.of(Failure.Kind.OUTCOME_UNKNOWN, "silence"), false);
    Result<KeyValues.Updated> unknown =
        outcome(
            done -> cache.update("k", now -> Update.set(bytes("w")), UpdateOptions.DEFAULT, done));
    assertThat(failure(unknown).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    Result<WriteOutcome> conflict =
        outcome(done -> cache.put("k", bytes("w"), WriteCondition.version(1), done));
    assertThat(value(conflict)).isEqualTo(new WriteOutcome.Conflict(3, true));
    long before = reads();
    assertThat(get("k")).isEqualTo(entry(3, "v"));
    assertThat(reads()).isEqualTo(before);
  }

  @Test
  void mutatingCallerArrayDoesNotChangeCachedValue() {
    confirm();
    Bytes mine = bytes("v");
    this.<WriteOutcome>soon(done -> cache.put("k", mine, WriteCondition.NONE, done));
    mine.array()[0] = 'X';
    assertThat(get("k")).isEqualTo(entry(1, "v"));
    get("k").value().orElseThrow().array()[0] = 'X';
    assertThat(get("k")).isEqualTo(entry(1, "v"));
  }

  @Test
  void evictsBeyondMaximumEntryCount() {
    confirm();
    cache = open(NearCacheOptions.DEFAULT.withSize(10, 1 << 20));
    for (int i = 0; i < 100; i++) {
      get("k" + i);
    }
    assertThat(cache.count()).isBetween(1L, 10L);
  }

  @Test
  void evictsBeyondMaximumBytes() {
    confirm();
    cache = open(NearCacheOptions.DEFAULT.withSize(100, 500));
    for (int i = 0; i < 100; i++) {
      records.store("k" + i, 1, Optional.of(bytes("v".repeat(90))));
      get("k" + i);
    }
    assertThat(cache.count()).isBetween(1L, 5L);
  }

  @Test
  void entriesExpireAfterConfiguredTime() {
    confirm();
    cache = open(NearCacheOptions.DEFAULT.withExpiry(Duration.ofMinutes(1), Duration.ofSeconds(5)));
    get("k");
    fixture.simulation.run(Duration.ofSeconds(50));
    confirm();
    get("k");
    assertThat(reads()).isEqualTo(1);
    fixture.simulation.run(Duration.ofSeconds(10));
    confirm();
    get("k");
    assertThat(reads()).isEqualTo(2);
  }

  @Test
  void doesNotCacheKeysOutsidePrefix() {
    confirm();
    cache = open(NearCacheOptions.DEFAULT.withPrefix("a"));
    get("k");
    assertThat(cache.count()).isZero();
    get("ab");
    assertThat(cache.count()).isEqualTo(1);
  }

  @Test
  void retriesRefusedWatch() {
    records.watches.refuse(Failure.of(Failure.Kind.OVERLOADED, "too many watches"));
    cache.close();
    cache = open(NearCacheOptions.DEFAULT);
    confirm();
    elsewhere(3, "v");
    assertThat(get("k")).isEqualTo(entry(3, "v"));
    assertThat(cache.count()).isZero();
    records.watches.accept();
    fixture.simulation.run(Duration.ofSeconds(1));
    get("k");
    assertThat(records.watches.count()).isEqualTo(1);
    assertThat(cache.count()).isEqualTo(1);
  }

  @Test
  void closedCacheStopsCachingAndWatching() {
    confirm();
    get("k");
    cache.close();
    assertThat(records.watches.count()).isZero();
    get("k");
    assertThat(cache.count()).isZero();
    assertThat(reads()).isEqualTo(2);
  }

  @Test
  void getAllReadsOnlyUncachedKeys() {
    confirm();
    elsewhere(3, "three");
    get("k");
    records.calls.clear();
    confirm();
    assertThat(
            soon((Consumer<Result<List<Result<Entry>>>> done) ->
                cache.getAll(List.of("other", "k"), done)))
        .containsExactly(
            Result.ok(new Entry("other", 0, Optional.empty())), Result.ok(entry(3, "three")));
    assertThat(records.calls).containsExactly("read all [other] within 5000");
    assertThat(
            soon((Consumer<Result<List<Result<Entry>>>> done) ->
                cache.getAll(List.of("other", "k"), done)))
        .hasSize(2);
    assertThat(records.calls).as("both are held now").hasSize(1);
  }

  @Test
  void writeAllCachesOnlySuccessfulWrites() {
    confirm();
    elsewhere(3, "three");
    List<Write> writes =
        List.of(
            new Write("k", WriteCondition.ABSENT, Optional.of(bytes("lost"))),
            new Write("other", WriteCondition.NONE, Optional.of(bytes("won"))));
    assertThat(
            soon((Consumer<Result<List<Result<WriteOutcome>>>> done) ->
                cache.writeAll(writes, done)))
        .hasSize(2);
    records.calls.clear();
    assertThat(get("other")).isEqualTo(new Entry("other", 1, Optional.of(bytes("won"))));
    assertThat(records.calls).isEmpty();
    assertThat(get("k")).isEqualTo(entry(3, "three"));
  }

  @Test
  void rejectsInvalidSizeAndExpiryOptions() {
    assertThatThrownBy(() -> NearCacheOptions.DEFAULT.withSize(0, 10))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> NearCacheOptions.DEFAULT.withSize(10, 9))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(
            () -> NearCacheOptions.DEFAULT.withExpiry(Duration.ZERO, Duration.ofSeconds(9)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(
            () -> NearCacheOptions.DEFAULT.withExpiry(Duration.ofDays(1), Duration.ofSeconds(4)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
