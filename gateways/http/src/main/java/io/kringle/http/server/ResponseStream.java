package io.kringle.http.server;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A response body that is produced while it is sent. The connection pulls the next part only when
 * it is writable, so a slow client costs no memory here.
 */
public interface ResponseStream {
  /** The size up to which an array need not be {@linkplain #retained reported}. */
  int SMALL_BYTES = 16 << 10;

  /**
   * A part of the body.
   *
   * @param sent called on the connection's thread when the operating system has taken the part
   */
  // Justification: a part is sent once, and never compared.
  @SuppressWarnings("ArrayRecordComponent")
  record Part(byte[] text, Runnable sent) {}

  /** The bytes to send after a period of silence, so that proxies keep the connection open. */
  // Justification: as above.
  @SuppressWarnings("ArrayRecordComponent")
  record Heartbeat(Duration every, byte[] text) {}

  /** Returns the heartbeat; empty if the format of the body has no room for one. */
  default Optional<Heartbeat> heartbeat() {
    return Optional.empty();
  }

  /**
   * Starts the stream. Called once, before {@link #next}.
   *
   * @param ready to be called, on any thread, when a part is available or the stream ends
   */
  void begin(Runnable ready);

  /** Takes the next part; empty if there is none now. Called on the connection's thread. */
  Optional<Part> next();

  /**
   * Returns the arrays that stay in memory until the client reads on, unless their size is fixed.
   * Called on the connection's thread.
   */
  default List<byte[]> retained() {
    return List.of();
  }

  /**
   * Returns the bytes that end the stream when it has lost its permit; empty if none can follow the
   * parts so far.
   *
   * @param isRevoked false if the permit could only not be verified
   */
  default Optional<byte[]> lastPart(boolean isRevoked) {
    return Optional.empty();
  }

  /**
   * Returns whether the client holds work through this stream. Its loss must be noticed soon, but
   * it may stop reading while it works.
   */
  default boolean holdsWork() {
    return false;
  }

  /** Called before the server closes the connection because it has no memory for the stream. */
  default void shed() {}

  /** Returns whether nothing will follow. */
  boolean isOver();

  /** Releases the stream. Called once, whether it was sent, aborted, or never started. */
  void close();
}
