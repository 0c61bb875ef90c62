package io.kringle.sim.topics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * What was published, acknowledged and handed to subscribers, seen from above; and what of that
 * must not be.
 *
 * <p>Every message has a text of its own. So what is to hold of a topic is simple: a number is one
 * text's for ever, whichever node tells it, and a text has one number, however often it is
 * published with the same key.
 */
final class TopicsChecker {
  private final LongSupplier now;
  private final Map<String, TreeMap<Long, String>> topics = new HashMap<>();
  private final Map<String, Long> numbers = new HashMap<>();
  private final List<Publication> publications = new ArrayList<>();
  private final Map<String, Publication> byText = new HashMap<>();
  private final Set<String> isAcknowledged = new HashSet<>();

  /** By text: how many tries to publish it were not told that it certainly was not published. */
  private final Map<String, Integer> mayBePublished = new HashMap<>();

  private final List<Offered> offers = new ArrayList<>();
  private final Map<String, Offered> offersByText = new HashMap<>();
  private final Delays delays = new Delays();
  private Optional<String> violation = Optional.empty();
  private long published;
  private long delivered;
  private long lost;
  private long duplicated;
  private long reordered;
  private long beyond;
  private long handled;
  private long handledAgain;
  private long deadLetters;
  private long noAcceptor;

  TopicsChecker(LongSupplier now) {
    this.now = now;
  }

  /** A message that a publisher wants to publish. */
  record Publication(String topic, String text, long at) {}

  /** Whether no member of a group can handle a message, where there are such. */
  static boolean isPoison(String text) {
    return text.endsWith("7");
  }

  long now() {
    return now.getAsLong();
  }

  // ---- publishing

  Publication publish(String topic) {
    Publication publication =
        new Publication(topic, "message %d".formatted(publications.size()), now());
    publications.add(publication);
    byText.put(publication.text(), publication);
    mayBePublished.put(publication.text(), 0);
    return publication;
  }

  /** A node is asked to publish it. */
  void tried(Publication publication) {
    mayBePublished.merge(publication.text(), 1, Integer::sum);
  }

  /** The publisher hears that a try certainly has not published it, and will not. */
  void unpublished(Publication publication) {
    mayBePublished.merge(publication.text(), -1, Integer::sum);
  }

  void acknowledged(Publication publication, long number) {
    published += isAcknowledged.add(publication.text()) ? 1 : 0;
    seen(publication.topic(), number, publication.text());
  }

  /** The highest number of a topic that any node has told; 0 if there is none. */
  long last(String topic) {
    TreeMap<Long, String> known = topics.getOrDefault(topic, new TreeMap<>());
    return known.isEmpty() ? 0 : known.lastKey();
  }

  private void seen(String topic, long number, String text) {
    String before = topics.computeIfAbsent(topic, any -> new TreeMap<>()).put(number, text);
    if (before != null && !before.equals(text)) {
      duplicated++;
      violation("%s has '%s' and '%s' under number %d".formatted(topic, before, text, number));
    }
    Long other = numbers.put(text, number);
    if (other != null && other != number) {
      duplicated++;
      violation("%s has '%s' under the numbers %d and %d".formatted(topic, text, other, number));
    }
    if (!byText.containsKey(text)) {
      violation("%s has '%s', which was never published".formatted(topic, text));
    }
  }

  // ---- delivery

  void delivered(String topic, long number, String text, long confirmedAt) {
    delivered++;
    seen(topic, number, text);
    Publication publication = byText.get(text);
    if (publication != null && publication.at() >= confirmedAt) {
      delays.add(now() - publication.at());
    }
  }

  void lost(long count, String subscriber) {
    if (count > 0) {
      lost += count;
      violation(count + " messages are lost to " + subscriber);
    }
  }

  void duplicated(long number, String subscriber) {
    duplicated++;
    violation("number " + number + " came again to " + subscriber);
  }

  void reordered(long number, String subscriber) {
    reordered++;
    violation("number " + number + " came late to " + subscriber);
  }

  void beyond(long count, String topic) {
    if (count > 0) {
      beyond += count;
      violation("%s has kept %d messages too many".formatted(topic, count));
    }
  }

  /**
   * A subscriber that was confirmed before a message was published is to get it: its number is not
   * before the first one that the subscriber was to get.
   */
  void checkBegin(String topic, long first, long confirmedAt, String subscriber) {
    long early =
        publications.stream()
            .filter(each -> each.topic().equals(topic) && each.at() > confirmedAt)
            .filter(each -> numbers.getOrDefault(each.text(), first) < first)
            .count();
    lost(early, subscriber + ", confirmed too early");
  }

  // ---- groups

  /** A member of a group is handed a message. */
  void handed(String topic, long number, String text) {
    seen(topic, number, text);
  }

  /**
   * A member of a group acknowledges a message.
   *
   * @param again whether one has done so before
   */
  void acknowledgedByMember(boolean again) {
    handled++;
    handledAgain += again ? 1 : 0;
  }

  /** A group's dead letters have a message; returns its number on its topic. */
  long deadLettered(String text, String group) {
    deadLetters++;
    Long number = numbers.get(text);
    if (number == null || !isPoison(text)) {
      violation("%s has given up '%s', which can be handled".formatted(group, text));
    }
    return number == null ? 0 : number;
  }

  /** How many of a topic's messages that were published after {@code since} are not among these. */
  long unseen(String topic, long since, Set<Long> numbersSeen) {
    return topics.getOrDefault(topic, new TreeMap<>()).entrySet().stream()
        .filter(each -> !numbersSeen.contains(each.getKey()))
        .map(each -> byText.get(each.getValue()))
        .filter(publication -> publication != null && publication.at() > since)
        .count();
  }

  // ---- anycast

  /** A message that is offered to some of a topic's subscribers. */
  static final class Offered {
    private final String text;
    private final int acceptors;
    private final boolean idempotent;
    private int handled;
    private boolean isUnhandled;
    private boolean answered;

    private Offered(String text, int acceptors, boolean idempotent) {
      this.text = text;
      this.acceptors = acceptors;
      this.idempotent = idempotent;
    }

    String text() {
      return text;
    }
  }

  Offered offer(int acceptors, boolean idempotent) {
    Offered offered = new Offered("offer %d".formatted(offers.size()), acceptors, idempotent);
    offers.add(offered);
    offersByText.put(offered.text, offered);
    return offered;
  }

  /** A subscriber accepts it. */
  void handled(String text) {
    Offered offered = offersByText.get(text);
    if (offered == null) {
      violation("'" + text + "' was never offered");
    } else {
      offered.handled++;
    }
  }

  /**
   * The asker hears what came of it.
   *
   * @param isUnhandled whether it was told that certainly no subscriber has handled it
   */
  void anycastCompleted(Offered offered, boolean isUnhandled, boolean wasRefused) {
    if (offered.answered) {
      violation("the origin of '" + offered.text + "' was told twice");
    }
    offered.answered = true;
    offered.isUnhandled = isUnhandled;
    noAcceptor += wasRefused ? 1 : 0;
  }

  private long handledTwice() {
    return offers.stream()
        .filter(each -> !each.idempotent && each.handled > each.acceptors)
        .count();
  }

  // ---- the verdict

  void violation(String what) {
    violation = violation.or(() -> Optional.of(what));
  }

  /** The first thing that must not be. */
  Optional<String> violation() {
    for (Offered each : offers) {
      if (!each.idempotent && each.handled > each.acceptors) {
        violation("'%s' was handled %d times".formatted(each.text, each.handled));
      }
      if (!each.idempotent && each.isUnhandled && each.handled > 0) {
        violation(
            "'%s' was handled, though its asker was told that it was not".formatted(each.text));
      }
    }
    for (Publication each : publications) {
      if (mayBePublished.getOrDefault(each.text(), 0) == 0 && numbers.containsKey(each.text())) {
        violation(
            "'%s' was published, though its publisher was told that it was not"
                .formatted(each.text()));
      }
    }
    return violation;
  }

  Delays delays() {
    return delays;
  }

  TopicsCounts counts() {
    return new TopicsCounts(
        published,
        delivered,
        lost,
        duplicated,
        reordered,
        beyond,
        offers.size(),
        handledTwice(),
        noAcceptor,
        handled,
        handledAgain,
        deadLetters);
  }
}
