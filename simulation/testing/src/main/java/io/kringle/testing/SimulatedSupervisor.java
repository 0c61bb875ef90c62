package io.kringle.testing;

import io.kringle.KringleException;
import io.kringle.OnStop;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.node.NodeStack;
import io.kringle.node.Supervisor;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Manages a simulated node from its start to its stop. It does not restart the node after an
 * exception in a step, so that the exception reaches the test.
 */
final class SimulatedSupervisor implements Supervisor {
  private final SimulatedInstance instance;
  private final SimulatedHandlers handlers;
  private final CallQueue calls;
  private final Consumer<Mailbox> begun;
  private final Runnable restarted;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private boolean member;
  private boolean isPreparingStop;
  private boolean stopping;

  SimulatedSupervisor(
      SimulatedInstance instance,
      SimulatedHandlers handlers,
      CallQueue calls,
      Consumer<Mailbox> begun,
      Runnable restarted) {
    this.restarted = restarted;
    this.handlers = handlers;
    this.instance = instance;
    this.calls = calls;
    this.begun = begun;
  }

  @Override
  public CompletionStage<Id> start() {
    CompletableFuture<Id> joined = new CompletableFuture<>();
    handlers.run(
        "beforeJoin",
        () -> {
          begun.accept(mailbox());
          calls.connect(mailbox());
          restartOnRequest(instance.stack(), joined);
          instance.inStep(stack -> instance.enter(result -> entered(result, joined)));
        });
    return joined;
  }

  @Override
  public CompletionStage<Void> restart(Runnable between) {
    CompletableFuture<Void> joined = new CompletableFuture<>();
    instance.process().after(Duration.ZERO, () -> restart(between, joined));
    return joined;
  }

  private void restart(Runnable between, CompletableFuture<Void> joined) {
    if (stopping || isPreparingStop) {
      joined.complete(null);
      return;
    }
    member = false;
    calls.disconnect();
    if (stopping) {
      // The failed calls have let a stop proceed, whose next step the restart would drop.
      joined.complete(null);
      return;
    }
    instance.reboot(between);
    var _ =
        start()
            .whenComplete((ring, failure) -> {
              if (failure == null) {
                restarted.run();
              } else {
                giveUp(failure);
              }
              joined.complete(null);
            });
  }

  /** Restarts the node once if its storage asks for it, but only after it has joined its ring. */
  private void restartOnRequest(NodeStack stack, CompletableFuture<Id> joined) {
    CompletableFuture<Void> requested = new CompletableFuture<>();
    stack.onStorageRecovered(() -> requested.complete(null));
    var _ = requested.runAfterBoth(joined, () -> restart(() -> {}));
  }

  /** Ends a client whose ring has been replaced. Its next start joins the new ring. */
  private final class ReplacementListener implements RingListener {
    @Override
    public void ringReplaced(String reason) {
      instance.inStep(stack -> {
        instance.directory().memory().forget();
        giveUp(new KringleException(KringleException.Kind.CLOSED, reason));
      });
    }
  }

  private void giveUp(Throwable failure) {
    stopping = true;
    calls.close();
    instance.end();
    ended.completeExceptionally(failure);
  }

  private void entered(Result<Id> result, CompletableFuture<Id> joined) {
    if (result instanceof Result.Ok<Id> ok) {
      member = true;
      instance.directory().joinedRing();
      instance.ring().listen(new ReplacementListener());
      joined.complete(ok.value());
    } else if (result instanceof Result.Failed<Id> failed) {
      joined.completeExceptionally(ApiFailures.cannotStart(failed.failure().message()));
    }
  }

  @Override
  public CompletionStage<Result<OnStop>> prepareStop() {
    if (stopping || !member) {
      return CompletableFuture.completedFuture(Result.ok(OnStop.KEEP_PLACE));
    }
    CompletableFuture<Result<OnStop>> prepared = new CompletableFuture<>();
    isPreparingStop = true;
    instance.inStep(
        stack -> stack.lifecycle().prepareStop(instance.config().stopMode(), prepared::complete));
    return prepared;
  }

  @Override
  public CompletionStage<Void> stop() {
    if (!stopping) {
      stopping = true;
      instance.inStep(this::takeLeave);
    }
    return ended;
  }

  @Override
  public CompletionStage<Void> endLeft() {
    if (!stopping) {
      stopping = true;
      end();
      instance.directory().lose();
    }
    return ended;
  }

  private void takeLeave(ProtocolStack stack) {
    if (!member) {
      end();
      return;
    }
    Timer late = instance.world().after(instance.config().departureTimeout(), this::end);
    stack
        .lifecycle()
        .stop(() -> {
          late.cancel();
          end();
        });
  }

  private void end() {
    calls.close();
    instance.end();
    ended.complete(null);
  }

  @Override
  public CompletionStage<Void> ended() {
    return ended;
  }

  @Override
  public Peer self() {
    return instance.ring().self();
  }

  @Override
  public Mailbox mailbox() {
    return instance.mailbox();
  }
}
