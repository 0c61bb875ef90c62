package io.kringle.ring.wire;

/** Aborts decoding a message that contains an unknown record type. Never leaves the codec. */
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
