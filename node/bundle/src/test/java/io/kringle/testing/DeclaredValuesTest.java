package io.kringle.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.KringleService;
import io.kringle.TransactionalMap;
import io.kringle.Update;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Unknown fields stay with their stored record, and travel with no object. */
@Tag("integration")
final class DeclaredValuesTest {
  private static final CallOptions PATIENT = CallOptions.timeout("1m");
  private static final String ANN = "{'name':'ann','passwordHash':'x'}";
  private static final Profile EVE = new Profile("eve");

  record Profile(String name) {}

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start();
  private final Kringle node = ring.node(0);
  private final KringleMap<Profile> users = node.store().map("users", Profile.class);

  @BeforeEach
  void storeAnn() {
    store("users/1", ANN);
  }

  @AfterEach
  void stop() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, Duration.ofMinutes(1));
  }

  private void store(String key, String json) {
    get(node.store().put(key, json.replace('\'', '"')));
  }

  private String stored(String key) {
    return get(node.store().get(key)).text().orElseThrow().replace('"', '\'');
  }

  private KringleService<Profile, Profile> service() {
    return node.services().service("users", Profile.class, Profile.class);
  }

  private String post(String json) {
    KringleService<byte[], byte[]> raw =
        node.services().service("users", byte[].class, byte[].class);
    byte[] reply = get(raw.call("1", json.replace('\'', '"').getBytes(UTF_8), PATIENT));
    return new String(reply, UTF_8).replace('"', '\'');
  }

  @Test
  void aReplyDoesNotLeakTheFieldsOfARecord() {
    service().handleAsync((request, call) -> users.get("1").thenApply(Optional::orElseThrow));

    assertThat(post("{'name':'eve','admin':true}")).isEqualTo("{'name':'ann'}");
  }

  @Test
  void aRequestCannotSmuggleFieldsIntoARecord() {
    service()
        .handleAsync((request, call) ->
            users
                .put("2", request)
                .thenCompose(put -> users.update("1", old -> Update.set(request)))
                .thenApply(updated -> request));

    post("{'name':'eve','admin':true}");

    assertThat(stored("users/1")).isEqualTo("{'name':'eve','passwordHash':'x'}");
    assertThat(stored("users/2")).isEqualTo("{'name':'eve'}");
  }

  @Test
  void putAndReplaceWriteTheRecordWhole() {
    get(users.put("1", get(users.get("1")).orElseThrow()));
    assertThat(stored("users/1")).isEqualTo("{'name':'ann'}");

    store("users/1", ANN);
    get(users.update("1", old -> Update.replace(EVE)));
    assertThat(stored("users/1")).isEqualTo("{'name':'eve'}");
  }

  private String afterTransaction(Consumer<TransactionalMap<Profile>> function) {
    store("users/1", ANN);
    get(node.store().transact(tx -> function.accept(tx.map(users))));
    return stored("users/1");
  }

  @Test
  void aTransactionKeepsTheFieldsOfAKeyThatItHasRead() {
    store("users/2", "{'name':'bob','note':null}");

    assertThat(
            afterTransaction(map -> {
              Profile first = map.get("1").orElseThrow();
              map.put("1", EVE);
              map.put("1", map.get("2").orElseThrow());
              map.put("2", first);
            }))
        .isEqualTo("{'name':'bob','passwordHash':'x'}");
    assertThat(stored("users/2")).isEqualTo("{'name':'ann','note':null}");
  }

  @Test
  void aTransactionReplacesAKeyThatItHasNotReadOrHasDeleted() {
    assertThat(afterTransaction(map -> map.put("1", EVE))).isEqualTo("{'name':'eve'}");
    assertThat(afterTransaction(map -> map.update("1", old -> Update.replace(EVE))))
        .isEqualTo("{'name':'eve'}");
    assertThat(
            afterTransaction(map -> {
              map.delete("1");
              map.put("1", EVE);
            }))
        .isEqualTo("{'name':'eve'}");
  }

  @Test
  void anEntityKeepsTheFieldsOfItsStateUntilItReplacesIt() {
    EntityType<Boolean, Profile> type = EntityType.of("user", Boolean.class, Profile.class);
    node.entities()
        .register(
            DurableEntity.of(
                type,
                Profile.class,
                EVE,
                (state, replaces, effect) ->
                    (replaces ? effect.replace(EVE) : effect.persist(EVE)).reply(state)));
    String key = type.mapName() + "/1";
    store(key, ANN);

    get(node.entities().of(type).ref("1").ask(false, PATIENT));
    assertThat(stored(key)).isEqualTo("{'name':'eve','passwordHash':'x'}");
    get(node.entities().of(type).ref("1").ask(true, PATIENT));
    assertThat(stored(key)).isEqualTo("{'name':'eve'}");
  }
}
