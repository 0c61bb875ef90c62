package io.kringle.replication.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.Integrity;
import io.kringle.replication.raft.ReplicaFixture;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Compares the ranges in doubt with an array of the circle's segments. */
class DoubtsTest {
  private static final int SEGMENTS = 5;
  static final int RANGES = SEGMENTS * SEGMENTS;
  private static final List<Id> BORDERS =
      IntStream.range(0, SEGMENTS).mapToObj(i -> Id.ofKey("border " + i)).sorted().toList();

  private static Arc arc(int range) {
    return new Arc(BORDERS.get(range / SEGMENTS), BORDERS.get(range % SEGMENTS));
  }

  private static IntStream segments(int range) {
    return IntStream.range(0, SEGMENTS).filter(i -> arc(range).contains(BORDERS.get(i)));
  }

  /**
   * A step below {@link #RANGES} clears that range, one below twice that discards it, and any other
   * is a loss.
   */
  @Property(tries = 200)
  void reportsTheWorstLossThatWasNotCleared(
      @ForAll @Size(max = 20) List<@IntRange(max = 2 * RANGES + 7) Integer> steps) {
    Doubts doubts =
        new ReplicaFixture(new Peer(Id.ZERO, new Endpoint("10.0.0.1", 1), 1)).node.doubts;
    Integrity[] model = new Integrity[SEGMENTS];
    Arrays.fill(model, Integrity.INTACT);

    for (int step : steps) {
      if (step < RANGES) {
        doubts.clear(arc(step));
        segments(step).forEach(i -> model[i] = Integrity.INTACT);
      } else if (step < 2 * RANGES) {
        boolean isDamaged = segments(step - RANGES).anyMatch(i -> model[i] == Integrity.DAMAGED);
        doubts.cast(arc(step - RANGES));
        segments(step - RANGES)
            .forEach(i -> model[i] = isDamaged ? Integrity.DAMAGED : Integrity.TRUNCATED);
      } else {
        Integrity loss = step % 2 == 0 ? Integrity.TRUNCATED : Integrity.DAMAGED;
        doubts.cast(loss, 0);
        Arrays.setAll(model, i -> model[i] == Integrity.DAMAGED ? model[i] : loss);
      }
      for (int range = 0; range < RANGES; range++) {
        assertThat(doubts.of(arc(range)))
            .isEqualTo(
                segments(range)
                    .mapToObj(i -> model[i])
                    .max(Comparator.naturalOrder())
                    .orElseThrow());
      }
    }
  }
}
