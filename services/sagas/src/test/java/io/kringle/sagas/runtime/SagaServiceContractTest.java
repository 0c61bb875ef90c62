package io.kringle.sagas.runtime;

import io.kringle.common.Bytes;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.SagaAck;
import io.kringle.sagas.protocol.SagaClient;
import io.kringle.testing.ServiceContract;
import java.util.List;

class SagaServiceContractTest extends ServiceContract<SagaAck> {
  @Override
  protected Id collection() {
    return SagaClient.KIND.collection("saga/trip");
  }

  @Override
  protected LeaderRequest<SagaAck> command(Peer sender) {
    return new SagaMessage.StartSaga("trip", "a", 7, Bytes.utf8("input"), List.of());
  }

  /** An empty plan raises the sequence number of the saga. */
  @Override
  protected LeaderRequest<?> cleanup(Peer sender, SagaAck response) {
    return new SagaMessage.SupplyPlan(new SagaMessage.Ticket("trip", "a", 7, 1), List.of());
  }
}
