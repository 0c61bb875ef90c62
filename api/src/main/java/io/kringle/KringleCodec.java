package io.kringle;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Optional;

/**
 * Converts an application's objects to and from bytes. A node uses one codec for typed maps,
 * topics, services and tasks; see {@link KringleBuilder#codec}. The default is JSON, and {@link
 * JacksonCodec} adapts an {@code ObjectMapper}. Values of type {@code byte[]} bypass the codec.
 *
 * <pre>{@code
 * KringleCodec plainText =
 *     new KringleCodec() {
 *       public byte[] encode(Object value, java.lang.reflect.Type type) {
 *         return ((String) value).getBytes(UTF_8);
 *       }
 *
 *       public Object decode(byte[] bytes, java.lang.reflect.Type type) {
 *         return new String(bytes, UTF_8);
 *       }
 *     };
 * KringleBuilder builder = Kringle.builder().codec(plainText);
 * }</pre>
 *
 * <p>A codec must be thread-safe. It runs on the event loop only as part of code that does. All
 * nodes that exchange objects need compatible codecs. An exception fails only the one operation.
 */
public interface KringleCodec {

  /**
   * Serializes a value.
   *
   * @param type the declared type; for the result of a task or the body of a service error, the
   *     class of the value
   * @throws IOException if the value cannot be serialized
   */
  byte[] encode(Object value, Type type) throws IOException;

  /**
   * Deserializes a value.
   *
   * @param bytes untrusted input, which must not be modified
   * @return an instance of the type, never null
   * @throws IOException if the bytes are not a value of the type
   */
  Object decode(byte[] bytes, Type type) throws IOException;

  /** Returns the media type that maps store with their values. The default is none. */
  default Optional<String> contentType() {
    return Optional.empty();
  }
}
