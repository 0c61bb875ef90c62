package io.kringle.samples;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.Kringle;
import io.kringle.SubscribeOptions;
import io.kringle.actors.KringleActors;
import io.kringle.actors.TopicDelivery;

/** A sample that subscribes an Akka actor of the application to a topic. */
public final class NewsActor {
  private NewsActor() {}

  /** A message of the topic. */
  public record Headline(String text) {}

  /** The actor's protocol. */
  private record News(TopicDelivery<Headline> delivery) {}

  /** Prints the first headline and stops, which closes the subscription. */
  private static Behavior<News> reader(Kringle node) {
    return Behaviors.setup(context -> {
      SubscribeOptions all = SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest());
      KringleActors.of(node, context).subscribe("news", Headline.class, all, News::new);
      return Behaviors.receiveMessage(NewsActor::onNews);
    });
  }

  private static Behavior<News> onNews(News news) {
    if (news.delivery() instanceof TopicDelivery.Message<Headline> message) {
      System.out.println("actor received: " + message.value().text());
      message.done().run();
    }
    return Behaviors.stopped();
  }

  /** Starts a ring of one node and publishes a headline to the actor. */
  public static void main(String... arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      ActorSystem<News> reader = ActorSystem.create(reader(node), "news");
      node.topics().topic("news", Headline.class).publish(new Headline("fresh kringles")).await();
      reader.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
