package io.kringle.workloads.store;

import io.kringle.KringleFuture;
import io.kringle.node.config.StackConfig;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.testkit.SimulatedNetwork;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Drives the store through faults in a fixed order, with bursts of random operations at the moments
 * that matter. Random faults line up like this once in hundreds of seeds. A correct store survives
 * each script, as long as its clocks stay within their bound.
 */
final class StagedFaults implements Driver {
  private static final Id KEY = Id.ofKey("0/key 0");
  private static final int BURST = 16;

  /** Longer than the other replicas need to elect a leader. */
  private static final Duration ELECTION = Duration.ofSeconds(5);

  /** Longer than a node needs to leave, and its arc to be merged with the next. */
  private static final Duration MERGING = Duration.ofSeconds(5);

  private final RingContext context;
  private final Driver store;
  private final Consumer<StagedFaults> script;

  private StagedFaults(RingContext context, Consumer<StagedFaults> script) {
    this.context = context;
    this.script = script;
    store = StoreDriver.PROVIDER.factory().apply(context);
  }

  /** Runs a script in place of the random faults and load. */
  static RunResult run(RunConfig config, Consumer<StagedFaults> script) {
    return Run.light(
            List.of(new Provider(KeptRecords.FIGURE, context -> new StagedFaults(context, script))))
        .run(config);
  }

  @Override
  public StackConfig configure(StackConfig config) {
    return config.withReplication(
        config
            .replication()
            .withReadLease(ReplicationConfig.MAX_LEASE)
            .withMergeAfter(Duration.ofSeconds(1))
            .withTombstoneAge(Duration.ZERO));
  }

  @Override
  public Records observe(Records records) {
    return store.observe(records);
  }

  @Override
  public void prepare() {
    store.prepare();
    burst(context.fleet().all());
    script.accept(this);
  }

  @Override
  public Duration interval() {
    return store.interval();
  }

  @Override
  public void act(Application node) {}

  @Override
  public void check() {
    store.check();
  }

  @Override
  public void audit() {
    store.audit();
  }

  @Override
  public void checkHistory() {
    store.checkHistory();
  }

  private void burst(List<SimulatedMachine> machines) {
    operate(machines, BURST, Duration.ofMillis(25));
  }

  private void operate(List<SimulatedMachine> machines, int count, Duration gap) {
    for (int i = 0; i < count; i++) {
      context.random().pick(machines).running().ifPresent(store::act);
      context.sleep(gap);
    }
  }

  private SimulatedMachine leaderAmong(List<SimulatedMachine> machines) {
    Predicate<SimulatedMachine> leads =
        machine -> machine.isUp() && ledBy(machine).stream().anyMatch(arc -> arc.contains(KEY));
    context.await(
        () -> machines.stream().anyMatch(leads) ? Optional.empty() : Optional.of("no leader"));
    return machines.stream().filter(leads).findFirst().orElseThrow();
  }

  private List<SimulatedMachine> allBut(SimulatedMachine one) {
    return context.fleet().all().stream().filter(other -> other != one).toList();
  }

  private static void restart(SimulatedMachine machine) {
    machine.kill();
    machine.startIfDown();
  }

  /**
   * Suspends the leader until another has taken writes, and then asks the old one, whose links
   * return a second later.
   *
   * @param reachesFollower whether its link to the remaining follower returns at once
   */
  void suspendLeader(boolean reachesFollower) {
    SimulatedMachine old = leaderAmong(context.fleet().all());
    burst(context.fleet().all());
    old.pause(ELECTION.plusSeconds(1));
    context.fleet().cutOff(old, ELECTION.plusSeconds(2));
    context.sleep(ELECTION);
    // The follower's replies are plausible only to a leader whose log is at least as long.
    operate(allBut(old), reachesFollower ? 4 : BURST, Duration.ofMillis(25));
    var _ = context.runUntil(old::isAwake, ELECTION);
    if (reachesFollower) {
      SimulatedMachine next = leaderAmong(allBut(old));
      Id follower =
          allBut(old).stream().filter(other -> other != next).findFirst().orElseThrow().self().id();
      context.simulation().network().join(old.self().id(), follower);
      context.simulation().network().join(follower, old.self().id());
      burst(List.of(old));
    }
    burst(List.of(old));
    context.sleep(ELECTION);
  }

  /** Lets each follower in turn miss the last writes of a leader that then dies. */
  void killLeaderAheadOfAFollower() {
    SimulatedNetwork network = context.simulation().network();
    for (int follower = 0; follower < 2; follower++) {
      SimulatedMachine leader = leaderAmong(context.fleet().all());
      network.cut(leader.self().id(), allBut(leader).get(follower).self().id());
      burst(List.of(leader));
      network.heal();
      leader.kill();
      context.sleep(ELECTION.dividedBy(2));
      burst(allBut(leader));
      leader.startIfDown();
      context.sleep(ELECTION);
    }
  }

  /** Cuts off the leader while it has a lease, and restarts the voters that have granted it. */
  void restartVotersOfIsolatedLeader() {
    SimulatedMachine old = leaderAmong(context.fleet().all());
    burst(List.of(old));
    context.fleet().cutOff(old, ELECTION.multipliedBy(2).plusSeconds(2));
    allBut(old).forEach(StagedFaults::restart);
    context.sleep(ELECTION.multipliedBy(2));
    burst(allBut(old));
    burst(List.of(old));
  }

  /** Cuts off the leader while it has a lease, and slows its clock by this share. */
  void slowClockOfIsolatedLeader(double share) {
    SimulatedMachine old = leaderAmong(context.fleet().all());
    burst(List.of(old));
    context.simulation().drift(old.self().id(), -share);
    context.fleet().cutOff(old, ELECTION.plusSeconds(1));
    context.sleep(ELECTION);
    burst(allBut(old));
    burst(List.of(old));
    context.simulation().drift(old.self().id(), 0);
    restart(old);
  }

  /** Cuts off the leader just before it proposes many writes, and lets it lead again later. */
  void abandonProposals() {
    SimulatedMachine old = leaderAmong(context.fleet().all());
    context.fleet().cutOff(old, ELECTION.plusSeconds(1));
    operate(List.of(old), 4 * BURST, Duration.ofMillis(1));
    context.sleep(ELECTION);
    burst(allBut(old));
    burst(allBut(old));
    context.sleep(ELECTION.multipliedBy(2));
    burst(context.fleet().all());
    burst(context.fleet().all());
  }

  /** Kills each node in turn, once the tombstones of a burst are collected. */
  void killEachAfterCollection() {
    for (SimulatedMachine machine : context.fleet().all()) {
      burst(context.fleet().all());
      context.sleep(ELECTION);
      machine.kill();
      context.sleep(ELECTION);
      burst(allBut(machine));
      machine.startIfDown();
      context.sleep(ELECTION);
    }
  }

  /** Kills all nodes at once, a few times, while their latest rows are only in memory. */
  void killAllAfterWrites() {
    for (int round = 0; round < 3; round++) {
      burst(context.fleet().all());
      context.fleet().all().forEach(StagedFaults::restart);
      context.sleep(ELECTION);
    }
  }

  /** Keeps an audit open with a flag for the network, writes, and restarts each follower. */
  void restartFollowersDuringAudit(AtomicBoolean areReportsLost) {
    areReportsLost.set(true);
    context.sleep(ELECTION.multipliedBy(2));
    burst(context.fleet().all());
    context.sleep(ELECTION);
    areReportsLost.set(false);
    for (SimulatedMachine follower : allBut(leaderAmong(context.fleet().all()))) {
      restart(follower);
      context.sleep(ELECTION);
    }
  }

  /** Lets a node leave under load, so that arcs merge, while a flag is set for the network. */
  void merge(AtomicBoolean isMerging) {
    isMerging.set(true);
    leave(others -> {
      operate(others, 5 * BURST, MERGING.dividedBy(5 * BURST));
      isMerging.set(false);
    });
  }

  private void leave(Consumer<List<SimulatedMachine>> meanwhile) {
    SimulatedMachine leaver = context.fleet().all().get(context.fleet().all().size() - 1);
    leaver.disable();
    KringleFuture<Void> left = leaver.running().orElseThrow().kringle().leave();
    meanwhile.accept(allBut(leaver));
    var _ = context.runUntil(left.toCompletableFuture()::isDone, RingContext.MAX_HEALING);
    context.fleet().retire(leaver);
  }

  /** Lets a node leave, and destroys the first leader that merges two arcs, at that moment. */
  void loseLeaderAfterMerge() {
    leave(this::loseLeaderAfterMerge);
  }

  private void loseLeaderAfterMerge(List<SimulatedMachine> members) {
    long end = context.now() + 2 * MERGING.toNanos();
    Map<SimulatedMachine, List<Arc>> led = new HashMap<>();
    while (context.now() < end) {
      for (SimulatedMachine member : members) {
        List<Arc> before = led.getOrDefault(member, List.of());
        led.put(member, ledBy(member));
        if (member.arcs().stream()
            .map(ArcStatus::arc)
            .anyMatch(arc -> before.stream().filter(arc::covers).count() > 1)) {
          member.kill();
          context.fleet().retire(member);
          return;
        }
      }
      context.sleep(Duration.ofMillis(10));
    }
    context.fail("no arcs were merged");
  }

  private static List<Arc> ledBy(SimulatedMachine member) {
    return member.arcs().stream()
        .filter(arc -> arc.leader().equals(Optional.of(member.self().id())))
        .map(ArcStatus::arc)
        .toList();
  }
}
