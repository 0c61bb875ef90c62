package io.kringle.workloads.scale;

import io.kringle.CallOptions;
import io.kringle.KringleService;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import java.time.Duration;

/** Generates service calls to the owners of random keys in the scalability simulation. */
final class CallWork extends Work {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final CallOptions OPTIONS = CallOptions.timeout(Duration.ofSeconds(10));

  CallWork(ScaleFleet fleet) {
    super(fleet, INTERVAL);
  }

  private static KringleService<String, String> service(Application node) {
    return node.kringle().services().service("echo", String.class, String.class);
  }

  /** A node owns keys from the moment at which it joins. */
  @Override
  public void install(Application node) {
    var _ = service(node).handle(request -> request);
  }

  @Override
  public void act(Application node) {
    String key = newName("call-");
    outcomes.follow(
        MeasuredOperation.of(node, "call", Id.ofKey(key)),
        service(node).call(key, key, OPTIONS),
        response -> {});
  }
}
