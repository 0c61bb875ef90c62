package io.kringle.calls.messages;

import io.kringle.common.Bytes;
import io.kringle.ring.Message;

/**
 * The result of a service's handler: a response, or an expected error.
 *
 * @param payload the response, or the body of the error
 * @param errorCode empty for a response
 */
public record ServiceResponse(Bytes payload, String errorCode) implements Message {

  /** Returns a response that is not an error. */
  public static ServiceResponse of(Bytes payload) {
    return new ServiceResponse(payload, "");
  }
}
