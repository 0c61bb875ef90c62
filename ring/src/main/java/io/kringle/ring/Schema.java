package io.kringle.ring;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Maps message types to the numbers that identify them on the wire. Numbers are never used again
 * for something else. Each layer adds its own: the ring 1–49, routing 50–99, replication 100–199,
 * 300–349 and 500–549, topics 200–249, the node 250–299; tests and applications from 1 000 on.
 *
 * <p>The schema also lists what a client node may send. A node refuses every other message from a
 * client, on its own or inside another message.
 */
public final class Schema {
  private final TreeMap<Integer, Class<? extends Record>> types = new TreeMap<>();
  private final Set<Class<? extends Record>> carried = new LinkedHashSet<>();
  private final Set<Class<?>> fromClients = new LinkedHashSet<>();
  private final Map<Class<?>, ClientCondition> conditions = new LinkedHashMap<>();

  /** What a client's message must meet, in words and as a test of the client and the message. */
  public record ClientCondition(String rule, BiPredicate<Peer, Message> test) {}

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

  /**
   * Like {@link #addCarried}, for a request that {@linkplain #allowFromClients clients may send}.
   */
  public Schema addClientRequest(int number, Class<? extends Record> type) {
    return addCarried(number, type).allowFromClients(type);
  }

  /**
   * Lets clients send these registered messages. None of them may name a node or an address, which
   * a client could forge; such a message needs {@link #allowFromClientsIf}.
   */
  public Schema allowFromClients(Class<?>... messages) {
    for (Class<?> type : messages) {
      if (!types.containsValue(type)) {
        throw new IllegalArgumentException("register " + type.getName() + " before allowing it");
      }
      fromClients.add(type);
    }
    return this;
  }

  /**
   * Lets a client send a registered message if the node that the message names is the client
   * itself.
   *
   * @param condition receives the client and its message
   */
  public <M extends Message> Schema allowFromClientsIf(
      Class<M> type, BiPredicate<Peer, M> condition) {
    return allowFromClientsIf(type, "in its own name", condition);
  }

  /**
   * Lets a client send a registered message that meets a condition.
   *
   * @param rule completes the sentence "a client may send this only …"
   */
  public <M extends Message> Schema allowFromClientsIf(
      Class<M> type, String rule, BiPredicate<Peer, M> condition) {
    conditions.put(
        type,
        new ClientCondition(rule, (client, message) -> condition.test(client, type.cast(message))));
    return allowFromClients(type);
  }

  /** Whether clients may send this type, provided that its {@link #clientCondition} holds. */
  public boolean isAllowedFromClients(Class<?> type) {
    return fromClients.contains(type);
  }

  /** Returns the condition of {@link #allowFromClientsIf}, if the type has one. */
  public Optional<ClientCondition> clientCondition(Class<?> type) {
    return Optional.ofNullable(conditions.get(type));
  }

  public boolean isCarried(Class<?> type) {
    return carried.contains(type);
  }

  public Map<Integer, Class<? extends Record>> types() {
    return Collections.unmodifiableMap(types);
  }
}
