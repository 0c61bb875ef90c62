package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.common.io.Logs;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** The lines and levels that reach SLF4J. */
@Isolated("it reads the log")
@Tag("integration")
final class LifecycleLogTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(EventLine.LOGGER);
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
      };

  @BeforeEach
  void capture() {
    appender.start();
    Logs.flush();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void restore() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  @ParameterizedTest
  @CsvSource({
    "node-dead, WARN",
    "disk-full, WARN",
    "memory-full, WARN",
    "arc-unavailable, WARN",
    "node-returned, INFO"
  })
  void faultEventsAreLoggedAsWarnings(String event, String level) {
    EventLog.TO_SLF4J.accept(event + " a=b");

    Logs.flush();
    assertThat(lines).contains(level + " " + event + " a=b");
  }

  @Test
  void aNodeLogsItsStartAndItsStop() {
    String id;
    try (Kringle node = Kringle.builder().startAndWait()) {
      id = node.id();
      String addresses = " at=%s security=open ".formatted(node.endpoint());
      Logs.flush();
      assertThat(lines)
          .filteredOn(line -> line.startsWith("INFO node-started node=" + id + " version="))
          .singleElement()
          .asString()
          .contains(addresses)
          .doesNotContain("version=unknown");
    }
    Logs.flush();
    assertThat(lines)
        .anyMatch(line -> line.matches("INFO node-stopped node=" + id + " uptime=\\d+s"));
  }

  @Test
  void founderWithoutSeedsAndDataIsWarnedWhenASecondMemberJoins() {
    try (Kringle first = Kringle.builder().startAndWait()) {
      assertThat(first.health().await().warnings()).noneMatch(line -> line.contains("second-ring"));
      try (Kringle second = Kringle.builder().seeds(first.endpoint()).startAndWait()) {
        assertThat(first.health().await().warnings())
            .anyMatch(line -> line.contains("no seeds") && line.endsWith("[second-ring-risk]"));
        assertThat(second.health().await().warnings())
            .noneMatch(line -> line.contains("second-ring"));
        Logs.flush();
        assertThat(lines).anyMatch(line -> line.startsWith("WARN second-ring-risk"));
      }
    }
  }

  @Test
  void aNodeThatCannotJoinLogsTheReason() {
    assertThatThrownBy(() ->
            Kringle.builder().seeds("127.0.0.1:1").set("start-timeout", "100ms").startAndWait())
        .isInstanceOf(KringleException.class);

    Logs.flush();
    assertThat(lines).anyMatch(line -> line.matches("WARN node-failed .* reason=.*127.0.0.1:1.*"));
  }
}
