package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.KringleClock;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.node.spi.ApiFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Overloads a counter whose commands state how many milliseconds they take. */
@Tag("long")
class HotEntityTest extends AccountRing {
  private static final EntityType<Integer, Integer> TYPE =
      EntityType.of("counter", Integer.class, Integer.class);

  private final List<Integer> replies = new ArrayList<>();
  private final List<Kind> failures = new ArrayList<>();
  private final List<Duration> refusalTimes = new ArrayList<>();
  private int client;
  private int calls;

  @BeforeEach
  void register() {
    for (int node = 0; node < 3; node++) {
      KringleClock clock = ring.node(node).clock();
      ring.node(node)
          .entities()
          .register(
              DurableEntity.of(
                  TYPE,
                  Integer.class,
                  0,
                  (count, millis, effect) -> {
                    if (millis == 0) {
                      return effect.reply(count);
                    }
                    clock.sleep(Duration.ofMillis(millis));
                    return effect.persist(count + 1).reply(count + 1);
                  }));
    }
    client = addClient();
    get(counter("hot").ask(0));
  }

  private EntityRef<Integer, Integer> counter(String key) {
    return ring.node(client).entities().of(TYPE).ref(key);
  }

  private void call(String key, int millis) {
    Duration begun = ring.now();
    calls++;
    counter(key)
        .ask(millis, CallOptions.timeout(Duration.ofSeconds(5)))
        .onLoop()
        .whenComplete((reply, thrown) -> {
          if (thrown == null) {
            replies.add(reply);
          } else {
            failures.add(ApiFailures.of(thrown).kind());
            refusalTimes.add(ring.now().minus(begun));
          }
        });
  }

  private void offer(int perSecond, int seconds) {
    for (int tick = 0; tick < 20 * seconds; tick++) {
      IntStream.range(0, perSecond / 20).forEach(any -> call("hot", 20));
      run(0.05);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 500})
  void overloadedEntityKeepsItsGoodputAndAppliesOnlyWhatItAnswers(int perSecond) {
    offer(perSecond, 17);
    int before = replies.size();
    refusalTimes.clear();
    offer(perSecond, 5);

    assertThat((replies.size() - before) / 5.0).isGreaterThan(0.9 * 50);
    assertThat(refusalTimes).isNotEmpty().allMatch(time -> time.toMillis() < 200);
    ring.get(counter("cold").ask(20), Duration.ofMillis(500));
    run(5);
    assertThat(replies.size() + failures.size()).isEqualTo(calls);
    assertThat(failures.stream().distinct()).containsExactly(Kind.OVERLOADED);
    assertThat(ring.get(counter("hot").ask(0), Duration.ofMillis(500))).isEqualTo(replies.size());
  }

  @Test
  void burstThatFitsItsTimeoutIsServed() {
    IntStream.range(0, 190).forEach(any -> call("hot", 20));
    run(5);
    assertThat(replies).hasSize(190);
  }

  @Test
  void burstToManySlowEntitiesIsServed() {
    // Fewer than the members keep active, but more than the smallest window serves in time.
    IntStream.range(0, 90).forEach(key -> call("key" + key, 3_000));
    run(5);
    assertThat(replies).hasSize(90);
  }

  @Test
  void cancelledOrExpiredCommandDoesNotBegin() {
    KringleFuture<Integer> slow = counter("hot").ask(2_000);
    KringleFuture<Integer> cancelled = counter("hot").ask(1);
    KringleFuture<Void> expired =
        counter("hot").tell(1, CallOptions.timeout(Duration.ofSeconds(1)));
    KringleFuture<Integer> last = counter("hot").ask(1);
    run(0.5);

    cancelled.toCompletableFuture().cancel(false);

    assertFails(Kind.TIMEOUT, expired);
    assertThat(get(slow)).isOne();
    assertThat(get(last)).isEqualTo(2);
  }
}
