package io.kringle.replication.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.internal.ManualWorld;
import io.kringle.ring.Id;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Whatever names clients make up, memory is bounded, and what is in use stays. */
final class LedCollectionsTest {
  private static final ItemCollections.LeaderTerm TERM = new ItemCollections.LeaderTerm(1, 1, 0);

  private static final long MIB = 1 << 20;

  private final List<Id> ended = new ArrayList<>();
  private ItemCollections.LeaderTerm current = TERM;
  private final ManualWorld world = new ManualWorld();
  private final LeaderMemory memory = new LeaderMemory(world);
  private final CollectionContext node = new CollectionContext(world, null, null, leader());
  private final LedCollections<Known> collections =
      new LedCollections<>(node, (scope, id, term) -> new Known(id, term));

  private ItemCollections leader() {
    InvocationHandler calls =
        (self, method, arguments) -> {
          if (method.getName().equals("guard")) {
            ((Runnable) arguments[1]).run();
          }
          return switch (method.getName()) {
            case "term" -> Optional.of(current);
            case "memory" -> memory;
            default -> List.of();
          };
        };
    return (ItemCollections)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ItemCollections.class}, calls);
  }

  private Known of(Id collection, ItemCollections.LeaderTerm term) {
    current = term;
    List<Known> state = new ArrayList<>();
    collections.with(collection, state::add);
    return state.get(0);
  }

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
    public CollectionView view() {
      return new CollectionView(node, collection);
    }

    @Override
    public long heapBytes() {
      return MIB;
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
    Known busy = of(Id.ZERO, TERM);
    for (int i = 0; i < 200; i++) {
      of(Id.ofKey("made up " + i), TERM);
      assertThat(collections.all().size()).isLessThanOrEqualTo(52);
    }
    assertThat(of(Id.ZERO, TERM)).isSameAs(busy);
    assertThat(ended).doesNotContain(Id.ZERO).doesNotHaveDuplicates();
  }

  @Test
  void anotherTermBeginsAnew() {
    Known before = of(Id.ZERO, TERM);
    assertThat(of(Id.ZERO, new ItemCollections.LeaderTerm(1, 2, 0))).isNotSameAs(before);
    assertThat(ended).containsExactly(Id.ZERO);
    assertThat(memory.requiredBytes()).isBetween(MIB, MIB + 4_096);
  }
}
