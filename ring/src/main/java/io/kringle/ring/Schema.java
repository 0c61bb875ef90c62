package io.kringle.ring;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Maps message types to the numbers that identify them on the wire. Numbers are never used again
 * for something else. Each layer adds its own: the ring 1–49, routing 50–99, replication 100–199
 * and 300–349, topics 200–249, the node 250–299; tests and applications from 1 000 on.
 */
public final class Schema {
  private final TreeMap<Integer, Class<? extends Record>> types = new TreeMap<>();
  private final Set<Class<? extends Record>> carried = new LinkedHashSet<>();

  /**
   * Registers a message, or a record that messages contain.
   *
   * @throws IllegalArgumentException if the number or the type is already registered
   */
  public Schema add(int number, Class<? extends Record> type) {
    if (number < 1 || types.containsKey(number) || types.containsValue(type)) {
      throw new IllegalArgumentException(
          "cannot register "
              + type.getName()
              + " with the wire type number "
              + number
              + ": each class and each number may be registered only once");
    }
    types.put(number, type);
    return this;
  }

  /**
   * Like {@link #add}, for a message that travels only inside another: a request, a response, a
   * routed message or a log entry. A peer that sends it on its own loses its connection.
   */
  public Schema addCarried(int number, Class<? extends Record> type) {
    add(number, type);
    carried.add(type);
    return this;
  }

  public boolean isCarried(Class<?> type) {
    return carried.contains(type);
  }

  public Map<Integer, Class<? extends Record>> types() {
    return Collections.unmodifiableMap(types);
  }
}
