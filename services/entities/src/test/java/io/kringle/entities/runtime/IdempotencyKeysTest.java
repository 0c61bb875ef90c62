package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.RequestKey;
import io.kringle.entities.messages.EntityId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an entity that remembers more idempotency keys than its record can hold. */
final class IdempotencyKeysTest extends AccountRing {
  private static final EntityType<Integer, String> TICKETS =
      EntityType.of("tickets", Integer.class, String.class);

  @Override
  void register(Kringle node) {
    node.entities()
        .register(
            DurableEntity.of(
                TICKETS,
                Integer.class,
                0,
                (count, padding, effect) ->
                    effect.persist(count + 1).reply(count + " ".repeat(padding))));
  }

  private KringleFuture<String> ask(int node, int key, int padding) {
    EntityRef<Integer, String> entity = ring.node(node).entities().of(TICKETS).ref("counter");
    CallOptions options = CallOptions.timeout(Duration.ofSeconds(10));
    return entity.ask(padding, options.idempotencyKey("0f8fad5b-d9cb-469f-a165-" + key));
  }

  @Test
  @Tag("integration")
  void largeRepliesAreRepeatedAfterTheirEntityHasMoved() {
    List<String> replies = new ArrayList<>();
    for (int key = 0; key < 100; key++) {
      replies.add(get(ask(0, key, 10_000)));
    }
    int owner = owner(new EntityId("tickets", "counter"));
    ring.crash(owner);

    List<KringleFuture<String>> again = new ArrayList<>();
    for (int key = 0; key < 100; key++) {
      again.add(ask((owner + 1) % 3, key, 10_000));
    }
    assertThat(again.stream().map(this::get)).isEqualTo(replies);
    assertThat(get(ask((owner + 1) % 3, 100, 0))).isEqualTo("100");
  }

  @Test
  void rejectsUsedKeyWithAnotherCommand() {
    // The first replies are archived, and the last is in the entity's record.
    for (int key = 0; key < 10; key++) {
      get(ask(0, key, key < 9 ? 10_000 : 0));
    }

    for (int key : List.of(0, 9)) {
      assertThatThrownBy(() -> ask(1, key, 7).await())
          .hasFieldOrPropertyWithValue("kind", KringleException.Kind.INVALID)
          .hasMessageContaining(RequestKey.REUSED);
    }
    assertThat(get(ask(1, 9, 0))).isEqualTo("9");
    assertThat(get(ask(1, 10, 0))).isEqualTo("10");
  }

  @Test
  @Tag("long")
  void tenKeysASecondAreAcceptedForLongerThanTheyAreRemembered() {
    int commands = 10 * 60 * 13;
    for (int key = 0; key < commands; key++) {
      KringleFuture<String> reply = ask(0, key, 200);
      run(0.1);
      assertThat(get(reply).strip()).isEqualTo(Integer.toString(key));
    }
    int nineMinutesOld = commands - 10 * 60 * 9;
    assertThat(get(ask(1, nineMinutesOld, 200)).strip())
        .isEqualTo(Integer.toString(nineMinutesOld));
    assertThat(get(ask(1, 0, 0))).as("forgotten").isEqualTo(Integer.toString(commands));
  }
}
