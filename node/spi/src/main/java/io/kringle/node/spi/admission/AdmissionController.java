package io.kringle.node.spi.admission;

import io.kringle.KringleClock;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Admits requests when the resources that they need are available. A request that would wait too
 * long is rejected immediately, because a late response is useless and delays others (DAGOR: Zhou
 * et al. 2018, "Overload control for scaling WeChat microservices").
 *
 * <p>The requests of all services share one queue, ordered by priority and then by arrival.
 * Invariants:
 *
 * <ul>
 *   <li>No resource is used beyond its declared capacity.
 *   <li>A request takes only what is left after all earlier requests have their share, so small
 *       requests cannot starve a large one.
 *   <li>Each request is started or rejected exactly once, by its deadline.
 * </ul>
 *
 * <p>Thread-safe. Callbacks run outside the lock.
 */
public final class AdmissionController {
  /** Idle services are evicted at this number of services. */
  private static final int MAX_SERVICES = 1_000;

  private final ResourcePool resources;
  private final KringleClock clock;
  private final AdmissionMeters meters;
  private final Map<String, ServiceLoad> loads = new LinkedHashMap<>();
  private final NavigableSet<Waiter> line =
      new TreeSet<>(
          Comparator.comparingInt((Waiter each) -> each.request.priority())
              .thenComparingLong(each -> each.number));
  private long arrivals;

  public AdmissionController(Capacity capacity, KringleClock clock, MeterRegistry registry) {
    this.clock = clock;
    resources = new ResourcePool(capacity);
    meters = new AdmissionMeters(registry);
    capacity.declared().forEach((name, amount) -> meters.register(name, amount, () -> used(name)));
  }

  /**
   * A request for admission.
   *
   * @param needs the resources, each named once
   * @param priority from 0 (highest) to 3
   * @param withinMillis the caller's timeout; 0 if unknown
   * @param begin called on admission, with an action that releases the resources and must run once
   * @param refuse called on rejection
   */
  public record Request(
      String service,
      List<ResourceRequest> needs,
      int priority,
      long withinMillis,
      Consumer<Runnable> begin,
      Consumer<Refusal> refuse) {}

  /** The reason for a rejection, and the time after which a retry may succeed. */
  public record Refusal(String reason, Duration retryAfter) {}

  /** A queued request. Times are in nanoseconds. */
  private static final class Waiter {
    final Request request;
    final ServiceLoad load;
    final long number;
    final long since;
    long timeout = Long.MAX_VALUE;
    Optional<Registration> timer = Optional.empty();

    /** The resource that it waits for. */
    String lacks = "";

    Waiter(Request request, ServiceLoad load, long number, long since) {
      this.request = request;
      this.load = load;
      this.number = number;
      this.since = since;
    }
  }

  /** Admits or rejects a request, now or soon. */
  public void enter(Request request) {
    change(
        news -> {
          Waiter waiter = join(request);
          Optional<String> never = resources.alwaysLacking(request.needs());
          if (never.isPresent()) {
            waiter.lacks = never.get();
            news.add(refuse(waiter, tooLarge("request", never.get())));
            return;
          }
          advance(news);
          if (line.contains(waiter) && waiter.load.isLineTooLong()) {
            news.add(refuse(lastOf(waiter.load)));
          }
          if (line.contains(waiter)) {
            waiter.timeout = timeout(request);
            waiter.timer =
                Optional.of(clock.after(Duration.ofNanos(waiter.timeout), () -> expire(waiter)));
          }
        });
  }

  /**
   * Waits for resources without a timeout. A caller may have only one such wait at a time.
   *
   * @return completes with an action that releases the resources and must run once; cancelling it
   *     leaves the queue
   */
  public CompletableFuture<Runnable> await(String name, List<ResourceRequest> needs, int priority) {
    CompletableFuture<Runnable> place = new CompletableFuture<>();
    Consumer<Runnable> begin =
        giveBack -> {
          if (!place.complete(giveBack)) {
            giveBack.run();
          }
        };
    Request request = new Request(name, needs, priority, 0, begin, refusal -> {});
    change(
        news -> {
          Waiter waiter = join(request);
          waiter.load.becomeQueue();
          var unused =
              place.whenComplete(
                  (giveBack, cancelled) -> {
                    if (cancelled != null) {
                      withdraw(waiter);
                    }
                  });
        });
    return place;
  }

  private void withdraw(Waiter waiter) {
    change(
        news -> {
          if (line.contains(waiter)) {
            leave(waiter);
          }
        });
  }

  /**
   * Returns how many requests with these needs fit an idle node.
   *
   * @throws IllegalArgumentException if none fits
   */
  public int fitting(List<ResourceRequest> needs) {
    Optional<String> never = resources.alwaysLacking(needs);
    if (never.isPresent()) {
      throw new IllegalArgumentException(tooLarge("task", never.get()));
    }
    return Math.max(1, resources.fitting(needs));
  }

  private static String tooLarge(String what, String resource) {
    return "a single "
        + what
        + " needs more of the resource '"
        + resource
        + "' than this node has in total (kringle.capacity)";
  }

  /** Applies a change, advances the queue, and then runs the resulting callbacks. */
  private void change(Consumer<List<Runnable>> change) {
    List<Runnable> news = new ArrayList<>();
    synchronized (this) {
      change.accept(news);
      advance(news);
    }
    news.forEach(Runnable::run);
  }

  private void advance(List<Runnable> news) {
    long now = clock.nanos();
    ResourcePool promised = resources.copy();
    for (Waiter waiter : List.copyOf(line)) {
      if (now - waiter.since >= waiter.timeout) {
        // Its timer is late, as after a pause of the process.
        news.add(refuse(waiter));
      } else {
        promised
            .lacking(waiter.request.needs())
            .ifPresentOrElse(resource -> waiter.lacks = resource, () -> news.add(begin(waiter)));
        promised.take(waiter.request.needs());
      }
    }
  }

  /**
   * Returns the maximum wait of a request: as long as the slowest competing service requires, but
   * at most half of the caller's timeout. The rest is left for the handler or for another node.
   */
  private long timeout(Request request) {
    long bound =
        loads.values().stream()
            .filter(load -> load.competesFor(request.needs()) && load.isWorthWaitingFor())
            .mapToLong(ServiceLoad::timeout)
            .max()
            .orElseThrow();
    long within = TimeUnit.MILLISECONDS.toNanos(request.withinMillis());
    return within > 0 ? Math.min(bound, within / 2) : bound;
  }

  private Waiter join(Request request) {
    if (loads.size() >= MAX_SERVICES) {
      loads.values().removeIf(ServiceLoad::isIdle);
    }
    ServiceLoad load = loads.computeIfAbsent(request.service(), none -> new ServiceLoad());
    Waiter waiter = new Waiter(request, load, arrivals++, clock.nanos());
    line.add(waiter);
    load.joined(request.needs());
    return waiter;
  }

  private void leave(Waiter waiter) {
    line.remove(waiter);
    waiter.load.left();
    waiter.timer.ifPresent(Registration::close);
  }

  private Waiter lastOf(ServiceLoad load) {
    return line.descendingSet().stream()
        .filter(each -> each.load == load)
        .findFirst()
        .orElseThrow();
  }

  private void expire(Waiter waiter) {
    change(
        news -> {
          if (line.contains(waiter)) {
            news.add(refuse(waiter));
          }
        });
  }

  /** Returns the callback to run outside the lock. */
  private Runnable refuse(Waiter waiter) {
    int others = line.size() - 1;
    return refuse(
        waiter,
        resources.describe(waiter.request.needs()) + ", and " + others + " requests are waiting");
  }

  private Runnable refuse(Waiter waiter, String reason) {
    Duration retryAfter = waiter.load.retryAfter();
    leave(waiter);
    meters.refused(waiter.request.service(), waiter.lacks);
    return () -> waiter.request.refuse().accept(new Refusal(reason, retryAfter));
  }

  /** Reserves the request's resources, and returns the callback to run outside the lock. */
  private Runnable begin(Waiter waiter) {
    leave(waiter);
    resources.take(waiter.request.needs());
    waiter.load.begun();
    long begun = clock.nanos();
    return () -> waiter.request.begin().accept(() -> end(waiter, begun));
  }

  private void end(Waiter waiter, long begun) {
    change(
        news -> {
          resources.giveBack(waiter.request.needs());
          waiter.load.ended(clock.nanos() - begun);
        });
  }

  synchronized double used(String resource) {
    return resources.used(resource);
  }
}
