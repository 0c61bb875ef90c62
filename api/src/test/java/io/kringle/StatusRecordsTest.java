package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StatusRecordsTest {
  @Test
  void clientsAreSortedByNameAndGroupedWithTheLargestGroupFirst() {
    Optional<RingClient.Credential> shop = Optional.of(new RingClient.Credential("7", "shop"));
    ClientList list =
        new ClientList(
            List.of(
                new RingClient("4", "c", "1", shop),
                new RingClient("3", "b", "2", shop),
                new RingClient("2", "b", "1", shop),
                new RingClient("9", "a", "1", Optional.empty())),
            false);

    assertThat(list.clients()).map(RingClient::id).containsExactly("9", "2", "3", "4");
    assertThat(list.groups())
        .containsExactly(
            new ClientList.Group(shop, "1", 2),
            new ClientList.Group(Optional.empty(), "1", 1),
            new ClientList.Group(shop, "2", 1));
  }

  @Test
  void resourcesOfAnIncompleteRingAreNotListed() {
    assertThatThrownBy(() -> new MemberList(List.of(), List.of(), true).resources("queues"))
        .isInstanceOf(KringleException.class)
        .hasMessageContaining("not all nodes could be asked");
    assertThatThrownBy(() -> new MemberList(List.of(), List.of(), false).resources("queues"))
        .isInstanceOf(KringleException.class)
        .hasMessageContaining("cannot list all queues");
  }

  @Test
  void aStuckSagaIsNeitherActiveNorFinished() {
    assertThat(SagaState.values())
        .filteredOn(SagaState::isActive)
        .containsExactly(SagaState.RUNNING, SagaState.COMPENSATING);
    assertThat(SagaState.values())
        .filteredOn(SagaState::isFinished)
        .containsExactly(SagaState.COMPLETED, SagaState.COMPENSATED);
  }

  @Test
  void aManycastIsCompleteWhenAllRequestedRepliesHaveArrived() {
    assertThat(new ManycastReplies(1, List.of(new byte[0]), 0, 0, false).isComplete()).isTrue();
    assertThat(new ManycastReplies(2, List.of(new byte[0]), 0, 0, true).isComplete()).isFalse();
  }

  @Test
  void onlyProblemsMakeANodeUnhealthy() {
    assertThat(new Health(true, true, List.of(), List.of("r"), List.of("a"), List.of("w")).isOk())
        .isTrue();
    assertThat(new Health(true, true, List.of("p"), List.of(), List.of(), List.of()).isOk())
        .isFalse();
  }
}
