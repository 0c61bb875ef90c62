package io.kringle.sagas.messages;

import io.kringle.ring.Schema;

/** Assigns the type ids of the messages and stored items of sagas: 700 to 749. */
public final class SagaWireNumbers {
  private SagaWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(700, SagaRecord.class)
        .add(701, SagaRecord.Progress.class)
        .add(702, PlannedStep.class)
        .add(703, PlannedStep.Attempts.class)
        .addCarried(704, SagaMessage.SagaPayload.class)
        .addCarried(705, SagaMessage.Ticket.class)
        .addClientRequest(706, SagaMessage.StartSaga.class)
        .addClientRequest(707, SagaMessage.SupplyPlan.class)
        .addClientRequest(708, SagaMessage.BeginAction.class)
        .addClientRequest(709, SagaMessage.ActionSucceeded.class)
        .addClientRequest(710, SagaMessage.ActionFailed.class)
        .addClientRequest(711, SagaMessage.ResolveSaga.class)
        .addClientRequest(712, SagaMessage.FindSaga.class)
        .addClientRequest(713, SagaMessage.ListSagas.class)
        .addCarried(714, SagaMessage.SagaPage.class)
        .add(715, SagaMessage.SagaView.class)
        .addCarried(716, SagaMessage.SagaAck.class)
        .addClientRequest(717, SagaMessage.AwaitSaga.class);
  }
}
