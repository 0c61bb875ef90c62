package io.kringle.peers.messages;

import io.kringle.KringlePeers;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.ring.Links;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BiFunction;

/**
 * The messages of a channel, which is an ordered stream from a sender to a receiver.
 *
 * <p>The sender names a channel by a random {@code channel} number. The receiver adds a random
 * {@code token} when it creates its state, and accepts data only with that token. A receiver that
 * has lost its state, as in a restart, therefore never handles a retransmission a second time.
 *
 * <p>Payloads are numbered from 1. {@code confirmed} is the number up to which the sender has the
 * outcomes, so that the receiver may discard them.
 */
public sealed interface ChannelMessage extends Links.SecureMessage {
  /** The maximum number of payloads in flight. */
  int WINDOW = 256;

  /** No further payload is sent while this many bytes are in flight. */
  int WINDOW_BYTES = 2 << 20;

  /** Returns the sender's number of the channel. */
  long channel();

  /** Asks for a channel. The receiver responds with {@link Opened}, or {@link Reset} if full. */
  record Open(long channel) implements ChannelMessage {}

  /** Tells a client that it may not open a channel. */
  record Denied(long channel, String reason) implements ChannelMessage {}

  /** Accepts a channel. */
  record Opened(long channel, long token) implements ChannelMessage {}

  /** A message or request of the application. */
  record Data(long channel, long token, long number, long confirmed, boolean request, Bytes payload)
      implements ChannelMessage {
    public Data {
      Ranges.atMost("payload", KringlePeers.MAX_MESSAGE_BYTES, payload.size());
    }
  }

  /** The outcome of a {@link Data}, with the response or the description of an exception. */
  record Handled(long channel, long number, Outcome outcome, Bytes payload)
      implements ChannelMessage {
    public Handled {
      Ranges.atMost("payload", KringlePeers.MAX_MESSAGE_BYTES, payload.size());
    }

    /** Returns the payload of a {@link Outcome#SERVICE_ERROR}. */
    public static Bytes error(String code, Bytes body) {
      Bytes prefix = Bytes.utf8(code + ' ');
      ByteBuffer both = ByteBuffer.allocate(prefix.size() + body.size());
      return Bytes.of(both.put(prefix.array()).put(body.array()).array());
    }

    /** Passes on the code and the body of a {@link Outcome#SERVICE_ERROR}, both unchecked. */
    public <T> T readError(BiFunction<String, Bytes, T> reader) {
      byte[] bytes = payload.array();
      int end = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(' ');
      return reader.apply(
          new String(bytes, 0, Math.max(0, end), StandardCharsets.ISO_8859_1),
          Bytes.of(Arrays.copyOfRange(bytes, end + 1, bytes.length)));
    }
  }

  /** The outcome of a message or request at the receiver. */
  enum Outcome {
    OK,
    NO_HANDLER,
    HANDLER_FAILED,
    RESPONSE_TOO_LARGE,
    RESPONSE_DROPPED,
    /** An expected error. The payload is its code, a space, and its body. */
    SERVICE_ERROR
  }

  /**
   * Keeps a channel alive, and asks for {@link Progress}.
   *
   * @param poll numbers the polls of a channel
   * @param sent the highest number sent so far
   * @param resend whether the outcomes after {@code confirmed} were lost
   */
  record Poll(long channel, long token, long poll, long sent, long confirmed, boolean resend)
      implements ChannelMessage {}

  /**
   * Responds to a {@link Poll}, and repeats its {@code poll} and {@code sent}. Both are 0 if the
   * receiver only shows that it is alive, while a large message holds up the polls.
   *
   * @param full whether the receiver has no memory for further payloads
   */
  record Progress(long channel, long poll, long sent, long received, long handled, boolean full)
      implements ChannelMessage {}

  /** Tells the receiver to discard a channel. */
  record Close(long channel, long token) implements ChannelMessage {}

  /** Tells the sender that the receiver does not have the channel. */
  record Reset(long channel) implements ChannelMessage {}
}
