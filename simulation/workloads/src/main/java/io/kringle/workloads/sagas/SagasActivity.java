package io.kringle.workloads.sagas;

import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.RetryAfterException;
import io.kringle.SagaContext;
import io.kringle.SagaDefinition;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.common.Bytes;
import io.kringle.sagas.protocol.ActionInput;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs sagas in a lifecycle simulation. Their second step asks for a later retry, so that some are
 * always unfinished, and the last step of some fails. Every acknowledged saga must end.
 */
public final class SagasActivity implements Driver {
  private static final Figure FIGURE = Figure.total("sagas", "acknowledged sagas");
  private static final String NAME = "trip";
  private static final int WORKERS = 2;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  private static final Duration INTERVAL = Duration.ofMillis(300);

  public static final Provider PROVIDER = new Provider(FIGURE, SagasActivity::new);

  private final RingContext context;
  private final SagaChecker checker;
  private final Acknowledged sagas;
  private final Set<Application> workers = new HashSet<>();
  private int started;

  /**
   * The last saga that began before a restore. A restore forgets effects that the external system
   * remembers, so the effects of the sagas up to this one are no longer checked.
   */
  private int lastRestored;

  private SagasActivity(RingContext context) {
    this.context = context;
    checker = new SagaChecker(context);
    sagas = new Acknowledged(context, "sagas have not ended");
  }

  private static KringleSaga<String> saga(Application node) {
    return node.kringle().sagas().saga(NAME, String.class);
  }

  private boolean isChecked(String id) {
    return Integer.parseInt(id) > lastRestored;
  }

  /** Only a few nodes run the steps, because each polls a queue for every step. */
  private void ensureWorkers(Application node) {
    workers.removeIf(worker -> !worker.isRunning());
    if (workers.size() < WORKERS && workers.add(node)) {
      define(node);
    }
  }

  private void define(Application node) {
    SagaDefinition<String> plan = node.kringle().sagas().define(NAME, String.class);
    for (String step : SagaChecker.STEPS) {
      plan =
          plan.stepWithResult(step, (input, saga) -> perform(step, input, saga))
              .maxAttempts(SagaChecker.MAX_ATTEMPTS);
      if (!step.equals(SagaChecker.IRREVERSIBLE)) {
        plan = plan.compensate((input, saga) -> checker.undo(saga.id(), step));
      }
    }
    var unused = plan.register();
  }

  private String perform(String step, String input, SagaContext saga) {
    String id = saga.id();
    int index = SagaChecker.STEPS.indexOf(step);
    if (isChecked(id)) {
      Map<String, Bytes> results = new LinkedHashMap<>();
      for (String earlier : SagaChecker.STEPS.subList(0, index)) {
        saga.findResult(earlier, String.class)
            .ifPresent(it -> results.put(earlier, Bytes.utf8(it)));
      }
      String key = saga.idempotencyKey().replace(step, "");
      checker.begun(new ActionInput(id, key, Bytes.utf8(input), results), step, false);
    }
    if (index == 1 && saga.attempt() == 1) {
      throw new RetryAfterException("not yet", RETRY_DELAY);
    }
    boolean isDoomed = index == SagaChecker.STEPS.size() - 1 && id.endsWith("3");
    if (isDoomed || !checker.apply(id, step)) {
      throw new NonRetryableException("sold out");
    }
    return SagaChecker.result(id, step).toUtf8();
  }

  @Override
  public void act(Application node) {
    ensureWorkers(node);
    if (context.random().chance(0.2)) {
      String id = String.valueOf(++started);
      context.onSuccess(
          saga(node).start(id, id),
          isNew -> {
            checker.started(id, isNew);
            sagas.add(id);
            context.count(FIGURE);
          });
    }
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    sagas.keepUntil(backupNanos);
    lastRestored = started;
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void audit() {
    context.complete(this::unaudited);
  }

  private Optional<String> unaudited(Application node) {
    ensureWorkers(node);
    sagas.unconfirmed().forEach(id -> context.onSuccess(saga(node).find(id), it -> found(id, it)));
    return sagas.pending();
  }

  private void found(String id, Optional<SagaStatus> status) {
    if (isChecked(id) || status.isEmpty()) {
      checker.check(id, status, status.filter(it -> it.state() == SagaState.STUCK).isPresent());
    }
    if (status.filter(it -> !it.state().isActive()).isPresent()) {
      sagas.confirm(id);
    }
  }
}
