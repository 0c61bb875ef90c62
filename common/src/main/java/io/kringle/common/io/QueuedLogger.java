package io.kringle.common.io;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Formats a line at once, because its arguments may change, and queues it for the backend. */
final class QueuedLogger extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1L;

  /** The assumed heap of an exception with its stack trace and its causes. */
  private static final int EXCEPTION_BYTES = 8_192;

  private final transient Logger backend;
  private final transient LogQueue queue;

  QueuedLogger(Logger backend, LogQueue queue) {
    this.backend = backend;
    this.queue = queue;
    name = backend.getName();
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      @Nullable String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable thrown) {
    // Any argument may be a user's text.
    String line =
        ControlCharacters.escape(
            String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments)));
    long bytes = 2L * line.length();
    if (thrown != null) {
      bytes += EXCEPTION_BYTES + 2L * String.valueOf(thrown.getMessage()).length();
    }
    queue.add(bytes, () -> write(level, line, thrown == null ? null : EscapedException.of(thrown)));
  }

  private void write(Level level, String line, @Nullable Throwable thrown) {
    switch (level) {
      case TRACE -> backend.trace(line, thrown);
      case DEBUG -> backend.debug(line, thrown);
      case INFO -> backend.info(line, thrown);
      case WARN -> backend.warn(line, thrown);
      case ERROR -> backend.error(line, thrown);
    }
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return QueuedLogger.class.getName();
  }

  @Override
  public boolean isTraceEnabled() {
    return backend.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return backend.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return backend.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return backend.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return backend.isErrorEnabled();
  }
}
