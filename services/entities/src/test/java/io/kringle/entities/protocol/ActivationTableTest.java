package io.kringle.entities.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EntityType;
import io.kringle.common.HeapShares;
import io.kringle.common.Timer;
import io.kringle.entities.EntitiesConfig;
import io.kringle.entities.messages.EntityId;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ActivationTableTest {
  private static final long HEAP_BYTES = 256L << 20;
  private static final long STATE_BYTES = HeapShares.ENTITY_STATES.of(HEAP_BYTES) / 100;

  private final ActivationTable table =
      new ActivationTable(frozenWorld(), new EntitiesConfig(1_000, Duration.ofMinutes(1)));

  private static World frozenWorld() {
    return (World)
        Proxy.newProxyInstance(
            World.class.getClassLoader(),
            new Class<?>[] {World.class},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "maxHeapBytes" -> HEAP_BYTES;
                  case "now" -> 0L;
                  default -> Timer.NONE;
                });
  }

  private final class Busy extends Activation {
    Busy(EntityId entity) {
      super(ActivationTableTest.this.table, entity, entity.position());
    }

    @Override
    void invoke(QueuedCommand command, Consumer<Message> respond) {}

    @Override
    void stop() {}

    @Override
    boolean isIdle() {
      return false;
    }
  }

  /** Loads busy entities until one does not fit, and counts the others. */
  private int fill(String type) {
    for (int loaded = 0; ; loaded++) {
      Busy next = new Busy(new EntityId(type, "key" + loaded));
      table.add(next);
      if (!table.resize(next, STATE_BYTES)) {
        table.remove(next);
        return loaded;
      }
    }
  }

  @Test
  void fullMailboxesLeaveRoomForTheLargestCommandToAnotherEntityOfTheirType() {
    for (String key : new String[] {"hot", "hotter", "hottest"}) {
      Busy hot = new Busy(new EntityId("type", key));
      while (hot.reserve(10_000).isEmpty()) {
        assertThat(hot.messages()).isLessThanOrEqualTo(Activation.MAX_MESSAGES);
      }
    }

    Busy idle = new Busy(new EntityId("type", "idle"));
    assertThat(idle.reserve(EntityType.MAX_VALUE_BYTES)).isEmpty();
  }

  @Test
  void busyEntitiesOfOneTypeLeaveRoomForTheStatesOfOthers() {
    assertThat(fill("greedy")).isEqualTo(100);
    assertThat(fill("modest")).isEqualTo(18);
  }
}
