package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.KringleClock;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.common.HeapShares;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Floods one entity with large commands while its handler is blocked. */
final class EntitySharesTest extends AccountRing {
  private static final EntityType<byte[], Integer> TYPE =
      EntityType.of("sink", byte[].class, Integer.class);
  private static final byte[] LARGEST = new byte[EntityType.MAX_VALUE_BYTES];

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
                  (state, command, effect) -> {
                    if (effect.key().equals("hot")) {
                      clock.sleep(Duration.ofSeconds(5));
                    }
                    return effect.reply(command.length);
                  }));
    }
  }

  private EntityRef<byte[], Integer> sink(int node, String key) {
    return ring.node(node).entities().of(TYPE).ref(key);
  }

  private List<KringleFuture<Integer>> flood(int node, long commands) {
    return IntStream.range(0, (int) commands)
        .mapToObj(any -> sink(node, "hot").ask(LARGEST, CallOptions.timeout(LIMIT)))
        .toList();
  }

  @Test
  void hotEntityLeavesRoomForItsTypeOnTheCaller() {
    int client = addClient();
    List<KringleFuture<Integer>> hot =
        flood(client, HeapShares.ENTITY_COMMANDS.bytes() / LARGEST.length);

    assertThat(get(sink(client, "idle").ask(LARGEST))).isEqualTo(LARGEST.length);
    assertFails(Kind.OVERLOADED, hot.getLast()).withMessageContaining("'hot'");
  }
}
