package io.kringle.replication.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whatever names clients make up, memory is bounded, and what is in use stays. */
final class LedCollectionsTest {
  private static final ItemCollections.LeaderTerm TERM = new ItemCollections.LeaderTerm(1, 1, 0);

  private final List<Id> ended = new ArrayList<>();
  private final LedCollections<Known> collections =
      new LedCollections<>(new CollectionContext(null, null, null, null), Known::new);

  private final class Known implements LedCollections.Led {
    private final Id collection;
    private final ItemCollections.LeaderTerm term;

    Known(Id collection, ItemCollections.LeaderTerm term) {
      this.collection = collection;
      this.term = term;
    }

    @Override
    public Id collection() {
      return collection;
    }

    @Override
    public ItemCollections.LeaderTerm term() {
      return term;
    }

    @Override
    public boolean isIdle() {
      return !collection.equals(Id.ZERO);
    }

    @Override
    public boolean hasDeadline() {
      return false;
    }

    @Override
    public void end() {
      ended.add(collection);
    }
  }

  @Test
  void thoseWithNothingToDoMakeRoom() {
    Known busy = collections.of(Id.ZERO, TERM);
    for (int i = 0; i < 20_000; i++) {
      collections.of(Id.ofKey("made up " + i), TERM);
      assertThat(collections.all().size()).isLessThanOrEqualTo(4_096);
    }
    assertThat(collections.of(Id.ZERO, TERM)).isSameAs(busy);
    assertThat(ended).doesNotContain(Id.ZERO).doesNotHaveDuplicates();
  }

  @Test
  void anotherTermBeginsAnew() {
    Known before = collections.of(Id.ZERO, TERM);
    assertThat(collections.of(Id.ZERO, new ItemCollections.LeaderTerm(1, 2, 0)))
        .isNotSameAs(before);
    assertThat(ended).containsExactly(Id.ZERO);
  }
}
