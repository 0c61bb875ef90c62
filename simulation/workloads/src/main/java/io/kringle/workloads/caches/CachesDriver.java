package io.kringle.workloads.caches;

import io.kringle.CacheLookup;
import io.kringle.CacheOptions;
import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.protocol.CacheLayout;
import io.kringle.sim.Figure;
import io.kringle.sim.UsedShards;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Reads, loads, writes and invalidates cache entries in a simulation, with a budget so small that
 * most writes evict. The audits of the other drivers notice if other data is evicted.
 */
public final class CachesDriver implements Driver {
  private static final Figure FIGURE = Figure.total("cached", "checked values from caches");
  private static final long BUDGET = 16_000;
  private static final long MAX_BYTES = 4_000;
  private static final int MAX_PADDING = 400;
  private static final Duration STALENESS = Duration.ofSeconds(3);
  private static final Duration MIN_TIME = Duration.ofMillis(1);
  private static final Duration MIN_LOAD_TIME = Duration.ofMillis(50);
  private static final Duration MAX_TIME = Duration.ofSeconds(3);
  private static final CacheOptions OPTIONS =
      CacheOptions.DEFAULT.withLoadTimeout(Duration.ofSeconds(10));

  private static final Duration INTERVAL = Duration.ofMillis(200);

  public static final Provider PROVIDER = new Provider(FIGURE, CachesDriver::new);

  private final RingContext context;
  private final Stability stability;
  private final UsedShards shards;
  private final LoaderChecker loaders;
  private final SizeChecker sizes;
  private final List<Subject> subjects;
  private final Map<Application, List<Handle>> handles = new LinkedHashMap<>();

  private record Subject(String name, int keys, CacheOptions options, ValueChecker checker) {}

  private record Handle(
      Application node, Subject subject, KringleCache<String> cache, Duration staleness) {}

  private CachesDriver(RingContext context) {
    this.context = context;
    stability = new Stability(context);
    shards = UsedShards.draw(context, "caches", CacheKey.SHARDS);

    loaders = new LoaderChecker(context, stability);
    sizes = new SizeChecker(context, stability, BUDGET, Map.of("bounded", MAX_BYTES));
    subjects =
        List.of(
            subject("large", 200, OPTIONS),
            subject("bounded", 40, OPTIONS.withMaxBytes(MAX_BYTES)),
            subject("brief", 2, OPTIONS.withTtl(Duration.ofSeconds(4))));
  }

  private Subject subject(String name, int keys, CacheOptions options) {
    return new Subject(
        name, keys, options, new ValueChecker(context, stability, name, options.ttl()));
  }

  @Override
  public Map<String, Object> settings() {
    return Map.of("caches.budget", BUDGET);
  }

  @Override
  public void install(Application node) {
    stability.add(node);
  }

  @Override
  public void start(Application node) {
    List<Handle> own = new ArrayList<>();
    for (Subject subject : subjects) {
      own.add(handle(node, subject, subject.options(), Duration.ZERO));
      own.add(handle(node, subject, subject.options().withNearCache(BUDGET, STALENESS), STALENESS));
    }
    handles.put(node, own);
  }

  private static Handle handle(
      Application node, Subject subject, CacheOptions options, Duration staleness) {
    KringleCache<String> cache =
        node.kringle().caches().cache(subject.name(), String.class, options);
    return new Handle(node, subject, cache, staleness);
  }

  /** Starts a few operations on one key at nearly the same time, because only those can race. */
  @Override
  public void act(Application node) {
    loaders.offerWaiter(node);
    // These puts keep the caches full.
    Subject filled = subjects.get(context.random().chance(0.7) ? 0 : 1);
    anyHandle(filled).ifPresent(handle -> put(handle, key(filled)));
    if (context.random().chance(0.05)) {
      loaders.stampede(started(), context.random().between(1, 2));
    } else if (context.random().chance(0.5)) {
      Subject subject = context.random().pick(subjects);
      String key = key(subject);
      for (int i = 0; i < 4; i++) {
        context.after(
            context.random().between(MIN_TIME, MAX_TIME),
            () -> anyHandle(subject).ifPresent(handle -> operate(handle, key)));
      }
    }
  }

  private String key(Subject subject) {
    return shards.name(
        "key " + context.random().between(1, subject.keys()),
        key -> CacheLayout.SHARDS.of(CacheLayout.itemOf(new CacheKey(subject.name(), key))));
  }

  private List<Application> started() {
    handles.keySet().removeIf(node -> !node.isRunning());
    return List.copyOf(handles.keySet());
  }

  private Optional<Handle> anyHandle(Subject subject) {
    List<Handle> usable =
        handles.values().stream()
            .flatMap(List::stream)
            .filter(handle -> handle.subject().equals(subject) && handle.node().isRunning())
            .toList();
    return context.random().any(usable);
  }

  private void operate(Handle handle, String key) {
    Application node = handle.node();
    KringleCache<String> cache = handle.cache();
    ValueChecker checker = handle.subject().checker();
    long began = context.now();
    Consumer<String> returned =
        value -> {
          checker.returned(node, key, value, began, handle.staleness());
          context.count(FIGURE);
        };
    switch (context.random().between(0, 9)) {
      case 0, 1 -> context.follow(node, "a read", cache.get(key), hit -> hit.ifPresent(returned));
      case 2 ->
          context.follow(
              node,
              "a lookup",
              cache.lookUp(key),
              found -> {
                switch (found) {
                  case CacheLookup.Hit<String> hit -> returned.accept(hit.value());
                  case CacheLookup.Miss<String> miss -> fill(handle, key, miss);
                }
              });
      case 3, 4, 5 ->
          context.follow(
              node, "a load", cache.getAsync(key, missed -> load(handle, key)), returned);
      case 6 -> put(handle, key);
      default -> {
        // A clear is rare, because it sends a request to each shard.
        if (context.random().chance(0.01)) {
          context.follow(node, "a clear", cache.clear(), count -> checker.cleared(node, began));
        } else {
          context.follow(
              node,
              "an invalidation",
              cache.invalidate(key),
              found -> checker.invalidated(key, "an invalidation", node, began));
        }
      }
    }
  }

  private String value(ValueChecker.Origin origin) {
    return origin.value(context.random().between(0, MAX_PADDING));
  }

  private CompletionStage<String> load(Handle handle, String key) {
    ValueChecker checker = handle.subject().checker();
    ValueChecker.Origin origin = checker.loadBegins(key);
    CompletableFuture<String> load = new CompletableFuture<>();
    Runnable end =
        () -> {
          checker.loadEnded(origin);
          if (context.random().chance(0.1)) {
            load.completeExceptionally(new IllegalStateException("the database is down"));
          } else {
            load.complete(value(origin));
          }
        };
    Duration time = context.random().between(MIN_LOAD_TIME, MAX_TIME);
    handle.node().after(time, end);
    return load;
  }

  private void fill(Handle handle, String key, CacheLookup.Miss<String> miss) {
    var _ =
        load(handle, key)
            .thenAccept(
                value -> context.follow(handle.node(), "a fill", miss.fill(value), stored -> {}));
  }

  private void put(Handle handle, String key) {
    ValueChecker checker = handle.subject().checker();
    ValueChecker.Origin origin = checker.putBegins(key);
    long began = context.now();
    boolean ifAbsent = context.random().chance(0.3);
    context.follow(
        handle.node(),
        "a put",
        ifAbsent
            ? handle.cache().putIfAbsent(key, value(origin))
            : handle.cache().put(key, value(origin)).thenApply(done -> true),
        isStored -> {
          if (isStored) {
            checker.stored(origin, handle.node(), began);
          } else {
            checker.notStored(origin);
          }
        },
        failure -> {
          if (failure.kind() == KringleException.Kind.NO_SPACE) {
            checker.notStored(origin);
            checker.invalidated(key, "a put without room", handle.node(), began);
          } else if (failure.kind() == KringleException.Kind.UNAVAILABLE) {
            checker.notStored(origin);
          }
        });
  }

  @Override
  public void check() {
    stability.observe();
    sizes.check();
    loaders.check();
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    subjects.forEach(subject -> subject.checker().ringDestroyed());
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }
}
