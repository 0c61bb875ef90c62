package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.config.StackConfig;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchTarget;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import io.kringle.ring.membership.RingConfig;
import io.kringle.ring.membership.RingMessage;
import io.kringle.routing.Router;
import io.kringle.routing.RouterConfig;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.storage.memory.MemoryStorage;
import io.kringle.store.runtime.StoreLayer;
import io.kringle.testkit.Simulation;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a ring costs that nobody asks for anything, with all layers and with the lower two. */
@Tag("long")
final class IdleRingTest {
  private static final int NODES = TestSize.of(40, 100);
  private static final Duration SETTLING = Duration.ofMinutes(4);
  private static final Duration IDLE = Duration.ofMinutes(2);
  private static final int RECORDS = TestSize.of(200, 1_000);
  private static final int SUBSCRIBERS = 200;
  private static final Id RING = Id.ofKey("ring");

  private final Codec codec = new KryoCodec(Schemas.all());
  private final Map<String, Integer> sent = new TreeMap<>();
  private final Simulation simulation = new Simulation(42, this::counted);
  private final SplittableRandom random = new SplittableRandom(42);
  private final List<NodeStack> stacks = new ArrayList<>();

  private Message counted(Message message) {
    String type = message.getClass().getSimpleName();
    if (message instanceof RoutingMessage.Hop hop) {
      type += "(" + codec.decode(hop.body().array()).getClass().getSimpleName() + ")";
    }
    sent.merge(type, 1, Integer::sum);
    return codec.decodeSent(codec.encode(message));
  }

  /** Puts a node together, and tells how it goes in: with seeds, or without into a new ring. */
  @FunctionalInterface
  private interface Assembly {
    Entering assemble(World world, Peer self);
  }

  private record Entering(Inbound stack, BiConsumer<List<Endpoint>, Consumer<Result<Id>>> way) {}

  private void form(Assembly assembly) {
    List<Endpoint> seeds = new ArrayList<>();
    for (int number = 0; number < NODES; number++) {
      Peer peer = new Peer(Id.random(random), new Endpoint("node" + number, 7400), number);
      List<Entering> made = new ArrayList<>();
      simulation.start(
          peer,
          world -> {
            made.add(assembly.assemble(world, peer));
            return made.get(0).stack();
          });
      List<Result<Id>> entered = new ArrayList<>();
      made.get(0).way().accept(List.copyOf(seeds), entered::add);
      assertThat(simulation.runUntil(() -> !entered.isEmpty(), Duration.ofMinutes(1))).isTrue();
      if (seeds.size() < 3) {
        seeds.add(peer.endpoint());
      }
    }
  }

  /** Lets the ring settle, and then says what is sent per node and second, by type. */
  private Map<String, Double> rates(Duration settling, Duration idle) {
    simulation.run(settling);
    sent.clear();
    simulation.run(idle);
    Map<String, Double> rates = new TreeMap<>();
    sent.forEach((type, count) -> rates.put(type, count / (double) NODES / idle.toSeconds()));
    return rates;
  }

  private static double sum(Map<String, Double> rates) {
    return rates.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  private Entering wholeNode(World world, Peer self) {
    NodeStack stack =
        new NodeStack(
            world,
            codec,
            self,
            StackConfig.DEFAULT,
            new MemoryStorage(task -> world.after(Duration.ZERO, task), 1L << 40),
            new RememberedPeers());
    stacks.add(stack);
    return new Entering(
        stack,
        (seeds, done) -> {
          if (seeds.isEmpty()) {
            stack.lifecycle().create(RING, seeds, done);
          } else {
            stack.lifecycle().join(seeds, done);
          }
        });
  }

  private Entering overlayNode(World world, Peer self) {
    Ring ring = new Ring(world, RingConfig.DEFAULT, self, new RememberedPeers());
    Router router = new Router(world, codec, ring, RouterConfig.DEFAULT);
    ring.nextHopFinder(router::towards);
    return new Entering(
        new Overlay(ring, router),
        (seeds, done) -> {
          if (seeds.isEmpty()) {
            ring.create(RING);
            done.accept(Result.ok(RING));
          } else {
            ring.join(seeds, done);
          }
        });
  }

  private record Overlay(Ring ring, Router router) implements Inbound {
    @Override
    public void received(Peer from, Message message) {
      if (message instanceof RoutingMessage routed) {
        router.received(from, routed);
      } else if (message instanceof RingMessage maintained) {
        ring.received(from, maintained);
      }
    }

    @Override
    public void unreachable(Peer peer, String reason) {
      ring.unreachable(peer, reason);
      router.unreachable(peer, reason);
    }

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {
      ring.contactFailed(endpoint, reason);
    }
  }

  private void use(List<NodeStack> nodes) {
    List<Result<?>> done = new ArrayList<>();
    for (int i = 0; i < RECORDS; i++) {
      nodes
          .get(i % NODES)
          .layer(StoreLayer.class)
          .store()
          .put("key" + i, Bytes.utf8("value"), WriteCondition.NONE, done::add);
    }
    for (int i = 0; i < SUBSCRIBERS; i++) {
      nodes
          .get(i % NODES)
          .layer(TopicsLayer.class)
          .topics()
          .subscribe("topic" + i % 10, event -> {}, done::add);
    }
    simulation.run(Duration.ofSeconds(30));
    assertThat(done).hasSize(RECORDS + SUBSCRIBERS).allMatch(Result::isOk);
  }

  private static Map<String, Double> overlay(Duration settling, Duration idle) {
    IdleRingTest ring = new IdleRingTest();
    ring.form(ring::overlayNode);
    return ring.rates(settling, idle);
  }

  private static Map<String, Double> whole(Duration settling, Duration idle) {
    IdleRingTest ring = new IdleRingTest();
    ring.form(ring::wholeNode);
    return ring.rates(settling, idle);
  }

  private static Map<String, Double> used(Duration settling, Duration idle) {
    IdleRingTest ring = new IdleRingTest();
    ring.form(ring::wholeNode);
    ring.use(ring.stacks);
    return ring.rates(settling, idle);
  }

  /**
   * But for the edges of topics' trees, which are watched from both ends, and for audits: about one
   * arc in five has one in these two minutes.
   */
  @Test
  void theLayersAboveRoutingAreSilentWithoutRequests() {
    Map<String, Double> overlay = overlay(SETTLING, IDLE);
    Map<String, Double> used = used(SETTLING, IDLE);
    Map<String, Double> ofTrees = new TreeMap<>(used);
    ofTrees.keySet().retainAll(List.of("ParentHeartbeat", "Refresh"));

    assertThat(ofTrees).hasSize(2);
    assertThat(sum(used) - sum(ofTrees)).as(used.toString()).isLessThan(sum(overlay) * 1.2);
  }

  private static Map<String, Double> watched(Duration settling, Duration idle) {
    IdleRingTest ring = new IdleRingTest();
    ring.form(ring::wholeNode);
    for (NodeStack node : ring.stacks) {
      WatchTarget own = WatchTarget.prefix(ring.stacks.indexOf(node) + "/");
      Result<Watch> watch =
          node.layer(StoreLayer.class).store().watch(own, (events, taken) -> taken.run());
      assertThat(watch.isOk()).isTrue();
    }
    return ring.rates(settling, idle);
  }

  @Test
  void aPrefixWatchOnEachNodeCostsAFewMessagesASecond() {
    Map<String, Double> watched = watched(Duration.ofMinutes(1), Duration.ofSeconds(30));
    assertThat(sum(watched)).as(watched.toString()).isLessThan(6);
  }

  /** Prints the figures of docs/internals/overlay.md, given {@code -Dkringle.test.large=true}. */
  public static void main(String[] arguments) {
    Duration minutes = Duration.ofMinutes(10);
    print("ring and routing", overlay(minutes, minutes));
    print("all layers", whole(minutes, minutes));
    print("all layers, with records and subscribers", used(minutes, minutes));
    print("all layers, with a prefix watch on each node", watched(minutes, minutes));
  }

  private static void print(String what, Map<String, Double> rates) {
    System.out.printf("%s: %.4f messages per node and second%n", what, sum(rates));
    rates.forEach((type, rate) -> System.out.printf("  %-40s %.4f%n", type, rate));
  }
}
