package io.kringle.node;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.access.Grant;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Codec;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.ring.UnknownMessage;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Reply;
import java.util.Optional;

/**
 * Authorizes each message from a client node by its {@link Requirement}, before any protocol sees
 * it. Messages inside other messages are checked too. Only the first node checks a routed message,
 * since the others receive it from a member.
 */
final class ClientGate {
  /** Loaded at the first message of a client, which a client itself rarely gets. */
  private static final class Rules {
    static final Schema SCHEMA = Schemas.all();
  }

  /** The request number of a refusal that answers no request; real numbers are positive. */
  private static final long NO_REQUEST = 0;

  /** A hop holds a collection request, which holds a service's request. */
  private static final int MAX_DEPTH = 2;

  private static final int MAX_LOGGED_CHARACTERS = 300;

  private final World world;
  private final Codec codec;
  private long refused;
  private long denied;
  private String lastViolation = "";

  /** The reason to reject a message, and its innermost part to which that applies. */
  private record Objection(Failure failure, Message cause) {}

  ClientGate(World world, Codec codec) {
    this.world = world;
    this.codec = codec;
  }

  /** Returns whether the layers may see a message. If not, its sender is told why. */
  boolean admits(Peer from, Grant grant, Message message) {
    if (message instanceof Refusal refusal) {
      report(from, refusal);
    }
    if (!from.isClient()) {
      return true;
    }
    Requirement.Sender sender = new Requirement.Sender(from, grant, Optional.empty());
    Optional<Objection> objection = objection(sender, message, 0);
    objection.ifPresent(found -> reject(from, grant, message, found));
    return objection.isEmpty();
  }

  /** Logs a denial even if a request fails with it, since background work has no caller. */
  private void report(Peer from, Refusal refusal) {
    boolean isDenial = refusal.kind() == Failure.Kind.PERMISSION_DENIED;
    if (isDenial || refusal.request() == NO_REQUEST) {
      String event = isDenial ? "request-denied" : "message-refused-by-peer";
      world.report(Event.of(event).with(from).with("reason", brief(refusal.text())));
    }
  }

  private Optional<Objection> objection(Requirement.Sender sender, Message message, int depth) {
    Optional<Failure> failure = check(sender, message);
    Optional<Bytes> body = body(message);
    if (failure.isPresent() || body.isEmpty()) {
      return failure.map(found -> new Objection(found, message));
    } else if (depth == MAX_DEPTH) {
      return Optional.of(new Objection(violation("the message is nested too deeply"), message));
    }
    Optional<Id> collection =
        message instanceof CollectionRequest request
            ? Optional.of(request.collection())
            : Optional.empty();
    try {
      Message inner = codec.decode(body.get().array());
      return objection(
          new Requirement.Sender(sender.peer(), sender.grant(), collection), inner, depth + 1);
    } catch (MalformedMessageException malformed) {
      String reason =
          "the message inside "
              + name(message)
              + " is malformed: "
              + brief(String.valueOf(malformed.getMessage()));
      return Optional.of(new Objection(violation(reason), message));
    }
  }

  /** Checks a message without the one that it carries. */
  private static Optional<Failure> check(Requirement.Sender sender, Message message) {
    if (message instanceof UnknownMessage unknown) {
      String text = "message type " + unknown.number() + " is unknown on the receiving node";
      return Optional.of(Failure.of(Failure.Kind.NO_SERVICE, text));
    }
    Optional<Requirement> requirement = Rules.SCHEMA.requirement(message);
    if (requirement.isEmpty()) {
      return Optional.of(violation("a client may not send " + name(message)));
    }
    return requirement
        .get()
        .check(sender)
        .map(failure ->
            failure.kind() == Failure.Kind.PERMISSION_DENIED
                ? failure
                : violation("a client may send " + name(message) + " only " + failure.message()));
  }

  private static String name(Message message) {
    return message.getClass().getSimpleName();
  }

  /** Returns the encoded message that a message carries. */
  private static Optional<Bytes> body(Message message) {
    return switch (message) {
      case Hop hop -> Optional.of(hop.body());
      case Reply reply -> Optional.of(reply.body());
      case CollectionRequest request -> Optional.of(request.request());
      default -> Optional.empty();
    };
  }

  private static String brief(String text) {
    return text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARACTERS));
  }

  private static Failure violation(String reason) {
    return Failure.of(Failure.Kind.REFUSED, reason);
  }

  /** A rejected hop is acknowledged, so that it is not resent, and its request fails. */
  private void reject(Peer client, Grant grant, Message message, Objection objection) {
    Failure failure = objection.failure();
    if (failure.kind() == Failure.Kind.PERMISSION_DENIED) {
      denied++;
      world.report(
          Event.of("client-message-denied")
              .with(client)
              .with("token", grant.id())
              .with("reason", failure.message()));
      Rules.SCHEMA
          .denialNotice(objection.cause(), failure.message())
          .ifPresent(notice -> world.send(client, notice));
    } else {
      refused++;
      lastViolation = client + ": " + failure.message();
      world.report(
          Event.of("client-message-refused")
              .with(client)
              .with("token", grant.id())
              .with("reason", failure.message()));
    }
    long request =
        message instanceof Hop hop && hop.kind() != Kind.ROUTE ? hop.request() : NO_REQUEST;
    long acked = message instanceof Hop hop ? hop.sequence() : 0;
    world.send(client, new Refusal(request, acked, failure.kind(), failure.message()));
  }

  long denied() {
    return denied;
  }

  long refused() {
    return refused;
  }

  /** Simulated clients are honest, so a broken rule is a defect of a protocol or of the schema. */
  void checkInvariants() {
    if (refused > 0) {
      Invariant.holds(
          false, "a message that Schema.allowFromClients lacks was sent by " + lastViolation);
    }
  }
}
