package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.Registration;
import io.kringle.entities.ActorEntity;
import io.kringle.testkit.Await;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests actors that live on clients, on real nodes. */
@Tag("integration")
final class HostedActorsTest {
  private static final EntityType<Integer, String> TYPE =
      EntityType.of("counter", Integer.class, String.class);
  private static final int KEYS = 40;

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "hosted");
  private final Kringle server = Kringle.builder().startAndWait();
  private final Kringle first = client();
  private final Kringle second = client();

  /** The actors that run, as host and key. */
  private final Set<String> alive = ConcurrentHashMap.newKeySet();

  private record Add(int amount, ActorRef<String> replyTo) {}

  @AfterEach
  void stop() {
    List.of(first, second, server).forEach(Kringle::close);
    system.terminate();
  }

  private Kringle client() {
    return Kringle.builder().client().seeds(server.endpoint()).startAndWait();
  }

  private Registration host(Kringle node, String name) {
    return node.entities()
        .register(ActorEntity.of(TYPE, system, key -> counter(name, key, 0), Add::new));
  }

  private Behavior<Add> counter(String host, String key, int sum) {
    alive.add(host + key);
    return Behaviors.receive(Add.class)
        .onMessage(
            Add.class,
            add -> {
              add.replyTo().tell(host + (sum + add.amount()));
              return counter(host, key, sum + add.amount());
            })
        .onSignal(
            PostStop.class,
            signal -> {
              alive.remove(host + key);
              return Behaviors.same();
            })
        .build();
  }

  private EntityRef<Integer, String> counter(int key) {
    return server.entities().of(TYPE).ref("key" + key);
  }

  private List<String> addToAll(int amount) {
    return IntStream.range(0, KEYS).mapToObj(key -> counter(key).ask(amount).await()).toList();
  }

  @Test
  void actorOnAClientGetsItsCommandsInOrder() {
    host(first, "a");
    List<KringleFuture<String>> calls =
        IntStream.range(0, 200).mapToObj(i -> counter(0).ask(1)).toList();
    assertThat(calls.stream().map(KringleFuture::await))
        .isEqualTo(IntStream.rangeClosed(1, 200).mapToObj(sum -> "a" + sum).toList());
  }

  @Test
  void actorStopsWhenItsKeyMovesAndDoesNotReturnWithItsOldState() {
    host(first, "a");
    assertThat(addToAll(1)).containsOnly("a1");
    Registration other = host(second, "b");
    Await.await().until(() -> addToAll(0).contains("b0"));
    List<String> shared = addToAll(0);
    assertThat(shared).containsOnly("a1", "b0");
    Await.await().until(() -> alive.size() == KEYS);

    other.close();
    Await.await().until(() -> alive.stream().noneMatch(actor -> actor.startsWith("b")));
    assertThat(addToAll(0))
        .isEqualTo(shared.stream().map(reply -> reply.replace('b', 'a')).toList());
  }
}
