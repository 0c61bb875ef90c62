package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LayersTest {
  private final List<String> events = new ArrayList<>();
  private final Queue<Runnable> pending = new ArrayDeque<>();
  private final List<Layer> installed = List.of(slow("first"), new Layer() {}, slow("last"));
  private final Layers layers = new Layers(installed::get, type -> Optional.empty());

  @BeforeEach
  void startInReverseOrder() {
    List.of(2, 1, 0).forEach(layers::start);
  }

  @Test
  void theListenerHearsOnceOfEarlierAndOfLaterStarts() {
    Layers some = new Layers(installed::get, type -> Optional.of(0));
    List<Integer> heard = new ArrayList<>();
    some.start(2);
    some.onStart(heard::add);
    some.startOwnerOf(String.class);
    some.start(2);
    assertThat(heard).containsExactly(2, 0);
  }

  private Layer slow(String name) {
    return new Layer() {
      @Override
      public void stop(Runnable done) {
        events.add(name);
        pending.add(done);
      }

      @Override
      public void erase(Runnable done) {
        stop(done);
      }

      @Override
      public Optional<String> pendingStop() {
        return Optional.of(name);
      }
    };
  }

  private void assertRunsOneAtATime(Consumer<Runnable> action, String earlier, String later) {
    action.accept(() -> events.add("done"));
    assertThat(events).containsExactly(earlier);
    pending.remove().run();
    assertThat(events).containsExactly(earlier, later);
    pending.remove().run();
    assertThat(events).containsExactly(earlier, later, "done");
  }

  @Test
  void layersStopOneAtATimeInOrder() {
    assertRunsOneAtATime(layers::stop, "first", "last");
  }

  @Test
  void layersEraseOneAtATimeInReverseOrder() {
    assertRunsOneAtATime(layers::erase, "last", "first");
  }

  @Test
  void aQueryCollectsTheAnswersOfTheLayersThatHaveOne() {
    assertThat(layers.ask(Layer::pendingStop)).containsExactly("first", "last");
  }
}
