package io.kringle.pubsub.messages;

import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Message;
import java.util.List;

/** The requests and responses of the index that keeps the names of topics and their consumers. */
public sealed interface IndexMessage extends Message {
  /** The maximum number of entries in a response. */
  int PAGE_SIZE = 100;

  /** The kind of object that an entry names. */
  enum Kind {
    TOPIC,
    DURABLE,
    GROUP
  }

  /** A topic, or one of its consumers; also the stored form. A topic's {@code name} is its own. */
  record IndexEntry(Kind kind, String topic, String name) implements IndexMessage {
    public IndexEntry {
      Names.check(topic);
      Names.check(name);
    }

    public static IndexEntry ofTopic(String topic) {
      return new IndexEntry(Kind.TOPIC, topic, topic);
    }
  }

  /** Adds an entry, or removes that of a consumer. Idempotent. */
  record UpdateIndex(IndexEntry entry, boolean present)
      implements IndexMessage, LeaderRequest<IndexUpdated> {}

  /** The response to {@link UpdateIndex}. */
  record IndexUpdated() implements IndexMessage {}

  /** Requests the entries whose keys have a prefix; {@code after} is empty for the first page. */
  record ReadIndex(String prefix, String after) implements IndexMessage, LeaderRequest<IndexPage> {}

  /** Requests the consumers of one topic; {@code after} is empty for the first page. */
  record ReadConsumers(String topic, String after)
      implements IndexMessage, LeaderRequest<IndexPage> {
    public ReadConsumers {
      Names.check(topic);
    }
  }

  /**
   * The response to {@link ReadIndex} and {@link ReadConsumers}; {@code next} is empty on the last
   * page.
   */
  record IndexPage(List<IndexEntry> entries, String next) implements IndexMessage {
    public IndexPage {
      entries = List.copyOf(Ranges.atMost("entries", PAGE_SIZE, entries));
    }
  }
}
