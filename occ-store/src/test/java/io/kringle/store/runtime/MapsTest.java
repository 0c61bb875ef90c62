package io.kringle.store.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.kringle.KeyResult;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.MapChange;
import io.kringle.MapEntry;
import io.kringle.MapPage;
import io.kringle.NearCacheOptions;
import io.kringle.StoreEntry;
import io.kringle.TypeToken;
import io.kringle.Update;
import io.kringle.UpdateResult;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Typed maps, updates and expiry through the Java API. */
final class MapsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Order TWO = new Order("kringle", 2);
  private static final Order THREE = new Order("kringle", 3);

  record Order(String item, int quantity) {}

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();
  private final KringleStore store = ring.node(0).store();
  private final KringleMap<Order> orders = store.map("orders", Order.class);

  @AfterEach
  void close() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }

  private KringleException failure(CompletionStage<?> stage) {
    return (KringleException) get(stage.handle((value, thrown) -> thrown));
  }

  private static void assertSecondsLeft(Optional<Duration> timeToLive, int seconds) {
    assertThat(timeToLive.orElseThrow())
        .isBetween(Duration.ofSeconds(seconds - 1), Duration.ofSeconds(seconds));
  }

  @Test
  void conditionalWritesUseTheVersionOfAnEntry() {
    assertThat(get(orders.putIfPresent("1", TWO)).written()).isFalse();
    assertThat(get(orders.putIfAbsent("1", TWO)).written()).isTrue();
    long version = get(orders.getEntry("1")).version();
    assertThat(get(orders.putIfVersion("1", THREE, version)).written()).isTrue();
    assertThat(get(orders.deleteIfVersion("1", version)).written()).isFalse();
    assertThat(get(orders.get("1"))).contains(THREE);
    assertThat(get(store.get("orders/1")).contentType()).contains("application/json");
    assertThat(get(orders.deleteIfVersion("1", version + 1)).written()).isTrue();
    assertThat(get(orders.get("1"))).isEmpty();
  }

  @Test
  void mapsDoNotOverlapAndClearDeletesOnlyItsOwnKeys() {
    assertThatIllegalArgumentException().isThrownBy(() -> store.map("orders/old", Order.class));
    assertThatIllegalArgumentException().isThrownBy(() -> store.map(".kringle", Order.class));
    assertThatIllegalArgumentException().isThrownBy(() -> store.map("", Order.class));
    assertThatNullPointerException().isThrownBy(() -> orders.get(null));
    KringleMap<Order> similar = store.map("orders2", Order.class);
    get(similar.put("0", THREE));
    Map<String, Order> many = new TreeMap<>();
    for (int i = 0; i < 1_100; i++) {
      many.put("" + i, TWO);
    }
    assertThat(get(orders.putAll(many)))
        .extracting(KeyResult::key)
        .containsExactlyElementsOf(many.keySet());

    MapPage<Order> page = get(orders.scan(Optional.empty(), "109", 100));
    assertThat(page.entries()).hasSize(11).allMatch(entry -> entry.key().startsWith("109"));
    assertThat(get(orders.clear())).isEqualTo(1_100);
    assertThat(get(orders.forEach(entry -> {}))).isZero();
    assertThat(get(similar.get("0"))).contains(THREE);
  }

  @Test
  void aTypeTokenNamesAGenericType() {
    KringleMap<List<Order>> carts = store.map("carts", new TypeToken<List<Order>>() {});
    get(carts.put("ada", List.of(TWO)));
    get(carts.update("ada", cart -> Update.set(List.of(cart.orElseThrow().get(0), THREE))));
    assertThat(get(carts.get("ada"))).contains(List.of(TWO, THREE));
    assertThatIllegalArgumentException().isThrownBy(MapsTest::listToken);
  }

  private static <T> TypeToken<List<T>> listToken() {
    return new TypeToken<List<T>>() {};
  }

  @Test
  void undecodableValueDoesNotAffectOtherEntries() {
    List<MapChange<Order>> changes = new ArrayList<>();
    get(orders.watchPrefix("", changes::add));
    ring.await(() -> changes.contains(new MapChange.Current<Order>()), MINUTE);
    get(store.put("orders/bad", "[1]"));
    ring.await(() -> changes.stream().anyMatch(MapChange.Undecodable.class::isInstance), MINUTE);
    get(orders.put("good", TWO));
    ring.await(() -> changes.contains(new MapChange.Entry<>("good", 1, Optional.of(TWO))), MINUTE);

    assertThat(failure(orders.get("bad"))).hasMessageContainingAll("'orders/bad'", "as Order");
    assertThat(failure(orders.update("bad", old -> Update.set(TWO))).kind())
        .isEqualTo(KringleException.Kind.INVALID);
    List<KeyResult<MapEntry<Order>>> both = get(orders.getAll(List.of("bad", "good")));
    assertThat(both.get(1).get().value()).contains(TWO);
    MapEntry<Order> bad = both.get(0).get();
    assertThat(catchThrowableOfType(KringleException.class, bad::value).kind())
        .isEqualTo(KringleException.Kind.INVALID);
    assertThat(get(orders.putIfVersion("bad", TWO, bad.version())).written()).isTrue();
  }

  @Test
  void updateCanDeleteOrSkipAndReportsWhetherItWrote() {
    assertThat(get(orders.update("1", old -> Update.delete())).written()).isFalse();
    assertThat(get(orders.update("1", old -> Update.set(TWO))).written()).isTrue();
    assertThat(get(store.get("orders/1")).contentType()).contains("application/json");
    UpdateResult<MapEntry<Order>> unchanged = get(orders.update("1", old -> Update.none()));
    assertThat(unchanged.written()).isFalse();
    assertThat(unchanged.entry().value()).contains(TWO);
    UpdateResult<MapEntry<Order>> deleted = get(orders.update("1", old -> Update.delete()));
    assertThat(deleted.written()).isTrue();
    assertThat(deleted.entry().version()).isEqualTo(2);
    assertThat(get(orders.get("1"))).isEmpty();
  }

  @Test
  void anUpdateKeepsUnknownFields() {
    get(store.put("orders/1", "{\"item\":\"kringle\",\"quantity\":2,\"gift\":{\"to\":\"Ada\"}}"));
    get(orders.update("1", old -> Update.set(THREE)));
    assertThat(get(store.get("orders/1")).text())
        .contains("{\"item\":\"kringle\",\"quantity\":3,\"gift\":{\"to\":\"Ada\"}}");
  }

  @Test
  void anUpdateKeepsExpiryAndContentTypeUnlessToldOtherwise() {
    Optional<String> csv = Optional.of("text/csv");
    get(store.put("k", "a".getBytes(UTF_8), WriteCondition.NONE, Optional.of(MINUTE), csv));
    ring.run(Duration.ofSeconds(20));
    assertSecondsLeft(get(store.updateText("k", old -> Update.set("b"))).entry().timeToLive(), 40);
    assertSecondsLeft(get(store.get("k")).timeToLive(), 40);
    assertThat(get(store.get("k")).contentType()).isEqualTo(csv);

    get(
        store.updateText(
            "k", old -> Update.set("c").withTimeToLive(MINUTE).withContentType(Optional.empty())));
    StoreEntry entry = get(store.get("k"));
    assertSecondsLeft(entry.timeToLive(), 60);
    assertThat(entry.contentType()).isEmpty();
    Update<String> malformed = Update.set("d").withContentType(Optional.of("\n"));
    assertThat(failure(store.updateText("k", old -> malformed)).kind())
        .isEqualTo(KringleException.Kind.INVALID);
    get(store.updateText("k", old -> Update.set("d").withoutExpiry()));
    assertThat(get(store.get("k")).timeToLive()).isEmpty();
  }

  @Test
  void expiryIsSetReadAndRemovedAndEachChangeIsAVersion() {
    assertThat(get(orders.expire("1", MINUTE))).isEqualTo(new WriteResult(false, 0, false, false));
    get(orders.putAll(Map.of("1", TWO, "2", TWO)));
    List<MapChange<Order>> changes = new ArrayList<>();
    get(orders.watch("1", changes::add));
    assertThat(get(orders.expire("1", MINUTE))).isEqualTo(new WriteResult(true, 2, true, false));
    get(orders.expire("2", MINUTE));
    ring.run(Duration.ofSeconds(20));

    assertThat(changes).contains(new MapChange.Entry<>("1", 2, Optional.of(TWO)));
    assertThat(get(store.get("orders/1")).contentType()).contains("application/json");
    assertSecondsLeft(get(orders.getStale("1")).timeToLive(), 40);
    assertSecondsLeft(get(orders.scan(Optional.empty(), "1", 1)).entries().get(0).timeToLive(), 40);
    assertThat(get(orders.setExpiry("1", WriteCondition.version(1), Optional.empty())).written())
        .isFalse();
    get(orders.persist("2"));
    ring.run(Duration.ofSeconds(41));
    assertThat(get(orders.get("1"))).isEmpty();
    assertThat(get(orders.get("2"))).contains(TWO);
  }

  @Test
  void aNearCacheServesReadsAndSeesItsOwnWritesAtOnce() {
    KringleMap<Long> cached = store.map("counts", Long.class).nearCache(NearCacheOptions.DEFAULT);
    get(cached.get("n"));
    ring.run(Duration.ofSeconds(1));
    get(cached.put("n", 1L));
    Optional<Long> incremented = get(cached.increment("n", 1).thenCompose(sum -> cached.get("n")));
    assertThat(incremented).contains(2L);
    assertSecondsLeft(
        get(cached.expire("n", MINUTE).thenCompose(done -> cached.getEntry("n"))).timeToLive(), 60);
    Optional<Long> cleared = get(cached.clear().thenCompose(count -> cached.get("n")));
    assertThat(cleared).isEmpty();

    get(cached.put("n", 7L, MINUTE));
    ring.run(Duration.ofSeconds(20));
    ring.partition(List.of(0), List.of(1, 2));
    ring.run(Duration.ofSeconds(1));
    MapEntry<Long> entry = get(cached.getEntry("n"));
    assertThat(entry.value()).contains(7L);
    assertSecondsLeft(entry.timeToLive(), 39);
  }
}
