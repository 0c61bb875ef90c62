package io.kringle.codec;

/**
 * Thrown while a network message is decoded, if it contains a type id that this release does not
 * know. Never leaves the codec.
 */
final class UnknownWireTypeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int number;

  UnknownWireTypeException(int number) {
    super("unknown number " + number, null, false, false);
    this.number = number;
  }

  int number() {
    return number;
  }
}
