package io.kringle.services.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whatever names clients make up, memory is bounded, and what is in use stays. */
final class LedCollectionsTest {
  private static final ItemCollections.Term TERM = new ItemCollections.Term(1, 1);

  private final List<Id> ended = new ArrayList<>();
  private final LedCollections<Known> shelves =
      new LedCollections<>(new ServicesContext(null, null, null, null), Known::new);

  private final class Known implements LedCollections.Led {
    private final Id shelf;
    private final ItemCollections.Term term;

    Known(Id shelf, ItemCollections.Term term) {
      this.shelf = shelf;
      this.term = term;
    }

    @Override
    public Id shelf() {
      return shelf;
    }

    @Override
    public ItemCollections.Term term() {
      return term;
    }

    @Override
    public boolean isIdle() {
      return !shelf.equals(Id.ZERO);
    }

    @Override
    public boolean hasDeadline() {
      return false;
    }

    @Override
    public void end() {
      ended.add(shelf);
    }
  }

  @Test
  void thoseWithNothingToDoMakeRoom() {
    Known busy = shelves.of(Id.ZERO, TERM);
    for (int i = 0; i < 20_000; i++) {
      shelves.of(Id.ofKey("made up " + i), TERM);
      assertThat(shelves.all().size()).isLessThanOrEqualTo(4_096);
    }
    assertThat(shelves.of(Id.ZERO, TERM)).isSameAs(busy);
    assertThat(ended).doesNotContain(Id.ZERO).doesNotHaveDuplicates();
  }

  @Test
  void anotherTermBeginsAnew() {
    Known before = shelves.of(Id.ZERO, TERM);
    assertThat(shelves.of(Id.ZERO, new ItemCollections.Term(1, 2))).isNotSameAs(before);
    assertThat(ended).containsExactly(Id.ZERO);
  }
}
