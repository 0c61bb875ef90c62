package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.common.Result;
import io.kringle.replication.Edit;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.ring.World;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.StackFilter;
import io.kringle.testkit.Simulation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One entity sends each of its commands to many others, which append them to their states. */
@Tag("long")
final class FanOutTest {
  private static final EntityType<String, String> TYPE =
      EntityType.of("fan", String.class, String.class);
  private static final String SENDER = "sender";
  private static final int RECEIVERS = 400;
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Traffic traffic = new Traffic();
  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(3)
          .beforeMemberJoin(node ->
              node.entities().register(DurableEntity.of(TYPE, String.class, "", this::handle)))
          .startIn(new Simulation(1, UnaryOperator.identity()), traffic);

  /** Counts the bytes of the sender's attachment that are read and written. */
  private static final class Traffic implements StackFilter {
    long read;
    long written;
    long largest;

    @Override
    @SuppressWarnings("unchecked") // Justification: the signature of Records.readAttached.
    public Records around(World world, Records records) {
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            if (method.getName().equals("write")
                && arguments[0] instanceof Write write
                && write.key().endsWith(SENDER)
                && write.edit().orElse(null) instanceof Edit.Attach attach) {
              written += attach.data().size();
              largest = Math.max(largest, attach.data().size());
            } else if (method.getName().equals("readAttached")
                && ((String) arguments[0]).endsWith(SENDER)) {
              arguments[3] = counting((Consumer<Result<Records.Attached>>) arguments[3]);
            }
            return method.invoke(records, arguments);
          };
      return (Records)
          Proxy.newProxyInstance(
              Records.class.getClassLoader(), new Class<?>[] {Records.class}, handler);
    }

    private Consumer<Result<Records.Attached>> counting(Consumer<Result<Records.Attached>> done) {
      return result -> {
        read += result.fold(attached -> attached.data().size(), failure -> 0);
        done.accept(result);
      };
    }
  }

  private EntityEffect<String, String, String> handle(
      String state, String command, EntityEffect<String, String, String> effect) {
    if (!effect.key().equals(SENDER)) {
      return effect.persist(state + command);
    }
    EntityEffect<String, String, String> result = effect;
    for (int i = 0; i < RECEIVERS; i++) {
      result = result.send(TYPE, "receiver" + i, command);
    }
    return result;
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private void fanOut(String command) {
    ring.get(ring.node(0).entities().of(TYPE).ref(SENDER).tell(command), LIMIT);
  }

  private void assertDelivered(String commands) {
    assertThat(ring.get(ring.node(0).entities().backlog(TYPE.name(), SENDER), LIMIT).messages())
        .isEmpty();
    var states = ring.node(0).store().map(TYPE.mapName(), String.class);
    for (int i = 0; i < RECEIVERS; i++) {
      assertThat(ring.get(states.get("receiver" + i), LIMIT)).contains(commands);
    }
  }

  @Test
  void outboxIsWrittenAndReadOnlyAFewTimes() {
    ring.run(Duration.ofSeconds(5));
    fanOut("a");
    ring.run(Duration.ofSeconds(5));

    assertThat(traffic.read / traffic.largest).as("reads").isLessThan(RECEIVERS / 8);
    assertThat(traffic.written / traffic.largest).as("writes").isLessThan(5);
    assertDelivered("a");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void messagesArriveOnceAndInOrderAcrossDuplicatesAndACrash(int victim) {
    ring.run(Duration.ofSeconds(5));
    ring.duplicate(0.1);
    ring.reorder(0.1);
    fanOut("a");
    ring.run(Duration.ofMillis(20));
    fanOut("b");
    ring.run(Duration.ofMillis(20));
    ring.crash(victim);
    fanOut("c");
    ring.run(Duration.ofSeconds(40));

    assertDelivered("abc");
  }
}
