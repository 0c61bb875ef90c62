package io.kringle.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backs up, restores and merges durable entities, with their timers and undelivered messages. */
@Tag("long")
final class EntityBackupTest {
  private static final EntityType<Order, Long> ACCOUNT =
      EntityType.of("account", Order.class, Long.class);

  /** Only some rings host this type, so messages to it wait in the others. */
  private static final EntityType<Order, Long> VAULT =
      EntityType.of("vault", Order.class, Long.class);

  private static final Duration DELAY = Duration.ofSeconds(30);

  private final List<SimulatedRing<Kringle>> rings = new ArrayList<>();
  private final Random random = new Random(1);

  sealed interface Order {}

  record Deposit(long amount) implements Order {}

  record DepositLater(long amount) implements Order {}

  record Transfer(boolean toVault, String to, long amount) implements Order {}

  private static EntityEffect<Long, Order, Long> handle(
      Long balance, Order order, EntityEffect<Long, Order, Long> effect) {
    if (order instanceof Transfer transfer) {
      return effect
          .persist(balance - transfer.amount())
          .send(
              transfer.toVault() ? VAULT : ACCOUNT, transfer.to(), new Deposit(transfer.amount()));
    }
    return order instanceof DepositLater later
        ? effect.startTimer("later", DELAY, new Deposit(later.amount()))
        : effect.persist(balance + ((Deposit) order).amount());
  }

  @AfterEach
  void checkInvariants() {
    rings.forEach(SimulatedRing::close);
  }

  private SimulatedRing<Kringle> start(int nodes, List<EntityType<Order, Long>> types) {
    SimulatedRing<Kringle> ring =
        SimulatedRing.builder()
            .nodes(nodes)
            .seed(1)
            .inlineHandlers()
            .beforeJoin(node -> types.forEach(type -> register(node, type)))
            .start();
    rings.add(ring);
    return ring;
  }

  private static void register(Kringle node, EntityType<Order, Long> type) {
    node.entities().register(DurableEntity.of(type, Long.class, 0L, EntityBackupTest::handle));
  }

  private SimulatedRing<Kringle> restored(byte[] file) throws IOException {
    SimulatedRing<Kringle> ring = start(1, List.of(ACCOUNT, VAULT));
    new SimulatedEndpoint(ring).restore(file);
    return ring;
  }

  private static void tell(SimulatedRing<Kringle> ring, String key, Order order) {
    ring.node(0).entities().of(ACCOUNT).ref(key).tell(order).await();
  }

  /** Reads through the store, which wakes no entity. */
  private static Optional<Long> state(
      SimulatedRing<Kringle> ring, EntityType<?, ?> type, String key) {
    return ring.node(0).store().map(type.mapName(), Long.class).get(key).await();
  }

  @Test
  void restoredTimersWaitForTheirRemainingTimeAndWakeTheirEntities() throws IOException {
    SimulatedRing<Kringle> ring = start(1, List.of(ACCOUNT));
    tell(ring, "old", new Deposit(100));
    tell(ring, "old", new DepositLater(1));
    tell(ring, "stateless", new DepositLater(2));
    ring.run(Duration.ofSeconds(10));
    byte[] file = new SimulatedEndpoint(ring).backup();
    assertThat(SimulatedEndpoint.verify(file).contents().counts().records()).isOne();

    SimulatedRing<Kringle> other = restored(file);
    other.run(Duration.ofSeconds(18));
    assertThat(state(other, ACCOUNT, "old")).contains(100L);
    assertThat(state(other, ACCOUNT, "stateless")).isEmpty();

    other.run(Duration.ofSeconds(4));
    assertThat(state(other, ACCOUNT, "old")).contains(101L);
    assertThat(state(other, ACCOUNT, "stateless")).contains(2L);
  }

  @Test
  void anUndeliveredMessageArrivesOnceAfterARestore() throws IOException {
    SimulatedRing<Kringle> ring = start(1, List.of(ACCOUNT));
    tell(ring, "a", new Transfer(true, "v", 5));

    SimulatedRing<Kringle> other = restored(new SimulatedEndpoint(ring).backup());
    other.run(Duration.ofSeconds(10));

    assertThat(state(other, ACCOUNT, "a")).contains(-5L);
    assertThat(state(other, VAULT, "v")).contains(5L);
  }

  @Test
  void aBackupDuringTransfersKeepsTheTotal() throws IOException {
    List<String> keys = IntStream.range(0, 12).mapToObj(i -> "account " + i).toList();
    SimulatedRing<Kringle> ring = start(3, List.of(ACCOUNT));
    IntStream.range(0, 3).forEach(node -> keepTransferring(ring.node(node), keys));
    SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
    endpoint.afterRead = page -> ring.run(Duration.ofMillis(100));
    ring.run(Duration.ofMillis(500));

    for (int i = 0; i < 3; i++) {
      SimulatedRing<Kringle> other = restored(endpoint.backup());
      other.run(Duration.ofSeconds(10));

      List<Long> balances =
          keys.stream().map(key -> state(other, ACCOUNT, key).orElse(0L)).toList();
      assertThat(balances).anyMatch(balance -> balance != 0);
      assertThat(balances.stream().mapToLong(Long::longValue).sum()).isZero();
    }
  }

  private void keepTransferring(Kringle node, List<String> keys) {
    Order order = new Transfer(false, keys.get(random.nextInt(keys.size())), random.nextInt(1_000));
    var _ =
        node.entities()
            .of(ACCOUNT)
            .ref(keys.get(random.nextInt(keys.size())))
            .tell(order)
            .thenRun(() ->
                node.clock().after(Duration.ofMillis(10), () -> keepTransferring(node, keys)));
  }

  @Test
  void aMergeTakesAnActiveEntityBackWithItsTimers() throws IOException {
    SimulatedRing<Kringle> ring = start(1, List.of(ACCOUNT));
    SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
    tell(ring, "a", new Deposit(100));
    tell(ring, "a", new DepositLater(1));
    byte[] file = endpoint.backup();
    tell(ring, "a", new Deposit(1_000));
    tell(ring, "a", new DepositLater(2));

    assertThat(endpoint.merge(file, ACCOUNT.storePrefix())).isOne();
    tell(ring, "a", new Deposit(10));
    ring.run(DELAY.plusSeconds(2));

    assertThat(state(ring, ACCOUNT, "a")).contains(111L);
  }
}
