package io.kringle.common.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

final class ControlCharactersTest {
  private static final String HOSTILE = "a\n\t\u001b[2J\u009b1m\\ £ё";

  @Test
  void textBecomesOneLineAndIsNotEscapedTwice() {
    String escaped = ControlCharacters.escape(HOSTILE);

    assertThat(escaped).isEqualTo("a\\n\\t\\u001b[2J\\u009b1m\\ £ё");
    assertThat(ControlCharacters.escape(escaped)).isEqualTo(escaped);
  }

  @Test
  void bytesAreEscapedLikeTextAndOthersStay() {
    byte[] notUtf8 = {(byte) 0xFF, (byte) 0xC2, 'a', (byte) 0xC2};

    assertThat(ControlCharacters.escape(HOSTILE.getBytes(UTF_8), false))
        .asString(UTF_8)
        .isEqualTo(ControlCharacters.escape(HOSTILE));
    assertThat(ControlCharacters.escape(HOSTILE.getBytes(UTF_8), true))
        .asString(UTF_8)
        .startsWith("a\n\t\\u001b");
    assertThat(ControlCharacters.escape(notUtf8, false)).isEqualTo(notUtf8);
  }

  @Test
  void neitherAnArgumentNorAnExceptionForgesALineOfTheLog() {
    Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    LogQueue queue = new LogQueue(() -> 0);
    var backend = new EventRecordingLogger(new SubstituteLogger("test", events, false), events);
    Exception harmless = new IllegalStateException("plain");

    new QueuedLogger(backend, queue)
        .warn("failed: {}", HOSTILE, new IllegalStateException("outer", new Error("x\nforged")));
    new QueuedLogger(backend, queue).warn("failed", harmless);
    queue.flush();

    assertThat(events.element().getMessage()).doesNotContain("\n", "\u001b");
    assertThat(events.remove().getThrowable()).hasRootCauseMessage("java.lang.Error: x\\nforged");
    assertThat(events.remove().getThrowable()).isSameAs(harmless);
  }
}
