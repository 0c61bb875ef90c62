package io.kringle.ring;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Maps message types to the numbers that identify them on the wire. Numbers are never used again
 * for something else. Each layer adds its own: the ring 1–49, routing 50–99, replication 100–199,
 * 300–349 and 500–549, topics 200–249, the node 250–299, among others; tests and applications from
 * 1 000 on.
 *
 * <p>The schema also lists what a client may send, each with its {@link Requirement}. A node
 * refuses every other message from a client, on its own or inside another message.
 */
public final class Schema {
  private static final Function<Message, Requirement> UNCONDITIONAL = message -> Requirement.NONE;

  private final TreeMap<Integer, Class<? extends Record>> types = new TreeMap<>();
  private final Set<Class<? extends Record>> carried = new LinkedHashSet<>();
  private final Map<Class<?>, Function<Message, Requirement>> requirements = new HashMap<>();
  private final Map<Class<?>, BiFunction<Message, String, Message>> notices = new HashMap<>();
  private final Map<String, Consumer<Schema>> deferred = new LinkedHashMap<>();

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
   * Lets every client send these registered messages, whatever its token. None of them may name a
   * node, an address or data of the application.
   */
  public Schema allowFromAllClients(Class<?>... messages) {
    for (Class<?> type : messages) {
      allow(type, UNCONDITIONAL);
    }
    return this;
  }

  /**
   * Lets a client send a registered message if it meets the message's requirement. If several
   * features declare one for the same type, any of them suffices.
   */
  public <M extends Message> Schema allowFromClients(
      Class<M> type, Function<M, Requirement> requirement) {
    return allow(type, message -> requirement.apply(type.cast(message)));
  }

  private Schema allow(Class<?> type, Function<Message, Requirement> requirement) {
    while (!types.containsValue(type)) {
      if (!registerDeferred(type.getName())) {
        throw new IllegalArgumentException("register " + type.getName() + " before allowing it");
      }
    }
    requirements.merge(
        type,
        requirement,
        (first, second) -> message -> first.apply(message).or(second.apply(message)));
    return this;
  }

  /**
   * Declares the message that tells a client of the denial of a one-way message, for which it would
   * otherwise wait in vain. A request needs none, since it fails.
   *
   * @param notice receives the denied message and the reason
   */
  public <M extends Message> Schema onDenial(Class<M> type, BiFunction<M, String, Message> notice) {
    notices.put(type, (message, reason) -> notice.apply(type.cast(message), reason));
    return this;
  }

  /**
   * Postpones registrations until a codec needs one of them, so that their classes are not loaded
   * before. Such a schema belongs to one codec.
   *
   * @param packagePrefix the start of the names of most of these types
   */
  public Schema defer(String packagePrefix, Consumer<Schema> registrations) {
    deferred.merge(packagePrefix, registrations, Consumer::andThen);
    return this;
  }

  /** Whether no registrations are {@linkplain #defer deferred}. */
  public boolean isComplete() {
    return deferred.isEmpty();
  }

  /**
   * Runs one group of deferred registrations: that for the given name of a class, or else the
   * first. Returns false if none is left.
   */
  public boolean registerDeferred(String className) {
    List<String> prefixes = List.copyOf(deferred.keySet());
    if (prefixes.isEmpty()) {
      return false;
    }
    String next =
        prefixes.stream().filter(className::startsWith).findFirst().orElse(prefixes.get(0));
    Objects.requireNonNull(deferred.remove(next)).accept(this);
    return true;
  }

  /** Runs all deferred registrations. */
  public Schema complete() {
    while (!isComplete()) {
      registerDeferred("");
    }
    return this;
  }

  /** Whether some clients may send this type. */
  public boolean isAllowedFromClients(Class<?> type) {
    return requirements.containsKey(type);
  }

  /** Whether the type was declared with {@link #allowFromAllClients}. */
  public boolean isAllowedFromAllClients(Class<?> type) {
    return UNCONDITIONAL.equals(requirements.get(type));
  }

  /** Returns what a client needs to send a message; empty if no client may send it. */
  public Optional<Requirement> requirement(Message message) {
    return Optional.ofNullable(requirements.get(message.getClass())).map(of -> of.apply(message));
  }

  /** Returns the notice that {@link #onDenial} has declared for a message, if any. */
  public Optional<Message> denialNotice(Message denied, String reason) {
    return Optional.ofNullable(notices.get(denied.getClass())).map(of -> of.apply(denied, reason));
  }

  public boolean isCarried(Class<?> type) {
    return carried.contains(type);
  }

  public Map<Integer, Class<? extends Record>> types() {
    return Collections.unmodifiableMap(types);
  }
}
