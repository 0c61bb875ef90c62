package io.kringle.replication.service.collections;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.FairShare;
import io.kringle.replication.context.ManualWorld;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests that a handler never answers do not lock out others. */
final class RequestSlotsTest {
  private final ManualWorld world = new ManualWorld();
  private final RequestSlots slots = new RequestSlots(world);
  private final List<ClientMessage.Reply> replies = new ArrayList<>();

  private int fill(String sender, int bytes) {
    Id id = Id.ofKey(sender);
    int admitted = 0;
    while (slots.admit(id, FairShare.ANONYMOUS, Id.ZERO, bytes, replies::add).isPresent()) {
      admitted++;
    }
    return admitted;
  }

  @Test
  void aTokenWithManyClientsLeavesSlotsToOthers() {
    int taken = 0;
    while (slots.admit(Id.ofKey("client " + taken), "a", Id.ZERO, 0, replies::add).isPresent()) {
      taken++;
    }

    assertThat(taken).isEqualTo(RequestSlots.CAPACITY / 4 * 3);
    assertThat(slots.admit(Id.ZERO, "b", Id.ZERO, 0, replies::add)).isPresent();
  }

  @Test
  void aSenderLeavesHalfOfTheFreeSlotsToOthers() {
    assertThat(fill("first", 10)).isEqualTo(32_768);
    assertThat(fill("second", 10)).isEqualTo(16_384);
  }

  @Test
  void largeRequestsTakeMoreSlots() {
    assertThat(fill("first", 1_000_000)).isEqualTo(34);
  }

  @Test
  void slotsExpireAndEachRequestIsAnsweredOnce() {
    RequestSlots.Request late =
        slots.admit(Id.ZERO, FairShare.ANONYMOUS, Id.ZERO, 0, replies::add).orElseThrow();
    int admitted = fill("first", 10);
    world.run(RequestSlots.LIFETIME);

    assertThat(fill("first", 10)).isEqualTo(32_768);
    late.answer(new ClientMessage.Busy());
    assertThat(replies).hasSize(admitted + 1).containsOnly(new ClientMessage.Dropped());
  }
}
