package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleTopics;
import io.kringle.Retention;
import io.kringle.common.io.Logs;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("it reads the log")
final class SkippedMessagesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.kringle.pubsub");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  @Test
  void aGroupLogsTheMessagesThatItsTopicHasDropped() {
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      KringleTopics topics = ring.node(0).topics();
      topics
          .setRetention(
              "news",
              new Retention(5, 1 << 20, Duration.ofDays(1))
                  .backlog(1, Retention.WhenFull.DROP_OLDEST))
          .await();
      topics.join("news", "all", message -> {}, GroupOptions.DEFAULT).await().close();
      ring.run(MINUTE);
      IntStream.range(0, 20).forEach(i -> topics.publish("news", "text").await());

      topics.join("news", "all", message -> {}, GroupOptions.DEFAULT).await();
      ring.run(MINUTE);
    }

    Logs.flush();
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .satisfiesExactly(
            line -> assertThat(line).contains("has lost 15 messages from number 1 on"),
            line -> assertThat(line).contains("a member of 'all' of 'news' has ended"));
  }
}
