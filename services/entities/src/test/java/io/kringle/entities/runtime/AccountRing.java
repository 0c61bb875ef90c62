package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.EntityRef;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.runtime.Accounts.Account;
import io.kringle.entities.runtime.Accounts.Order;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A simulated ring of three members that host {@link Accounts}. */
abstract class AccountRing {
  static final Duration LIMIT = Duration.ofMinutes(1);

  final Accounts accounts = new Accounts();
  SimulatedRing<Kringle> ring;

  @BeforeEach
  void startRing() {
    ring =
        SimulatedRing.builder()
            .seed(1)
            .nodes(3)
            .set("entities.max-active", 50)
            .set("entities.idle-timeout", "20s")
            .set("replication.tombstone-age", "1m")
            .beforeJoin(this::register)
            .start();
    run(5);
  }

  /** Is called for each node that starts. */
  void register(Kringle node) {
    if (!Endpoint.parse(node.endpoint()).isClient()) {
      node.entities().register(accounts.definition());
    }
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  int addClient() {
    int client = ring.addClient();
    get(ring.joined(client));
    return client;
  }

  void run(double seconds) {
    ring.run(Duration.ofMillis(Math.round(1_000 * seconds)));
  }

  EntityRef<Order, Long> account(int node, String key) {
    return ring.node(node).entities().of(Accounts.TYPE).ref(key);
  }

  <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, LIMIT);
  }

  /** Reads a state through the store, which does not activate the entity. */
  Optional<Account> stored(int node, String key) {
    return get(ring.node(node).store().map(Accounts.TYPE.mapName(), Account.class).get(key));
  }

  long balance(int node, String key) {
    return stored(node, key).map(Account::balance).orElse(0L);
  }

  int owner(String key) {
    return owner(new EntityId("account", key));
  }

  int owner(EntityId entity) {
    Id position = entity.position();
    return IntStream.range(0, 3)
        .boxed()
        .reduce((a, b) -> position.isCloserTo(id(a), id(b)) ? a : b)
        .orElseThrow();
  }

  private Id id(int node) {
    return Id.ofHex(ring.node(node).id());
  }

  /** Returns a member that does not own the key. */
  int other(String key) {
    return (owner(key) + 1) % 3;
  }

  double metric(int node, String name) {
    return get(ring.node(node).metrics())
        .lines()
        .filter(line -> line.startsWith("kringle_entities_" + name + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElseThrow();
  }

  List<String> actions(int node) {
    return get(ring.node(node).health()).actions();
  }

  List<String> warnings(int node) {
    return get(ring.node(node).health()).warnings();
  }

  ThrowableAssertAlternative<KringleException> assertFails(Kind kind, CompletionStage<?> stage) {
    return assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> get(stage))
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }
}
