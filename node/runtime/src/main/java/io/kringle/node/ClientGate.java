package io.kringle.node;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.access.Grant;
import io.kringle.replication.messages.CollectionMessage.CollectionRequest;
import io.kringle.ring.Codec;
import io.kringle.ring.Event;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.ring.UnknownMessage;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Reply;
import java.util.Optional;

/**
 * Refuses every message from a client that the {@link Schema} does not allow, before any layer sees
 * it. Messages inside other messages are checked too. Only the first node checks a routed message,
 * since the others receive it from a member.
 */
final class ClientGate {
  private static final Schema SCHEMA = Schemas.all();

  /** The request number of a refusal that answers no request; real numbers are positive. */
  private static final long NO_REQUEST = 0;

  /** A hop holds a collection request, which holds a service's request. */
  private static final int MAX_DEPTH = 2;

  private static final int MAX_LOGGED_CHARACTERS = 300;

  private final World world;
  private final Codec codec;
  private long refused;
  private String lastViolation = "";

  ClientGate(World world, Codec codec) {
    this.world = world;
    this.codec = codec;
  }

  /** Returns whether the layers may see a message. If not, its sender is told why. */
  boolean admits(Peer from, Grant grant, Message message) {
    if (message instanceof Refusal refusal && refusal.request() == NO_REQUEST) {
      String reason = brief(refusal.text());
      world.report(Event.of("message-refused-by-peer").with(from).with("reason", reason));
    }
    if (!from.isClient()) {
      return true;
    }
    Optional<Failure> objection = objection(from, message, 0);
    objection.ifPresent(failure -> refuse(from, grant, message, failure));
    return objection.isEmpty();
  }

  private Optional<Failure> objection(Peer client, Message message, int depth) {
    Class<?> type = message.getClass();
    if (message instanceof UnknownMessage unknown) {
      String text = "message type " + unknown.number() + " is unknown on the receiving node";
      return Optional.of(Failure.of(Failure.Kind.NO_SERVICE, text));
    } else if (!SCHEMA.isAllowedFromClients(type)) {
      return violation("a client may not send " + type.getSimpleName());
    }
    Optional<Schema.ClientCondition> broken =
        SCHEMA.clientCondition(type).filter(condition -> !condition.test().test(client, message));
    if (broken.isPresent()) {
      return violation(
          "a client may send " + type.getSimpleName() + " only " + broken.get().rule());
    }
    Optional<Bytes> body = body(message);
    if (body.isEmpty()) {
      return Optional.empty();
    } else if (depth == MAX_DEPTH) {
      return violation("the message is nested too deeply");
    }
    try {
      return objection(client, codec.decode(body.get().array()), depth + 1);
    } catch (MalformedMessageException malformed) {
      return violation(
          "the message inside "
              + type.getSimpleName()
              + " is malformed: "
              + brief(String.valueOf(malformed.getMessage())));
    }
  }

  /** Returns the encoded message that a message carries. */
  private static Optional<Bytes> body(Message message) {
    if (message instanceof Hop hop) {
      return Optional.of(hop.body());
    } else if (message instanceof Reply reply) {
      return Optional.of(reply.body());
    } else if (message instanceof CollectionRequest request) {
      return Optional.of(request.request());
    }
    return Optional.empty();
  }

  private static String brief(String text) {
    return text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARACTERS));
  }

  private static Optional<Failure> violation(String reason) {
    return Optional.of(Failure.of(Failure.Kind.REFUSED, reason));
  }

  /** A refused hop is acknowledged, so that it is not resent, and its request fails. */
  private void refuse(Peer client, Grant grant, Message message, Failure failure) {
    refused++;
    lastViolation = client + ": " + failure.message();
    world.report(
        Event.of("client-message-refused")
            .with(client)
            .with("token", grant.id())
            .with("reason", failure.message()));
    long request =
        message instanceof Hop hop && hop.kind() != Kind.ROUTE ? hop.request() : NO_REQUEST;
    long acked = message instanceof Hop hop ? hop.sequence() : 0;
    world.send(client, new Refusal(request, acked, failure.kind(), failure.message()));
  }

  long refused() {
    return refused;
  }

  /** Simulated clients are honest, so a refusal is a defect of a protocol or of the schema. */
  void checkInvariants() {
    if (refused > 0) {
      Invariant.holds(
          false, "a message that Schema.allowFromClients lacks was sent by " + lastViolation);
    }
  }
}
