package io.kringle.workloads.tasks;

import io.kringle.CallOptions;
import io.kringle.KringleService;
import io.kringle.ServiceException;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Runs a service in a simulation, and checks that it handles duplicate requests only once. Each
 * request must be handled once, and all its copies must get the same response. Another request with
 * its idempotency key must fail.
 */
final class IdempotencyChecker {
  static final Figure ANSWERED = Figure.total("calls", "deduplicated calls with a response");

  /** Marks a request that has the idempotency key of the request that follows the mark. */
  private static final String OTHER = "other than ";

  private static final Duration WINDOW = Duration.ofDays(1);
  private static final CallOptions OPTIONS = CallOptions.timeout(Duration.ofSeconds(10));
  private static final Duration SOONEST = Duration.ofMillis(1);
  private static final Duration MAX_DURATION = Duration.ofMillis(300);

  /** The requests that have a response. */
  final Acknowledged answered;

  private final RingContext context;
  private final String name;
  private final Set<String> handled = new HashSet<>();
  private final Map<String, String> responses = new HashMap<>();

  IdempotencyChecker(RingContext context, String name) {
    this.context = context;
    this.name = name;
    answered = new Acknowledged(context, "responses of calls cannot be repeated");
  }

  private KringleService<String, String> service(Application node) {
    return node.kringle().services().service(name, String.class, String.class);
  }

  /** A member owns keys from the moment at which it joins. */
  void install(Application node) {
    if (context.hosts(node)) {
      var _ =
          service(node).deduplicated(WINDOW).handleAsync((request, call) -> handle(node, request));
    }
  }

  /** One request in five ends with an expected error, which is replayed like a response. */
  private CompletionStage<String> handle(Application node, String request) {
    if (request.startsWith(OTHER)) {
      acceptedOther(request.substring(OTHER.length()));
    } else if (!handled.add(request)) {
      context.fail(request + " was handled twice, although the service deduplicates requests");
    }
    CompletableFuture<String> done = new CompletableFuture<>();
    String response = "receipt-" + context.now();
    node.after(
        context.random().between(SOONEST, MAX_DURATION),
        () -> {
          if (request.hashCode() % 5 == 0) {
            done.completeExceptionally(new ServiceException(response));
          } else {
            done.complete(response);
          }
        });
    return done;
  }

  /** Sends a request, which may be a copy, and runs a task if it gets a response. */
  void call(Application node, String key, String request, Runnable then) {
    Consumer<String> check =
        response -> {
          String before = responses.putIfAbsent(request, response);
          if (before == null) {
            context.count(ANSWERED);
            answered.add(request);
          } else if (!before.equals(response)) {
            context.fail(
                "%s got two different responses, although the service deduplicates requests: %s and %s"
                    .formatted(request, before, response));
          }
          then.run();
        };
    context.follow(
        node,
        "a call",
        service(node).call(key, request, OPTIONS.idempotencyKey(request)),
        check,
        failure -> {
          if (failure instanceof ServiceException error) {
            check.accept("the error " + error.code());
          }
        });
  }

  /** Sends a request that no copy follows, and runs a task if it gets a response. */
  void callOnce(Application node, String key, String request, Runnable then) {
    send(node, key, request, request, then);
  }

  /** Sends another request with the idempotency key of one, if that has a response. */
  void reuseKey(Application node, String key, String request) {
    if (responses.containsKey(request)) {
      send(node, key, OTHER + request, request, () -> acceptedOther(request));
    }
  }

  private void send(Application node, String key, String body, String once, Runnable answered) {
    context.follow(
        node,
        "a call",
        service(node).call(key, body, OPTIONS.idempotencyKey(once)),
        response -> answered.run(),
        failure -> {
          if (failure instanceof ServiceException) {
            answered.run();
          }
        });
  }

  private void acceptedOther(String request) {
    // A restore may have freed the key meanwhile.
    if (responses.containsKey(request)) {
      context.fail("the idempotency key of " + request + " was accepted for another request");
    }
  }

  /** Forgets the requests that a backup which began at this time may lack. */
  void restoredFrom(long backupNanos) {
    answered.keepUntil(backupNanos);
    Set<String> kept = new HashSet<>(answered.all());
    handled.retainAll(kept);
    responses.keySet().retainAll(kept);
  }
}
