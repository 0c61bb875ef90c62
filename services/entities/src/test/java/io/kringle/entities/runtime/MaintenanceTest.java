package io.kringle.entities.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityBacklog;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.KringleEntities;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.Registration;
import io.kringle.ScanOptions;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.runtime.Accounts.Deposit;
import io.kringle.entities.runtime.Accounts.Read;
import io.kringle.entities.runtime.Accounts.Schedule;
import io.kringle.entities.runtime.Accounts.Transfer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listing and dropping timers and messages, and purging, from a client. */
@Tag("long")
final class MaintenanceTest extends AccountRing {
  private static final String ACCOUNT = Accounts.TYPE.name();
  private static final EntityType<String, String> RELAY =
      EntityType.of("relay", String.class, String.class);

  private final List<Registration> relays = new ArrayList<>();
  private KringleEntities operator;

  @BeforeEach
  void register() {
    for (int node = 0; node < 3; node++) {
      relays.add(ring.node(node).entities().register(relay(node)));
    }
    operator = ring.node(addClient()).entities();
  }

  /** The entity "log" stores its commands; all others pass them to it, and have no state. */
  private DurableEntity<String, String, String> relay(int node) {
    return DurableEntity.of(
        RELAY,
        String.class,
        "",
        (log, command, effect) -> {
          if (command.equals("timer")) {
            return effect.startTimer("later", Duration.ofSeconds(30), "fired");
          } else if (command.equals("block")) {
            ring.node(node).clock().sleep(Duration.ofSeconds(25));
          } else if (!effect.key().equals("log")) {
            return effect.send(RELAY, "log", command);
          } else if (command.equals("poison")) {
            throw new IllegalArgumentException("poisoned");
          }
          return effect.persist(log + command).reply(log);
        });
  }

  private EntityRef<String, String> relay(String key) {
    return operator.of(RELAY).ref(key);
  }

  private List<String> allActions() {
    return IntStream.range(0, 3).boxed().flatMap(node -> actions(node).stream()).toList();
  }

  @Test
  void droppingAPoisonMessageReleasesTheLaterOnes() {
    List.of("a", "poison", "b").forEach(text -> get(relay("sender").tell(text)));
    run(40);
    assertThat(allActions()).anyMatch(line -> line.contains("kringle entity backlog"));
    List<EntityBacklog.Message> held = get(operator.backlog("relay", "sender")).messages();
    assertThat(held)
        .map(each -> new String(each.command(), UTF_8))
        .containsExactly("\"poison\"", "\"b\"");
    assertThat(held.get(0).key()).isEqualTo("log");
    assertThat(held.get(0).age()).isBetween(Duration.ofSeconds(39), Duration.ofSeconds(41));

    assertFails(Kind.REFUSED, operator.dropMessage("relay", "sender", held.get(1).id()))
        .withMessageContaining(Long.toString(held.get(0).id()));
    assertThat(get(operator.dropMessage("relay", "sender", held.get(0).id()))).isTrue();
    run(0.5);

    assertThat(get(relay("log").ask(""))).isEqualTo("ab");
    assertThat(get(operator.backlog("relay", "sender")).messages()).isEmpty();
    assertThat(get(operator.dropMessage("relay", "sender", held.get(0).id()))).isFalse();
    assertThat(allActions()).noneMatch(line -> line.contains("stuck"));
  }

  @Test
  void droppedTimerDoesNotFireAndTheStateRemains() {
    get(account(0, "ann").tell(new Deposit(1)));
    get(account(0, "ann").tell(new Schedule(5_000, 7)));
    run(2);
    EntityBacklog.Timer timer = get(operator.backlog(ACCOUNT, "ann")).timers().get(0);
    assertThat(timer.remaining()).isBetween(Duration.ofMillis(2_800), Duration.ofMillis(3_100));

    assertThat(get(operator.dropTimer(ACCOUNT, "ann", "other"))).isFalse();
    assertThat(get(operator.dropTimer(ACCOUNT, "ann", timer.name()))).isTrue();
    run(5);

    assertThat(get(account(0, "ann").ask(new Read()))).isOne();
    assertThat(get(ring.node(0).store().get("entity.account/ann")).contentType())
        .contains("application/json");
  }

  @Test
  void purgedEntityStaysDeletedAndRecognizesRetries() {
    CallOptions once = CallOptions.timeout("5s").idempotencyKey("first");
    get(account(0, "ann").tell(new Deposit(5), once));
    accounts.isBroken = true;
    get(account(0, "ann").tell(new Schedule(2_000, 7)));
    get(account(0, "ann").tell(new Transfer("bob", 1, false)));
    run(0.5);

    assertThat(get(operator.purge(ACCOUNT, "ann"))).isTrue();
    accounts.isBroken = false;
    get(account(0, "ann").tell(new Deposit(5), once));
    run(10);

    assertThat(stored(0, "ann")).isEmpty();
    assertThat(stored(0, "bob")).isEmpty();
    assertThat(get(operator.purge(ACCOUNT, "ann"))).isFalse();
  }

  @Test
  void busyEntityIsPurgedAndLosesNoLaterCommand() {
    get(account(other("ann"), "ann").ask(new Read()));
    List<KringleFuture<Long>> calls = new ArrayList<>();
    KringleFuture<Boolean> purged = null;
    for (int i = 0; i < 300; i++) {
      calls.add(account(other("ann"), "ann").ask(new Deposit(1)));
      run(0.005);
      purged = i == 100 ? operator.purge(ACCOUNT, "ann") : purged;
    }
    assertThat(get(purged)).isTrue();
    List<Long> balances = calls.stream().map(this::get).toList();
    int restart = balances.lastIndexOf(1L);
    assertThat(restart).isPositive();
    assertThat(balances)
        .isEqualTo(
            IntStream.range(0, 300).mapToObj(i -> 1L + (i < restart ? i : i - restart)).toList());
  }

  @Test
  void blockedHandlerDelaysNoOperator() {
    get(relay("key").tell("timer"));
    relay("key").tell("block");
    run(1);
    Duration before = ring.now();
    assertThat(get(operator.backlog("relay", "key")).timers()).hasSize(1);
    assertThat(get(operator.dropTimer("relay", "key", "later"))).isTrue();
    assertThat(ring.now().minus(before)).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void purgeOfATypeFindsEveryEntityAndLeavesNothingBehind() {
    get(account(0, "ann").tell(new Deposit(1)));
    get(relay("log").tell("state"));
    get(relay("sender").tell("poison"));
    // More than a page of entities without a state, which scans of the store do not show.
    IntStream.range(0, 300).forEach(i -> get(relay("key-" + i).tell("timer")));
    assertThat(get(ring.node(0).store().scanKeys(ScanOptions.prefix(RELAY.storePrefix()))).keys())
        .containsExactly("entity.relay/log");
    relays.forEach(Registration::close);

    assertThat(get(operator.purgeType("relay"))).isEqualTo(302);

    run(45);
    assertThat(allActions()).noneMatch(line -> line.contains("stuck"));
    assertThat(get(operator.purgeType("relay"))).isZero();
    assertThat(balance(0, "ann")).isOne();
    run(180);
    assertThat(get(ring.node(0).store().get("entity.relay/key-0")).version()).isZero();
  }

  @Test
  void readersOfOneTypeStopNeitherOtherReadersNorAPurge() {
    get(account(0, "ann").tell(new Deposit(1)));
    KringleEntities local = ring.node(owner("ann")).entities();
    String neighbour =
        IntStream.range(0, 100)
            .mapToObj(i -> "key-" + i)
            .filter(key -> owner(new EntityId("relay", key)) == owner("ann"))
            .findFirst()
            .orElseThrow();
    List<KringleFuture<EntityBacklog>> flood =
        IntStream.range(0, 40).mapToObj(i -> local.backlog(ACCOUNT, "ann")).toList();
    KringleFuture<EntityBacklog> other = local.backlog("relay", neighbour);
    KringleFuture<Boolean> purged = local.purge(ACCOUNT, "ann");

    assertFails(Kind.OVERLOADED, flood.get(39));
    assertThat(get(other).timers()).isEmpty();
    assertThat(get(purged)).isTrue();
  }

  @Test
  void invalidNamesAreRejected() {
    assertFails(Kind.INVALID, operator.backlog("a/b", "key"));
    assertFails(Kind.INVALID, operator.purge(ACCOUNT, ""));
    assertFails(Kind.INVALID, operator.purgeType(""));
  }
}
