package io.kringle.samples;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.Kringle;
import io.kringle.TopicMessage;
import io.kringle.actors.KringleActors;

/** A sample that subscribes an Akka actor of the application to a topic. */
public final class NewsActor {
  private NewsActor() {}

  /** Prints the first message and stops. */
  private static Behavior<TopicMessage> reader() {
    return Behaviors.receiveMessage(
        message -> {
          System.out.println("actor received: " + message.text());
          return Behaviors.stopped();
        });
  }

  /** Starts a ring of one node and publishes a message to the actor. */
  public static void main(String... arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      // An actor system is also the reference to its root actor.
      ActorSystem<TopicMessage> reader = ActorSystem.create(reader(), "news");
      KringleActors.of(node, reader).subscribe("news", reader).await();
      node.topics().publish("news", "fresh kringles").await();
      reader.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
