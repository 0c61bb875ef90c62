package io.kringle.workloads.tasks;

import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;

/**
 * Sends each request to a deduplicated service several times in a simulation, from any nodes, and
 * once more at the end.
 */
public final class CallsDriver implements Driver {
  public static final Provider PROVIDER =
      new Provider(IdempotencyChecker.ANSWERED, CallsDriver::new);

  private static final Duration INTERVAL = Duration.ofMillis(300);

  /** The mean number of copies of a request. */
  private static final int COPIES = 3;

  private static final int KEYS = 8;

  private final RingContext context;
  private final IdempotencyChecker service;
  private int calls;

  private CallsDriver(RingContext context) {
    this.context = context;
    service = new IdempotencyChecker(context, "receipts");
  }

  @Override
  public void install(Application node) {
    service.install(node);
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  /** Sends the next request, or a late copy of an earlier one. */
  @Override
  public void act(Application node) {
    if (!context.haveFaultsEnded() && (!context.isLight() || context.random().chance(0.5))) {
      call(
          node,
          "call " + Math.max(0, ++calls / COPIES - context.random().between(0, COPIES)),
          () -> {});
    }
  }

  private void call(Application node, String request, Runnable then) {
    service.call(node, "key " + Math.floorMod(request.hashCode(), KEYS), request, then);
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    service.restoredFrom(backupNanos);
  }

  @Override
  public void audit() {
    context.complete(node -> {
      service
          .answered
          .unconfirmed()
          .forEach(request -> call(node, request, () -> service.answered.confirm(request)));
      return service.answered.pending();
    });
  }
}
