package io.kringle.node.spi.admission;

import io.kringle.KringleClock;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Admits requests when their service is below its concurrency limit and the resources that they
 * need are available. A request that would wait too long is rejected immediately, because a late
 * response is useless and delays others (DAGOR: Zhou et al. 2018, "Overload control for scaling
 * WeChat microservices").
 *
 * <p>All requests that need resources share one short queue. Other requests wait in the queue of
 * their service, for as long as they can still finish in time; the caller of {@link #enter} bounds
 * their number. Queues are ordered by priority and then by arrival. Invariants:
 *
 * <ul>
 *   <li>No resource is used beyond its declared capacity, and no service beyond its threads.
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
  private final NavigableSet<QueuedRequest> line = QueuedRequest.newLine();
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
   * @param withinMillis the time that the caller has left; 0 if unknown
   * @param delayMillis the part of the caller's timeout that has already passed
   * @param threads the maximum number of threads that the service may occupy
   * @param outlivesCaller whether a late response is still of use, because it is stored for a retry
   * @param begin called on admission
   * @param refuse called on rejection
   */
  public record Request(
      String service,
      List<ResourceRequest> needs,
      int priority,
      long withinMillis,
      long delayMillis,
      int threads,
      boolean outlivesCaller,
      Consumer<Permit> begin,
      Consumer<Refusal> refuse) {}

  /** The thread and the resources of an admitted request. Thread-safe and idempotent. */
  public interface Permit {
    /** Releases the thread, because the handler has returned a stage. */
    void releaseThread();

    /** Releases the thread and the resources, because the request has ended. */
    void release();
  }

  /** The reason for a rejection, and the time after which a retry may succeed. */
  public record Refusal(String reason, Duration retryAfter) {}

  /**
   * Admits or rejects a request, now or soon.
   *
   * @return an action that rejects the request if it is still waiting
   */
  public Runnable enter(Request request) {
    List<Runnable> news = new ArrayList<>();
    QueuedRequest waiter;
    synchronized (this) {
      waiter = join(request);
      decide(waiter, news);
    }
    news.forEach(Runnable::run);
    return () -> refuseIfWaiting(waiter, () -> {});
  }

  private void decide(QueuedRequest waiter, List<Runnable> news) {
    List<ResourceRequest> needs = waiter.request.needs();
    Optional<String> never = needs.isEmpty() ? Optional.empty() : resources.alwaysLacking(needs);
    if (never.isPresent()) {
      waiter.lacks = never.get();
      news.add(refuse(waiter, tooLarge("request", never.get())));
      return;
    }
    if (waiter.load.isTooLate(waiter.within, waiter.callTimeout)) {
      news.add(refuse(waiter, "it was delayed on its way, and could not finish in time"));
      return;
    }
    advance(waiter.load, news);
    if (!waiter.isWaiting()) {
      return;
    }
    waiter.timeout = timeout(waiter);
    if (waiter.timeout == 0) {
      news.add(refuse(waiter));
    } else if (waiter.load.isLineTooLong(waiter.within)) {
      news.add(refuse(lastOfItsService(waiter)));
    }
    if (waiter.isWaiting()) {
      Runnable expire = () -> refuseIfWaiting(waiter, waiter.load::timedOut);
      waiter.timer = Optional.of(clock.after(Duration.ofNanos(waiter.timeout), expire));
    }
    advance(waiter.load, news);
  }

  /**
   * Waits for resources without a timeout. A caller may have only one such wait at a time.
   *
   * @return completes with an action that releases the resources and must run once; cancelling it
   *     leaves the queue
   */
  public CompletableFuture<Runnable> await(String name, List<ResourceRequest> needs, int priority) {
    CompletableFuture<Runnable> place = new CompletableFuture<>();
    Consumer<Permit> begin =
        permit -> {
          if (!place.complete(permit::release)) {
            permit.release();
          }
        };
    Request request =
        new Request(name, needs, priority, 0, 0, Integer.MAX_VALUE, true, begin, refusal -> {});
    QueuedRequest waiter;
    synchronized (this) {
      waiter = join(request);
      waiter.load.becomeQueue();
    }
    var _ =
        place.whenComplete((giveBack, cancelled) -> {
          if (cancelled != null) {
            withdraw(waiter);
          }
        });
    change(waiter.load, news -> {});
    return place;
  }

  private void withdraw(QueuedRequest waiter) {
    change(
        waiter.load,
        news -> {
          if (waiter.isWaiting()) {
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

  /** Applies a change, advances the queues, and then runs the resulting callbacks. */
  private void change(ServiceLoad load, Consumer<List<Runnable>> change) {
    List<Runnable> news = new ArrayList<>();
    synchronized (this) {
      change.accept(news);
      advance(load, news);
    }
    news.forEach(Runnable::run);
  }

  private void advance(ServiceLoad load, List<Runnable> news) {
    long now = clock.nanos();
    while (!load.line.isEmpty()) {
      QueuedRequest first = load.line.first();
      if (first.isOverdue(now)) {
        load.timedOut();
        news.add(refuse(first));
      } else if (load.mayBegin(first.request.threads(), now)) {
        news.add(begin(first));
      } else {
        break;
      }
    }
    if (!line.isEmpty()) {
      advanceShared(now, news);
    }
  }

  private void advanceShared(long now, List<Runnable> news) {
    ResourcePool promised = resources.copy();
    for (QueuedRequest waiter : List.copyOf(line)) {
      if (waiter.isOverdue(now)) {
        news.add(refuse(waiter));
      } else if (waiter.load.mayBegin(waiter.request.threads(), now)) {
        promised
            .lacking(waiter.request.needs())
            .ifPresentOrElse(resource -> waiter.lacks = resource, () -> news.add(begin(waiter)));
        promised.take(waiter.request.needs());
      }
    }
  }

  /**
   * Returns the maximum wait of a request. A request with needs waits as long as the slowest
   * competing service requires, but at most half of the caller's timeout. The rest is left for the
   * handler or for another node.
   */
  private long timeout(QueuedRequest waiter) {
    long feasible = waiter.load.maxWait(waiter.within);
    List<ResourceRequest> needs = waiter.request.needs();
    if (needs.isEmpty()) {
      return feasible;
    }
    long bound =
        loads.values().stream()
            .filter(load -> load.competesFor(needs) && load.isWorthWaitingFor())
            .mapToLong(ServiceLoad::timeout)
            .max()
            .orElseThrow();
    return waiter.within > 0 ? Math.min(Math.min(bound, feasible), waiter.within / 2) : bound;
  }

  private QueuedRequest join(Request request) {
    if (loads.size() >= MAX_SERVICES) {
      loads.values().removeIf(ServiceLoad::isIdle);
    }
    ServiceLoad load = loads.computeIfAbsent(request.service(), none -> new ServiceLoad());
    QueuedRequest waiter =
        new QueuedRequest(
            request, load, request.needs().isEmpty() ? load.line : line, arrivals++, clock.nanos());
    waiter.line.add(waiter);
    load.joined(request.needs());
    return waiter;
  }

  private static void leave(QueuedRequest waiter) {
    waiter.line.remove(waiter);
    waiter.load.left();
    waiter.timer.ifPresent(Registration::close);
  }

  private static QueuedRequest lastOfItsService(QueuedRequest waiter) {
    return waiter.line.descendingSet().stream()
        .filter(each -> each.load == waiter.load)
        .findFirst()
        .orElseThrow();
  }

  private void refuseIfWaiting(QueuedRequest waiter, Runnable before) {
    change(
        waiter.load,
        news -> {
          if (waiter.isWaiting()) {
            before.run();
            news.add(refuse(waiter));
          }
        });
  }

  /** Returns the callback to run outside the lock. */
  private Runnable refuse(QueuedRequest waiter) {
    String lack =
        waiter.lacks.equals(QueuedRequest.CONCURRENCY)
            ? waiter.load.describe()
            : resources.describe(waiter.request.needs());
    return refuse(waiter, lack + ", and " + (waiter.line.size() - 1) + " requests are waiting");
  }

  private Runnable refuse(QueuedRequest waiter, String reason) {
    Duration retryAfter = waiter.load.retryAfter(waiter.within);
    leave(waiter);
    meters.refused(waiter.request.service(), waiter.lacks);
    return () -> waiter.request.refuse().accept(new Refusal(reason, retryAfter));
  }

  /** Reserves the request's resources, and returns the callback to run outside the lock. */
  private Runnable begin(QueuedRequest waiter) {
    leave(waiter);
    resources.take(waiter.request.needs());
    Permit permit = new Running(waiter, waiter.load.begun(), clock.nanos());
    return () -> waiter.request.begin().accept(permit);
  }

  private final class Running implements Permit {
    private final QueuedRequest admitted;
    private final int concurrency;
    private final long begun;

    /** Guarded by the controller, like the field below. */
    private boolean hasThread = true;

    private boolean hasEnded;

    Running(QueuedRequest admitted, int concurrency, long begun) {
      this.admitted = admitted;
      this.concurrency = concurrency;
      this.begun = begun;
    }

    @Override
    public void releaseThread() {
      change(admitted.load, news -> leaveThread());
    }

    @Override
    public void release() {
      change(admitted.load, news -> end());
    }

    private void leaveThread() {
      if (hasThread) {
        hasThread = false;
        admitted.load.threadReleased();
      }
    }

    private void end() {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      leaveThread();
      resources.giveBack(admitted.request.needs());
      long now = clock.nanos();
      long took = now - begun;
      boolean hasDeadline = admitted.within > 0;
      // Capped, so that one request that hangs does not close the queue for the others.
      admitted.load.ended(hasDeadline ? Math.min(took, admitted.callTimeout) : took);
      long allowed = admitted.within - (begun - admitted.since);
      // The handler is not to blame for a request that started with little time left.
      if (hasDeadline
          && !admitted.request.outlivesCaller()
          && allowed >= admitted.callTimeout / 2) {
        admitted.load.limit.record(concurrency, took, allowed, now);
      }
    }
  }

  synchronized double used(String resource) {
    return resources.used(resource);
  }
}
