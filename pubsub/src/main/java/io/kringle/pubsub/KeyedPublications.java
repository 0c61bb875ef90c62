package io.kringle.pubsub;

import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.PublishResult;

/** Publishes messages for the HTTP gateway, whose clients repeat requests. Thread-safe. */
public interface KeyedPublications {
  /**
   * As {@link io.kringle.KringleTopics#publishOnce}, but {@code INVALID} if the key was used here
   * for another payload.
   */
  KringleFuture<PublishResult> publishChecked(
      String topic, String key, byte[] payload, Headers headers);
}
