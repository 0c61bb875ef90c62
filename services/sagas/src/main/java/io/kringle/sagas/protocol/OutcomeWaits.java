package io.kringle.sagas.protocol;

import io.kringle.DurationText;
import io.kringle.SagaStatus;
import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.World;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.SagaPage;
import io.kringle.sagas.messages.SagaMessage.SagaView;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The callers on this node that wait for the outcomes of sagas.
 *
 * <p>Invariant: a caller that has left or expired holds no place. Its last poll cannot be recalled,
 * so polls have a limit of their own.
 */
public final class OutcomeWaits {
  /** Leaves most of this node's operations, and of a leader's request slots, to other calls. */
  private static final int MAX_POLLS = 16_384;

  private static final Failure CANCELLED =
      Failure.of(Failure.Kind.CLOSED, "the wait was cancelled; the saga continues");
  private static final Failure TOO_MANY =
      Failure.of(
          Failure.Kind.OVERLOADED,
          "too many calls of this node wait for the outcomes of sagas; the saga continues, so"
              + " retry later");

  private final World world;
  private final ServiceClient client;
  private int waiting;
  private int polls;

  OutcomeWaits(World world, ServiceClient client) {
    this.world = world;
    this.client = client;
  }

  /**
   * Reads a saga and, unless that shows its outcome, polls through any number of failures. The read
   * is the part whose latency says something about the ring.
   *
   * @param left what remains of the timeout
   * @param maxWaits the number of waiting callers at which another is rejected
   * @param onWait runs when the read has ended and the wait begins
   * @return ends the wait at once
   */
  public Runnable start(
      SagaMessage.AwaitSaga saga,
      Duration timeout,
      Duration left,
      int maxWaits,
      Runnable onWait,
      Consumer<Result<SagaStatus>> done) {
    Wait wait =
        new Wait(
            saga, timeout, left, result -> done.accept(result.then(page -> status(saga, page))));
    client.call(
        SagaClient.collection(saga.name()),
        new SagaMessage.FindSaga(saga.name(), saga.id()),
        left.compareTo(ServiceClient.TIMEOUT) < 0 ? left : ServiceClient.TIMEOUT,
        found -> {
          if (found.fold(OutcomeWaits::isOutcome, failure -> false)) {
            wait.caller.accept(found);
          } else if (waiting >= maxWaits || polls >= MAX_POLLS) {
            wait.caller.accept(Result.failed(TOO_MANY));
          } else if (wait.caller.isWaiting()) {
            onWait.run();
            wait.poll();
          }
        });
    return () -> wait.caller.accept(Result.failed(CANCELLED));
  }

  private static Result<SagaStatus> status(SagaMessage.AwaitSaga saga, SagaPage page) {
    if (page.sagas().isEmpty()) {
      return Result.failed(
          Failure.Kind.REFUSED,
          "there is no saga '" + saga.name() + "' with id '" + saga.id() + "'");
    }
    SagaView view = page.sagas().get(0);
    return Result.ok(SagaClient.status(view, view.saga().progress().error()));
  }

  private static boolean isOutcome(SagaPage page) {
    return page.sagas().stream().noneMatch(view -> view.saga().state().isActive());
  }

  private final class Wait {
    final Callbacks.Timed<SagaPage> caller;
    private final SagaMessage.AwaitSaga saga;
    private boolean hasPlace;

    Wait(
        SagaMessage.AwaitSaga saga,
        Duration timeout,
        Duration left,
        Consumer<Result<SagaPage>> done) {
      this.saga = saga;
      String late =
          "saga '%s' with id '%s' has no outcome after %s; it continues"
              .formatted(saga.name(), saga.id(), DurationText.of(timeout));
      caller =
          Callbacks.within(
              world,
              left,
              Failure.of(Failure.Kind.TIMEOUT, late),
              result -> {
                waiting -= hasPlace ? 1 : 0;
                world.guard(done).accept(result);
              });
    }

    void poll() {
      hasPlace = true;
      waiting++;
      polls++;
      client.await(SagaClient.collection(saga.name()), saga, caller, () -> polls--);
    }
  }
}
