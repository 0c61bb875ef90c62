package io.kringle.common.io;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.stream.Stream;

/** A copy of an exception for the log, whose messages cannot forge a line. */
final class EscapedException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Bounds the causes and suppressed exceptions, which may form a cycle or a very long chain. */
  private static final int MAX_PARTS = 100;

  private final boolean isChanged;

  private EscapedException(Throwable original, Set<Throwable> seen) {
    super(ControlCharacters.escape(original.toString()));
    setStackTrace(original.getStackTrace());
    Throwable cause = original.getCause();
    if (cause != null && seen.size() < MAX_PARTS && seen.add(cause)) {
      initCause(new EscapedException(cause, seen));
    }
    for (Throwable suppressed : original.getSuppressed()) {
      if (seen.size() < MAX_PARTS && seen.add(suppressed)) {
        addSuppressed(new EscapedException(suppressed, seen));
      }
    }
    isChanged =
        !original.toString().equals(getMessage())
            || Stream.concat(Stream.ofNullable(getCause()), Stream.of(getSuppressed()))
                .anyMatch(part -> ((EscapedException) part).isChanged);
  }

  /** Returns the exception itself if it has no control character, so that it keeps its class. */
  static Throwable of(Throwable thrown) {
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    seen.add(thrown);
    EscapedException copy = new EscapedException(thrown, seen);
    return copy.isChanged ? copy : thrown;
  }
}
