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
 * Begins requests once the node has what they need. Those that would wait for long are refused at
 * once: an answer that comes too late is of no use, and makes others late (DAGOR: Zhou et al. 2018,
 * "Overload control for scaling WeChat microservices").
 *
 * <p>The requests of all services stand in one line, by urgency and then by arrival. Invariants:
 *
 * <ul>
 *   <li>Of no resource more is used than was declared.
 *   <li>A request takes only what is left when all before it have their share. So small requests
 *       cannot starve a large one.
 *   <li>Each request is begun or refused, once, by the end of its patience.
 * </ul>
 *
 * <p>Called on any thread. Requests are told outside of the lock.
 */
public final class AdmissionController {
  /** With so many services, the idle ones are forgotten. */
  private static final int MAX_SERVICES = 1_000;

  private final ResourcePool room;
  private final KringleClock clock;
  private final AdmissionMeters meters;
  private final Map<String, ServiceLoad> loads = new LinkedHashMap<>();
  private final NavigableSet<Waiter> line =
      new TreeSet<>(
          Comparator.comparingInt((Waiter each) -> each.entrant.priority())
              .thenComparingLong(each -> each.number));
  private long arrivals;

  public AdmissionController(Capacity capacity, KringleClock clock, MeterRegistry registry) {
    this.clock = clock;
    room = new ResourcePool(capacity);
    meters = new AdmissionMeters(registry);
    capacity.declared().forEach((name, amount) -> meters.show(name, amount, () -> used(name)));
  }

  /**
   * A request.
   *
   * @param needs name each resource once
   * @param priority 0 (first) to 3
   * @param withinMillis how long its caller waits; 0: that is not known
   * @param begin is given what ends the request, to be run once
   * @param refuse runs instead
   */
  public record Entrant(
      String service,
      List<ResourceRequest> needs,
      int priority,
      long withinMillis,
      Consumer<Runnable> begin,
      Consumer<Refusal> refuse) {}

  /** Why a request is not handled here, and when it may be worth another try. */
  public record Refusal(String reason, Duration retryAfter) {}

  /** A request in the line. Times are in nanoseconds. */
  private static final class Waiter {
    final Entrant entrant;
    final ServiceLoad load;
    final long number;
    final long since;
    long timeout = Long.MAX_VALUE;
    Optional<Registration> timer = Optional.empty();

    /** The resource that it waits for. */
    String lacks = "";

    Waiter(Entrant entrant, ServiceLoad load, long number, long since) {
      this.entrant = entrant;
      this.load = load;
      this.number = number;
      this.since = since;
    }
  }

  /** Begins a request or refuses it, now or soon. */
  public void enter(Entrant entrant) {
    change(
        news -> {
          Waiter waiter = join(entrant);
          Optional<String> never = room.alwaysLacking(entrant.needs());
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
            waiter.timeout = timeout(entrant);
            waiter.timer =
                Optional.of(clock.after(Duration.ofNanos(waiter.timeout), () -> expire(waiter)));
          }
        });
  }

  /**
   * Takes a place in the line, for however long it takes. For a caller that has one at a time.
   *
   * @return completes with what gives the room back, to be run once; cancelling it gives the place
   *     up
   */
  public CompletableFuture<Runnable> await(String name, List<ResourceRequest> needs, int priority) {
    CompletableFuture<Runnable> place = new CompletableFuture<>();
    Consumer<Runnable> begin =
        giveBack -> {
          if (!place.complete(giveBack)) {
            giveBack.run();
          }
        };
    Entrant entrant = new Entrant(name, needs, priority, 0, begin, refusal -> {});
    change(
        news -> {
          Waiter waiter = join(entrant);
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
   * How many that need so much fit into the idle node.
   *
   * @throws IllegalArgumentException if not one does
   */
  public int fitting(List<ResourceRequest> needs) {
    Optional<String> never = room.alwaysLacking(needs);
    if (never.isPresent()) {
      throw new IllegalArgumentException(tooLarge("task", never.get()));
    }
    return Math.max(1, room.fitting(needs));
  }

  private static String tooLarge(String what, String resource) {
    return "one " + what + " needs more '" + resource + "' than kringle.capacity of this node has";
  }

  /** Makes a change, lets the line move up, and then tells the requests what came of both. */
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
    ResourcePool promised = room.copy();
    for (Waiter waiter : List.copyOf(line)) {
      if (now - waiter.since >= waiter.timeout) {
        // Its timer is late, as after a pause of the process.
        news.add(refuse(waiter));
      } else {
        promised
            .lacking(waiter.entrant.needs())
            .ifPresentOrElse(resource -> waiter.lacks = resource, () -> news.add(begin(waiter)));
        promised.take(waiter.entrant.needs());
      }
    }
  }

  /**
   * How long a request may wait: as the slowest service in its way demands, but half of its
   * caller's time is kept for the handler, or for another node.
   */
  private long timeout(Entrant entrant) {
    long bound =
        loads.values().stream()
            .filter(load -> load.competesFor(entrant.needs()) && load.isWorthWaitingFor())
            .mapToLong(ServiceLoad::timeout)
            .max()
            .orElseThrow();
    long within = TimeUnit.MILLISECONDS.toNanos(entrant.withinMillis());
    return within > 0 ? Math.min(bound, within / 2) : bound;
  }

  private Waiter join(Entrant entrant) {
    if (loads.size() >= MAX_SERVICES) {
      loads.values().removeIf(ServiceLoad::isIdle);
    }
    ServiceLoad load = loads.computeIfAbsent(entrant.service(), none -> new ServiceLoad());
    Waiter waiter = new Waiter(entrant, load, arrivals++, clock.nanos());
    line.add(waiter);
    load.joined(entrant.needs());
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

  /** Returns what tells the request. */
  private Runnable refuse(Waiter waiter) {
    int others = line.size() - 1;
    return refuse(
        waiter, room.describe(waiter.entrant.needs()) + ", and " + others + " requests wait");
  }

  private Runnable refuse(Waiter waiter, String reason) {
    Duration retryAfter = waiter.load.retryAfter();
    leave(waiter);
    meters.refused(waiter.entrant.service(), waiter.lacks);
    return () -> waiter.entrant.refuse().accept(new Refusal(reason, retryAfter));
  }

  /** The request uses what it needs from now on. Returns what tells it. */
  private Runnable begin(Waiter waiter) {
    leave(waiter);
    room.take(waiter.entrant.needs());
    waiter.load.begun();
    long begun = clock.nanos();
    return () -> waiter.entrant.begin().accept(() -> end(waiter, begun));
  }

  private void end(Waiter waiter, long begun) {
    change(
        news -> {
          room.giveBack(waiter.entrant.needs());
          waiter.load.ended(clock.nanos() - begun);
        });
  }

  /** How much of a resource is used. */
  synchronized double used(String resource) {
    return room.used(resource);
  }
}
