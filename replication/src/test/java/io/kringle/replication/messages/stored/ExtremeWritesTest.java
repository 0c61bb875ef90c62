package io.kringle.replication.messages.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.protocol.Cluster;
import io.kringle.ring.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Whatever numbers a write has, a leader can decide it, and store the result. */
final class ExtremeWritesTest {
  private static final List<Long> BORDERS =
      List.of(
          Long.MIN_VALUE,
          Long.MIN_VALUE + 1,
          -1L,
          0L,
          1L,
          2L,
          3L,
          (1L << 32) - 1,
          1L << 53,
          Long.MAX_VALUE / 1_000,
          Long.MAX_VALUE - 1,
          Long.MAX_VALUE);

  private final Codec codec = Cluster.codec();

  @Property(tries = 500)
  void everyWriteYieldsARowThatReadsBack(@ForAll long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    LongSupplier number = () -> BORDERS.get(random.nextInt(BORDERS.size()));
    StoredState state = StoredState.absent(ArcMarks.NONE);
    for (long index = 1; index <= 40; index++) {
      long now = number.getAsLong();
      Write write =
          write(random, "k", Optional.of(Bytes.utf8("v".repeat(random.nextInt(20)))), number);
      StoredState before = state.asOf(now, index, ArcMarks.NONE);
      WriteOutcome outcome = before.evaluate(write, ArcMarks.NONE);

      state = before.after(index, now, new OpId(1, index), index, write, outcome);

      assertThat(state.version()).isBetween(before.version(), before.version() + 1);
      assertThat(RecordChecksum.open(codec, RecordChecksum.close(codec, state))).contains(state);
    }
  }

  private static Write write(
      SplittableRandom random, String key, Optional<Bytes> value, LongSupplier number) {
    WriteCondition condition =
        switch (random.nextInt(4)) {
          case 0 -> WriteCondition.ABSENT;
          case 1 -> WriteCondition.version(number.getAsLong());
          default -> WriteCondition.NONE;
        };
    Optional<Duration> timeToLive =
        random.nextInt(3) == 0
            ? Optional.empty()
            : Optional.of(Duration.ofSeconds(number.getAsLong(), random.nextInt(1_000_000_000)));
    if (random.nextInt(4) == 0) {
      return Write.increment(key, number.getAsLong(), timeToLive);
    }
    return new Write(key, condition, random.nextInt(5) == 0 ? Optional.empty() : value, timeToLive);
  }
}
