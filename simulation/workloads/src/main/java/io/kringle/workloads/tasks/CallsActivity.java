package io.kringle.workloads.tasks;

import io.kringle.CallOptions;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Calls a deduplicated service in a lifecycle simulation. Each response is unique, and a repeated
 * request must get the response that its first caller got.
 */
public final class CallsActivity implements Driver {
  private static final Figure FIGURE = Figure.total("calls", "deduplicated calls with a response");
  private static final Duration WINDOW = Duration.ofDays(1);
  private static final CallOptions OPTIONS = CallOptions.timeout(Duration.ofSeconds(5));
  private static final int KEYS = 64;

  private static final Duration INTERVAL = Duration.ofMillis(300);

  public static final Provider PROVIDER = new Provider(FIGURE, CallsActivity::new);

  private final RingContext context;
  private final Acknowledged requests;
  private final Map<String, String> responses = new HashMap<>();
  private int sent;
  private int handled;

  private CallsActivity(RingContext context) {
    this.context = context;
    requests = new Acknowledged(context, "responses of calls cannot be repeated");
  }

  private static KringleService<String, String> service(Application node) {
    return node.kringle().services().service("receipts", String.class, String.class);
  }

  @Override
  public void start(Application node) {
    if (!node.isClient()) {
      var unused = service(node).deduplicated(WINDOW).handle(request -> "receipt " + ++handled);
    }
  }

  @Override
  public void act(Application node) {
    if (context.random().chance(0.5)) {
      String request = "request " + ++sent;
      context.onSuccess(
          call(node, request),
          response -> {
            responses.put(request, response);
            requests.add(request);
            context.count(FIGURE);
          });
    }
  }

  private static KringleFuture<String> call(Application node, String request) {
    String key = "key " + Math.floorMod(request.hashCode(), KEYS);
    return service(node).call(key, request, OPTIONS.idempotencyKey(request));
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    requests.keepUntil(backupNanos);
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
    for (String request : requests.unconfirmed()) {
      context.onSuccess(call(node, request), response -> repeated(request, response));
    }
    return requests.pending();
  }

  private void repeated(String request, String response) {
    if (response.equals(responses.get(request))) {
      requests.confirm(request);
    } else {
      context.fail(
          "the deduplicated '%s' was handled twice: it got '%s', and then '%s'"
              .formatted(request, responses.get(request), response));
    }
  }
}
