package io.kringle.pubsub.protocol.cursor;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.protocol.support.ChunkManifest;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads one page of a topic's messages, and reassembles the chunked ones. */
public final class TopicPageReader {
  private static final int MAX_BYTES = 4 << 20;

  private final TopicsContext context;
  private final String topic;
  private final Consumer<Result<List<Event>>> done;
  private final List<Event> events = new ArrayList<>();
  private final Deque<Ledgers.Item> left = new ArrayDeque<>();
  private int bytes;

  private TopicPageReader(TopicsContext context, String topic, Consumer<Result<List<Event>>> done) {
    this.context = context;
    this.topic = topic;
    this.done = done;
  }

  public static void read(
      TopicsContext context, String topic, long after, Consumer<Result<List<Event>>> done) {
    TopicPageReader page = new TopicPageReader(context, topic, done);
    context.read(Id.ofKey(topic), after, page::found);
  }

  private void found(Result<Ledgers.Page> read) {
    read.proceed(
        done,
        page -> {
          left.addAll(page.items());
          readNext();
        });
  }

  private void readNext() {
    while (!left.isEmpty() && bytes < MAX_BYTES) {
      Ledgers.Item item = left.remove();
      if (ChunkManifest.isManifest(item.payload())) {
        context
            .chunks()
            .read(topic, ChunkManifest.decode(item.payload()), whole -> onReassembled(item, whole));
        return;
      }
      add(item.sequence(), item.payload());
    }
    done.accept(Result.ok(events));
  }

  /** Skips a message whose chunks are no longer retained. */
  private void onReassembled(Ledgers.Item item, Result<Optional<Bytes>> whole) {
    if (whole instanceof Result.Ok<Optional<Bytes>> ok) {
      ok.value().ifPresent(payload -> add(item.sequence(), payload));
      readNext();
    } else {
      done.accept(whole.map(none -> List.of()));
    }
  }

  private void add(long sequence, Bytes payload) {
    bytes += payload.size();
    events.add(new Event(topic, sequence, payload));
  }
}
