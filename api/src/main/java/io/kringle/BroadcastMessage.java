package io.kringle;

import java.nio.charset.StandardCharsets;

/**
 * A message sent to all nodes of the ring.
 *
 * @param origin the id of the sending node
 * @param payload the content; the array must not be modified
 */
// Justification: the array is passed on once, and these records are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record BroadcastMessage(String origin, byte[] payload) {

  /** Returns the payload decoded as UTF-8. Malformed input is replaced with U+FFFD. */
  public String text() {
    return new String(payload, StandardCharsets.UTF_8);
  }
}
