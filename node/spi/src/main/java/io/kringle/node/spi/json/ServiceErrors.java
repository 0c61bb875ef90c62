package io.kringle.node.spi.json;

import io.kringle.KringleException;
import io.kringle.ServiceException;
import io.kringle.common.Bytes;

/** Carries a {@link ServiceException} from a handler to its caller on another node. */
public final class ServiceErrors {
  private ServiceErrors() {}

  /**
   * Serializes the body of an error.
   *
   * @throws IllegalArgumentException if it cannot be sent, which is a bug of the handler
   */
  public static Bytes body(ServiceException error, PayloadTypes types) {
    byte[] body = types.write(error.rawBody());
    if (body.length > ServiceException.MAX_BODY_BYTES) {
      throw new IllegalArgumentException(
          "the body of the error has "
              + body.length
              + " bytes; the maximum is "
              + ServiceException.MAX_BODY_BYTES,
          error);
    }
    return Bytes.of(body);
  }

  /** Returns the exception for the caller. The code must be valid. */
  public static ServiceException received(String code, Bytes body, PayloadTypes types) {
    return ServiceException.received(code, body.array(), (bytes, type) -> read(bytes, type, types));
  }

  private static Object read(byte[] body, Class<?> type, PayloadTypes types) {
    try {
      return types.of(type).read(body);
    } catch (MalformedEntityException mismatch) {
      throw new KringleException(
          KringleException.Kind.INVALID, "invalid error body: " + mismatch.getMessage(), mismatch);
    }
  }
}
