package io.kringle.replication.raft;

import io.kringle.replication.messages.ClientMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/** Collects the replies and events that applying Raft log entries produces, for the leader. */
public final class Effects {
  private final List<Outcome> outcomes = new ArrayList<>();
  private final Map<Class<?>, List<?>> byType = new HashMap<>();
  private final IntConsumer values;

  /** The reply to a write. An entry with several writes has one outcome for each, in order. */
  public record Outcome(long index, ClientMessage.Reply reply) {}

  /** {@code values} receives the sizes that are passed to {@link #countValue}. */
  public Effects(IntConsumer values) {
    this.values = values;
  }

  public void reply(long index, ClientMessage.Reply reply) {
    outcomes.add(new Outcome(index, reply));
  }

  /** Returns the modifiable list of outcomes, in log order. */
  public List<Outcome> outcomes() {
    return outcomes;
  }

  /** Returns the modifiable list of the results of a type that a state machine defines. */
  // Justification: each list is stored under the type of its elements.
  @SuppressWarnings("unchecked")
  public <T> List<T> of(Class<T> type) {
    return (List<T>) byType.computeIfAbsent(type, none -> new ArrayList<>());
  }

  /** Counts a value of an entry towards the size at which the log is compacted. */
  public void countValue(int bytes) {
    values.accept(bytes);
  }
}
