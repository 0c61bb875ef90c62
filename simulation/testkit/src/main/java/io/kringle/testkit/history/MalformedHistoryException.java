package io.kringle.testkit.history;

import java.io.IOException;

/** Signals an invalid file of recorded operations, naming the first bad line and why. */
public final class MalformedHistoryException extends IOException {
  private static final long serialVersionUID = 1L;

  MalformedHistoryException(long line, String reason) {
    super("line " + line + ": " + reason);
  }
}
