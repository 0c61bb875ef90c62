package io.kringle.workloads.caches;

import io.kringle.CacheOptions;
import io.kringle.KringleCache;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Makes several simulated nodes miss one cache key, and checks that one loads it at a time. */
final class LoaderChecker {
  private static final CacheOptions OPTIONS =
      CacheOptions.DEFAULT.withLoadTimeout(Duration.ofHours(1));
  private static final Duration LOAD_TIME = Duration.ofSeconds(1);

  /** A node needs some seconds to notice a change of the ring, and to find the new leader. */
  private static final long SETTLING_NANOS = Duration.ofSeconds(5).toNanos();

  /** Allows for a lost request too. */
  private static final long TAKEOVER_NANOS = KringleCache.TAKEOVER_DELAY.plusSeconds(7).toNanos();

  private final RingContext context;
  private final Stability stability;

  /** The calls for one key whose loads hang: the one that loads, and the one that waits. */
  private @Nullable Hanging holder;

  private @Nullable Hanging waiter;
  private int stampedes;

  private record Stampede(
      String key, long beganNanos, boolean mayReload, List<CompletableFuture<String>> loads) {}

  private static final class Hanging {
    final Application node;
    final CompletableFuture<String> load = new CompletableFuture<>();
    long sinceNanos;
    boolean hasFailed;

    Hanging(Application node, long sinceNanos) {
      this.node = node;
      this.sinceNanos = sinceNanos;
    }

    boolean isAlive() {
      return node.isRunning() && !hasFailed;
    }
  }

  LoaderChecker(RingContext context, Stability stability) {
    this.context = context;
    this.stability = stability;
  }

  private static KringleCache<String> cache(Application node) {
    return node.kringle().caches().cache("loads", String.class, OPTIONS);
  }

  /** Lets some callers on each of these nodes miss a new key. */
  void stampede(List<Application> nodes, int callers) {
    // A caller that asks late may find the value evicted: its request was lost, or it has waited
    // for the request of another caller on its node.
    boolean mayReload = callers > 1 || context.isNetworkUnreliable();
    Stampede stampede =
        new Stampede("stampede " + ++stampedes, context.now(), mayReload, new ArrayList<>());
    for (Application node : nodes) {
      for (int caller = 0; caller < callers; caller++) {
        context.follow(
            node,
            "a load",
            cache(node).getAsync(stampede.key(), missed -> load(node, stampede)),
            value -> {
              if (!value.equals(stampede.key())) {
                context.fail("the load of '%s' returned '%s'".formatted(stampede.key(), value));
              }
            });
      }
    }
  }

  private CompletionStage<String> load(Application node, Stampede stampede) {
    String key = stampede.key();
    if (stampede.loads().stream().anyMatch(earlier -> !earlier.isDone() || !stampede.mayReload())
        && stability.holdsSince(stampede.beganNanos() - SETTLING_NANOS)) {
      context.fail("'%s' was loaded twice in a stable ring, again by %s".formatted(key, node));
    }
    CompletableFuture<String> load = new CompletableFuture<>();
    stampede.loads().add(load);
    node.after(LOAD_TIME, () -> load.complete(key));
    return load;
  }

  /**
   * Lets a node wait for the hanging load, unless another does. So any node may die as a loader.
   */
  void offerWaiter(Application node) {
    if ((waiter != null && waiter.isAlive()) || (holder != null && holder.node.equals(node))) {
      return;
    }
    Hanging call = new Hanging(node, context.now());
    waiter = call;
    context.onOutcome(
        cache(node).getAsync("hanging", missed -> takeOver(call)),
        value -> context.fail("a load that never ends has returned '%s'".formatted(value)),
        failure -> call.hasFailed = true);
  }

  private CompletionStage<String> takeOver(Hanging call) {
    Hanging former = holder;
    call.sinceNanos = context.now();
    holder = call;
    waiter = null;
    if (former != null && former.isAlive()) {
      if (stability.holdsSince(former.sinceNanos - SETTLING_NANOS)) {
        context.fail(
            "%s took over the load of %s in a stable ring".formatted(call.node, former.node));
      }
      var _ = former.node.kringle().clock().after(Duration.ZERO, () -> former.load.cancel(false));
    }
    return call.load;
  }

  void check() {
    long since = context.now() - TAKEOVER_NANOS;
    if (waiter != null
        && waiter.isAlive()
        && waiter.sinceNanos < since
        && (holder == null || !holder.node.isRunning())
        && stability.holdsSince(since)) {
      context.fail(waiter.node + " does not take over the load of a dead node in a stable ring");
    }
  }
}
