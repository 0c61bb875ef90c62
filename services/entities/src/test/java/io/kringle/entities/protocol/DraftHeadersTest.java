package io.kringle.entities.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Headers;
import io.kringle.common.Bytes;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.HostingMessage.EffectHeaders;
import io.kringle.entities.messages.HostingMessage.Send;
import io.kringle.entities.messages.HostingMessage.TimerChange;
import io.kringle.entities.protocol.HostedType.Transition;
import io.kringle.node.spi.Envelope;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Headers take room in an entity once, and only while a message or timer needs them. */
final class DraftHeadersTest {
  private static final EntityId RECEIVER = new EntityId("type", "key");
  private static final List<TimerChange> TIMER =
      List.of(new TimerChange("t", 1, Optional.of(Bytes.EMPTY)));

  private final Draft draft =
      load(new EntitySnapshot(Optional.empty(), EntityMetadata.EMPTY, false));

  private static Draft load(EntitySnapshot snapshot) {
    return new Draft(snapshot, () -> 0, 1);
  }

  /** Applies an effect, and returns its growth. */
  private long apply(String letter, int messages, List<TimerChange> timers) {
    Bytes headers = Envelope.seal(Headers.of("a", letter.repeat(4_000)), Bytes.EMPTY);
    Transition effect =
        new Transition(
            Optional.empty(),
            false,
            Handled.NO_REPLY,
            Collections.nCopies(messages, new Send(RECEIVER, Bytes.EMPTY)),
            timers,
            new EffectHeaders(headers, headers),
            Optional.empty());
    long before = draft.bytes();
    long growth = draft.growth(effect);
    draft.apply(effect);
    assertThat(draft.bytes()).isEqualTo(before + growth).isEqualTo(load(draft.snapshot()).bytes());
    return growth;
  }

  @Test
  void headersGoWithTheirLastMessage() {
    assertThat(apply("x", 2, List.of())).isBetween(4_000L, 5_000L);

    draft.acknowledge(Collections.singletonMap(RECEIVER, 1L));
    assertThat(draft.snapshot().metadata().headers()).hasSize(1);
    draft.acknowledge(Collections.singletonMap(RECEIVER, 2L));
    assertThat(draft.snapshot().metadata().headers()).isEmpty();
    assertThat(draft.bytes()).isZero();
  }

  @Test
  void restartingATimerWithOtherHeadersNeedsNoRoom() {
    apply("x", 0, TIMER);

    assertThat(apply("y", 0, TIMER)).isZero();
  }
}
