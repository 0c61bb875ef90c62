package io.kringle.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.history.Operation.Always;
import io.kringle.testkit.history.Operation.Conflict;
import io.kringle.testkit.history.Operation.Expire;
import io.kringle.testkit.history.Operation.Get;
import io.kringle.testkit.history.Operation.Increment;
import io.kringle.testkit.history.Operation.Incremented;
import io.kringle.testkit.history.Operation.Invocation;
import io.kringle.testkit.history.Operation.Outcome;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.testkit.history.Operation.SetExpiry;
import io.kringle.testkit.history.Operation.Unknown;
import io.kringle.testkit.history.Operation.Write;
import io.kringle.testkit.history.Operation.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The checker's verdicts on increments and changes of expiry. Operations run one after another. */
class CounterHistoriesTest {
  private final List<Operation> history = new ArrayList<>();

  private void add(Invocation call, Outcome outcome) {
    history.add(operation(call, outcome));
  }

  private Operation operation(Invocation call, Outcome outcome) {
    return new Operation(0, "n", call, outcome, 2L * history.size(), 2L * history.size() + 1);
  }

  /** Versions only have to ascend here, so that the values alone decide. */
  private boolean mayFollow(Invocation call, Outcome outcome) {
    List<Operation> longer = new ArrayList<>(history);
    longer.add(operation(call, outcome));
    return new Linearizability(1_000).check(longer) instanceof Linearizability.Holds;
  }

  private boolean mayRead(long version, String value) {
    return mayFollow(new Get(), new Read(version, Optional.ofNullable(value)));
  }

  @Test
  void anIncrementWithoutAVersionStillCountsOnce() {
    add(new Increment(5), new Incremented(0, 5));

    assertThat(mayFollow(new Increment(1), new Incremented(0, 6))).isTrue();
    assertThat(mayFollow(new Increment(1), new Incremented(0, 7))).as("doubled").isFalse();
    assertThat(mayFollow(new Increment(1), new Incremented(0, 1))).as("lost").isFalse();
  }

  @Test
  void aDoubledOrLostIncrementIsRejected() {
    add(new Increment(5), new Incremented(1, 5));
    assertThat(mayFollow(new Increment(1), new Incremented(2, 6))).isTrue();
    assertThat(mayFollow(new Increment(1), new Incremented(3, 7))).as("doubled").isFalse();
    assertThat(mayFollow(new Increment(1), new Incremented(2, 1))).as("lost").isFalse();
  }

  @Test
  void anIncrementWithAnUnknownOutcomeCountsAtMostOnce() {
    add(new Increment(5), new Incremented(1, 5));
    add(new Increment(1), new Unknown());
    assertThat(mayRead(1, "5")).isTrue();
    assertThat(mayRead(2, "6")).isTrue();
    assertThat(mayRead(3, "7")).isFalse();
  }

  @Test
  void anIncrementIsRefusedExactlyIfThereIsNoSum() {
    add(new Increment(1), new Incremented(1, 1));
    assertThat(mayFollow(new Increment(1), new Conflict())).isFalse();
    assertThat(mayFollow(new Increment(Long.MAX_VALUE), new Conflict())).isTrue();
    assertThat(mayFollow(new Increment(Long.MAX_VALUE), new Incremented(2, Long.MIN_VALUE)))
        .isFalse();
    add(new Write(Optional.of("text"), new Always()), new Written(2));
    assertThat(mayFollow(new Increment(1), new Conflict())).isTrue();
    assertThat(mayFollow(new Increment(1), new Incremented(3, 1))).isFalse();
  }

  @Test
  void anIncrementSetsAnExpiryOnlyIfItFindsNoValue() {
    add(new Increment(1, Optional.of("first")), new Incremented(1, 1));
    add(new Increment(1, Optional.of("second")), new Incremented(2, 2));
    add(new Expire("second"), new Unknown());
    assertThat(mayRead(3, null)).isFalse();
    add(new Expire("first"), new Unknown());
    assertThat(mayRead(3, null)).isTrue();
  }

  @Test
  void anExpirySurvivesAnIncrementButNotItsRemoval() {
    assertThat(mayFollow(new SetExpiry("soon"), new Written(1))).as("without a value").isFalse();
    add(new Increment(1), new Incremented(1, 1));
    add(new SetExpiry("soon"), new Written(2));
    add(new Expire("soon"), new Unknown());
    add(new Increment(1), new Incremented(3, 2));
    assertThat(mayRead(4, null)).isTrue();
    add(new SetExpiry("never"), new Written(4));
    assertThat(mayRead(5, null)).isFalse();
  }
}
