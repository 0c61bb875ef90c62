package io.kringle.actors;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleService;
import io.kringle.KringleServices;
import io.kringle.node.Fakes;
import io.kringle.node.spi.NodeFuture;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An actor gets the reply to its service call, or the failure without a wrapper. */
final class ActorCallsTest {
  private final KringleException failure =
      new KringleException(KringleException.Kind.TIMEOUT, "too slow");

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "application");

  @AfterEach
  void stop() {
    system.terminate();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The fake returns it to its caller.
  private Kringle echoingNode() {
    KringleService<?, ?> service =
        Fakes.of(
            KringleService.class,
            (call, arguments) ->
                new NodeFuture<Object>(() -> {})
                    .follow(
                        arguments[0].equals("good")
                            ? CompletableFuture.completedFuture(arguments[1])
                            : CompletableFuture.failedFuture(failure)));
    KringleServices services = Fakes.of(KringleServices.class, (method, name) -> service);
    return Fakes.of(Kringle.class, (method, none) -> method.equals("services") ? services : null);
  }

  private StatusReply<byte[]> call(ActorRef<ServiceCall> proxy, String key) {
    return Await.join(
        AskPattern.<ServiceCall, StatusReply<byte[]>>ask(
            proxy,
            replyTo -> new ServiceCall(key, "echo", new byte[] {7}, Duration.ofSeconds(1), replyTo),
            Await.LIMIT,
            system.scheduler()));
  }

  @Test
  void aFailedCallIsReportedAndTheNextOneIsServed() {
    ActorRef<ServiceCall> proxy = KringleActors.of(echoingNode(), system).services();

    assertThat(call(proxy, "bad").getError()).isSameAs(failure);
    assertThat(call(proxy, "good").getValue()).containsExactly(7);
  }
}
