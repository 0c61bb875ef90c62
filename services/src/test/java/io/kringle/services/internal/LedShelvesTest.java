package io.kringle.services.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.Shelves;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whatever names clients make up, memory is bounded, and what is in use stays. */
final class LedShelvesTest {
  private static final Shelves.Term TERM = new Shelves.Term(1, 1);

  private final List<Id> ended = new ArrayList<>();
  private final LedShelves<Known> shelves =
      new LedShelves<>(new ServicesContext(null, null, null, null), Known::new);

  private final class Known implements LedShelves.Led {
    private final Id shelf;
    private final Shelves.Term term;

    Known(Id shelf, Shelves.Term term) {
      this.shelf = shelf;
      this.term = term;
    }

    @Override
    public Id shelf() {
      return shelf;
    }

    @Override
    public Shelves.Term term() {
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
    assertThat(shelves.of(Id.ZERO, new Shelves.Term(1, 2))).isNotSameAs(before);
    assertThat(ended).containsExactly(Id.ZERO);
  }
}
