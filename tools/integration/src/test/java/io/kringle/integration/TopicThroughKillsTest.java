package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.integration.TopicReader.Heard;
import io.kringle.testkit.Await;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Five nodes with a subscriber on each, and publishers; the topic's root is killed and started
 * again, and then it and another replica of the topic at the same moment. {@code
 * -Dkringle.test.topic.messages=N} publishes more.
 */
@Tag("long")
class TopicThroughKillsTest {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
  private static final String TOPIC = "news";
  private static final int MESSAGES =
      Integer.getInteger("kringle.test.topic.messages", TestSize.of(2_000, 5_000));
  private static final int PUBLISHERS = 32;

  @TempDir Path directory;

  @Test
  void survivingSubscriberGetsEachAcknowledgedMessageOnceInOrder() throws IOException {
    try (ProcessRing ring = new ProcessRing(directory)) {
      ring.found(NAMES);
      keepAll(ring.web("a"));
      Map<String, TopicReader> readers = new LinkedHashMap<>();
      try {
        for (String name : NAMES) {
          readers.put(name, TopicReader.start(ring.web(name), TOPIC));
        }
        TopicWriters writers = new TopicWriters(ring.bases(), TOPIC);
        List<String> victims = rootAndAnother(ring);

        long begin = System.nanoTime();
        publishThroughKills(ring, victims, writers);
        long published = seconds(begin);

        long last = new TreeSet<>(writers.acknowledged().keySet()).last();
        readers.forEach((name, reader) -> awaitAll(name, reader, last));
        System.out.printf(
            "%d acknowledged, %d of unknown outcome, in %d s; all heard after %d s; killed: %s%n",
            writers.acknowledged().size(),
            writers.unknown().size(),
            published,
            seconds(begin),
            victims);
        readers.forEach((name, reader) -> check(name, reader, writers));
        readers.forEach((name, reader) ->
            assertThat(reader.streams() > 1).as(name).isEqualTo(victims.contains(name)));
        assertThat(ring.hasBrokenDown()).isFalse();
      } finally {
        readers.values().forEach(TopicReader::close);
      }
    }
  }

  private static long seconds(long since) {
    return Duration.ofNanos(System.nanoTime() - since).toSeconds();
  }

  /** For subscribers that come back late. */
  private static void keepAll(Web node) {
    String retention = "/v1/topics/" + TOPIC + "/retention?items=" + 2 * MESSAGES;
    assertThat(Web.send(node.at(retention).PUT(BodyPublishers.noBody())).statusCode())
        .isEqualTo(200);
  }

  private static List<String> rootAndAnother(ProcessRing ring) {
    String root = ring.leader(TOPIC, "a");
    List<String> members = new ArrayList<>();
    for (JsonNode member : ring.web("a").json("/v1/locate/" + TOPIC).path("members")) {
      members.add(member.path("id").asString());
    }
    String another =
        NAMES.stream()
            .filter(name -> !name.equals(root) && members.contains(ring.node(name).id()))
            .findFirst()
            .orElseThrow();
    return List.of(root, another);
  }

  /** Publishes in rounds, so that messages remain for each kill however long a restart takes. */
  private static void publishThroughKills(
      ProcessRing ring, List<String> victims, TopicWriters writers) {
    CompletableFuture<Void> first = writers.start(PUBLISHERS, 5 * MESSAGES / 10);
    awaitPublished(writers, 2 * MESSAGES / 10);
    ring.node(victims.get(0)).kill();
    // Publishing continues without the root.
    awaitPublished(writers, 4 * MESSAGES / 10);
    ring.startAll(victims.subList(0, 1));
    Await.join(first);

    CompletableFuture<Void> second = writers.start(PUBLISHERS, 9 * MESSAGES / 10);
    awaitPublished(writers, 6 * MESSAGES / 10);
    // If the two were a majority, publishing continues when one of them is back.
    Processes.killAtOnce(victims.stream().map(ring::node).toList());
    ring.startAll(victims);
    Await.join(second);

    Await.join(writers.start(PUBLISHERS, MESSAGES));
  }

  private static void awaitPublished(TopicWriters writers, int many) {
    Await.await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> writers.acknowledged().size() >= many);
  }

  private static void awaitAll(String name, TopicReader reader, long last) {
    Await.await()
        .alias(name)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> reader.last() >= last);
  }

  private static void check(String name, TopicReader reader, TopicWriters writers) {
    assertThat(reader.missed()).as(name).isEmpty();
    Map<String, Long> numbers = new LinkedHashMap<>();
    long next = 1;
    for (Heard heard : reader.heard()) {
      assertThat(heard.sequence()).as(name).isEqualTo(next++);
      assertThat(numbers.put(heard.text(), heard.sequence())).as("%s: %s", name, heard).isNull();
    }
    writers
        .acknowledged()
        .forEach((number, text) -> assertThat(numbers.remove(text)).as(name).isEqualTo(number));
    assertThat(writers.unknown()).as(name).containsAll(numbers.keySet());
  }
}
