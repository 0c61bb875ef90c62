package io.kringle.workloads.scale;

import io.kringle.CallOptions;
import io.kringle.KringleService;
import io.kringle.ring.Id;
import java.time.Duration;

/** Generates service calls to the owners of random keys in the scalability simulation. */
final class CallWork implements Work {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final CallOptions OPTIONS = CallOptions.timeout(Duration.ofSeconds(10));

  private final ScaleContext context;

  CallWork(ScaleContext context) {
    this.context = context;
  }

  private static KringleService<String, String> service(ScaleNode node) {
    return node.kringle().services().service("echo", String.class, String.class);
  }

  /** A node owns keys from the moment at which it joins. */
  @Override
  public void install(ScaleNode node) {
    var unused = service(node).handle(request -> request);
  }

  @Override
  public void start(ScaleNode node) {
    context.every(node, INTERVAL, () -> call(node, context.newName("call-")));
  }

  private void call(ScaleNode node, String key) {
    context
        .outcomes()
        .follow(
            MeasuredOperation.of(node, "call", Id.ofKey(key)),
            service(node).call(key, key, OPTIONS),
            response -> {});
  }
}
