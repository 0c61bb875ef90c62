package io.kringle.workloads.tasks;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.ring.Id;
import io.kringle.sim.FaultKind;
import io.kringle.sim.SeededRandom;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Overloads a small simulated ring under faults, to check admission control. The handlers of a node
 * never exceed its capacity, by their own count. Each call completes once. A refused call is not
 * handled. A request goes to its owner and to at most three other nodes.
 */
final class AdmissionRun {
  /** The capacity of a node for each resource. */
  static final int CAPACITY = 2;

  private static final int NODES = 5;
  private static final int CALLS = 80;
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

  private final long seed;
  private final Set<FaultKind> faults;
  private final int declared;
  private final SeededRandom random;
  private final AdmissionChecker checker = new AdmissionChecker();
  private final Set<Id> ids = new TreeSet<>();
  private long traceHash;

  /** Creates a run whose nodes declare this capacity. More than {@link #CAPACITY} plants a bug. */
  AdmissionRun(long seed, Set<FaultKind> faults, int declared) {
    this.seed = seed;
    this.faults = faults;
    this.declared = declared;
    random = new SeededRandom(seed);
  }

  Optional<String> violation() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder()
            .nodes(NODES)
            .seed(seed)
            .inlineHandlers()
            .set("capacity.cpu", declared)
            .set("capacity.other", "gpu=" + declared)
            .service(this::offerAll)
            .start()) {
      ring.duplicate(faults.contains(FaultKind.DUPLICATION) ? random.upTo(MAX_DOUBLED) : 0);
      requestTooMuch(ring);
      ring.lose(faults.contains(FaultKind.LOSS) ? random.upTo(MAX_LOST) : 0);
      overload(ring);
      ring.heal();
      // The timeout of a call may start only after a pause.
      ring.run(MAX_DURATION.multipliedBy(2));
      traceHash = ring.traceHash();
    } catch (AssertionError broken) {
      checker.violation(String.valueOf(broken.getMessage()));
    }
    return checker.verdict().map(what -> "admission: " + what);
  }

  long traceHash() {
    return traceHash;
  }

  private void requestTooMuch(SimulatedRing<Kringle> ring) {
    ring.get(call(ring.node(0), HUGE, MAX_DURATION), MAX_DURATION.multipliedBy(2));
    checker.asked(
        IntStream.range(0, NODES)
            .mapToObj(
                node ->
                    ring.node(node)
                        .meters()
                        .counter("kringle.refused", "service", HUGE.name(), "resource", "cpu"))
            .map(refusals -> Math.round(refusals.count()))
            .toList());
  }

  private void overload(SimulatedRing<Kringle> ring) {
    List<FaultKind> blows =
        Stream.of(FaultKind.CRASH, FaultKind.PAUSE, FaultKind.PARTITION)
            .filter(faults::contains)
            .toList();
    for (int i = 0; i < CALLS; i++) {
      int node = random.between(0, NODES - 1);
      if (!ring.isUp(node)) {
        ring.restart(node);
      } else if (!blows.isEmpty() && random.chance(IS_STRUCK)) {
        strike(ring, node, random.pick(blows));
      } else if (ring.joined(node).toCompletableFuture().isDone()) {
        call(ring.node(node), random.pick(OFFERS), random.between(MIN_DURATION, MAX_DURATION));
        if (i % CALLS_FOR_A_TASK == 0) {
          tasks(ring.node(node)).enqueue(i);
        }
      }
      ring.run(random.about(CALL_INTERVAL));
    }
  }

  private void strike(SimulatedRing<Kringle> ring, int node, FaultKind how) {
    String id = ring.node(node).id();
    checker.struck(id);
    switch (how) {
      case CRASH -> {
        checker.crashed(id);
        ring.crash(node);
      }
      case PAUSE -> ring.pause(node, random.between(MIN_DURATION, MAX_DURATION));
      default ->
          ring.partition(
              List.of(node),
              IntStream.range(0, NODES).filter(other -> other != node).boxed().toList());
    }
  }

  /** Starts a call. The stage completes with the call's number after any outcome. */
  private CompletionStage<Integer> call(Kringle node, Offer offer, Duration timeout) {
    String key = "key " + random.between(1, KEYS);
    Id place = Id.ofKey(key);
    Id owner =
        ids.stream()
            .reduce((one, other) -> place.isCloserTo(one, other) ? one : other)
            .orElseThrow();
    int number = checker.called(node.id(), owner.toString());
    if (offer.equals(REMEMBERED)) {
      checker.remembered(number);
    }
    return service(node, offer)
        .call(
            key, number, CallOptions.timeout(timeout).priority(random.between(0, LOWEST_PRIORITY)))
        .handle(
            (answer, failure) -> {
              checker.ended(
                  number,
                  failure instanceof KringleException known
                      && known.kind() == KringleException.Kind.OVERLOADED);
              return number;
            });
  }

  private Kringle offerAll(Kringle node) {
    ids.add(Id.ofHex(node.id()));
    Map<String, Double> used = new HashMap<>();
    Stream.concat(OFFERS.stream(), Stream.of(HUGE))
        .forEach(
            offer ->
                service(node, offer)
                    .handleAsync((number, call) -> handle(node, used, offer, number)));
    tasks(node)
        .workAsync(
            (task, run) -> use(node, used, TASKS).thenApply(over -> Optional.empty()), CAPACITY);
    return node;
  }

  private static KringleQueue<Integer> tasks(Kringle node) {
    return node.tasks()
        .queue(TASKS.name(), Integer.class)
        .needs(TASKS.needs().toArray(ResourceRequest[]::new));
  }

  private CompletionStage<Integer> handle(
      Kringle node, Map<String, Double> used, Offer offer, int number) {
    checker.handled(number, node.id());
    return use(node, used, offer).thenApply(over -> number);
  }

  /** Holds the resources of an offer for a random time. */
  private CompletionStage<Boolean> use(Kringle node, Map<String, Double> used, Offer offer) {
    for (ResourceRequest need : offer.needs()) {
      double sum = used.merge(need.resource(), need.amount(), Double::sum);
      if (sum > CAPACITY) {
        checker.violation(
            "node " + node.id() + " exceeds its " + need.resource() + " capacity: " + sum);
      }
    }
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    node.clock()
        .after(
            random.between(MIN_DURATION, MAX_WORK),
            () -> {
              offer
                  .needs()
                  .forEach(need -> used.merge(need.resource(), -need.amount(), Double::sum));
              done.complete(true);
            });
    return done;
  }

  private static KringleService<Integer, Integer> service(Kringle node, Offer offer) {
    KringleService<Integer, Integer> service =
        node.services()
            .service(offer.name(), Integer.class, Integer.class)
            .needs(offer.needs().toArray(ResourceRequest[]::new));
    if (offer.equals(REMEMBERED)) {
      service = service.deduplicated(Duration.ofHours(1));
    }
    return offer.isAnywhere() ? service.anywhere() : service;
  }
}
