package io.kringle.pubsub.messages;

import io.kringle.Names;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.replication.Ledgers;
import java.util.Optional;

/** The names under which the messages of a topic are held. Errors and findings quote them. */
public final class HoldNames {
  /** Holds all messages of a dead-letter topic, until someone deletes them. */
  public static final String DEAD_LETTERS = "dead letters";

  /** The hold of that name. */
  public static final Ledgers.Hold ALL_DEAD_LETTERS =
      new Ledgers.Hold(DEAD_LETTERS, 1, Optional.of(0L), 0);

  private static final String GROUP = "group ";
  private static final String DURABLE = "durable subscription ";

  private HoldNames() {}

  public static String of(IndexEntry consumer) {
    return (consumer.kind() == Kind.GROUP ? GROUP : DURABLE) + consumer.name();
  }

  /** Inverts {@link #of}; empty if the holder is no consumer. */
  public static Optional<IndexEntry> consumer(String topic, String holder) {
    return consumer(Kind.GROUP, GROUP, topic, holder)
        .or(() -> consumer(Kind.DURABLE, DURABLE, topic, holder));
  }

  private static Optional<IndexEntry> consumer(
      Kind kind, String prefix, String topic, String holder) {
    return Optional.of(holder)
        .filter(text -> text.startsWith(prefix))
        .map(text -> text.substring(prefix.length()))
        .filter(Names::isName)
        .map(name -> new IndexEntry(kind, topic, name));
  }
}
