package io.kringle.replication.messages.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a record remembers. */
final class StoredStateTest {

  private static StoredState after(
      StoredState state, long index, OpId op, long endedBefore, WriteOutcome outcome) {
    Write write = new Write("k", WriteCondition.NONE, Optional.of(Bytes.utf8("v" + op.counter())));
    return state.after(index, 0, op, endedBefore, write, outcome);
  }

  private static StoredState afterPuts(int count) {
    StoredState state = StoredState.absent(ArcMarks.NONE);
    for (int i = 1; i <= count; i++) {
      state =
          after(
              state,
              10L * i,
              new OpId(7, i),
              0,
              state.evaluate(WriteCondition.NONE, ArcMarks.NONE));
    }
    return state;
  }

  @Test
  void remembersOutcomesOfLastSixteenOperations() {
    StoredState state = afterPuts(20);
    assertThat(state.version()).isEqualTo(20);
    assertThat(state.outcomeOf(new OpId(7, 20))).contains(new WriteOutcome.Written(20, false));
    assertThat(state.outcomeOf(new OpId(7, 5))).contains(new WriteOutcome.Written(5, false));
    assertThat(state.outcomeOf(new OpId(7, 4))).isEmpty();
  }

  @Test
  void reportsWhetherOutcomesAfterIndexMayBeEvicted() {
    assertThat(afterPuts(16).mayForget(0)).isFalse();
    assertThat(afterPuts(20).mayForget(39)).isTrue();
    assertThat(afterPuts(20).mayForget(40)).isFalse();
  }

  private static StoredState then(StoredState state, OpId op, long endedBefore) {
    return after(
        state,
        state.index() + 10,
        op,
        endedBefore,
        state.evaluate(WriteCondition.NONE, ArcMarks.NONE));
  }

  @Test
  void completedOperationsFreeDedupSlotsForOtherSessions() {
    StoredState state = StoredState.absent(ArcMarks.NONE);
    for (int i = 1; i <= 100; i++) {
      state = then(state, new OpId(i % StoredState.DEDUP_WINDOW, i), i);
    }
    assertThat(state.mayForget(0)).as("one for each session").isFalse();
    assertThat(state.outcomeOf(new OpId(100 % StoredState.DEDUP_WINDOW, 100))).isPresent();
  }

  @Test
  void recognizesLateDuplicateOfCompletedOperation() {
    OpId first = new OpId(7, 1);
    OpId waiting = new OpId(7, 2);
    StoredState state = then(afterPuts(1), waiting, 0);
    assertThat(state.hasEnded(first)).isFalse();

    state = then(state, new OpId(7, 4), 2);
    assertThat(state.outcomeOf(first)).isEmpty();
    assertThat(state.hasEnded(first)).isTrue();
    assertThat(state.outcomeOf(waiting)).contains(new WriteOutcome.Written(2, false));

    // Sent before the other, and applied after it.
    state = then(state, new OpId(7, 3), 1);
    assertThat(state.hasEnded(first)).isTrue();
    assertThat(state.hasEnded(waiting)).isFalse();
    assertThat(state.hasEnded(new OpId(8, 1))).as("of another session").isFalse();
  }

  @Test
  void conflictLeavesValueUnchangedButRecordsOutcome() {
    StoredState before = afterPuts(2);
    WriteOutcome conflict = before.evaluate(WriteCondition.version(1), ArcMarks.NONE);
    StoredState after = after(before, 30, new OpId(7, 3), 0, conflict);
    assertThat(conflict).isEqualTo(new WriteOutcome.Conflict(2, true));
    assertThat(after.versioned(0)).isEqualTo(before.versioned(0));
    assertThat(after.outcomeOf(new OpId(7, 3))).contains(conflict);
    assertThat(after.index()).isEqualTo(30);
  }
}
