package io.kringle.pubsub.protocol.cursor;

import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.protocol.support.ChunkManifest;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Reads one page of a topic's messages, and reassembles the chunked ones. */
public final class TopicPageReader {
  private static final int MAX_BYTES = 4 << 20;

  private final TopicsContext context;
  private final String topic;
  private final List<Event> events = new ArrayList<>();

  private int bytes;

  private TopicPageReader(TopicsContext context, String topic) {
    this.context = context;
    this.topic = topic;
  }

  public static Async<List<Event>> read(TopicsContext context, String topic, long after) {
    return context
        .read(LedgerName.of(topic), after)
        .then(page -> new TopicPageReader(context, topic).readOn(page.items().iterator()));
  }

  /** Skips a message whose chunks are no longer retained. */
  private Async<List<Event>> readOn(Iterator<Ledgers.Item> items) {
    while (items.hasNext() && bytes < MAX_BYTES) {
      Ledgers.Item item = items.next();
      if (ChunkManifest.isManifest(item.payload())) {
        return context
            .chunks()
            .read(topic, item.payload())
            .then(whole -> {
              whole.ifPresent(payload -> add(item, payload));
              return readOn(items);
            });
      }
      add(item, item.payload());
    }
    return Async.of(events);
  }

  private void add(Ledgers.Item item, Bytes payload) {
    bytes += payload.size();
    events.add(new Event(topic, item.sequence(), payload, item.time(), 1));
  }
}
