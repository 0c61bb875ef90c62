package io.kringle.pubsub;

import io.kringle.KringleFuture;
import io.kringle.TopicPage;
import java.util.function.Predicate;

/** Lists the topics that an access token may see, for the HTTP gateway. Thread-safe. */
public interface TopicListing {
  /**
   * As {@link io.kringle.KringleTopics#list}, in a ring that has only the visible topics.
   *
   * @param isVisible tests a name, on the event loop
   */
  KringleFuture<TopicPage> list(String prefix, String after, Predicate<String> isVisible);
}
