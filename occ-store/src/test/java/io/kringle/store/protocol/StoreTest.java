package io.kringle.store.protocol;

import static io.kringle.store.protocol.StoreFixture.failure;
import static io.kringle.store.protocol.StoreFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ScanOptions;
import io.kringle.StorePage;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Failure.Kind;
import io.kringle.common.Result;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.store.protocol.KeyValues.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Single operations. */
final class StoreTest {
  private final StoreFixture fixture = StoreFixture.create();
  private final FakeRecords records = fixture.records;
  private final Store store = fixture.store;

  private static Bytes bytes(String text) {
    return Bytes.utf8(text);
  }

  @Test
  void getReturnsValueThatWasPut() {
    assertThat(
            value(
                fixture.<WriteOutcome>await(
                    done -> store.put("k", bytes("v"), WriteCondition.NONE, done))))
        .isEqualTo(new WriteOutcome.Written(1, true));
    assertThat(value(fixture.<Entry>await(done -> store.get("k", done))))
        .isEqualTo(new Entry("k", 1, Optional.of(bytes("v"))));
  }

  @Test
  void aKeyThatWasNeverWrittenIsAtVersionZero() {
    assertThat(value(fixture.<Entry>await(done -> store.get("k", done))))
        .isEqualTo(new Entry("k", 0, Optional.empty()));
  }

  @Test
  void putWithWrongVersionConflictsAndReportsCurrentVersion() {
    records.store("k", 2, Optional.of(bytes("v")));
    assertThat(
            value(
                fixture.<WriteOutcome>await(
                    done -> store.put("k", bytes("w"), WriteCondition.version(1), done))))
        .isEqualTo(new WriteOutcome.Conflict(2, true));
    assertThat(
            value(
                fixture.<WriteOutcome>await(
                    done -> store.put("k", bytes("w"), WriteCondition.version(2), done))))
        .isEqualTo(new WriteOutcome.Written(3, false));
  }

  @Test
  void putIfAbsentOverATombstoneContinuesTheVersion() {
    records.store("k", 10, Optional.empty());
    assertThat(
            value(
                fixture.<WriteOutcome>await(
                    done -> store.put("k", bytes("v"), WriteCondition.ABSENT, done))))
        .isEqualTo(new WriteOutcome.Written(11, true));
    assertThat(
            value(
                fixture.<WriteOutcome>await(
                    done -> store.put("k", bytes("w"), WriteCondition.ABSENT, done))))
        .isEqualTo(new WriteOutcome.Conflict(11, true));
  }

  @Test
  void aDeleteLeavesATombstoneWithAVersion() {
    records.store("k", 4, Optional.of(bytes("v")));
    assertThat(
            value(
                fixture.<WriteOutcome>await(
                    done -> store.delete("k", WriteCondition.PRESENT, done))))
        .isEqualTo(new WriteOutcome.Written(5, false));
    assertThat(value(fixture.<Entry>await(done -> store.get("k", done))))
        .isEqualTo(new Entry("k", 5, Optional.empty()));
    assertThat(
            value(
                fixture.<WriteOutcome>await(
                    done -> store.delete("k", WriteCondition.PRESENT, done))))
        .isEqualTo(new WriteOutcome.Conflict(5, false));
  }

  @Test
  void propagatesReplicationFailuresUnchanged() {
    Failure unknown = Failure.of(Kind.OUTCOME_UNKNOWN, "the leader fell silent");
    records.failNextWrite(unknown, true);
    assertThat(
            failure(
                fixture.<WriteOutcome>await(
                    done -> store.put("k", bytes("v"), WriteCondition.NONE, done))))
        .isEqualTo(unknown);
    Failure unavailable = Failure.of(Kind.UNAVAILABLE, "no majority");
    records.failNextRead(unavailable);
    assertThat(failure(fixture.<Entry>await(done -> store.get("k", done)))).isEqualTo(unavailable);
  }

  @Test
  void eachOperationIsGivenTheTimeoutOfTheConfiguration() {
    fixture.<Entry>await(done -> store.get("k", done));
    fixture.<WriteOutcome>await(done -> store.delete("k", WriteCondition.NONE, done));
    value(fixture.<Entry>await(done -> store.getStale("k", done)));
    assertThat(records.calls).hasSize(3).allMatch(call -> call.endsWith("within 5000"));
  }

  @Test
  void acceptsValueAtLimitAndRejectsLargerOneStatingBothSizes() {
    assertThat(
            fixture
                .<WriteOutcome>await(
                    d -> store.put("k", Bytes.of(new byte[100]), WriteCondition.NONE, d))
                .isOk())
        .isTrue();
    assertThat(
            failure(
                fixture.<WriteOutcome>await(
                    d -> store.put("k", Bytes.of(new byte[101]), WriteCondition.NONE, d))))
        .isEqualTo(
            Failure.of(Kind.TOO_LARGE, "the value for 'k' has 101 bytes; the maximum is 100"));
    assertThat(records.stored("k").version()).isEqualTo(1);
  }

  @Test
  void aNegativeVersionIsInvalid() {
    Failure failure =
        failure(
            fixture.<WriteOutcome>await(
                done -> store.delete("k", WriteCondition.version(-1), done)));
    assertThat(failure).isEqualTo(Failure.of(Kind.INVALID, "a version must be at least 0, was -1"));
  }

  @Test
  void getStaleDelegatesToStaleReplicaRead() {
    records.store("k", 2, Optional.of(bytes("v")));
    assertThat(value(fixture.<Entry>await(done -> store.getStale("k", done))))
        .isEqualTo(new Entry("k", 2, Optional.of(bytes("v"))));
    assertThat(records.calls).containsExactly("read stale k within 5000");
  }

  @Test
  void scanWithCursorReturnsEveryKeyOnce() {
    for (int i = 0; i < 10; i++) {
      records.store("k" + i, 1, Optional.of(bytes("v")));
    }
    records.store("other", 1, Optional.of(bytes("v")));
    List<String> met = new ArrayList<>();
    Optional<String> next = Optional.empty();
    do {
      Optional<String> after = next;
      StorePage page =
          value(
              fixture.<StorePage>await(
                  done -> store.scan(new ScanOptions("k", "", after, 3), false, List.of(), done)));
      page.entries().forEach(entry -> met.add(entry.key()));
      next = page.next();
    } while (next.isPresent());
    assertThat(met).hasSize(10).doesNotHaveDuplicates().doesNotContain("other");
  }

  @Test
  void rejectsMalformedOrOutdatedCursor() {
    for (String cursor : List.of("", "?", "k.?", "k.____", "AAAA")) {
      Failure refused =
          failure(
              fixture.<StorePage>await(done ->
                  store.scan(
                      ScanOptions.prefix("").withAfter(Optional.of(cursor)),
                      false,
                      List.of(),
                      done)));
      assertThat(refused.kind()).as(cursor).isEqualTo(Failure.Kind.INVALID);
      assertThat(refused.message()).contains("the cursor of the previous page");
    }
    assertThat(records.calls).isEmpty();
  }

  @Test
  void rejectsPageLimitOutsideOneToThousand() {
    for (int limit : List.of(-1, 0, 1_001)) {
      Failure refused =
          failure(
              fixture.<StorePage>await(done ->
                  store.scan(ScanOptions.prefix("").withLimit(limit), false, List.of(), done)));
      assertThat(refused.message()).contains("between 1 and 1000").contains(String.valueOf(limit));
    }
  }

  @Test
  void batchReadReportsFailurePerKey() {
    records.store("a", 2, Optional.of(bytes("v")));
    Failure unavailable = Failure.of(Kind.UNAVAILABLE, "no majority");
    records.failNextRead(unavailable);
    List<Result<Entry>> found =
        value(
            fixture.<List<Result<Entry>>>await(
                done -> store.getAll(List.of("b", "a", "never"), done)));
    assertThat(found).hasSize(3);
    assertThat(failure(found.get(0))).isEqualTo(unavailable);
    assertThat(found.get(1)).isEqualTo(Result.ok(new Entry("a", 2, Optional.of(bytes("v")))));
    assertThat(found.get(2)).isEqualTo(Result.ok(new Entry("never", 0, Optional.empty())));
    assertThat(records.calls).containsExactly("read all [b, a, never] within 5000");
  }

  @Test
  void batchWriteChecksConditionPerKey() {
    records.store("a", 2, Optional.of(bytes("v")));
    List<Write> writes =
        List.of(
            new Write("a", WriteCondition.ABSENT, Optional.of(bytes("w"))),
            new Write("big", WriteCondition.NONE, Optional.of(Bytes.of(new byte[101]))),
            new Write("b", WriteCondition.ABSENT, Optional.of(bytes("w"))),
            new Write("c", WriteCondition.version(-1), Optional.empty()),
            new Write("a", WriteCondition.PRESENT, Optional.empty()));
    List<Result<WriteOutcome>> outcomes =
        value(fixture.<List<Result<WriteOutcome>>>await(done -> store.writeAll(writes, done)));
    assertThat(outcomes.get(0)).isEqualTo(Result.ok(new WriteOutcome.Conflict(2, true)));
    assertThat(failure(outcomes.get(1)).kind()).isEqualTo(Kind.TOO_LARGE);
    assertThat(outcomes.get(2)).isEqualTo(Result.ok(new WriteOutcome.Written(1, true)));
    assertThat(failure(outcomes.get(3)).kind()).isEqualTo(Kind.INVALID);
    assertThat(outcomes.get(4)).isEqualTo(Result.ok(new WriteOutcome.Written(3, false)));
    assertThat(records.calls).containsExactly("write all [a, b, a] within 5000");
  }
}
