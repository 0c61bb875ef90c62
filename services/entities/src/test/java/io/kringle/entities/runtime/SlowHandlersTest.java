package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.KringleClock;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durable entities whose handlers take seconds of virtual time. */
@Tag("long")
final class SlowHandlersTest extends AccountRing {
  private static final EntityType<String, String> TYPE =
      EntityType.of("slow", String.class, String.class);
  private static final CallOptions PATIENT = CallOptions.timeout("10m");

  private int interrupts;
  private EntityRef<String, String> entity;

  @BeforeEach
  void register() {
    for (int node = 0; node < 3; node++) {
      KringleClock clock = ring.node(node).clock();
      ring.node(node)
          .entities()
          .register(
              DurableEntity.of(
                  TYPE,
                  String.class,
                  "",
                  (log, command, effect) -> handle(clock, log, command, effect)));
    }
    entity = ring.node(0).entities().of(TYPE).ref("key");
  }

  private EntityEffect<String, String, String> handle(
      KringleClock clock, String log, String command, EntityEffect<String, String, String> effect) {
    switch (command) {
      case "start" -> {
        clock.sleep(Duration.ofSeconds(3));
        return effect.startTimer("timer", Duration.ofSeconds(2), "fired");
      }
      case "trap" -> {
        return effect.startTimer("timer", Duration.ZERO, "hang");
      }
      case "hang", "resist" -> hang(clock, command.equals("resist"));
      case "20s" -> clock.sleep(Duration.ofSeconds(20));
      default -> {}
    }
    return command.equals("read") ? effect.reply(log) : effect.persist(log + command).reply(log);
  }

  private void hang(KringleClock clock, boolean resists) {
    try {
      clock.sleep(Duration.ofDays(1));
    } catch (CancellationException interrupted) {
      interrupts++;
      if (resists && Thread.interrupted()) {
        clock.sleep(Duration.ofSeconds(100));
      }
    }
  }

  @Test
  void delayOfATimerCountsFromTheReturnOfItsHandler() {
    get(entity.tell("start"));
    run(1.8);
    assertThat(get(entity.ask("read"))).isEmpty();
    run(0.4);
    assertThat(get(entity.ask("read"))).isEqualTo("fired");
  }

  @Test
  void alarmOfATimerIsNotDelayedByItsSlowHandler() {
    get(entity.tell("start"));
    run(2.2);
    assertThat(get(ring.node(0).store().map(TYPE.mapName(), String.class).get("key")))
        .contains("fired");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hang", "resist"})
  void handlerThatNeverReturnsFailsAloneAtItsTimeLimit(String command) {
    KringleFuture<Void> before = entity.tell("a", PATIENT);
    KringleFuture<Void> slow = entity.tell(command, PATIENT);
    run(29);
    assertThat(interrupts).isZero();
    assertFails(Kind.REFUSED, slow).withMessageContaining("interrupted after 30");
    get(before);
    assertThat(get(entity.ask("b"))).isEqualTo("a");
    run(120);
    assertThat(get(entity.ask("read"))).isEqualTo("ab");
    assertThat(interrupts).isOne();
  }

  @Test
  void timeLimitAppliesToEachCommandAndNotToTheirSum() {
    List<KringleFuture<Void>> calls =
        IntStream.range(0, 4).mapToObj(i -> entity.tell("20s", PATIENT)).toList();
    run(80);
    calls.forEach(this::get);
    assertThat(get(entity.ask("read"))).isEqualTo("20s".repeat(4));
  }

  @Test
  void timerWhoseHandlerHangsIsReported() {
    get(entity.tell("trap"));
    run(32);
    assertThat(IntStream.range(0, 3).boxed().flatMap(node -> actions(node).stream()))
        .anyMatch(line -> line.contains("timer 'timer' fails: the handler was interrupted"));
    assertThat(get(entity.ask("read"))).isEmpty();
  }
}
