package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.ServiceException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Durable entities that throw a {@link ServiceException}. */
final class ExpectedErrorsTest extends AccountRing {
  private static final EntityType<Integer, Integer> STOCK =
      EntityType.of("stock", Integer.class, Integer.class);
  private static final int FORWARD = 1_000;
  private static final int HUGE = 2_000;

  private EntityRef<Integer, Integer> stock;

  record Shortage(int available) {}

  @BeforeEach
  void register() {
    for (int node = 0; node < 3; node++) {
      ring.node(node).entities().register(DurableEntity.of(STOCK, Integer.class, 2, this::take));
    }
    stock = ring.node(addClient()).entities().of(STOCK).ref("rye");
  }

  private EntityEffect<Integer, Integer, Integer> take(
      Integer available, Integer wanted, EntityEffect<Integer, Integer, Integer> effect) {
    if (wanted == FORWARD) {
      return effect.send(STOCK, "wheat", 3);
    }
    if (wanted == HUGE) {
      throw new ServiceException("huge", new byte[ServiceException.MAX_BODY_BYTES + 1]);
    }
    if (wanted > available) {
      throw new ServiceException("out-of-stock", new Shortage(available));
    }
    return effect.persist(available - wanted).reply(available - wanted);
  }

  private void assertShortage(int available, KringleFuture<?> call) {
    assertThatExceptionOfType(ServiceException.class)
        .isThrownBy(() -> get(call))
        .returns("out-of-stock", ServiceException::code)
        .returns(new Shortage(available), error -> error.body(Shortage.class));
  }

  @Test
  void callerReceivesCodeAndBody() {
    assertShortage(2, stock.ask(3));
    assertShortage(2, stock.tell(3));
    assertThat(get(stock.ask(1))).isOne();
  }

  @Test
  void idempotencyKeyRepeatsTheError() {
    CallOptions once = CallOptions.timeout("5s").idempotencyKey("order");
    assertShortage(2, stock.ask(3, once));
    get(stock.tell(-5));
    assertShortage(2, stock.ask(3, once));
  }

  @Test
  void errorWithAnOversizedBodyIsABug() {
    assertFails(Kind.REFUSED, stock.ask(HUGE)).withMessageContaining("the body of the error");
  }

  @Test
  void refusedMessageIsNotLost() {
    get(stock.tell(FORWARD));
    run(3);
    assertThat(IntStream.range(0, 3).boxed().flatMap(node -> actions(node).stream()))
        .anyMatch(line -> line.contains("out-of-stock"));
    EntityRef<Integer, Integer> wheat = ring.node(0).entities().of(STOCK).ref("wheat");
    get(wheat.tell(-5));
    run(10);
    assertThat(get(wheat.ask(0))).isEqualTo(4);
  }
}
