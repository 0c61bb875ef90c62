package io.kringle.workloads.leases;

import io.kringle.KringlePool;
import io.kringle.leases.messages.LeaseFields;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.UsedShards;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Competes for leases, the resources of a pool and the slots of a singleton in a simulation. Each
 * process acquires one lease at a time, writes with its token, and then releases, abandons or
 * revokes it. The tokens must rise even across a restore.
 */
public final class LeasesDriver implements Driver {
  public static final Provider PROVIDER = new Provider(LeaseChecker.GRANTS, LeasesDriver::new);

  public static final Workload WORKLOAD =
      new Workload(
          "leases",
          "Compete for leases, pool resources and singleton slots under random faults. Check that"
              + " no two holders overlap in true time, that tokens rise, that no guarded write"
              + " follows a newer one, that waiters are served in order, that a dead holder's lease"
              + " passes on in time, and that a singleton never has too many instances.",
          WorkloadOption.ofFaultyRing(),
          LeaseChecker.FIGURES,
          Run.of(PROVIDER)::run);

  private static final String POOL = "pool";
  private static final List<String> LEASES = List.of("lease a", "lease b", "lease c");
  private static final List<String> RESOURCES = List.of("x", "y", "z");
  private static final List<Duration> TTLS =
      List.of(Duration.ofSeconds(3), Duration.ofSeconds(5), Duration.ofSeconds(8));
  private static final List<Duration> WAITS =
      List.of(Duration.ZERO, Duration.ofSeconds(3), Duration.ofSeconds(30), Duration.ofSeconds(30));

  /** Under a light load, few renewals are wanted. */
  private static final Duration LONG_TTL = Duration.ofSeconds(15);

  private final RingContext context;
  private final SeededRandom random;
  private final LeaseChecker checker;
  private final FenceChecker fences;
  private final HolderFaults faults;
  private final UnaryOperator<String> names;
  private final ReclaimCheck orphans;
  private final SingletonCheck singletons;
  private final Set<Application> busy = new HashSet<>();

  private LeasesDriver(RingContext context) {
    this.context = context;
    random = context.random();
    checker = new LeaseChecker(context);
    fences = new FenceChecker(context);
    faults = new HolderFaults(context);
    UsedShards shards = UsedShards.draw(context, "leases", LeaseFields.SHARDS);
    Map<String, String> known = new HashMap<>();
    names = stem -> known.computeIfAbsent(stem, any -> shards.name(stem, LeaseShards.ALL::of));
    orphans = new ReclaimCheck(context, checker, names);
    singletons =
        context.isLight()
            ? new SingletonCheck(context, checker, 1, LONG_TTL)
            : new SingletonCheck(context, checker, 3, Duration.ofSeconds(5));
  }

  /** The delay after a recovery covers the longest time to live of the run. */
  @Override
  public Map<String, Object> settings() {
    return context.hasOperator()
        ? Map.of()
        : Collections.singletonMap("leases.recovery-delay", ReclaimCheck.TTL.toSeconds() + "s");
  }

  @Override
  public void start(Application node) {
    singletons.offer(node);
  }

  @Override
  public void prepare() {
    if (!context.isLight()) {
      orphans.begin();
    }
  }

  @Override
  public Duration interval() {
    return Duration.ofSeconds(1).dividedBy(context.config().nodes());
  }

  @Override
  public void act(Application node) {
    if (context.haveFaultsEnded() || (context.isLight() && random.chance(0.7)) || !busy.add(node)) {
      return;
    }
    boolean isPool = random.chance(0.4);
    String name = names.apply(isPool ? POOL : random.pick(LEASES));
    if (isPool && random.chance(0.5)) {
      KringlePool pool = node.kringle().leases().pool(name);
      String resource = random.pick(RESOURCES);
      context.onSuccess(
          random.chance(0.7) ? pool.add(resource) : pool.remove(resource), changed -> {});
    }
    LeaseRequest request =
        new LeaseRequest(
            context,
            node,
            name,
            isPool,
            random.chance(0.25),
            context.isLight() ? LONG_TTL : random.pick(TTLS),
            random.pick(WAITS));
    checker.acquire(
        request,
        granted ->
            granted.ifPresentOrElse(belief -> hold(request, belief), () -> busy.remove(node)));
  }

  private void hold(LeaseRequest request, Belief belief) {
    Application node = belief.node;
    new GuardedWriter(context, node, fences)
        .start(belief.resource, belief.token, context.isLight() ? 2 : 12);
    Duration time =
        faults.maybeStrand(node.machine(), request.ttl())
            ? request.ttl().multipliedBy(2)
            : random.between(
                Duration.ofMillis(100), context.isLight() ? LONG_TTL.multipliedBy(3) : LONG_TTL);
    boolean isRevoked = random.chance(0.1);
    if (isRevoked) {
      context.onSuccess(
          node.kringle().leases().revoke(request.name(), belief.token),
          revoked -> context.count(LeaseChecker.REVOKED));
    }
    node.after(
        time,
        () -> {
          if (!belief.isValid()) {
            checker.lost(belief, isRevoked);
          }
          if (request.isDetached() && random.chance(0.4)) {
            belief.end();
          } else {
            belief.release();
          }
          busy.remove(node);
        });
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    fences.ringDestroyed();
  }

  @Override
  public void audit() {
    if (!context.isLight()) {
      orphans.measure();
    }
    context.await(singletons::shortfall);
    Set<String> ungranted = new LinkedHashSet<>(LEASES);
    context.complete(node -> {
      for (String stem : List.copyOf(ungranted)) {
        checker.acquire(
            new LeaseRequest(
                context, node, names.apply(stem), false, false, LONG_TTL, Duration.ZERO),
            granted -> granted.ifPresent(any -> ungranted.remove(stem)));
      }
      return ungranted.stream().findFirst().map(name -> name + " cannot be acquired");
    });
  }
}
