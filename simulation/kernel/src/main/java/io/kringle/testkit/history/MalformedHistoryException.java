package io.kringle.testkit.history;

import java.io.IOException;

/** Signals an invalid history file. The message names the first invalid line and the reason. */
public final class MalformedHistoryException extends IOException {
  private static final long serialVersionUID = 1L;

  MalformedHistoryException(long line, String reason) {
    super("line " + line + ": " + reason);
  }
}
