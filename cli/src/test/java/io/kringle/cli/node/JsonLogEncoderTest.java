package io.kringle.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.kringle.node.process.EventLine;
import io.kringle.ring.Event;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A log message is one line of JSON, whatever a peer or an exception puts into it. */
class JsonLogEncoderTest {
  @Test
  void hostileTextAndAStackTraceStayInOneObject() throws IOException {
    String hostile = "a\" forged=\"b\\\n$1 \u001b";
    String message =
        "refused "
            + EventLine.fields(Event.of("refused").with("reason", hostile).with("at", "h:1"));
    Throwable thrown = new IllegalStateException("outer\n", new IOException("inner"));
    LoggingEvent logged =
        new LoggingEvent(
            "", new LoggerContext().getLogger(EventLine.LOGGER), Level.WARN, message, thrown, null);

    String line = new String(new JsonLogEncoder().encode(logged), UTF_8);

    assertThat(line).endsWith("\n").hasLineCount(1);
    JsonNode json = new ObjectMapper().readTree(line);
    assertThat(json.path("event").asString()).isEqualTo("refused");
    assertThat(json.path("fields")).extracting(JsonNode::asString).containsExactly(hostile, "h:1");
    assertThat(json.path("exception").asString())
        .contains("\tat ", "Caused by: java.io.IOException");
  }
}
