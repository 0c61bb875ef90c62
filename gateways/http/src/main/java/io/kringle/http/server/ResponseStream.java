package io.kringle.http.server;

import java.time.Duration;
import java.util.Optional;

/**
 * The body of an answer that is still being made while it is sent. The connection asks for the next
 * part when it has room, so that a slow client costs no memory here.
 */
public interface ResponseStream {
  /**
   * A part of the body.
   *
   * @param sent called on the connection's thread when the operating system has taken the part
   */
  // Justification: a part is sent once, and never compared.
  @SuppressWarnings("ArrayRecordComponent")
  record Part(byte[] text, Runnable sent) {}

  /**
   * What is sent when there was nothing to send for a time, so that proxies keep the connection.
   */
  // Justification: as above.
  @SuppressWarnings("ArrayRecordComponent")
  record Heartbeat(Duration every, byte[] text) {}

  /** Returns the heartbeat. */
  Heartbeat heartbeat();

  /**
   * Begins to be sent. Called once, before {@link #next}.
   *
   * @param ready to be called, on any thread, whenever there is something again, or the end
   */
  void begin(Runnable ready);

  /** Takes the next part; empty if there is none now. Called on the connection's thread. */
  Optional<Part> next();

  /** Returns whether nothing will follow. */
  boolean isOver();

  /** Frees what it holds. Called once, whether it was sent, broken off, or never begun. */
  void close();
}
