package io.kringle.workloads.tasks;

import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends each request to a deduplicated service several times in a simulation, from any nodes, and
 * once more at the end. Some seeds flood one key with more requests than its leader loads.
 */
public final class CallsDriver implements Driver {
  public static final Provider PROVIDER =
      new Provider(IdempotencyChecker.ANSWERED, CallsDriver::new);

  private static final Duration INTERVAL = Duration.ofMillis(300);

  /** The mean number of copies of a request. */
  private static final int COPIES = 3;

  private static final int KEYS = 8;

  private static final double REUSE_CHANCE = 0.2;
  private static final int SEEDS_PER_FLOOD = 10;
  private static final String FLOODED_KEY = "key 0";
  private static final int FLOOD = 10_200;
  private static final int FLOOD_BURST = 100;

  private final RingContext context;
  private final IdempotencyChecker service;
  private int calls;
  private int floodCalls;

  /** The responses that the flood still needs. */
  private int floodLeft;

  private CallsDriver(RingContext context) {
    this.context = context;
    service = new IdempotencyChecker(context, "receipts");
    floodLeft = !context.isLight() && context.config().seed() % SEEDS_PER_FLOOD == 0 ? FLOOD : 0;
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
      String request =
          "call " + Math.max(0, ++calls / COPIES - context.random().between(0, COPIES));
      call(node, request, () -> {});
      if (context.random().chance(REUSE_CHANCE)) {
        service.reuseKey(node, keyOf(request), request);
      }
      flood(node, FLOOD_BURST);
    }
  }

  private void flood(Application node, int burst) {
    for (int i = 0; i < burst && floodLeft > 0; i++) {
      service.callOnce(node, FLOODED_KEY, "flood " + floodCalls++, () -> floodLeft--);
    }
  }

  private static String keyOf(String request) {
    return "key " + Math.floorMod(request.hashCode(), KEYS);
  }

  private void call(Application node, String request, Runnable then) {
    service.call(node, keyOf(request), request, then);
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    service.restoredFrom(backupNanos);
  }

  @Override
  public void audit() {
    context.complete(node -> {
      flood(node, 3 * FLOOD_BURST);
      return Optional.of("a key accepts no more requests").filter(any -> floodLeft > 0);
    });
    service.answered.all().stream()
        .limit(KEYS)
        .forEach(request ->
            context.anyCaller().ifPresent(node -> service.reuseKey(node, keyOf(request), request)));
    context.complete(node -> {
      service
          .answered
          .unconfirmed()
          .forEach(request -> call(node, request, () -> service.answered.confirm(request)));
      return service.answered.pending();
    });
  }
}
