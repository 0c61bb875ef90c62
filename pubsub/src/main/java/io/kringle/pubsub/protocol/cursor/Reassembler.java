package io.kringle.pubsub.protocol.cursor;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.ChunkManifest;
import io.kringle.pubsub.protocol.support.TopicsContext;
import java.time.Duration;
import java.util.Optional;

/**
 * Fetches a large message that is stored in chunks, for the subscriber that needs it next. The
 * message is requested only when it can be delivered, so it is held for at most one step.
 */
final class Reassembler {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final TopicsContext context;
  private final String topic;
  private final boolean isForManifests;
  private Optional<NumberedMessage> whole = Optional.empty();
  private boolean isInFlight;

  /** Creates a reassembler; if {@code isForManifests}, manifests are delivered as they are. */
  Reassembler(TopicsContext context, String topic, boolean isForManifests) {
    this.context = context;
    this.topic = topic;
    this.isForManifests = isForManifests;
  }

  boolean isInFlight() {
    return isInFlight;
  }

  Optional<NumberedMessage> find(long next) {
    return whole.filter(message -> message.sequence() == next);
  }

  /** Returns whether the item still has to be reassembled. */
  boolean isManifest(NumberedMessage item) {
    return !isForManifests
        && ChunkManifest.isManifest(item.payload())
        && find(item.sequence()).isEmpty();
  }

  int size(NumberedMessage item) {
    return isManifest(item) ? ChunkManifest.decode(item.payload()).size() : item.payload().size();
  }

  /**
   * Starts to reassemble a message, unless a read is in flight.
   *
   * @param here called when the message is complete
   * @param gone called if a chunk is no longer retained
   * @param again called when the read should be retried
   */
  void begin(NumberedMessage item, Runnable here, Runnable gone, Runnable again) {
    if (isInFlight) {
      return;
    }
    isInFlight = true;
    context
        .chunks()
        .read(topic, item.payload())
        .start(result -> {
          if (result instanceof Result.Ok<Optional<Bytes>> ok) {
            isInFlight = false;
            whole =
                ok.value().map(bytes -> new NumberedMessage(item.sequence(), bytes, item.time()));
            (whole.isPresent() ? here : gone).run();
          } else {
            context.after(RETRY_DELAY, () -> retry(again));
          }
        });
  }

  private void retry(Runnable again) {
    isInFlight = false;
    again.run();
  }

  void drop() {
    whole = Optional.empty();
  }
}
