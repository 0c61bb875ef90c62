package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.TaskOptions;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the tasks and messages that the effects of entities enqueue and publish. */
final class EntityOutputsTest {
  private static final EntityType<Integer, Integer> ORDERS =
      EntityType.of("orders", Integer.class, Integer.class);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(3).inlineHandlers().start();
  private final int host = ring.addClient();
  private final int caller = ring.addClient();
  private final List<Integer> tasks = new ArrayList<>();
  private final List<Integer> messages = new ArrayList<>();

  @BeforeEach
  void start() {
    Kringle application = ring.get(ring.joined(host), LIMIT);
    application
        .entities()
        .register(DurableEntity.of(ORDERS, Integer.class, 0, EntityOutputsTest::handle));
    Kringle observer = ring.get(ring.joined(caller), LIMIT);
    observer.topics().topic("placed", Integer.class).subscribe(messages::add).await();
    ring.run(Duration.ofSeconds(10));
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  /** The effect of a negative order has no reply, so the owner does not commit it. */
  private static EntityEffect<Integer, Integer, Integer> handle(
      Integer count, Integer order, EntityEffect<Integer, Integer, Integer> effect) {
    var placed =
        effect
            .persist(count + 1)
            .enqueue("mails", Integer.class, order)
            .publish("placed", Integer.class, order);
    return order < 0 ? placed : placed.reply(order);
  }

  private KringleFuture<Integer> place(int order) {
    return ring.node(caller).entities().of(ORDERS).ref("shop").ask(order);
  }

  private int owner() {
    return IntStream.range(0, 3)
        .filter(node -> ring.node(node).ring().owns(ORDERS.storePrefix() + "shop"))
        .findFirst()
        .orElseThrow();
  }

  private void assertDelivered(int orders) {
    ring.run(Duration.ofSeconds(40));
    ring.node(caller)
        .tasks()
        .queue("mails", Integer.class)
        .work((order, run) -> tasks.add(order), 1);
    ring.run(Duration.ofSeconds(20));
    List<Integer> expected = IntStream.range(0, orders).boxed().toList();
    assertThat(tasks).isEqualTo(expected);
    assertThat(messages).isEqualTo(expected);
    assertThat(ring.node(caller).entities().backlog("orders", "shop").await().messages()).isEmpty();
  }

  @Test
  void taskHasItsOptions() {
    EntityType<Integer, Integer> type = EntityType.of("reminders", Integer.class, Integer.class);
    TaskOptions later = TaskOptions.in("1m").lane("ann");
    ring.node(host)
        .entities()
        .register(
            DurableEntity.<Integer, Integer, Integer>of(
                type,
                Integer.class,
                0,
                (_, order, effect) ->
                    effect
                        .enqueue("mails", Integer.class, order, later)
                        .enqueue("mails", Integer.class, order + 1, TaskOptions.DEFAULT.lane("ann"))
                        .reply(order)));
    ring.node(caller).tasks().queue("mails", Integer.class).work((order, _) -> tasks.add(order), 2);
    ring.node(caller).entities().of(type).ref("ann").ask(1).await();

    ring.run(Duration.ofSeconds(50));
    assertThat(tasks).isEmpty();
    ring.run(Duration.ofSeconds(20));
    assertThat(tasks).containsExactly(1, 2);
  }

  @Test
  void committedOutputsArriveOnceAndInOrderWhileOwnersCrash() {
    for (int round = 0; round < 3; round++) {
      KringleFuture<Integer> uncommitted = place(-1);
      List<KringleFuture<Integer>> calls =
          IntStream.range(50 * round, 50 * round + 50).mapToObj(this::place).toList();
      int before = messages.size();
      ring.await(() -> messages.size() > before, LIMIT);
      int owner = owner();
      ring.crash(owner);
      calls.forEach(KringleFuture::await);
      assertThat(uncommitted.toCompletableFuture()).isCompletedExceptionally();
      ring.restart(owner);
      ring.run(Duration.ofSeconds(15));
    }
    assertDelivered(150);
  }

  @Test
  void committedOutputsNeedNeitherTheirHostNorTheirOwner() {
    IntStream.range(0, 100).mapToObj(this::place).toList().forEach(KringleFuture::await);
    assertThat(messages).hasSizeLessThan(100);
    ring.crash(host);
    ring.crash(owner());
    assertDelivered(100);
  }
}
