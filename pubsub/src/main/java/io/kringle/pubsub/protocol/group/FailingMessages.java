package io.kringle.pubsub.protocol.group;

import io.kringle.pubsub.Attempts;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.protocol.group.PendingMessages.Pending;
import io.kringle.pubsub.protocol.support.StuckConsumers;
import io.kringle.pubsub.protocol.support.TopicsContext;
import java.util.TreeMap;

/**
 * Tells {@link StuckConsumers} of the oldest message that keeps failing in a group. It keeps the
 * errors of only the first few, since the others fail again before their turn comes.
 */
final class FailingMessages {
  private static final int MAX_MESSAGES = 4;

  private final TopicsContext context;
  private final IndexEntry group;
  private final PendingMessages pending;
  private final TreeMap<Long, Failing> messages = new TreeMap<>();

  private static final class Failing {
    final long since;
    String key = "";
    String error = "";

    Failing(long since) {
      this.since = since;
    }
  }

  FailingMessages(TopicsContext context, GroupName name, PendingMessages pending) {
    this.context = context;
    this.group = new IndexEntry(Kind.GROUP, name.topic(), name.group());
    this.pending = pending;
  }

  /** Notes the failure of a delivery that began at a time. */
  void add(Pending message, long begun, String error) {
    dropFinished();
    Failing failing = messages.computeIfAbsent(message.sequence, _ -> new Failing(begun));
    failing.error = error;
    if (messages.size() > MAX_MESSAGES) {
      messages.pollLastEntry();
    }
    if (message.hasKey() && failing.key.isEmpty() && messages.containsKey(message.sequence)) {
      message.payload.ifPresent(payload ->
          context
              .keys()
              .read(group.topic(), payload)
              .start(key -> failing.key = key.fold(found -> found.orElse(""), _ -> "")));
    }
  }

  private void dropFinished() {
    Long oldest = messages.isEmpty() ? null : messages.firstKey();
    messages.keySet().removeIf(sequence -> !pending.has(sequence));
    if (oldest != null && !messages.containsKey(oldest)) {
      context.stuck().forget(group);
    }
  }

  /** Reports the oldest message; all up to {@code settled} are acknowledged. */
  void report(long settled) {
    dropFinished();
    context.stuck().passed(group, settled);
    Pending message = messages.isEmpty() ? null : pending.get(messages.firstKey());
    if (message != null) {
      Failing oldest = messages.firstEntry().getValue();
      Attempts attempts =
          new Attempts(message.sequence, oldest.key, message.failures, oldest.error);
      context.stuck().report(group, attempts, 0, oldest.since);
    }
  }
}
