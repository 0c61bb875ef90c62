package io.kringle.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.access.Grant;
import io.kringle.replication.CommandId;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Requirement;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** A client node without a protocol stack, which sends forged messages and forges its responses. */
final class HostileClient implements Inbound {
  /** Every type that the schema lets a client send. */
  static final List<Class<? extends Record>> TYPES =
      Corpus.SCHEMA.types().values().stream().filter(Corpus.SCHEMA::isAllowedFromClients).toList();

  /** Those of them that travel inside requests and responses. */
  static final List<Class<? extends Record>> CARRIED =
      TYPES.stream().filter(Corpus.SCHEMA::isCarried).toList();

  /** Shorter than anything that an honest client is granted and then renews. */
  private static final Duration REPETITION = Duration.ofMillis(90);

  private final World world;
  private final Peer self;
  private final Corpus corpus;
  private final RandomGenerator random;

  /** The member that gets the messages which its gate must refuse; no other counts a violation. */
  private final Id gatekeeper;

  private final Map<Long, Message> permitted = new HashMap<>();
  private final Map<Long, Class<?>> unrefused = new LinkedHashMap<>();
  private final List<String> exceptions = new ArrayList<>();
  private long requests;

  HostileClient(World world, Peer self, Corpus corpus, RandomGenerator random, Id gatekeeper) {
    this.world = world;
    this.self = self;
    this.corpus = corpus;
    this.random = random;
    this.gatekeeper = gatekeeper;
  }

  /** Returns whether a message is well-formed and allowed, at every depth. */
  static boolean isPermitted(Peer client, Message message) {
    return isPermitted(client, message, Optional.empty(), 0);
  }

  /** Returns whether a token permits a request. */
  static boolean isPermitted(Peer client, Grant grant, Corpus.Sample request) {
    Requirement.Sender sender = new Requirement.Sender(client, grant, request.collection());
    return Corpus.SCHEMA
        .requirement(request.message())
        .filter(needed -> needed.check(sender).isEmpty())
        .isPresent();
  }

  private static boolean isPermitted(
      Peer client, Message message, Optional<Id> collection, int depth) {
    Requirement.Sender sender = new Requirement.Sender(client, Grant.OPEN, collection);
    Optional<Id> addressed =
        message instanceof CollectionRequest request
            ? Optional.of(request.collection())
            : Optional.empty();
    return Corpus.SCHEMA
            .requirement(message)
            .filter(needed -> needed.check(sender).isEmpty())
            .isPresent()
        && Corpus.body(message)
            .map(body ->
                depth < 2
                    && Corpus.decode(body.array())
                        .filter(inner -> isPermitted(client, inner, addressed, depth + 1))
                        .isPresent())
            .orElse(true);
  }

  /** Forges a message, and sends it to all members, of which one leads its arc. */
  void attack(Class<?> type, List<Peer> members) {
    Optional<Corpus.Sample> sample = corpus.sample(type);
    Optional<Corpus.Sample> model = sample.or(() -> corpus.relative(type));
    if (sample.isEmpty()) {
      // A request is accepted only with the name of an existing collection, which relatives have.
      model.map(Corpus.Sample::message).ifPresent(corpus::recall);
    }
    byte[] forged =
        new Forger(corpus, random, self).message(type, sample.map(Corpus.Sample::message));
    Optional<Message> decoded = Corpus.decode(forged);
    decoded.ifPresent(corpus::recall);
    if (!Corpus.SCHEMA.isCarried(type) && random.nextInt(8) > 0) {
      // The transport closes the connection of a client whose frame it cannot decode.
      decoded.ifPresent(message -> members.forEach(member -> send(member, message)));
      return;
    }
    Optional<Id> collection =
        random.nextInt(12) == 0
            ? corpus.collection()
            : model
                .flatMap(Corpus.Sample::collection)
                .map(usual -> decoded.flatMap(message -> named(message, usual)).orElse(usual));
    ask(type, forged, collection, members);
  }

  /** Sends a well-formed request to all members. */
  void replay(Corpus.Sample request, List<Peer> members) {
    Message message = request.message();
    ask(message.getClass(), Corpus.CODEC.get().encode(message), request.collection(), members);
  }

  private void ask(Class<?> type, byte[] forged, Optional<Id> collection, List<Peer> members) {
    Optional<Message> decoded = Corpus.decode(forged);
    Bytes body =
        collection
            .map(id ->
                new CollectionRequest(
                    id, Bytes.of(forged), random.nextBoolean(), commandId(), FairShare.ANONYMOUS))
            .map(request -> Bytes.of(Corpus.CODEC.get().encode(request)))
            .orElse(Bytes.of(forged));
    Kind kind = random.nextInt(8) > 0 ? Kind.DIRECT : Kind.ASK;
    for (Peer member : members) {
      requests++;
      Hop hop = new Hop(requests, kind, member.id(), self, requests, 0, body);
      if (send(member, hop)) {
        permitted.put(requests, decoded.orElseThrow());
      } else if (member.id().equals(gatekeeper)) {
        unrefused.put(requests, type);
      }
    }
  }

  /** Sends requests again and again, until the condition holds. */
  void repeat(List<Corpus.Sample> requests, List<Peer> members, BooleanSupplier isOver) {
    if (!isOver.getAsBoolean()) {
      requests.forEach(request -> replay(request, members));
      world.after(REPETITION, () -> repeat(requests, members, isOver));
    }
  }

  /** Returns a collection that accepts a forged request, whose name may not be its sample's. */
  private Optional<Id> named(Message request, Id usual) {
    Predicate<Id> accepts = id -> isPermitted(self, request, Optional.of(id), 1);
    return accepts.test(usual) ? Optional.of(usual) : corpus.collection(accepts);
  }

  /** Returns few different ids, so that a command may meet the receipt of any other. */
  private Optional<CommandId> commandId() {
    return random.nextInt(4) == 0
        ? Optional.of(new CommandId(random.nextInt(4), requests / 64))
        : Optional.empty();
  }

  private boolean send(Peer member, Message message) {
    boolean isPermitted = isPermitted(self, message);
    if (isPermitted || member.id().equals(gatekeeper)) {
      world.send(member, message);
    }
    return isPermitted;
  }

  @Override
  public void received(Peer from, Message message) {
    if (message instanceof Refusal refusal) {
      unrefused.remove(refusal.request());
      // The router turns an exception of a handler into this refusal.
      Message request = permitted.remove(refusal.request());
      if (request != null && refusal.kind() == Failure.Kind.REFUSED) {
        exceptions.add(refusal.text() + " after " + request);
      }
      return;
    }
    corpus.recall(message);
    if (message instanceof Hop hop && !from.isClient()) {
      Class<?> type = corpus.pick(CARRIED).orElseThrow();
      byte[] forged = new Forger(corpus, random, self).message(type, Optional.empty());
      send(from, new Reply(hop.request(), hop.sequence(), Bytes.of(forged)));
    }
  }

  /** Checks the responses so far; the members must have had time to send them. */
  void checkResponses() {
    assertThat(exceptions).as("exceptions in handlers").isEmpty();
    assertThat(unrefused).as("invalid requests that got no error").isEmpty();
    permitted.clear();
  }

  @Override
  public void unreachable(Peer peer, String reason) {}

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {}
}
