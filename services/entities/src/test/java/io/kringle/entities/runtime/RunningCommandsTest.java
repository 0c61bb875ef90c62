package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.KringleClock;
import io.kringle.KringleFuture;
import io.kringle.Registration;
import io.kringle.entities.messages.EntityId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that has begun keeps its effect, so that a slow one need not run again. */
final class RunningCommandsTest extends AccountRing {
  private static final EntityType<Integer, Integer> TYPE =
      EntityType.of("counter", Integer.class, Integer.class);

  private final AtomicInteger runs = new AtomicInteger();
  private volatile boolean isFailing;
  private volatile Duration handlerTime = Duration.ofSeconds(3);

  private Registration host(int node) {
    KringleClock clock = ring.node(node).clock();
    return ring.node(node)
        .entities()
        .register(
            DurableEntity.of(
                TYPE,
                Integer.class,
                0,
                (count, amount, effect) -> {
                  runs.incrementAndGet();
                  clock.sleep(handlerTime);
                  if (isFailing) {
                    throw new IllegalStateException("out of order");
                  }
                  return effect.persist(count + amount).reply(count + amount);
                }));
  }

  private KringleFuture<Integer> add() {
    CallOptions options = CallOptions.timeout(LIMIT).idempotencyKey("first");
    return ring.node(0).entities().of(TYPE).ref("hits").ask(1, options);
  }

  @Test
  void retryGetsTheReplyOfACommandThatWasCancelledOnItsHost() {
    host(addClient());
    KringleFuture<Integer> abandoned = add();
    run(2);
    assertThat(runs).hasValue(1);

    abandoned.toCompletableFuture().cancel(false);

    assertThat(get(add())).isOne();
    assertThat(runs).hasValue(1);
  }

  @Test
  void onlyARetryThatIsAlreadyWaitingSharesTheFailure() {
    host(addClient());
    isFailing = true;
    KringleFuture<Integer> abandoned = add();
    run(2);

    abandoned.toCompletableFuture().cancel(false);

    assertThatThrownBy(() -> get(add())).hasMessageContaining("out of order");
    assertThat(runs).hasValue(1);
    isFailing = false;
    assertThat(get(add())).isOne();
  }

  @Test
  void anotherCommandWithTheKeyDoesNotShareTheFailure() {
    host(addClient());
    isFailing = true;
    KringleFuture<Integer> failing = add();
    run(2);
    CallOptions options = CallOptions.timeout(LIMIT).idempotencyKey("first");
    KringleFuture<Integer> other = ring.node(0).entities().of(TYPE).ref("hits").ask(900, options);

    assertThatThrownBy(() -> get(failing)).hasMessageContaining("out of order");
    isFailing = false;

    assertThat(get(other)).isEqualTo(900);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retryLearnsThatACancelledCommandExceededTheTimeLimit(boolean isHostedByOwner) {
    host(isHostedByOwner ? owner(new EntityId("counter", "hits")) : addClient());
    handlerTime = Duration.ofDays(1);
    KringleFuture<Integer> abandoned = add();
    run(20);

    abandoned.toCompletableFuture().cancel(false);

    assertThatThrownBy(() -> get(add())).hasMessageContaining("interrupted after 30");
    assertThat(runs).hasValue(1);
  }

  @Test
  void commandFinishesAfterItsRegistrationIsClosed() {
    Registration registration = host(owner(new EntityId("counter", "hits")));
    KringleFuture<Integer> call = add();
    run(2);

    registration.close();

    assertThat(get(call)).isOne();
    assertThat(runs).hasValue(1);
  }
}
