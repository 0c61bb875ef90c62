package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.entities.ActorEntity;
import io.kringle.testkit.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests that beans define the types of entities. */
@Tag("integration")
class EntityBeansTest {
  private static final EntityType<Long, Long> SUM = EntityType.of("sum", Long.class, Long.class);
  private static final EntityType<String, String> GREETER =
      EntityType.of("greeter", String.class, String.class);

  static class Sums {
    final KringleFuture<Long> early;

    Sums(Kringle node) {
      early = node.entities().of(SUM).ref("k").ask(2L);
    }

    @Bean
    DurableEntity<Long, Long, Long> sum() {
      return DurableEntity.of(
          SUM,
          Long.class,
          1L,
          (sum, amount, effect) -> effect.persist(sum + amount).reply(sum + amount));
    }
  }

  record Greet(String greeting, ActorRef<String> replyTo) {}

  static class Greeters {
    final CompletableFuture<Boolean> nodeHadEnded = new CompletableFuture<>();

    @Bean(destroyMethod = "terminate")
    ActorSystem<Void> actorSystem() {
      return ActorSystem.create(Behaviors.empty(), "greeters");
    }

    @Bean
    ActorEntity<String, String, Greet> greeter(ActorSystem<Void> system) {
      return ActorEntity.of(GREETER, system, Greeters::behavior, Greet::new);
    }

    /** It depends on the actor system, so Spring destroys it first. */
    @Bean
    DisposableBean witness(ActorSystem<Void> system, Kringle node) {
      return () -> nodeHadEnded.complete(node.ended().toCompletableFuture().isDone());
    }

    private static Behavior<Greet> behavior(String key) {
      return Behaviors.receiveMessage(greet -> {
        greet.replyTo().tell(greet.greeting() + ", " + key);
        return Behaviors.same();
      });
    }
  }

  @Test
  void aDefinitionIsRegisteredBeforeTheNodeJoins() {
    try (ConfigurableApplicationContext context = Applications.of(Sums.class).run()) {
      assertThat(context.getBean(Sums.class).early.await()).isEqualTo(3);
    }
  }

  @Test
  void theActorSystemOutlivesTheNode() {
    Greeters greeters;
    ActorSystem<?> system;
    try (ConfigurableApplicationContext context = Applications.of(Greeters.class).run()) {
      greeters = context.getBean(Greeters.class);
      system = context.getBean(ActorSystem.class);
      assertThat(context.getBean(Kringle.class).entities().of(GREETER).ref("Ada").ask("Hi").await())
          .isEqualTo("Hi, Ada");
    }

    assertThat(greeters.nodeHadEnded).isCompletedWithValue(true);
    Await.join(system.getWhenTerminated());
  }

  @Test
  void aClientHostsItsDefinitionsForAServerThatHasNone() {
    try (Kringle server = Kringle.builder().startAndWait();
        ConfigurableApplicationContext context =
            Applications.of(Sums.class)
                .run("--kringle.client=true", "--kringle.seeds=" + server.endpoint())) {
      assertThat(context.getBean(Sums.class).early.await()).isEqualTo(3);
      assertThat(server.entities().of(SUM).ref("k").ask(4L).await()).isEqualTo(7);
    }
  }
}
