package io.kringle.replication.messages.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import org.junit.jupiter.api.Test;

/** An arc that waits to be merged with its left neighbour takes itself back if that never comes. */
class PastMergeTest {
  private static final long LEFT = 1;
  private static final long RIGHT = 2;
  private static final Id BORDER = Id.fromWords(1L << 62, 0, 0);
  private static final Peer PEER = new Peer(Id.ZERO, new Endpoint("10.0.0.1", 1), 1);

  private static Configuration upTo(Id to) {
    return Configuration.first(new Arc(Id.ZERO, to), PEER);
  }

  private static PastMerge of(long left, long right) {
    return new PastMerge(left, right, 5, 1, 9, upTo(Id.MAX));
  }

  @Test
  void matchesMergeOfSameTwoArcs() {
    assertThat(of(LEFT, RIGHT).canBeOf(LEFT, RIGHT, BORDER)).isTrue();
  }

  @Test
  void doesNotMatchMergeOfLeftArcWithThirdArc() {
    assertThat(of(3, LEFT).canBeOf(LEFT, RIGHT, BORDER)).isFalse();
    assertThat(of(LEFT, 3).canBeOf(LEFT, RIGHT, BORDER)).isFalse();
  }

  @Test
  void matchesOnlyIfMergedRangeContainsBorder() {
    assertThat(PastMerge.into(LEFT, 9, 1, upTo(Id.MAX)).canBeOf(LEFT, RIGHT, BORDER)).isTrue();
    assertThat(PastMerge.into(LEFT, 9, 1, upTo(BORDER)).canBeOf(LEFT, RIGHT, BORDER)).isFalse();
  }
}
