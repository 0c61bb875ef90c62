package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class WindowTest {
  private final Map<String, Runnable> started = new LinkedHashMap<>();

  private Window.Operation named(String name) {
    return release -> started.put(name, release);
  }

  @Test
  void operationsStartInOrderAsSoonAsTheyFit() {
    record Running(int weight, Runnable release) {}

    for (int seed = 0; seed < 100; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Window window = new Window(10);
      List<Integer> waiting = new ArrayList<>();
      List<Running> running = new ArrayList<>();
      for (int step = 0; step < 100; step++) {
        if (running.isEmpty() || random.nextBoolean()) {
          int weight = random.nextInt(13);
          waiting.add(weight);
          window.submit(
              weight,
              release -> {
                assertThat(waiting.removeFirst()).isEqualTo(weight);
                running.add(new Running(weight, release));
              });
        } else {
          running.remove(random.nextInt(running.size())).release().run();
        }

        int sum = running.stream().mapToInt(Running::weight).sum();
        assertThat(sum <= 10 || running.size() == 1).as("seed %d", seed).isTrue();
        assertThat(waiting.isEmpty() || (!running.isEmpty() && sum + waiting.get(0) > 10))
            .as("seed %d", seed)
            .isTrue();
        assertThat(window.isIdle()).as("seed %d", seed).isEqualTo(running.isEmpty());
      }
    }
  }

  @Test
  void aSecondReleaseFreesNothing() {
    Window window = new Window(1);
    List.of("a", "b", "c").forEach(name -> window.submit(named(name)));

    started.get("a").run();
    started.get("a").run();

    assertThat(started).containsOnlyKeys("a", "b");
  }

  @Test
  void aKeyWaitsOnceAndCanBeWithdrawnUntilItStarts() {
    Window window = new Window(1);
    window.submitIfAbsent("x", named("running"));
    window.submitIfAbsent("y", named("withdrawn"));
    window.submitIfAbsent("x", named("next"));
    window.submitIfAbsent("x", named("duplicate"));

    assertThat(window.withdraw("y")).isTrue();
    started.get("running").run();
    assertThat(window.withdraw("x")).isFalse();
    started.get("next").run();

    assertThat(started).containsOnlyKeys("running", "next");
    assertThat(window.isIdle()).isTrue();
  }

  @Test
  void aClosedWindowStartsNothing() {
    Window window = new Window(1);
    window.submit(named("running"));
    window.submit(named("waiting"));

    assertThat(window.close()).isTrue();
    started.get("running").run();
    window.submit(named("late"));

    assertThat(started).containsOnlyKeys("running");
    assertThat(window.close()).isFalse();
  }

  @Test
  void operationsThatEndAtOnceDoNotGrowTheStack() {
    Window window = new Window(1);
    window.submit(named("first"));
    for (int i = 0; i < 100_000; i++) {
      window.submit(Runnable::run);
    }

    started.get("first").run();

    assertThat(window.isIdle()).isTrue();
  }

  @Test
  void anOperationThatThrowsDoesNotStopLaterOnes() {
    Window window = new Window(2);
    Window.Operation broken =
        release -> {
          throw new IllegalStateException("planted");
        };
    assertThatThrownBy(() -> window.submit(broken)).hasMessage("planted");

    window.submit(named("later"));

    assertThat(started).containsOnlyKeys("later");
  }
}
