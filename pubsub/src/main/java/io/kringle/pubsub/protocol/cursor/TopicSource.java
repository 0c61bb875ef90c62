package io.kringle.pubsub.protocol.cursor;

import io.kringle.common.Result;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives a node's subscribers access to a topic's messages, both cached and stored. */
public record TopicSource(TopicsContext context, String topic, Id key, TopicLog log) {

  LedgerEpochs epochs() {
    return log.epochs();
  }

  long last() {
    return log.last();
  }

  /** Returns the sequence number after which all received messages are in memory. */
  long base() {
    return log.history().base();
  }

  Optional<NumberedMessage> remembered(long sequence) {
    return log.history().get(sequence);
  }

  long bytesFrom(long sequence) {
    return log.history().bytesFrom(sequence);
  }

  void read(long after, Consumer<Result<Ledgers.Page>> done) {
    context.pages().read(key, after, done);
  }
}
