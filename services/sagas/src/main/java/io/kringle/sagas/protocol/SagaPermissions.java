package io.kringle.sagas.protocol;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;

import io.kringle.common.access.Role;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaQueues;
import io.kringle.tasks.protocol.TaskPermissions;

/** Declares which permissions a client needs for sagas, and for the tasks of their steps. */
public final class SagaPermissions {
  private SagaPermissions() {}

  public static void declare(Schema schema) {
    TaskPermissions.declareIsolated(schema, SagaQueues.KIND, SagaQueues::sagaOf);
    schema
        .allowFromClients(SagaMessage.StartSaga.class, SagaPermissions::start)
        .allowFromClients(SagaMessage.SupplyPlan.class, plan -> require(plan.ticket().name(), WORK))
        .allowFromClients(
            SagaMessage.BeginAction.class, begin -> require(begin.ticket().name(), WORK))
        .allowFromClients(
            SagaMessage.ActionSucceeded.class, end -> require(end.ticket().name(), WORK))
        .allowFromClients(SagaMessage.ActionFailed.class, end -> require(end.ticket().name(), WORK))
        .allowFromClients(
            SagaMessage.ResolveSaga.class, resolve -> require(resolve.ticket().name(), ADMIN))
        .allowFromClients(SagaMessage.FindSaga.class, find -> require(find.name(), READ))
        .allowFromClients(SagaMessage.AwaitSaga.class, await -> require(await.name(), READ))
        .allowFromClients(SagaMessage.CountSagas.class, count -> require(count.name(), READ))
        .allowFromClients(SagaMessage.ListSagas.class, list -> require(list.name(), READ));
  }

  /** Only a client that may run the steps chooses them, or a caller could leave some out. */
  private static Requirement start(SagaMessage.StartSaga start) {
    Requirement starts = require(start.name(), PUBLISH);
    return start.plan().isEmpty() ? starts : starts.and(Requirement.name(start.name(), WORK));
  }

  private static Requirement require(String saga, Role role) {
    return Requirement.in(SagaClient.collection(saga)).and(Requirement.name(saga, role));
  }
}
