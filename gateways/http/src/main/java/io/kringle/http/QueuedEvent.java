package io.kringle.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * An event that waits for the client of a stream.
 *
 * @param text in pieces, at least one, each made when the connection takes it
 * @param size about how many bytes it keeps in memory
 * @param sent completes when the connection has sent the last piece
 */
record QueuedEvent(Iterable<byte[]> text, int size, CompletableFuture<Void> sent) {
  static QueuedEvent of(byte[] text) {
    return of(List.of(text), text.length);
  }

  static QueuedEvent of(Iterable<byte[]> text, int size) {
    return new QueuedEvent(text, size, new CompletableFuture<>());
  }
}
