package io.kringle.node;

import io.kringle.DetachedLease;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Stands in for the features, which lie above this module. It is idle until a test changes it. */
public final class StubFeature implements Feature {
  @Override
  public int order() {
    return Integer.MAX_VALUE;
  }

  @Override
  public Layer layer(LayerContext context) {
    return new Data();
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new Leases(context.calls());
  }

  /** Holds data that a leave must hand over. */
  static final class Data implements Layer {
    Optional<String> pending = Optional.empty();
    Optional<String> last = Optional.empty();
    boolean isLeaving;
    boolean isErased;

    @Override
    public void setLeaving(boolean leaving) {
      isLeaving = leaving;
    }

    @Override
    public Optional<String> pendingHandOver() {
      return pending;
    }

    @Override
    public Optional<String> lastCopies() {
      return last;
    }

    @Override
    public void erase(Runnable done) {
      isErased = true;
      done.run();
    }
  }

  /** Grants every lease, except that the methods in {@link #failures} fail. */
  static final class Leases implements FeatureRuntime {
    final Map<String, Kind> failures = new HashMap<>();
    boolean isHeld;
    private final CallQueue calls;

    Leases(CallQueue calls) {
      this.calls = calls;
    }

    @Override
    public Map<Class<?>, Object> apis() {
      return Map.of(
          Leases.class,
          this,
          KringleLeases.class,
          Fakes.of(KringleLeases.class, (method, arguments) -> call(method)));
    }

    private KringleFuture<?> call(String method) {
      if (failures.containsKey(method)) {
        return calls.failed(new KringleException(failures.get(method), method + " has failed"));
      }
      if (method.equals("release")) {
        isHeld = false;
        return calls.expose(CompletableFuture.completedFuture(null));
      }
      isHeld |= method.equals("acquireDetached");
      return calls.expose(
          CompletableFuture.completedFuture(
              new DetachedLease("lease", "", 1, Duration.ofSeconds(30), "")));
    }
  }
}
