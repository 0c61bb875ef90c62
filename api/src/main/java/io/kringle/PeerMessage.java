package io.kringle;

import java.nio.charset.StandardCharsets;

/** A message or request that another node sent through a {@link PeerChannel}. */
public interface PeerMessage {
  /** Returns the id of the sending node, which that node has proved. */
  String sender();

  /** Returns the content. The array belongs to the handler. */
  byte[] payload();

  /** Returns the content, decoded as UTF-8. */
  default String text() {
    return new String(payload(), StandardCharsets.UTF_8);
  }
}
