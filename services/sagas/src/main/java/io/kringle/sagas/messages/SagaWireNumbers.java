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
        .addCarried(706, SagaMessage.StartSaga.class)
        .addCarried(707, SagaMessage.SupplyPlan.class)
        .addCarried(708, SagaMessage.BeginAction.class)
        .addCarried(709, SagaMessage.ActionSucceeded.class)
        .addCarried(710, SagaMessage.ActionFailed.class)
        .addCarried(711, SagaMessage.ResolveSaga.class)
        .addCarried(712, SagaMessage.FindSaga.class)
        .addCarried(713, SagaMessage.ListSagas.class)
        .addCarried(714, SagaMessage.SagaPage.class)
        .add(715, SagaMessage.SagaView.class)
        .addCarried(716, SagaMessage.SagaAck.class)
        .addCarried(717, SagaMessage.AwaitSaga.class)
        .addCarried(718, SagaMessage.CountSagas.class)
        .addCarried(719, SagaMessage.SagaCounts.class);
  }
}
