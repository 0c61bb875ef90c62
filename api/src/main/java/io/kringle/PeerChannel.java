package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * An ordered stream of messages and requests to one node, opened by {@link KringlePeers#connect}.
 * Thread-safe.
 *
 * <p>While both nodes run, the peer handles each message exactly once and in order, even if the
 * network path is lost or replaced. The channel fails if either node restarts, or if the peer is
 * silent for {@code kringle.peers.channel-timeout} (default: 1 minute). Messages in flight then
 * fail with {@code OUTCOME_UNKNOWN} and are never sent again; all others fail with {@code
 * UNAVAILABLE}. To continue, open a new channel.
 *
 * <p>Up to 256 messages or 2 MiB are in flight. Further messages wait in the channel, up to a total
 * of 4096 messages or 16 MiB; beyond that, they fail with {@code OVERLOADED} and are not sent.
 */
public interface PeerChannel extends AutoCloseable {

  /** Returns the id of the other node. */
  String peer();

  /**
   * Sends a message to the peer's {@linkplain KringlePeers#onMessage message handler}.
   *
   * @param payload at most {@link KringlePeers#MAX_MESSAGE_BYTES}, or the result is {@code
   *     TOO_LARGE}; the array is copied
   * @return completes when the handler has returned. Fails with {@code NO_SERVICE} if the peer has
   *     no handler, with the {@link ServiceException} that the handler threw, and with {@code
   *     REFUSED} if it threw anything else; the channel stays open
   */
  KringleFuture<Void> send(byte[] payload);

  /** Sends text as UTF-8, like {@link #send(byte[])}. */
  default KringleFuture<Void> send(String text) {
    return send(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Sends a request to the peer's {@linkplain KringlePeers#onRequest request handler}, in order
   * with the messages of this channel.
   *
   * @param timeout 1 ms to 365 days
   * @return the response. Fails like {@link #send(byte[])}, or with {@code TIMEOUT}, after which
   *     the peer may still handle the request
   */
  KringleFuture<byte[]> request(byte[] payload, Duration timeout);

  /** Returns a future that completes when the channel is closed, and fails if the channel fails. */
  KringleFuture<Void> closed();

  /**
   * Closes the channel once the messages already sent are acknowledged. Later messages fail with
   * {@code CLOSED}. Does not block; further calls have no effect.
   */
  @Override
  void close();
}
