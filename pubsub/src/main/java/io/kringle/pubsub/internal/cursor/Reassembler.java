package io.kringle.pubsub.internal.cursor;

import io.kringle.pubsub.internal.Manifest;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.ring.Bytes;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.Optional;

/**
 * The large message that one cursor has put together or waits for; most never have one. It is asked
 * for only when there is room for it, so it is not kept for longer than a step.
 */
final class Reassembler {
  /** Until pieces that could not be read are asked for again. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final TopicSource source;
  private final boolean isForManifests;
  private Optional<NumberedMessage> whole = Optional.empty();
  private boolean isInFlight;

  /**
   * Of one cursor.
   *
   * @param isForManifests whether its subscriber takes manifests for what they are
   */
  Reassembler(TopicSource source, boolean isForManifests) {
    this.source = source;
    this.isForManifests = isForManifests;
  }

  boolean isInFlight() {
    return isInFlight;
  }

  /** The message of this number, if it is here. */
  Optional<NumberedMessage> find(long next) {
    return whole.filter(message -> message.sequence() == next);
  }

  /** Whether something is a message's manifest, and not the message. */
  boolean isManifest(NumberedMessage item) {
    return !isForManifests
        && Manifest.isManifest(item.payload())
        && find(item.sequence()).isEmpty();
  }

  /** How large the message is or will be. */
  int size(NumberedMessage item) {
    return isManifest(item) ? Manifest.decode(item.payload()).size() : item.payload().size();
  }

  /**
   * Puts the message of a manifest together, if none is under way.
   *
   * @param here called when it is here
   * @param gone called when it is not kept any more
   * @param again called when it is to be tried again
   */
  void begin(NumberedMessage item, Runnable here, Runnable gone, Runnable again) {
    if (isInFlight) {
      return;
    }
    isInFlight = true;
    source
        .context()
        .chunks()
        .read(
            source.topic(),
            Manifest.decode(item.payload()),
            result -> read(item, result, here, gone, again));
  }

  private void read(
      NumberedMessage item,
      Result<Optional<Bytes>> result,
      Runnable here,
      Runnable gone,
      Runnable again) {
    if (result instanceof Result.Ok<Optional<Bytes>> ok) {
      isInFlight = false;
      whole = ok.value().map(bytes -> new NumberedMessage(item.sequence(), bytes));
      (whole.isPresent() ? here : gone).run();
    } else {
      source
          .context()
          .world()
          .after(
              RETRY_DELAY,
              () -> {
                isInFlight = false;
                again.run();
              });
    }
  }

  void drop() {
    whole = Optional.empty();
  }
}
