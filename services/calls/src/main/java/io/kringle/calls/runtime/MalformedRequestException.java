package io.kringle.calls.runtime;

import io.kringle.node.spi.json.MalformedEntityException;

/** Signals that a request to a service does not match its handler's type. */
final class MalformedRequestException extends RuntimeException {
  MalformedRequestException(MalformedEntityException mismatch) {
    super(mismatch.getMessage(), mismatch);
  }
}
