package io.kringle.replication.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class DeliveriesTest {
  private static final Id COLLECTION = Id.ofKey("a");
  private static final Result<Message> CONFIRMED = Result.ok(new Note());
  private static final Result<Message> UNREACHABLE = Result.failed(Failure.Kind.UNAVAILABLE, "cut");

  private record Note() implements Message {}

  private final Deque<Runnable> timers = new ArrayDeque<>();
  private final Deque<Consumer<Result<Message>>> inFlight = new ArrayDeque<>();
  private final List<Result<Message>> results = new ArrayList<>();

  private final Deliveries deliveries =
      new Deliveries(stub(World.class, call -> timers.add((Runnable) call[1]) ? Timer.NONE : null));

  private static <T> T stub(Class<T> type, Function<Object[], Object> method) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, name, call) -> method.apply(call)));
  }

  private void deliver() {
    deliveries.<Message>deliver(
        COLLECTION, new Note(), (timeout, done) -> inFlight.add(done), results::add);
  }

  @Test
  void repeatsARequestUntilItIsConfirmed() {
    deliver();
    for (int i = 0; i < 1_000; i++) {
      inFlight.remove().accept(UNREACHABLE);
      timers.remove().run();
    }
    inFlight.remove().accept(CONFIRMED);

    assertThat(results).containsExactly(CONFIRMED);
    assertThat(timers).isEmpty();
  }

  @Test
  void endsWithAFailureThatARetryCannotChange() {
    deliver();
    inFlight.remove().accept(Result.failed(Failure.Kind.INVALID, "malformed"));

    assertThat(results).hasSize(1);
    assertThat(timers).isEmpty();
  }

  @Test
  void boundsThePendingRequestsAndThoseInFlight() {
    for (int i = 0; i <= Deliveries.MAX_PENDING; i++) {
      deliver();
    }
    assertThat(inFlight).hasSize(Deliveries.WINDOW + 1);
    inFlight.removeLast().accept(UNREACHABLE);
    assertThat(results).containsExactly(UNREACHABLE);

    while (!inFlight.isEmpty()) {
      inFlight.remove().accept(CONFIRMED);
    }
    assertThat(results).hasSize(Deliveries.MAX_PENDING + 1);
  }

  @Test
  void reportsIdlenessOnceEvenIfTheTimeoutCameFirst() {
    List<String> events = new ArrayList<>();
    deliver();
    deliveries.whenIdle(Duration.ofSeconds(1), () -> events.add("impatient"));
    deliveries.whenIdle(Duration.ofSeconds(9), () -> events.add("patient"));

    timers.remove().run();
    inFlight.remove().accept(CONFIRMED);
    timers.remove().run();

    assertThat(events).containsExactly("impatient", "patient");
  }
}
