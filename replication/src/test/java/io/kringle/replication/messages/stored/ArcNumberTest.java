package io.kringle.replication.messages.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** After disks have lost writes, two histories of an arc may have different entries at an index. */
class ArcNumberTest {
  private static final long ARC = 1;
  private static final long INDEX = 63;
  private static final Id QUARTER = Id.fromWords(1L << 62, 0, 0);
  private static final Id EIGHTH = Id.fromWords(1L << 61, 0, 0);
  private static final Configuration BEFORE =
      Configuration.first(
          new Arc(Id.ZERO, Id.MAX), new Peer(Id.ZERO, new Endpoint("10.0.0.1", 1), 1));

  private static long split(long term, Id at) {
    return new PastSplit(INDEX, term, BEFORE.splitOff(at)).numberOfHalf(ARC);
  }

  private static long merge(long term, long right) {
    Entry.CommitMerge entry = new Entry.CommitMerge(term, right, 1, 1, Id.ZERO, 2);
    return PastMerge.by(ARC, INDEX, entry, BEFORE).number();
  }

  @Test
  void differentEntriesAtOneIndexCreateArcsWithDifferentNumbers() {
    assertThat(List.of(split(9, QUARTER), split(9, EIGHTH), merge(9, 2), merge(9, 3)))
        .doesNotHaveDuplicates();
  }

  @Test
  void sameChangeInAnotherTermCreatesTheSameArc() {
    assertThat(split(8_356, QUARTER)).isEqualTo(split(9, QUARTER));
    assertThat(merge(8_356, 2)).isEqualTo(merge(9, 2));
  }
}
