package io.kringle.sim.scenario;

import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Which messages a trace shows, and which of their fields: {@code RequestVote(term,pre)}. Kinds and
 * fields are those of the message records. A routed message is shown as what it carries.
 */
final class MessageFilter {
  private static final Pattern KIND = Pattern.compile("([\\w.]+)(?:\\(([\\w.,]+)\\))?");

  /** The field of messages in which others travel as bytes, and must be decoded. */
  private static final String ENCODED = "entries";

  private final Codec codec;
  private final Map<Class<?>, List<String>> shown = new LinkedHashMap<>();

  /**
   * Checks that there are such messages, and that they have such fields.
   *
   * @param kinds none: no message is shown
   */
  MessageFilter(Codec codec, List<String> kinds) {
    this.codec = codec;
    kinds.forEach(this::show);
  }

  private void show(String kind) {
    Matcher parts = KIND.matcher(kind);
    if (!parts.matches()) {
      throw new IllegalArgumentException("a message is named as in Append(entries), not " + kind);
    }
    Collection<Class<? extends Record>> all = Schemas.all().types().values();
    List<Class<? extends Record>> types =
        all.stream()
            .filter(type -> ("." + type.getCanonicalName()).endsWith("." + parts.group(1)))
            .toList();
    if (types.size() != 1) {
      throw new IllegalArgumentException(
          types.isEmpty()
              ? "there is no message " + parts.group(1)
              : "there are several; write the name of the interface before it, as in "
                  + "SnapshotMessage.Offer: "
                  + types);
    }
    List<String> fields =
        Optional.ofNullable(parts.group(2))
            .map(text -> List.of(text.split(",", -1)))
            .orElse(List.of());
    fields.forEach(field -> component(types.get(0), field.split("\\.", -1)[0]));
    shown.put(types.get(0), fields);
  }

  /** The message in short; empty if it is not to be shown. */
  Optional<String> describe(Message message) {
    List<String> fields = shown.get(message.getClass());
    if (fields != null) {
      return isIdle(message, fields) ? Optional.empty() : Optional.of(text(message));
    }
    if (message instanceof RoutingMessage.Hop hop) {
      return describe(codec.decode(hop.body().array()));
    }
    return message instanceof RoutingMessage.Reply reply
        ? describe(codec.decode(reply.body().array()))
        : Optional.empty();
  }

  /** The number of the arc that a message is about, if it is about one. */
  static OptionalLong arc(Message message) {
    return message instanceof ReplicationMessage ofArc
        ? OptionalLong.of(ofArc.arc())
        : OptionalLong.empty();
  }

  /** Whether a list that is to be shown is empty, as that of entries is in a heartbeat. */
  private static boolean isIdle(Message message, List<String> fields) {
    return fields.stream()
        .anyMatch(field -> value(message, field) instanceof List<?> list && list.isEmpty());
  }

  private String text(Object value) {
    if (value instanceof Optional<?> maybe) {
      return maybe.map(this::text).orElse("none");
    }
    if (value instanceof Peer peer) {
      return NodeNames.of(peer.id());
    }
    if (value instanceof Id id) {
      return NodeNames.of(id);
    }
    if (value instanceof List<?> list) {
      return list.stream().map(this::text).collect(Collectors.joining(", ", "[", "]"));
    }
    if (value instanceof Bytes bytes) {
      return new String(bytes.array(), StandardCharsets.UTF_8);
    }
    return value instanceof Record record ? text(record) : String.valueOf(value);
  }

  private String text(Record record) {
    StringBuilder text = new StringBuilder(record.getClass().getSimpleName());
    for (String field : shown.getOrDefault(record.getClass(), List.of())) {
      String name = field.substring(field.lastIndexOf('.') + 1);
      text.append(' ').append(name).append('=').append(text(decoded(name, value(record, field))));
    }
    return text.toString();
  }

  private Object decoded(String name, Object value) {
    return name.equals(ENCODED) && value instanceof List<?> list
        ? list.stream().map(each -> codec.decode(((Bytes) each).array())).toList()
        : value;
  }

  /** The value of a field, or by {@code message.sequence} of a field of a field. */
  private static Object value(Object record, String path) {
    Object value = record;
    for (String name : path.split("\\.", -1)) {
      try {
        value = component(value.getClass(), name).getAccessor().invoke(value);
      } catch (ReflectiveOperationException impossible) {
        throw new LinkageError("accessors of messages are public: " + path, impossible);
      }
    }
    return value;
  }

  private static RecordComponent component(Class<?> type, String name) {
    RecordComponent[] components = type.getRecordComponents();
    return Arrays.stream(components)
        .filter(component -> component.getName().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s has no field %s, but %s"
                    .formatted(
                        type.getSimpleName(),
                        name,
                        Arrays.stream(components).map(RecordComponent::getName).toList())));
  }
}
