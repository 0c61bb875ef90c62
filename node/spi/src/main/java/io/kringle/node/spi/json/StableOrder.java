package io.kringle.node.spi.json;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the members of the sets and maps in a JSON text that have no order of their own. {@code
 * Set.of} and {@code Map.of} iterate differently in each JVM, so a retry from a restarted program
 * would otherwise look like another request.
 */
final class StableOrder {
  /** Any other class may be a view of a collection whose order the receiver relies on. */
  private static final List<Class<?>> UNORDERED =
      List.of(
          Set.of(1, 2).getClass(),
          Set.of(1, 2, 3).getClass(),
          Map.of(1, 1, 2, 2).getClass(),
          HashSet.class,
          HashMap.class,
          ConcurrentHashMap.class,
          ConcurrentHashMap.KeySetView.class);

  private StableOrder() {}

  static byte[] of(byte[] json, Origins origins) {
    if (origins.all().noneMatch(StableOrder::isUnordered)) {
      return json;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream(json.length);
    write(JsonSpan.of(json, origins), out);
    return out.toByteArray();
  }

  static boolean isUnordered(@Nullable Class<?> origin) {
    return origin != null && UNORDERED.contains(origin);
  }

  private static void write(JsonSpan value, ByteArrayOutputStream out) {
    if (!value.isObject() && !value.isArray()) {
      value.writeTo(out);
      return;
    }
    List<byte[]> members = new ArrayList<>();
    for (JsonSpan.Cursor child = value.children(); child.next(); ) {
      ByteArrayOutputStream member = new ByteArrayOutputStream();
      child.writeNameTo(member);
      write(child.value(), member);
      members.add(member.toByteArray());
    }
    if (isUnordered(value.origin())) {
      members.sort(Arrays::compare);
    }
    out.write(value.isObject() ? '{' : '[');
    for (int i = 0; i < members.size(); i++) {
      if (i > 0) {
        out.write(',');
      }
      out.writeBytes(members.get(i));
    }
    out.write(value.isObject() ? '}' : ']');
  }
}
