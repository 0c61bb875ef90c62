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
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.RoundPair;
import io.kringle.entities.ActorEntity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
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
    this.keys = IntStream.range(0, options.number("keys")).mapToObj(RandomRecords::key).toList();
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
    try (BenchRing ring = BenchRing.ofThree(NodeRole.ENTITY_HOST, "os")) {
      host(ring.node());
      EntityBenchmark benchmark = new EntityBenchmark(ring, options);
      return options.runParts(
          "parts",
          Map.of(
              "actors",
              () -> benchmark.measureActors(akka),
              "durable",
              benchmark::measureDurable,
              "kill",
              benchmark::measureKills));
    }
  }

  static void host(Kringle node) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "bench");
    var _ = node.ended().whenComplete((ended, failure) -> system.terminate());
    Behavior<Echo> echo =
        Behaviors.receiveMessage(message -> {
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
      List<RoundPair> rounds =
          options.afterWarmUp(
              "actor-warm-up",
              () ->
                  new RoundPair(
                      options.drive(node, () -> actors.ref(randomKey()).ask(value())),
                      options
                          .driveOnThreads(() -> akka.ask(randomKey(), value()))
                          .requireSuccess()));
      return RoundPair.compare("ask akka-version=" + akka.version(), "akka", rounds, AKKA_TARGET);
    }
  }

  private boolean measureDurable() throws InterruptedException {
    Entities<byte[], byte[]> registers = node.entities().of(REGISTER);
    Load.preload(keys.size(), number -> node.store().put(keys.get(number), value()));
    Load.preload(keys.size(), number -> registers.ref(keys.get(number)).ask(value()));
    List<RoundPair> spread =
        options.afterWarmUp(
            "durable-warm-up",
            () ->
                new RoundPair(
                    options.drive(node, () -> registers.ref(randomKey()).ask(value())),
                    options.drive(node, () -> node.store().put(randomKey(), value()))));
    boolean holds = RoundPair.compare("command", "put", spread, PUT_TARGET);

    BenchRing.Other leader = ring.others().get(0);
    EntityRef<byte[], byte[]> one =
        registers.ref(ring.keys(REGISTER.storePrefix(), 1, leader::leads).get(0));
    String key = ring.keys("", 1, leader::leads).get(0);
    // A contended update may give up, so its failures are only counted.
    List<RoundPair> contended =
        options.afterWarmUp(
            "durable-warm-up",
            () ->
                new RoundPair(
                    options.drive(node, () -> one.ask(value())),
                    options.driveOnThreads(
                        () -> node.store().update(key, old -> Update.set(value())))));
    return RoundPair.compare("one-entity", "update", contended, UPDATE_TARGET) && holds;
  }

  private boolean measureKills() throws IOException, InterruptedException {
    List<Long> pauses = new ArrayList<>();
    for (int round = 0; round < options.number("kills"); round++) {
      BenchRing.Other victim = ring.others().get(0);
      pauses.add(kill(victim));
      ring.restart(victim);
    }
    pauses.sort(null);
    long worst = pauses.getLast();
    return new ResultLine()
        .add("what=kill rounds=%d pause-ms=%d", pauses.size(), pauses.get(pauses.size() / 2))
        .add("worst-ms=%d target-ms=%d", worst, KILL_TARGET_MILLIS)
        .printVerdict(worst <= KILL_TARGET_MILLIS);
  }

  /** Returns the milliseconds until some durable entities and an actor of a node reply again. */
  private long kill(BenchRing.Other victim) throws InterruptedException {
    List<EntityRef<Long, Long>> counters =
        ring.keys(COUNTER.storePrefix(), KILLED_ENTITIES, victim::leads).stream()
            .map(node.entities().of(COUNTER)::ref)
            .toList();
    EntityRef<byte[], byte[]> actor =
        node.entities().of(ECHO).ref(ring.keys(ECHO.storePrefix(), 1, victim::leads).get(0));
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

  private String randomKey() {
    return keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
  }

  private static byte[] value() {
    return RandomRecords.value(Load.PAYLOAD);
  }
}
