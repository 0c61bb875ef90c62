package io.kringle.pubsub.protocol.cursor;

import io.kringle.common.Result;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.util.function.Consumer;

/** Gives a node's subscribers access to a topic's messages, both cached and stored. */
public record TopicSource(TopicsContext context, String topic, TopicLog log) {

  void read(long after, Consumer<Result<Ledgers.Page>> done) {
    context.pages().read(LedgerName.of(topic), after, done);
  }
}
