package io.kringle.node.spi;

import io.kringle.KringleException;
import io.kringle.ServiceException;
import io.kringle.common.Bytes;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadTypes;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Carries a {@link ServiceException} from a handler to its caller on another node. */
public final class ServiceErrors {
  private ServiceErrors() {}

  /**
   * Returns the outcome for an exception of a handler.
   *
   * @param expected receives the code and the serialized body of a {@link ServiceException}
   * @param bug receives any other exception, or the reason why the body cannot be sent
   */
  public static <T> T outcome(
      Throwable thrown,
      PayloadTypes types,
      BiFunction<String, Bytes, T> expected,
      Function<Throwable, T> bug) {
    if (!(ApiFailures.cause(thrown) instanceof ServiceException error)) {
      return bug.apply(thrown);
    }
    Bytes body;
    try {
      body = body(error, types);
    } catch (IllegalArgumentException unsendable) {
      return bug.apply(unsendable);
    }
    return expected.apply(error.code(), body);
  }

  private static Bytes body(ServiceException error, PayloadTypes types) {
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
  static ServiceException received(String code, Bytes body, PayloadTypes types) {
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
