package io.kringle.replication.messages.stored;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.access.Grant;
import io.kringle.ring.Message;

/**
 * The stored result of a caller's latest command to a replicated service, to answer its retry.
 *
 * @param time when the command ran, by the collection's clock
 * @param response the encoded response or rejection
 * @param token the {@linkplain Grant#label label} of the token that is charged for the receipt
 */
public record Receipt(long sequence, long time, Bytes response, String token) implements Message {
  /** Precedes the session in the key of a receipt. It sorts last, and begins no name. */
  public static final String KEY_PREFIX = Names.RESERVED + "receipt/";

  public Receipt {
    Grant.checkLabel(token);
  }
}
