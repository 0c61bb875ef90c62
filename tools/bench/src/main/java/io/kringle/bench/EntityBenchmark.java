package io.kringle.bench;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.DurableEntity;
import io.kringle.Entities;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.Update;
import io.kringle.bench.measure.EchoActors;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import io.kringle.entities.ActorEntity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Measures entities on a ring of three nodes, and exits with code 1 if a target is missed.
 *
 * <p>The part {@code actors} compares asks with those of Akka Cluster Sharding. The part {@code
 * durable} compares commands with puts, and those to one entity with updates of one key. The part
 * {@code kill} measures how long entities do not reply after their node is killed.
 */
public final class EntityBenchmark {
  private static final String DEFAULTS =
      "--parts actors,durable,kill --keys 10000 --in-flight 64 --actor-warm-up 15"
          + " --durable-warm-up 6 --rounds 3 --millis 2000 --kills 3";

  private static final double AKKA_TARGET = 1.5;
  private static final double PUT_TARGET = 0.6;
  private static final double UPDATE_TARGET = 3;
  private static final long KILL_TARGET_MILLIS = 3_000;
  private static final int KILLED_ENTITIES = 16;

  private static final EntityType<byte[], byte[]> ECHO =
      EntityType.of("echo", byte[].class, byte[].class);
  private static final EntityType<byte[], byte[]> REGISTER =
      EntityType.of("register", byte[].class, byte[].class);
  private static final EntityType<Long, Long> COUNTER =
      EntityType.of("counter", Long.class, Long.class);

  private final BenchRing ring;
  private final Kringle node;
  private final BenchOptions options;
  private final List<String> keys;

  private EntityBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.node = ring.node();
    this.options = options;
    this.keys = IntStream.range(0, options.number("keys")).mapToObj(DiskBenchmark::key).toList();
  }

  /** An operation, and that with which it is compared. */
  private record Pair(Measured subject, Measured reference) {
    double ratio() {
      return subject.rate() / reference.rate();
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Justification: messages are never compared.
  private record Echo(byte[] payload, ActorRef<byte[]> replyTo) {}

  public static void main(String[] given) throws IOException, InterruptedException {
    System.exit(run(given, Optional.empty()) ? 0 : 1);
  }

  /**
   * Returns whether the targets were met.
   *
   * @param akka comes from {@code tools/bench/beside}, which has Akka Cluster
   */
  public static boolean run(String[] given, Optional<EchoActors.Starter> akka)
      throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds = true;
    try (BenchRing ring =
        new BenchRing(NodeRole.ENTITY_HOST, "os", BenchRing.COPIES, BenchRing.COPIES, "open")) {
      host(ring.node());
      ring.awaitReplicated();
      EntityBenchmark benchmark = new EntityBenchmark(ring, options);
      for (String part : options.texts("parts")) {
        holds &=
            switch (part) {
              case "actors" -> benchmark.measureActors(akka);
              case "durable" -> benchmark.measureDurable();
              case "kill" -> benchmark.measureKills();
              default ->
                  throw new IllegalArgumentException(
                      "--parts must be actors, durable or kill: " + part);
            };
      }
    }
    return holds;
  }

  static void host(Kringle node) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "bench");
    var unused = node.ended().whenComplete((ended, failure) -> system.terminate());
    Behavior<Echo> echo =
        Behaviors.receiveMessage(
            message -> {
              message.replyTo().tell(message.payload());
              return Behaviors.same();
            });
    node.entities().register(ActorEntity.of(ECHO, system, key -> echo, Echo::new));
    byte[] ok = {1};
    node.entities()
        .register(
            DurableEntity.of(
                REGISTER,
                byte[].class,
                Load.payload(),
                (old, value, effect) -> effect.persist(value).reply(ok)));
    node.entities()
        .register(
            DurableEntity.of(
                COUNTER,
                Long.class,
                0L,
                (count, delta, effect) -> effect.persist(count + delta).reply(count + delta)));
  }

  /** The two systems take turns, so that they share the state of the machine. */
  private boolean measureActors(Optional<EchoActors.Starter> starter)
      throws IOException, InterruptedException {
    if (starter.isEmpty()) {
      System.err.println("the part actors needs Akka Cluster: start it with tools/bench/run");
      return false;
    }
    Entities<byte[], byte[]> actors = node.entities().of(ECHO);
    try (EchoActors akka = starter.get().start()) {
      Load.preload(keys.size(), number -> akka.ask(keys.get(number), value()));
      Load.preload(keys.size(), number -> actors.ref(keys.get(number)).ask(value()));
      List<Pair> rounds =
          afterWarmUp(
              "actor-warm-up",
              () ->
                  new Pair(
                      drive(() -> actors.ref(randomKey()).ask(value())),
                      driveOnThreads(() -> akka.ask(randomKey(), value())).requireSuccess()));
      return compare("ask akka-version=" + akka.version(), "akka", rounds, AKKA_TARGET);
    }
  }

  private boolean measureDurable() throws InterruptedException {
    Entities<byte[], byte[]> registers = node.entities().of(REGISTER);
    Load.preload(keys.size(), number -> node.store().put(keys.get(number), value()));
    Load.preload(keys.size(), number -> registers.ref(keys.get(number)).ask(value()));
    List<Pair> spread =
        afterWarmUp(
            "durable-warm-up",
            () ->
                new Pair(
                    drive(() -> registers.ref(randomKey()).ask(value())),
                    drive(() -> node.store().put(randomKey(), value()))));
    boolean holds = compare("command", "put", spread, PUT_TARGET);

    BenchRing.Other leader = ring.others().get(0);
    EntityRef<byte[], byte[]> one = registers.ref(ledBy(leader, REGISTER.storePrefix(), 1).get(0));
    String key = ledBy(leader, "", 1).get(0);
    List<Pair> contended =
        afterWarmUp(
            "durable-warm-up",
            () ->
                new Pair(
                    drive(() -> one.ask(value())),
                    driveOnThreads(() -> node.store().update(key, old -> Update.set(value())))));
    return compare("one-entity", "update", contended, UPDATE_TARGET) && holds;
  }

  private boolean measureKills() throws IOException, InterruptedException {
    List<Long> pauses = new ArrayList<>();
    for (int round = 0; round < options.number("kills"); round++) {
      BenchRing.Other victim = ring.others().get(0);
      pauses.add(kill(victim));
      Optional<String> restarted = Optional.of(ring.add(victim.slot()).id());
      ring.await(
          sample -> sample.stream().anyMatch(each -> each.leader().equals(restarted)),
          BenchRing.SETTLE);
    }
    pauses.sort(null);
    long worst = pauses.get(pauses.size() - 1);
    return new ResultLine()
        .add("what=kill rounds=%d pause-ms=%d", pauses.size(), pauses.get(pauses.size() / 2))
        .add("worst-ms=%d target-ms=%d", worst, KILL_TARGET_MILLIS)
        .printVerdict(worst <= KILL_TARGET_MILLIS);
  }

  /** Returns the milliseconds until some durable entities and an actor of a node reply again. */
  private long kill(BenchRing.Other victim) throws InterruptedException {
    List<EntityRef<Long, Long>> counters =
        ledBy(victim, COUNTER.storePrefix(), KILLED_ENTITIES).stream()
            .map(node.entities().of(COUNTER)::ref)
            .toList();
    EntityRef<byte[], byte[]> actor =
        node.entities().of(ECHO).ref(ledBy(victim, ECHO.storePrefix(), 1).get(0));
    List<Long> expected = increment(counters).stream().map(count -> count + 1).toList();
    actor.ask(value()).await();

    long begin = System.nanoTime();
    ring.kill(victim);
    List<Long> counts = increment(counters);
    try {
      actor.ask(value()).await();
    } catch (KringleException inDoubt) {
      // Kringle does not repeat a command that an actor may have received.
      actor.ask(value()).await();
    }
    long millis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
    if (!counts.equals(expected)) {
      throw new IllegalStateException("the counters are " + counts + " instead of " + expected);
    }
    return millis;
  }

  private static List<Long> increment(List<EntityRef<Long, Long>> counters) {
    List<KringleFuture<Long>> replies = counters.stream().map(each -> each.ask(1L)).toList();
    return replies.stream().map(KringleFuture::await).toList();
  }

  /** Returns keys whose records, which have a prefix before them, a node leads. */
  private List<String> ledBy(BenchRing.Other leader, String prefix, int count) {
    return IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> "key-" + number)
        .filter(key -> ring.locate(prefix + key).leader().equals(Optional.of(leader.id())))
        .limit(count)
        .toList();
  }

  private String randomKey() {
    return keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
  }

  private static byte[] value() {
    return DiskBenchmark.randomValue(Load.PAYLOAD);
  }

  private List<Pair> afterWarmUp(String option, Rounds.Round<Pair> round)
      throws InterruptedException {
    Rounds.run(options.number(option), round);
    return Rounds.run(options.number("rounds"), round);
  }

  private Measured drive(Supplier<CompletionStage<?>> operation) throws InterruptedException {
    return ring.drive(options.number("in-flight"), options.millis("millis"), operation);
  }

  /** Counts failures instead of throwing, because a contended update may give up. */
  private Measured driveOnThreads(Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    return Load.closedLoop(
        options.number("in-flight"), options.millis("millis"), Load.THREADS, operation);
  }

  private static boolean compare(String what, String other, List<Pair> rounds, double target) {
    Pair median = Rounds.sortForMedian(rounds, Pair::ratio);
    Measured reference = median.reference();
    return new ResultLine()
        .add("what=%s", what)
        .add(median.subject())
        .add("%s=%.0f/s %s-p99-us=%.1f", other, reference.rate(), other, reference.micros(99))
        .add("%s-cpu-us=%.1f", other, reference.processorMicros())
        .add("%s-failures=%d", other, reference.failures())
        .add("ratio=%.2f target=%.2f", median.ratio(), target)
        .printVerdict(median.ratio() >= target);
  }
}
