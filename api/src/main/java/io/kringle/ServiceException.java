package io.kringle;

import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * An expected error of a service, an entity or a peer, such as "out of stock", with a code and a
 * body. The handler throws it, and the call fails with an exception of the same class, code and
 * body, whose kind is {@code SERVICE_ERROR}. Any other exception of a handler counts as a bug, and
 * fails the call with {@code REFUSED}.
 *
 * <pre>{@code
 * record Shortage(int available) {}
 * KringleService<Integer, String> stock =
 *     node.services().service("stock", Integer.class, String.class);
 * stock.handle(count -> {
 *   throw new ServiceException("out-of-stock", new Shortage(2));
 * });
 * try {
 *   stock.call("rye", 3, CallOptions.timeout("2s")).await();
 * } catch (ServiceException error) {
 *   System.out.println(error.code() + ": " + error.body(Shortage.class).available() + " left");
 * }
 * }</pre>
 *
 * <p>The node does not log the error. A {@linkplain KringleService#deduplicated deduplicated}
 * service stores it like a response. A handler that does not catch the error of a service that it
 * calls passes the error on to its own caller.
 */
public final class ServiceException extends KringleException {

  /**
   * The maximum size of a serialized body. With a larger one, the call fails as {@code REFUSED}.
   */
  public static final int MAX_BODY_BYTES = 64 << 10;

  private static final long serialVersionUID = 1L;
  private static final Pattern CODE = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private final String code;
  private final transient Object body;
  private final transient BiFunction<Object, Class<?>, Object> decoder;

  /** Creates an error with an empty body. */
  public ServiceException(String code) {
    this(code, new byte[0]);
  }

  /**
   * Creates an error.
   *
   * @param code 1 to 64 ASCII letters, digits, dots, underscores and hyphens
   * @param body serialized like a response, by the node's codec; a {@code byte[]} is sent unchanged
   * @throws IllegalArgumentException if the code is malformed
   */
  public ServiceException(String code, Object body) {
    this(code, body, (given, type) -> given);
  }

  private ServiceException(String code, Object body, BiFunction<Object, Class<?>, Object> decoder) {
    super(Kind.SERVICE_ERROR, "the service reported the error '" + code + "'");
    if (!isCode(code)) {
      throw new IllegalArgumentException(
          "the error code of a service must have 1 to 64 letters, digits, dots, underscores"
              + " or hyphens, was "
              + Names.abbreviate(code));
    }
    this.code = code;
    this.body = Objects.requireNonNull(body, "the body is null");
    this.decoder = decoder;
  }

  /**
   * Creates the error that a caller receives. Meant for the node and for remote clients.
   *
   * @param decoder deserializes the body as the given type
   */
  public static ServiceException received(
      String code, byte[] body, BiFunction<byte[], Class<?>, Object> decoder) {
    return new ServiceException(code, body, (bytes, type) -> decoder.apply((byte[]) bytes, type));
  }

  /** Returns whether a text is a valid error code. */
  public static boolean isCode(String text) {
    return CODE.matcher(text).matches();
  }

  /** Returns the code, by which programs tell errors apart. */
  public String code() {
    return code;
  }

  /** Returns the body as the handler gave it or, at the caller, as a serialized {@code byte[]}. */
  public Object rawBody() {
    return body;
  }

  /**
   * Returns the body as the given type. At the caller, {@code byte[].class} gives it serialized.
   *
   * @throws KringleException of the kind {@code INVALID} if the body does not match the type
   */
  public <T> T body(Class<T> type) {
    Object decoded = decoder.apply(body, type);
    if (!type.isInstance(decoded)) {
      throw new KringleException(
          Kind.INVALID, "the body of the service error '" + code + "' is not a " + type.getName());
    }
    return type.cast(decoded);
  }
}
