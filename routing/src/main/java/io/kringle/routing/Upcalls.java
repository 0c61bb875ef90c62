package io.kringle.routing;

import io.kringle.common.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds the handlers and interceptors of routed messages, by type. Learns the type of each wire
 * number when it first decodes one, so messages without a local handler or hook are not decoded.
 */
final class Upcalls {
  private static final int VARINT_BITS = 7;
  private static final int MAX_VARINT_BYTES = 5;

  private final Codec codec;
  private final Map<Class<?>, DeliveryHandler<Message>> handlers = new LinkedHashMap<>();
  private final Map<Class<?>, ForwardHook<Message>> hooks = new LinkedHashMap<>();
  private final Map<Integer, Class<?>> types = new LinkedHashMap<>();

  Upcalls(Codec codec) {
    this.codec = codec;
  }

  <M extends Message> void onDeliver(Class<M> type, DeliveryHandler<M> handler) {
    DeliveryHandler<Message> untyped =
        (delivery, message, responder) -> handler.deliver(delivery, type.cast(message), responder);
    if (handlers.putIfAbsent(type, untyped) != null) {
      throw new IllegalStateException(type.getName() + " already has a handler");
    }
  }

  <M extends Message> void onForward(Class<M> type, ForwardHook<M> hook) {
    ForwardHook<Message> untyped =
        (delivery, message, next) -> hook.forward(delivery, type.cast(message), next);
    if (hooks.putIfAbsent(type, untyped) != null) {
      throw new IllegalStateException(
          type.getName()
              + " already has a hook that intercepts its messages while they are routed");
    }
  }

  Optional<DeliveryHandler<Message>> handlerOf(Message message) {
    return Optional.ofNullable(handlers.get(message.getClass()));
  }

  /** Returns the hook for a message. A malformed message is left for its destination to reject. */
  Optional<ForwardHook<Message>> hookOf(RoutedMessage routed) {
    if (hooks.isEmpty()) {
      return Optional.empty();
    }
    return Optional.ofNullable(typeOf(routed)).map(hooks::get);
  }

  boolean isSentOnce(RoutedMessage routed) {
    Class<?> type = typeOf(routed);
    return type != null && SentOnce.class.isAssignableFrom(type);
  }

  private @Nullable Class<?> typeOf(RoutedMessage routed) {
    Message decoded = routed.message;
    if (decoded != null) {
      return decoded.getClass();
    }
    Class<?> known = types.get(number(routed.body));
    if (known != null) {
      return known;
    }
    try {
      return message(routed).getClass();
    } catch (MalformedMessageException leftToTheDestination) {
      return null;
    }
  }

  /** Decodes the message at most once; may throw a {@link MalformedMessageException}. */
  Message message(RoutedMessage routed) {
    Message message = routed.message;
    if (message == null) {
      message = codec.decode(routed.body.array());
      routed.message = message;
      if (!(message instanceof UnknownMessage)) {
        types.putIfAbsent(number(routed.body), message.getClass());
      }
    }
    return message;
  }

  /** Reads the leading varint of an encoded message: seven bits per byte, low bits first. */
  static int number(Bytes body) {
    byte[] bytes = body.array();
    int number = 0;
    for (int i = 0; i < Math.min(MAX_VARINT_BYTES, bytes.length); i++) {
      number |= (bytes[i] & 0x7f) << (VARINT_BITS * i);
      if (bytes[i] >= 0) {
        break;
      }
    }
    return number;
  }
}
