package io.kringle.entities.messages;

import io.kringle.Names;
import io.kringle.common.access.Grant;
import io.kringle.replication.Effect;
import java.util.Optional;

/** The destination of a message in a durable entity's outbox: an entity, a queue or a topic. */
public sealed interface Receiver permits EntityId, Receiver.ToQueue, Receiver.ToTopic {
  /** Returns an upper bound of the encoded size. */
  int bytes();

  /** Returns why a host with this token may not send to it; empty if it may. */
  Optional<String> denial(Grant host);

  /** A task queue. */
  record ToQueue(String name) implements Receiver {
    public ToQueue {
      Names.check(name);
    }

    @Override
    public int bytes() {
      return 3 * name.length() + 8;
    }

    @Override
    public Optional<String> denial(Grant host) {
      return new Effect.Destination(true, name).denial(host);
    }

    @Override
    public String toString() {
      return "queue " + Names.abbreviate(name);
    }
  }

  /** A topic. */
  record ToTopic(String name) implements Receiver {
    public ToTopic {
      Names.check(name);
    }

    @Override
    public int bytes() {
      return 3 * name.length() + 8;
    }

    @Override
    public Optional<String> denial(Grant host) {
      return new Effect.Destination(false, name).denial(host);
    }

    @Override
    public String toString() {
      return "topic " + Names.abbreviate(name);
    }
  }
}
