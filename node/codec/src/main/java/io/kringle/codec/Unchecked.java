package io.kringle.codec;

/** Rethrows exceptions from method handles, whose targets here throw no checked exceptions. */
final class Unchecked {
  private Unchecked() {}

  /** Throws an unchecked exception; returns an error to throw for a checked one. */
  static AssertionError rethrow(Throwable thrown) {
    if (thrown instanceof RuntimeException exception) {
      throw exception;
    }
    if (thrown instanceof Error error) {
      throw error;
    }
    return new AssertionError(
        "a record's constructor or accessor threw a checked exception", thrown);
  }
}
