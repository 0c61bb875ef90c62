package io.kringle.node.spi.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.UnaryOperator;

/** JSON with single quotes, so that tests can be read. */
final class Json {
  private Json() {}

  static byte[] bytes(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  static String text(byte[] json) {
    return new String(json, UTF_8).replace('"', '\'');
  }

  static <T> String update(Class<T> type, String stored, UnaryOperator<T> change) {
    return update(PayloadTypes.DEFAULT.of(type), stored, change);
  }

  static <T> String update(PayloadType<T> type, String stored, UnaryOperator<T> change) {
    return text(type.rewrite(bytes(stored), change.apply(type.read(bytes(stored)))));
  }
}
