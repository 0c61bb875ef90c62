package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.Ticket;
import io.kringle.sagas.protocol.SagaClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader of a saga enforces the order of a worker's requests. */
@Tag("long")
final class SagaStepOrderTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void stepEndsOnlyAfterItHasBegun(boolean succeeds) {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).seed(1).start()) {
      PlannedStep step = PlannedStep.of("pay", TaskOptions.DEFAULT, Optional.empty());
      call(ring, new SagaMessage.StartSaga("trip", "a", 7, Bytes.utf8("input"), List.of(step)));
      Ticket ticket = ticket(ring);
      LeaderRequest<SagaMessage.SagaAck> end =
          succeeds
              ? new SagaMessage.ActionSucceeded(ticket, Optional.empty())
              : new SagaMessage.ActionFailed(ticket, "no");

      assertThat(call(ring, end).fold(Object::toString, Failure::message))
          .contains("has not begun");
      assertThat(ticket(ring)).isEqualTo(ticket);

      call(ring, new SagaMessage.BeginAction(ticket, "task"));
      assertThat(call(ring, end)).isEqualTo(Result.ok(new SagaMessage.SagaAck(true)));
    }
  }

  private static Ticket ticket(SimulatedRing<Kringle> ring) {
    return call(ring, new SagaMessage.FindSaga("trip", "a"))
        .fold(page -> page.sagas().get(0).saga().ticket(), failure -> null);
  }

  private static <R extends Message> Result<R> call(
      SimulatedRing<Kringle> ring, LeaderRequest<R> request) {
    List<Result<R>> results = new ArrayList<>();
    ServiceClient client =
        RingInspector.stack(ring, 0).services().client(SagaClient.KIND).orElseThrow();
    Id collection = SagaClient.KIND.collection("saga/trip");
    ring.member(0).instance().inStep(stack -> client.call(collection, request, results::add));
    ring.await(() -> !results.isEmpty(), Duration.ofMinutes(1));
    return results.get(0);
  }
}
