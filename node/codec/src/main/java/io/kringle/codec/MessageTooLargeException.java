package io.kringle.codec;

/** Thrown when an encoded message would exceed the codec's size limit. */
public final class MessageTooLargeException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  MessageTooLargeException(String message, Throwable cause) {
    super(message, cause);
  }
}
