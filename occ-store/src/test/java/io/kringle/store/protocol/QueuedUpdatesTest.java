package io.kringle.store.protocol;

import static io.kringle.store.protocol.StoreFixture.failure;
import static io.kringle.store.protocol.StoreFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Update;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Failure.Kind;
import io.kringle.common.Result;
import io.kringle.replication.Versioned;
import io.kringle.store.protocol.KeyValues.AsyncResolver;
import io.kringle.store.protocol.KeyValues.Entry;
import io.kringle.store.protocol.KeyValues.Resolver;
import io.kringle.store.protocol.KeyValues.Updated;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent updates of one key at one node. A fake operation takes 4 ms. */
final class QueuedUpdatesTest {
  private final Map<String, Versioned> stored = FakeRecords.newMap();
  private final StoreFixture fixture =
      StoreFixture.create(new Simulation(1, UnaryOperator.identity()), 1, stored);
  private final FakeRecords records = fixture.records;
  private final List<Result<Updated>> results = new ArrayList<>();

  private static String text(Entry entry) {
    return entry.value().map(Bytes::toUtf8).orElse("");
  }

  private static Resolver append(String suffix) {
    return current -> Update.set(Bytes.utf8(text(current) + suffix));
  }

  private AsyncResolver taking(Duration time, Resolver resolver) {
    return (current, done) ->
        fixture.world.after(time, () -> done.accept(resolver.result(current)));
  }

  private void start(Resolver resolver) {
    startAsync(AsyncResolver.inTheStep(resolver));
  }

  private void startAsync(AsyncResolver resolver) {
    fixture.store.update("k", resolver, UpdateOptions.DEFAULT, results::add);
  }

  private void run(long millis) {
    fixture.simulation.run(Duration.ofMillis(millis));
  }

  private List<String> values() {
    return results.stream().map(result -> text(value(result).entry())).toList();
  }

  private long reads() {
    return records.calls.stream().filter(call -> call.startsWith("read")).count();
  }

  @Test
  void updatesRunInOrderAndStartFromWhatTheirPredecessorWrote() {
    List.of("a", "b", "c", "d").forEach(suffix -> start(append(suffix)));
    run(1_000);
    assertThat(values()).containsExactly("a", "ab", "abc", "abcd");
    assertThat(results)
        .extracting(each -> value(each).entry().version())
        .containsExactly(1L, 2L, 3L, 4L);
    assertThat(results).allMatch(each -> value(each).attempts() == 1);
    assertThat(reads()).as("for the first, and for all that arrived meanwhile").isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 2"})
  void aRetryReadsOnlyIfTheConflictLacksTheRecord(boolean conflictsBringTheRecord, int reads) {
    records.conflictsBringTheRecord = conflictsBringTheRecord;
    records.overtakeNextWrites("k", 1);
    start(append("!"));
    run(1_000);
    assertThat(values()).containsExactly("other!");
    assertThat(reads()).isEqualTo(reads);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noOpUpdateSeesWriteCompletedBeforeItStarted(boolean throwing) {
    start(append("a"));
    run(7);
    assertThat(records.stored("k").version()).as("written, but not yet reported").isEqualTo(1);
    records.store("k", 2, Optional.of(Bytes.utf8("newer")));
    List<String> seen = new ArrayList<>();
    start(current -> {
      seen.add(text(current));
      if (throwing) {
        throw new IllegalStateException("no");
      }
      return Update.none();
    });
    run(1_000);
    assertThat(seen).containsExactly("newer");
  }

  @Test
  void nextUpdateRereadsAfterWriteWithUnknownOutcome() {
    start(current -> Update.none());
    start(append("a"));
    start(current -> Update.none());
    records.failNextWrite(Failure.of(Kind.OUTCOME_UNKNOWN, "no response"), true);
    run(1_000);
    assertThat(failure(results.get(1)).kind()).isEqualTo(Kind.OUTCOME_UNKNOWN);
    assertThat(text(value(results.get(2)).entry())).isEqualTo("a");
  }

  @Test
  void waitingUpdatesShareAFailedRead() {
    Failure unavailable = Failure.of(Kind.UNAVAILABLE, "no majority");
    records.failNextRead(unavailable);
    records.failNextRead(unavailable);
    for (int i = 0; i < Store.MAX_UPDATES; i++) {
      start(append("a"));
    }
    run(1_000);
    assertThat(results).hasSize(Store.MAX_UPDATES).containsOnly(Result.failed(unavailable));
  }

  @Test
  void resolverCanAwaitUpdateOfSameKey() {
    startAsync((current, done) -> {
      Result<Update<Bytes>> outer = append("outer").result(current);
      if (current.version() > 0) {
        done.accept(outer);
      } else {
        fixture.store.update(
            "k", append("inner "), UpdateOptions.DEFAULT, inner -> done.accept(outer));
      }
    });
    run(200);
    assertThat(values()).containsExactly("inner outer");
  }

  @Test
  void aBlockedResolverDelaysItsKeyBrieflyAndOtherKeysNotAtAll() {
    startAsync((current, done) -> {});
    start(append("same key"));
    fixture.store.update("other", append("other key"), UpdateOptions.DEFAULT, results::add);
    run(10);
    assertThat(values()).containsExactly("other key");
    run(110);
    assertThat(values()).containsExactly("other key", "same key");
  }

  @Test
  void slowResolversAllSucceed() {
    for (int i = 0; i < 20; i++) {
      startAsync(taking(Duration.ofMillis(450), append("x")));
    }
    run(50_000);
    assertThat(values()).hasSize(20).endsWith("x".repeat(20));
  }

  @Test
  void anUpdateThatWaitsTooLongFailsWithoutRunning() {
    for (int i = 0; i < 600; i++) {
      startAsync(taking(Duration.ofMillis(90), current -> Update.none()));
    }
    start(append("late"));
    run(50_001);
    assertThat(results).hasSize(601);
    assertThat(results.stream().filter(each -> !each.isOk()).map(StoreFixture::failure))
        .allMatch(failure -> failure.kind() == Kind.UNAVAILABLE)
        .anyMatch(failure -> failure.message().contains("behind other updates"));
    run(60_000);
    assertThat(results).hasSize(601);
    start(append("next"));
    run(10);
    assertThat(records.stored("k").value()).contains(Bytes.utf8("next"));
  }

  @Test
  void preservedTimeToLiveDecreasesOnlyByElapsedTime() {
    Optional<Duration> minute = Optional.of(Duration.ofMinutes(1));
    stored.put("k", new Versioned(1, Optional.of(Bytes.utf8("")), Optional.empty(), minute, 0));
    start(current -> Update.none());
    for (int i = 0; i < 100; i++) {
      startAsync(taking(Duration.ofNanos(10_000), current -> Update.set(Bytes.utf8("x"))));
    }
    run(1_000);
    assertThat(value(results.get(100)).entry().timeToLive())
        .contains(Duration.ofMillis(60_000 - 401));
  }
}
