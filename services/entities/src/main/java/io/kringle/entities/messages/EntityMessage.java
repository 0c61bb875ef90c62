package io.kringle.entities.messages;

import io.kringle.CallOptions;
import io.kringle.EntityType;
import io.kringle.ServiceException;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.node.spi.Envelope;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** The requests to the node that runs an entity (a keyed actor), and their responses. */
public sealed interface EntityMessage extends Message {
  /** The maximum length of a reason; a longer one is cut. */
  int MAX_REASON_LENGTH = 1_000;

  private static String cut(String reason) {
    if (reason.length() <= MAX_REASON_LENGTH) {
      return reason;
    }
    boolean splitsPair = Character.isHighSurrogate(reason.charAt(MAX_REASON_LENGTH - 1));
    return reason.substring(0, MAX_REASON_LENGTH - (splitsPair ? 1 : 0));
  }

  /** Asks the owner of an id for its address. */
  record Locate() implements EntityMessage {}

  /** The response to {@link Locate}. */
  record Owner(Peer node, Arc arc) implements EntityMessage {}

  /**
   * A command, as the application has stated it.
   *
   * @param idempotencyKey empty if there is none
   * @param fingerprint tells a retry from another use of the key
   */
  record Command(
      Bytes payload,
      boolean needsReply,
      String idempotencyKey,
      @Added(omitZero = true) long fingerprint) {
    private static final int MAX_KEY_LENGTH = 256;

    public Command {
      Ranges.atMost(
          "the size of a command", EntityType.MAX_VALUE_BYTES, Envelope.payloadSize(payload));
      Ranges.length("the idempotency key", idempotencyKey, MAX_KEY_LENGTH);
    }

    public Command(Bytes payload, boolean needsReply, String idempotencyKey) {
      this(payload, needsReply, idempotencyKey, RequestKey.UNCHECKED);
    }
  }

  /**
   * One attempt to deliver a command. It is sent to one node, which receives it at most once.
   *
   * @param session identifies a run of the calling node
   * @param sequence increases with each call of the session
   * @param previous the latest earlier call to this entity that the caller still waits for; 0: none
   * @param oldest the oldest call to this entity that the caller waits for, possibly this one
   * @param mayRepeat whether an earlier attempt may have been handled, or may still be
   * @param timeoutMillis the time that the caller has left
   */
  record Invoke(
      EntityId entity,
      Command command,
      long session,
      long sequence,
      long previous,
      long oldest,
      boolean mayRepeat,
      long timeoutMillis)
      implements EntityMessage {
    public Invoke {
      Ranges.within("a sequence number", sequence, 1, Ranges.MAX_NUMBER);
      Ranges.within("the previous call", previous, 0, sequence - 1);
      Ranges.within("the oldest call", oldest, 1, sequence);
      Ranges.within("a timeout", timeoutMillis, 1, CallOptions.MAX_TIMEOUT.toMillis());
    }

    /** Returns this attempt with an earlier predecessor. */
    public Invoke following(long earlier) {
      return new Invoke(
          entity, command, session, sequence, earlier, oldest, mayRepeat, timeoutMillis);
    }

    /** Returns the approximate size. */
    public int bytes() {
      return entity.bytes() + command.payload().size() + command.idempotencyKey().length();
    }
  }

  /** Keeps a command from beginning, if it still waits. The response only ends the request. */
  record Cancel(EntityId entity, long session, long sequence) implements EntityMessage {}

  /** The final result of a command, whichever attempt has caused it. */
  sealed interface Outcome extends EntityMessage {
    /** Returns an upper bound of the encoded size. */
    int bytes();
  }

  /**
   * The entity has handled the command.
   *
   * @param errorCode empty unless the handler has reported an expected error, whose body is the
   *     reply
   * @param fingerprint that of the command
   */
  record Handled(Optional<Bytes> reply, String errorCode, @Added(omitZero = true) long fingerprint)
      implements Outcome {
    public static final Handled NO_REPLY = new Handled(Optional.empty(), "");

    public Handled(Optional<Bytes> reply, String errorCode) {
      this(reply, errorCode, RequestKey.UNCHECKED);
    }

    /** Returns this outcome as that of a command. */
    public Handled of(Command command) {
      return new Handled(reply, errorCode, command.fingerprint());
    }

    public boolean isError() {
      return !errorCode.isEmpty();
    }

    /** Whether a caller can read it; a host may have sent any error code. */
    public boolean isValid() {
      return !isError() || ServiceException.isCode(errorCode);
    }

    @Override
    public int bytes() {
      return (fingerprint == RequestKey.UNCHECKED ? 16 : 32)
          + 3 * errorCode.length()
          + reply.map(Bytes::size).orElse(0);
    }
  }

  /** The command has failed. */
  record Failed(Failure.Kind kind, String reason) implements Outcome {
    public Failed {
      reason = cut(reason);
    }

    public static Failed of(Failure failure) {
      return new Failed(failure.kind(), failure.message());
    }

    @Override
    public int bytes() {
      return 16 + 3 * reason.length();
    }
  }

  /** This attempt had no effect. If the kind is {@code UNAVAILABLE}, the caller tries again. */
  record Rejected(Failure.Kind kind, String reason) implements EntityMessage {
    public static final Rejected OUT_OF_ORDER =
        new Rejected(Failure.Kind.UNAVAILABLE, "an earlier command to the entity is still pending");

    public Rejected {
      reason = cut(reason);
    }

    /** Whether the cause lies with the entity, and is unlikely to pass by itself. */
    public boolean isLasting() {
      return kind != Failure.Kind.UNAVAILABLE
          && kind != Failure.Kind.OVERLOADED
          && kind != Failure.Kind.NO_SERVICE;
    }
  }

  /** This attempt may or may not have taken effect. */
  record InDoubt(String reason) implements EntityMessage {
    public InDoubt {
      reason = cut(reason);
    }
  }

  /** This attempt had no effect, because the node does not host the entity, or no longer. */
  record NotOwner() implements EntityMessage {}

  /** Tells a durable entity that its alarm is due. The response only ends the request. */
  record Wake(EntityId entity) implements EntityMessage {}

  /**
   * Tells a durable entity to read its messages from the outbox of the sender.
   *
   * @param version of the sender's record
   * @param excerpt either empty, or all messages to the entity that this version has
   */
  record Notify(
      EntityId entity, EntityId sender, long version, List<EntityMetadata.Outgoing> excerpt)
      implements EntityMessage {
    public Notify {
      excerpt = List.copyOf(excerpt);
    }

    public int bytes() {
      return sender.bytes() + excerpt.stream().mapToInt(EntityMetadata.Outgoing::bytes).sum();
    }
  }

  /**
   * The response to {@link Notify}.
   *
   * @param last the id of the last message whose effect is committed; 0: none
   * @param failure why the next message has failed
   */
  record Acknowledged(long last, Optional<Failed> failure) implements EntityMessage {}
}
