package io.kringle.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A structured log event for operators. The operating guide lists all events.
 *
 * @param name a constant, in lower case with hyphens
 * @param fields in the order in which they are logged
 */
public record Event(String name, List<Field> fields) {

  public Event {
    fields = List.copyOf(fields);
  }

  /** A key and value of an event. The value may be untrusted text from another node. */
  public record Field(String key, String value) {}

  public static Event of(String name) {
    return new Event(name, List.of());
  }

  public Event with(String key, Object value) {
    List<Field> more = new ArrayList<>(fields);
    more.add(new Field(key, String.valueOf(value)));
    return new Event(name, more);
  }

  /** Adds the id and address of a node. */
  public Event with(Peer node) {
    return with("node", node.id()).with("at", node.endpoint());
  }

  /** Adds one field with the abbreviated ids of several nodes. */
  public Event with(String key, List<Peer> nodes) {
    String brief = nodes.stream().map(peer -> peer.id().brief()).collect(Collectors.joining(","));
    return with(key, (Object) (brief.isEmpty() ? "-" : brief));
  }
}
