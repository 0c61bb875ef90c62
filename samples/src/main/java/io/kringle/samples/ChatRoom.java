package io.kringle.samples;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.Entities;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.entities.ActorEntity;

/** An Akka actor for each chat room, which numbers the room's lines while the room is in use. */
public final class ChatRoom {
  private static final EntityType<Say, String> TYPE =
      EntityType.of("room", Say.class, String.class);

  private ChatRoom() {}

  /** The command, which travels between nodes. */
  public record Say(String text) {}

  /** The actor's own message, which stays on its node. */
  private record Said(Say command, ActorRef<String> replyTo) {}

  private static Behavior<Said> room(String name, int line) {
    return Behaviors.receiveMessage(said -> {
      said.replyTo().tell(name + " #" + line + ": " + said.command().text());
      return room(name, line + 1);
    });
  }

  /** Starts a ring of one node, and talks in two rooms. */
  public static void main(String... arguments) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "chat");
    ActorEntity<Say, String, Said> entity =
        ActorEntity.of(TYPE, system, name -> room(name, 1), Said::new);
    try (Kringle node =
        Kringle.builder().beforeJoin(member -> member.entities().register(entity)).startAndWait()) {
      Entities<Say, String> rooms = node.entities().of(TYPE);
      System.out.println(rooms.ref("bakers").ask(new Say("hello")).await());
      System.out.println(rooms.ref("bakers").ask(new Say("anyone here?")).await());
      System.out.println(rooms.ref("millers").ask(new Say("hello")).await());
    } finally {
      system.terminate();
    }
  }
}
