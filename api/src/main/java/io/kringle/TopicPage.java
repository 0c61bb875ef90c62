package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * One page of the topics of a ring, as returned by {@link KringleTopics#list}.
 *
 * @param topics up to 100 topics, in the UTF-8 order of their names. May be empty even if more
 *     pages follow
 * @param next the argument {@code after} for the next page; empty on the last page
 */
public record TopicPage(List<TopicStatus> topics, Optional<String> next) {
  /** Copies the list. */
  public TopicPage {
    topics = List.copyOf(topics);
  }
}
