package io.kringle.node.fuzz;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.replication.service.collections.CollectionMessage.CollectionReply;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.ring.UnknownMessage;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Remembers the traffic of clients, so that forged messages name things that exist: queues, tasks,
 * tokens, operations and collections. It knows no feature.
 */
final class Corpus {
  static final Schema SCHEMA = Schemas.all();
  static final ThreadLocal<KryoCodec> CODEC = ThreadLocal.withInitial(() -> new KryoCodec(SCHEMA));

  private static final int KEPT = 16;
  private static final int RECENT = 48;

  /** A message, and the collection to which it was sent. */
  record Sample(Message message, Optional<Id> collection) {}

  private final RandomGenerator random;
  private final Id honestClient;
  private final Map<Class<?>, List<Sample>> samples = new LinkedHashMap<>();
  private final Map<Object, List<Object>> values = new HashMap<>();
  private final Map<List<Object>, Sample> steps = new LinkedHashMap<>();
  private final List<Record> recent = new ArrayList<>();
  private final List<Id> collections = new ArrayList<>();

  Corpus(RandomGenerator random, Id honestClient) {
    this.random = random;
    this.honestClient = honestClient;
  }

  boolean isHonestClient(Object value) {
    return honestClient.equals(value);
  }

  static Optional<Message> decode(byte[] bytes) {
    try {
      return Optional.of(CODEC.get().decode(bytes))
          .filter(read -> !(read instanceof UnknownMessage));
    } catch (MalformedMessageException malformed) {
      return Optional.empty();
    }
  }

  /** Returns the encoded message that a message carries. */
  static Optional<Bytes> body(Message message) {
    return switch (message) {
      case Hop hop -> Optional.of(hop.body());
      case Reply reply -> Optional.of(reply.body());
      case CollectionRequest request -> Optional.of(request.request());
      default ->
          message instanceof CollectionReply reply ? Optional.of(reply.answer()) : Optional.empty();
    };
  }

  /** Adds a message of an honest node, and the messages inside it. */
  void learn(Message message, Optional<Id> collection) {
    keep(
        samples.computeIfAbsent(message.getClass(), none -> new ArrayList<>()),
        new Sample(message, collection));
    collection.filter(id -> !collections.contains(id)).ifPresent(collections::add);
    Optional<Id> inner =
        message instanceof CollectionRequest request
            ? Optional.of(request.collection())
            : Optional.empty();
    body(message)
        .ifPresentOrElse(
            body -> decode(body.array()).ifPresent(inside -> learn(inside, inner)),
            () -> index((Record) message, false));
  }

  /** Adds a message that the honest client has sent, unless only its numbers and ids are new. */
  void learnStep(Message message, Optional<Id> collection) {
    Optional<Bytes> body = body(message);
    if (body.isPresent()) {
      Optional<Id> inner =
          message instanceof CollectionRequest request
              ? Optional.of(request.collection())
              : Optional.empty();
      decode(body.get().array()).ifPresent(inside -> learnStep(inside, inner));
    } else if (SCHEMA.isCarried(message.getClass())) {
      Stream<Object> shape =
          Field.leaves(message)
              .map(leaf -> leaf instanceof String || leaf instanceof Enum ? leaf : leaf.getClass());
      steps.putIfAbsent(
          List.of(message.getClass(), shape.toList()), new Sample(message, collection));
    }
  }

  /** Returns the different requests of the honest client, in the order of their first use. */
  List<Sample> steps() {
    return List.copyOf(steps.values());
  }

  void learn(Peer node) {
    index(node, false);
  }

  /** Adds a message that a hostile client has just sent or received, for its next ones to reuse. */
  void recall(Message message) {
    body(message)
        .ifPresentOrElse(
            body -> decode(body.array()).ifPresent(this::recall),
            () -> index((Record) message, true));
  }

  private void index(Record record, boolean isRecent) {
    if (!isRecent) {
      keep(values.computeIfAbsent(record.getClass(), none -> new ArrayList<>()), record);
    } else if (!(record instanceof Peer) && !Field.of(record.getClass()).isEmpty()) {
      recent.add(record);
      if (recent.size() > RECENT) {
        recent.remove(0);
      }
    }
    Field.of(record.getClass()).forEach(field -> index(field, field.in(record), isRecent));
  }

  private void index(Field field, Object value, boolean isRecent) {
    switch (value) {
      case List<?> list -> list.stream().limit(2).forEach(each -> index(field, each, isRecent));
      case Optional<?> optional -> optional.ifPresent(each -> index(field, each, isRecent));
      case Record record when !(value instanceof Id || value instanceof Bytes) ->
          index(record, isRecent);
      default ->
          keep(
              values.computeIfAbsent(
                  field.name() + value.getClass().getName(), none -> new ArrayList<>()),
              value);
    }
  }

  private <T> void keep(List<T> kept, T value) {
    if (kept.contains(value)) {
      return;
    } else if (kept.size() < KEPT) {
      kept.add(value);
    } else {
      kept.set(random.nextInt(KEPT), value);
    }
  }

  <T> Optional<T> pick(List<T> choices) {
    return choices.isEmpty()
        ? Optional.empty()
        : Optional.of(choices.get(random.nextInt(choices.size())));
  }

  Optional<Sample> sample(Class<?> type) {
    return pick(samples.getOrDefault(type, List.of()));
  }

  /** Returns a sample of a type that is declared next to this one, and so takes the same way. */
  Optional<Sample> relative(Class<?> type) {
    Class<?> family = type.getNestHost();
    return pick(samples.keySet().stream()
            .filter(each -> each.getNestHost() == family && SCHEMA.isAllowedFromClients(each))
            .toList())
        .flatMap(this::sample);
  }

  Optional<Id> collection() {
    return pick(collections);
  }

  Optional<Id> collection(Predicate<Id> isSuitable) {
    return pick(collections.stream().filter(isSuitable).toList());
  }

  /** Returns a record of this type that an honest node has sent. */
  Optional<Object> record(Class<?> type) {
    return pick(values.getOrDefault(type, List.of()));
  }

  /** Returns the newest record of this type in the traffic of hostile clients. */
  Optional<Object> latest(Class<?> type) {
    return recent.stream()
        .filter(type::isInstance)
        .map(Object.class::cast)
        .reduce((older, newer) -> newer);
  }

  /** Returns a value that a field of this name has had. */
  Optional<Object> value(String name, Class<?> type) {
    return pick(values.getOrDefault(name + type.getName(), List.of()));
  }

  /** Returns a recent record that shares a field with this type, such as a task's id and token. */
  Optional<Record> donor(Class<?> type) {
    List<Field> wanted = Field.of(type);
    return pick(
        recent.stream()
            .filter(each ->
                Field.of(each.getClass()).stream()
                    .anyMatch(field -> wanted.stream().anyMatch(field::matches)))
            .toList());
  }
}
