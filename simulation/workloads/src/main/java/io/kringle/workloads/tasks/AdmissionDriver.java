package io.kringle.workloads.tasks;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.node.NodeStack;
import io.kringle.ring.Id;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Overloads a simulated ring with bursts of calls, to check admission control. The handlers of a
 * node never exceed its capacity, by their own count, and a refused call is not handled. In the
 * healed ring, a request goes to its owner and to at most three other nodes, and a last burst shows
 * that only the faults of a caller or an owner let a call be handled twice.
 */
final class AdmissionDriver implements Driver {
  /** The capacity of a node for each resource. */
  static final int CAPACITY = 2;

  private static final Figure FIGURE = Figure.total("refused", "calls refused for overload");
  private static final Duration INTERVAL = Duration.ofSeconds(4);
  private static final int BURST = 20;
  private static final int LAST_BURST = 80;
  private static final int CALLS_FOR_A_TASK = 10;
  private static final int KEYS = 4;
  private static final int LOWEST_PRIORITY = 3;
  private static final double IS_STRUCK = 0.025;
  private static final double MAX_LOST = 0.05;
  private static final double MAX_DOUBLED = 0.3;
  private static final Duration CALL_INTERVAL = Duration.ofMillis(8);
  private static final Duration MIN_DURATION = Duration.ofMillis(20);
  private static final Duration MAX_WORK = Duration.ofMillis(300);
  private static final Duration MAX_DURATION = Duration.ofMillis(1_500);

  private record Offer(String name, boolean isAnywhere, List<ResourceRequest> needs) {}

  private static final Offer REMEMBERED =
      new Offer("remembered", true, List.of(ResourceRequest.cpu(1)));

  private static final List<Offer> OFFERS =
      List.of(
          REMEMBERED,
          new Offer("small", true, List.of(ResourceRequest.cpu(0.5))),
          new Offer("large", false, List.of(ResourceRequest.cpu(2))),
          new Offer("twice", false, List.of(ResourceRequest.cpu(1), ResourceRequest.cpu(0.5))),
          new Offer("mixed", true, List.of(ResourceRequest.cpu(1), ResourceRequest.of("gpu", 2))));

  /** A queue whose tasks share the capacity with the calls. */
  private static final Offer TASKS = new Offer("tasks", true, List.of(ResourceRequest.cpu(1)));

  /** Exceeds every capacity. It is called once, so its refusals show which nodes were tried. */
  private static final Offer HUGE = new Offer("huge", true, List.of(ResourceRequest.cpu(100)));

  private final RingContext context;
  private final int declared;
  private final SeededRandom random;
  private final AdmissionChecker checker = new AdmissionChecker();

  /** The resources in use. A node that restarts within its process has its whole capacity again. */
  private final Map<NodeStack, Map<String, Double>> usage = new HashMap<>();

  private int calls;

  private AdmissionDriver(RingContext context, int declared) {
    this.context = context;
    this.declared = declared;
    random = context.random();
  }

  /** Provides a driver whose nodes declare this capacity. More than {@link #CAPACITY} is a bug. */
  static Provider declaring(int capacity) {
    return new Provider(FIGURE, context -> new AdmissionDriver(context, capacity));
  }

  @Override
  public Map<String, Object> settings() {
    return Map.of("capacity.cpu", declared, "capacity.other", "gpu=" + declared);
  }

  @Override
  public void install(Application node) {
    if (context.hosts(node)) {
      Stream.concat(OFFERS.stream(), Stream.of(HUGE))
          .forEach(offer ->
              service(node, offer)
                  .handleAsync((number, call) -> {
                    checker.handled(number, node.kringle().id());
                    return use(node, offer).thenApply(over -> number);
                  }));
    }
  }

  @Override
  public void start(Application node) {
    var _ =
        tasks(node)
            .workAsync(
                (task, run) -> use(node, TASKS).thenApply(over -> Optional.empty()), CAPACITY);
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void act(Application node) {
    for (int i = 0; i < BURST && !context.haveFaultsEnded(); i++) {
      context.after(
          CALL_INTERVAL.multipliedBy(i),
          () -> context.anyCaller().ifPresent(at -> callAny(at, !context.isUndisturbed())));
    }
  }

  @Override
  public void audit() {
    Set<FaultKind> faults = context.config().faults();
    SimulatedRing<Kringle> ring = context.fleet().ring();
    context.awaitStableRing();
    ring.duplicate(faults.contains(FaultKind.DUPLICATION) ? random.upTo(MAX_DOUBLED) : 0);
    requestTooMuch();
    ring.lose(faults.contains(FaultKind.LOSS) ? random.upTo(MAX_LOST) : 0);
    List<FaultKind> blows =
        Stream.of(FaultKind.CRASH, FaultKind.PAUSE, FaultKind.PARTITION)
            .filter(faults::contains)
            .toList();
    for (int i = 0; i < LAST_BURST; i++) {
      if (!blows.isEmpty() && random.chance(IS_STRUCK)) {
        context.anyCaller().ifPresent(node -> strike(node, random.pick(blows)));
      } else {
        context.anyCaller().ifPresent(node -> callAny(node, false));
      }
      context.sleep(random.about(CALL_INTERVAL));
    }
    // The timeout of a call may start only after a pause.
    context.await(MAX_DURATION.multipliedBy(2), context::openCall);
    context.sleep(MAX_DURATION);
  }

  private void requestTooMuch() {
    call(context.anyCaller().orElseThrow(), HUGE, MAX_DURATION, false);
    context.await(context::openCall);
    checker.asked(
        context.fleet().joined().stream()
            .map(node ->
                node.kringle()
                    .meters()
                    .counter("kringle.refused", "service", HUGE.name(), "resource", "cpu"))
            .map(refusals -> Math.round(refusals.count()))
            .toList());
  }

  private void strike(Application node, FaultKind how) {
    checker.struck(node.kringle().id());
    // A host loses its connections with the member through which they are tunnelled.
    context.fleet().clients().stream()
        .filter(client -> !node.isClient() && context.doClientsHost() && client.isUp())
        .filter(client -> context.simulation().balancer().confines(client.self().endpoint()))
        .forEach(client -> checker.struck(client.self().id().toString()));
    Duration time = random.between(MIN_DURATION, MAX_DURATION);
    switch (how) {
      case CRASH -> {
        node.machine().kill();
        context.after(MIN_DURATION, node.machine()::startIfDown);
      }
      case PAUSE -> node.machine().pause(time);
      default -> context.fleet().cutOff(node.machine(), time);
    }
  }

  private void callAny(Application node, boolean isAmidFaults) {
    call(node, random.pick(OFFERS), random.between(MIN_DURATION, MAX_DURATION), isAmidFaults);
    if (++calls % CALLS_FOR_A_TASK == 0) {
      context.onSuccess(tasks(node).enqueue(calls), added -> {});
    }
  }

  private void call(Application node, Offer offer, Duration timeout, boolean isAmidFaults) {
    String key = "key " + random.between(1, KEYS);
    Id place = Id.ofKey(key);
    Id owner =
        context.fleet().members().stream()
            .map(member -> member.self().id())
            .reduce((one, other) -> place.isCloserTo(one, other) ? one : other)
            .orElseThrow();
    int number =
        checker.called(
            node.kringle().id(), owner.toString(), offer.equals(REMEMBERED), isAmidFaults);
    CallOptions options = CallOptions.timeout(timeout).priority(random.between(0, LOWEST_PRIORITY));
    context.follow(
        node,
        "a call under overload",
        service(node, offer).call(key, number, options),
        response -> {},
        failure -> {
          if (failure.kind() == KringleException.Kind.OVERLOADED) {
            context.count(FIGURE);
            checker.refused(number);
          }
        });
  }

  @Override
  public void checkHistory() {
    checker.verdict().map(what -> "admission: " + what).ifPresent(context::fail);
  }

  private static KringleQueue<Integer> tasks(Application node) {
    return node.kringle()
        .tasks()
        .queue(TASKS.name(), Integer.class)
        .needs(TASKS.needs().toArray(ResourceRequest[]::new));
  }

  /** Holds the resources of an offer for a random time. */
  private CompletionStage<Boolean> use(Application node, Offer offer) {
    Map<String, Double> used =
        usage.computeIfAbsent(node.machine().stack(), first -> new HashMap<>());
    for (ResourceRequest need : offer.needs()) {
      double sum = used.merge(need.resource(), need.amount(), Double::sum);
      if (sum > CAPACITY) {
        checker.violation(node + " exceeds its " + need.resource() + " capacity: " + sum);
      }
    }
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    node.after(
        random.between(MIN_DURATION, MAX_WORK),
        () -> {
          offer.needs().forEach(need -> used.merge(need.resource(), -need.amount(), Double::sum));
          done.complete(true);
        });
    return done;
  }

  private static KringleService<Integer, Integer> service(Application node, Offer offer) {
    KringleService<Integer, Integer> service =
        node.kringle()
            .services()
            .service(offer.name(), Integer.class, Integer.class)
            .needs(offer.needs().toArray(ResourceRequest[]::new));
    if (offer.equals(REMEMBERED)) {
      service = service.deduplicated(Duration.ofHours(1));
    }
    return offer.isAnywhere() ? service.anywhere() : service;
  }
}
