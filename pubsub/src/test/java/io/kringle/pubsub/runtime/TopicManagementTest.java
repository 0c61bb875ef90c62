package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleTopics;
import io.kringle.Retention;
import io.kringle.SubscribeOptions;
import io.kringle.TopicMessage;
import io.kringle.TopicPage;
import io.kringle.TopicStatus;
import io.kringle.TopicSubscription;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics are listed, described and deleted on a simulated ring. */
@Tag("long")
final class TopicManagementTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final SubscribeOptions OLDEST =
      SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.After(0));

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final KringleTopics topics = ring.node(0).topics();
  private final KringleTopics other = ring.node(1).topics();

  @AfterEach
  void close() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }

  private void settle() {
    ring.run(Duration.ofSeconds(5));
  }

  private void publish(String topic, int count) {
    IntStream.range(0, count)
        .mapToObj(i -> topics.publish(topic, "12345"))
        .toList()
        .forEach(this::get);
  }

  private TopicStatus status(String topic) {
    return get(other.describe(topic)).orElseThrow();
  }

  private List<String> names(String prefix) {
    List<String> names = new ArrayList<>();
    Optional<String> after = Optional.of("");
    while (after.isPresent()) {
      TopicPage page = get(other.list(prefix, after.get()));
      page.topics().forEach(topic -> names.add(topic.name()));
      after = page.next();
    }
    return names;
  }

  /** Leaves a durable subscription and a group at offset 2, and publishes up to 5. */
  private void consumeTwoOfFive() {
    TopicSubscription durable =
        get(topics.subscribe("news", message -> {}, SubscribeOptions.DEFAULT.durable("audit")));
    GroupMembership member = get(topics.join("news", "mail", message -> {}, GroupOptions.DEFAULT));
    publish("news", 2);
    settle();
    assertThat(status("news").groups())
        .containsExactly(
            new TopicStatus.Group("mail", 2, 0, 1, 0, Optional.empty(), Optional.empty()));
    assertThat(status("news").subscribers()).isEqualTo(2);
    get(durable.cancel());
    get(member.leave());
    publish("news", 3);
    settle();
  }

  @Test
  void theLagCountsOnlyRetainedMessages() {
    consumeTwoOfFive();
    assertThat(status("news"))
        .isEqualTo(
            new TopicStatus(
                "news",
                Retention.DEFAULT,
                1,
                5,
                25,
                0,
                List.of(new TopicStatus.Durable("audit", 2, 3, Optional.empty(), Optional.empty())),
                List.of(
                    new TopicStatus.Group("mail", 2, 3, 0, 0, Optional.empty(), Optional.empty())),
                false));

    get(
        topics.setRetention(
            "news", new Retention(2, 1_000, MINUTE, 1, Retention.WhenFull.DROP_OLDEST)));

    TopicStatus trimmed = status("news");
    assertThat(List.of(trimmed.firstSequence(), trimmed.bytes())).containsExactly(4L, 10L);
    assertThat(trimmed.groups().get(0).lag()).isEqualTo(2);
    assertThat(trimmed.durables().get(0).lag()).isEqualTo(2);
  }

  @Test
  void oneNodeReportsTheLagOfAGroupWithoutMembersUntilItIsDeleted() {
    consumeTwoOfFive();
    assertThat(lagSeries())
        .containsExactly("kringle_topics_group_lag{group=\"mail\",topic=\"news\"} 3.0");
    get(topics.delete("news"));
    assertThat(lagSeries()).isEmpty();
  }

  private List<String> lagSeries() {
    List<String> lines = List.of();
    for (int scrape = 0; scrape < 2; scrape++) {
      ring.run(Duration.ofSeconds(15));
      lines =
          IntStream.range(0, 3)
              .boxed()
              .flatMap(node -> get(ring.node(node).metrics()).lines())
              .toList();
    }
    return lines.stream().filter(line -> line.startsWith("kringle_topics_group_lag")).toList();
  }

  @Test
  void aDeletedTopicForgetsEverythingButItsSequenceNumbers() {
    consumeTwoOfFive();
    get(topics.setRetention("news", new Retention(5_000, 64 << 20, Duration.ofDays(2))));
    for (int i = 0; i < 25; i++) {
      publish("news", 100);
    }
    get(topics.publish("news", new byte[1 << 20]));
    long last = get(topics.publishOnce("news", "key", new byte[1])).sequence();
    assertThat(status("news").bytes()).isGreaterThan(1 << 20);

    assertThat(get(other.delete("news"))).isTrue();

    assertThat(get(other.describe("news"))).isEmpty();
    assertThat(names("")).isEmpty();
    assertThat(get(other.delete("news"))).isFalse();
    assertThat(get(topics.publishOnce("news", "key", new byte[1])).sequence()).isEqualTo(last + 1);
    assertThat(names("")).containsExactly("news");
    assertThat(status("news").bytes()).isEqualTo(1);

    List<TopicMessage> received = new ArrayList<>();
    get(other.subscribe("news", received::add, OLDEST.allowGaps()));
    get(other.subscribe("news", received::add, SubscribeOptions.DEFAULT.durable("audit")));
    get(other.join("news", "mail", received::add, GroupOptions.DEFAULT));
    settle();
    assertThat(received)
        .as("only the subscriber from the oldest message")
        .extracting(TopicMessage::sequence)
        .containsExactly(last + 1);
  }

  @Test
  void subscribersAndGroupsWithMembersOutliveADeletion() {
    List<Long> plain = new ArrayList<>();
    List<Long> group = new ArrayList<>();
    List<Long> durable = new ArrayList<>();
    get(other.subscribe("news", message -> plain.add(message.sequence())));
    get(other.join("news", "mail", message -> group.add(message.sequence()), GroupOptions.DEFAULT));
    get(
        other.subscribe(
            "news",
            message -> durable.add(message.sequence()),
            SubscribeOptions.DEFAULT.durable("audit")));
    publish("news", 1);
    settle();

    get(topics.delete("news"));
    settle();
    publish("news", 1);
    settle();

    assertThat(plain).containsExactly(1L, 2L);
    assertThat(group).containsExactly(1L, 2L);
    assertThat(durable).containsExactly(1L);
    assertThat(status("news").durables()).isEmpty();
    assertThat(status("news").groups())
        .containsExactly(
            new TopicStatus.Group("mail", 2, 0, 1, 0, Optional.empty(), Optional.empty()));
  }

  @Test
  void namesArePagedInOrderAndOutliveTheNodeThatRegisteredThem() {
    List<String> many = IntStream.range(100, 210).mapToObj(i -> "a/" + i).toList();
    many.stream().map(name -> topics.publish(name, "x")).toList().forEach(this::get);
    List.of("a", "b").forEach(name -> publish(name, 1));
    settle();
    ring.crash(0);
    ring.run(Duration.ofSeconds(20));

    assertThat(names("a/")).isEqualTo(many);
    assertThat(names("a")).hasSize(111).startsWith("a");
    assertThat(names("b")).containsExactly("b");
  }
}
