package io.kringle.replication.records;

import static io.kringle.replication.protocol.Outcomes.kindOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.replication.Edit;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counters, changes of expiry and fences. */
final class RecordEditTest {
  private static final String KEY = "key";
  private static final Optional<Duration> HOUR = Optional.of(Duration.ofHours(1));

  private final Operator ring = Operator.ofRing(1);

  private static Write put(String value) {
    return new Write(KEY, WriteCondition.NONE, Optional.of(Bytes.utf8(value)));
  }

  private WriteOutcome apply(Write write) {
    return Outcomes.valueOf(ring.apply(write));
  }

  private void putTypedForAnHour(String value) {
    apply(
        new Write(
            KEY,
            WriteCondition.NONE,
            Optional.of(Bytes.utf8(value)),
            HOUR,
            Optional.of("text/plain")));
  }

  @Test
  void aCounterStartsAtZeroAndIsStoredAsText() {
    assertThat(apply(Write.increment(KEY, 5, Optional.empty())))
        .isEqualTo(new WriteOutcome.Incremented(1, 5));
    assertThat(apply(Write.increment(KEY, -7, Optional.empty())))
        .isEqualTo(new WriteOutcome.Incremented(2, -2));

    assertThat(ring.get(KEY).value()).contains(Bytes.utf8("-2"));
  }

  @Test
  void anIncrementKeepsExpiryAndContentType() {
    putTypedForAnHour("1");

    apply(Write.increment(KEY, 1, Optional.empty()));

    assertThat(ring.get(KEY).timeToLive()).isPresent();
    assertThat(ring.get(KEY).contentType()).contains("text/plain");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "one", "1.5", "٣", "000000000000000000001"})
  void anIncrementLeavesOtherValuesAlone(String value) {
    apply(put(value));

    assertThat(apply(Write.increment(KEY, 1, Optional.empty())))
        .isEqualTo(new WriteOutcome.NotANumber());
    assertThat(ring.get(KEY)).isEqualTo(new Versioned(1, Optional.of(Bytes.utf8(value))));
  }

  @Test
  void aCounterDoesNotWrapAround() {
    apply(Write.increment(KEY, Long.MIN_VALUE, Optional.empty()));

    assertThat(apply(Write.increment(KEY, -1, Optional.empty())))
        .isEqualTo(new WriteOutcome.Overflow(Long.MIN_VALUE));
    assertThat(ring.get(KEY).version()).isOne();
  }

  @Test
  void changingTheExpiryNeedsAValueAndKeepsIt() {
    Write removeExpiry = Write.expiry(KEY, WriteCondition.NONE, Optional.empty());
    assertThat(apply(removeExpiry)).isEqualTo(new WriteOutcome.Conflict(0, false));
    putTypedForAnHour("value");

    apply(removeExpiry);

    assertThat(ring.get(KEY))
        .isEqualTo(
            new Versioned(
                2,
                Optional.of(Bytes.utf8("value")),
                Optional.of("text/plain"),
                Optional.empty(),
                0));
  }

  @Test
  void aWriteKeepsTheExpiryOnlyIfItSaysSo() {
    putTypedForAnHour("old");

    apply(
        new Write(
            KEY,
            WriteCondition.NONE,
            Optional.of(Bytes.utf8("new")),
            Optional.empty(),
            Optional.empty(),
            Optional.of(new Edit.KeepExpiry()),
            0));
    assertThat(ring.get(KEY).value()).contains(Bytes.utf8("new"));
    assertThat(ring.get(KEY).timeToLive()).isPresent();

    apply(put("newer"));
    assertThat(ring.get(KEY).timeToLive()).isEmpty();
  }

  @Test
  void aFenceRejectsOlderTokensButNotUnguardedWrites() {
    apply(put("first").guardedBy(5));

    assertThat(kindOf(ring.apply(put("stale").guardedBy(4)))).isEqualTo(Failure.Kind.FENCED);
    assertThat(apply(put("same").guardedBy(5))).isEqualTo(new WriteOutcome.Written(2, false));
    assertThat(apply(put("unguarded"))).isEqualTo(new WriteOutcome.Written(3, false));
    assertThat(ring.get(KEY).fence()).isEqualTo(5);
  }

  @Test
  void onlyACurrentTokenRemovesAFence() {
    apply(put("value"));
    Write remove = Write.of(KEY, new Edit.RemoveFence());
    assertThat(apply(Write.of(KEY, new Edit.RaiseFence()).guardedBy(5)))
        .isEqualTo(new WriteOutcome.Conflict(1, true));

    assertThat(kindOf(ring.apply(remove.guardedBy(4)))).isEqualTo(Failure.Kind.FENCED);
    assertThat(ring.get(KEY).fence()).isEqualTo(5);

    apply(remove.guardedBy(5));
    assertThat(ring.get(KEY)).isEqualTo(new Versioned(1, Optional.of(Bytes.utf8("value"))));
  }
}
