package io.kringle.entities.protocol;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage;
import io.kringle.entities.messages.EntityMessage.Acknowledged;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.EntityMetadata.Cursor;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.entities.messages.Receiver;
import io.kringle.entities.protocol.HostedType.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Runs a durable entity's handler on all its waiting work, and changes a {@link Draft}:
 * acknowledgements, due timers, messages of other entities and commands, in that order. It ends
 * early at a command for which its {@link Evaluator} is not ready. It may run on a handler thread,
 * and shares nothing mutable with the node. Its responses are valid only once its result is
 * committed.
 */
final class EntityBatch {
  /** The time after which a batch begins no further command. */
  static final long MAX_MILLIS = 250;

  private static final long TIMER_RETRY_MILLIS = 5_000;

  /** Leaves room for timers and messages, however many idempotency keys the callers use. */
  private static final long MAX_KEYED_BYTES = 384 * 1024;

  /** The caller's retry acknowledges the replies that it has received meanwhile. */
  private static final Rejected REPLIES_PENDING =
      new Rejected(Failure.Kind.UNAVAILABLE, "it holds too many unacknowledged replies");

  private static final Rejected ARCHIVE_PENDING =
      new Rejected(
          Failure.Kind.UNAVAILABLE, "it is storing its earlier replies to idempotency keys");

  private static final Rejected EXPIRED =
      new Rejected(Failure.Kind.UNAVAILABLE, "the command has waited far beyond its timeout");

  private final EntityId entity;
  private final Evaluator handler;
  private final Draft draft;

  /** The entity's clock, which advances while handlers run. */
  private final LongSupplier clock;

  private final long clockOffset;

  /** Whether the batch has ended early. */
  private boolean isCut;

  /** A command, with its caller's deadline on the entity's clock. */
  record TimedCommand(QueuedCommand queued, long deadline) {
    Invoke request() {
      return queued.request;
    }
  }

  /**
   * Messages from the outbox of another entity.
   *
   * @param cursor this entity's cursor, or 0 if the sender no longer has that message
   * @param messages those that follow it, with their headers
   */
  record Mail(EntityId sender, long cursor, List<Outgoing> messages) {}

  /**
   * The work of a batch.
   *
   * @param acknowledgements the last message that each receiver has handled
   * @param isWoken whether the alarm has fired, and so must be set again
   * @param recalled the archived replies for the idempotency keys of the calls
   */
  record Input(
      Map<Receiver, Long> acknowledgements,
      boolean isWoken,
      List<Mail> mail,
      List<TimedCommand> calls,
      Map<String, Outcome> recalled,
      Optional<ReplyArchive.Written> archived) {}

  /**
   * The result of a batch, with the responses in the order of the input. Mail and calls beyond the
   * responses wait for the next batch.
   *
   * @param needsWrite if false, it suffices to check that the record is unchanged
   */
  record Output(
      EntitySnapshot snapshot,
      long bytes,
      boolean needsWrite,
      Optional<String> payer,
      Optional<String> timerFailure,
      List<Acknowledged> acknowledgements,
      List<EntityMessage> responses) {}

  /** {@code clockOffset} is the entity's clock minus the node's, in milliseconds. */
  EntityBatch(
      EntityId entity, Evaluator handler, EntitySnapshot before, long clockOffset, long firstId) {
    this.entity = entity;
    this.handler = handler;
    this.clockOffset = clockOffset;
    clock = () -> toEntityMillis(handler.nanos());
    draft = new Draft(before, clock, firstId);
  }

  private long toEntityMillis(long nodeNanos) {
    return Math.floorDiv(nodeNanos, 1_000_000) + clockOffset;
  }

  private long decisionTime() {
    return toEntityMillis(handler.decisionNanos());
  }

  private boolean mayHandle(Bytes command) {
    isCut = isCut || !handler.isReady(draft.state(), command);
    return !isCut;
  }

  Output run(Input input) {
    if (input.isWoken()) {
      draft.requireWrite();
    }
    draft.acknowledge(input.acknowledgements());
    Optional<String> timerFailure = fireTimers();
    List<Acknowledged> acknowledgements = new ArrayList<>();
    for (Mail mail : input.mail()) {
      if (!isCut && (mail.messages().isEmpty() || mayHandle(mail.messages().get(0).command()))) {
        acknowledgements.add(receive(mail));
      }
    }
    draft.receipts.recall(input.recalled());
    List<EntityMessage> responses = isCut ? List.of() : respond(input.calls());
    if (input.archived().isPresent()) {
      draft.receipts.archived(input.archived().get());
      draft.requireWrite();
    }
    return new Output(
        draft.snapshot(),
        draft.bytes() + draft.state().map(Bytes::size).orElse(0),
        draft.needsWrite(),
        draft.payer(),
        timerFailure,
        acknowledgements,
        responses);
  }

  private Optional<String> fireTimers() {
    Optional<String> problem = Optional.empty();
    for (EntityMetadata.Timer timer : draft.dueTimers(decisionTime())) {
      if (isCut) {
        break;
      }
      Bytes command = draft.command(timer);
      if (draft.has(timer) && mayHandle(command)) {
        draft.removeTimer(timer.name());
        Optional<Failed> failure = apply(command, 0);
        if (failure.isPresent()) {
          draft.put(
              new EntityMetadata.Timer(
                  timer.name(),
                  clock.getAsLong() + TIMER_RETRY_MILLIS,
                  timer.command(),
                  timer.headers()));
          problem =
              Optional.of(
                  "timer " + Names.abbreviate(timer.name()) + " fails: " + failure.get().reason());
        }
      }
    }
    return problem;
  }

  private Acknowledged receive(Mail mail) {
    long last = mail.cursor();
    Optional<Failed> failure = Optional.empty();
    for (Outgoing message : mail.messages()) {
      if (!mayHandle(message.command())) {
        break;
      }
      failure = apply(message.command(), new Cursor(mail.sender(), 0).bytes());
      if (failure.isPresent()) {
        break;
      }
      last = message.id();
    }
    draft.setCursor(mail.sender(), last);
    return new Acknowledged(last, failure);
  }

  /** Applies a command that has no caller, and leaves room for some more bytes. */
  private Optional<Failed> apply(Bytes command, int reserved) {
    return handle(command)
        .fold(
            transition -> {
              if (transition.response().isError()) {
                String reason =
                    "the entity reported the error " + transition.response().errorCode();
                return Optional.of(new Failed(Failure.Kind.REFUSED, reason));
              }
              long growth = draft.growth(transition) + reserved;
              if (growth > Draft.MAX_CALLER_BYTES) {
                return Optional.of(tooLarge(growth));
              }
              if (!fits(growth, Draft.MAX_BYTES)) {
                return Optional.of(new Failed(Failure.Kind.OVERLOADED, full().reason()));
              }
              draft.apply(transition);
              return Optional.empty();
            },
            failure -> Optional.of(Failed.of(failure)));
  }

  /** Responds to the first calls. It ends in time for their callers, who wait for the commit. */
  private List<EntityMessage> respond(List<TimedCommand> calls) {
    List<EntityMessage> responses = new ArrayList<>(calls.size());
    long end = decisionTime() + MAX_MILLIS;
    for (TimedCommand call : calls) {
      if (obstacle(call).isEmpty()) {
        if ((!responses.isEmpty() && decisionTime() >= end)
            || (isNew(call) && !mayHandle(call.request().command().payload()))) {
          break;
        }
        end = Math.min(end, call.deadline() - call.request().timeoutMillis() / 10);
      }
      responses.add(respond(call));
    }
    return responses;
  }

  /** Whether a command is next in its session, and no earlier outcome answers it. */
  private boolean isNew(TimedCommand call) {
    Invoke request = call.request();
    long last = draft.receipts.last(request);
    return request.previous() <= last
        && request.sequence() > last
        && earlierOutcome(call).isEmpty();
  }

  private Optional<Outcome> earlierOutcome(TimedCommand call) {
    return draft.receipts.keyedReply(call.request()).or(() -> call.queued().sharedFailure);
  }

  private Optional<Failed> obstacle(TimedCommand call) {
    return call.queued().obstacle(handler.decisionNanos());
  }

  private EntityMessage respond(TimedCommand call) {
    Invoke request = call.request();
    ReceiptTable receipts = draft.receipts;
    if (clock.getAsLong() - call.deadline() > ReceiptTable.RETENTION_MILLIS / 2) {
      return EXPIRED;
    }
    receipts.acknowledge(request);
    long last = receipts.last(request);
    if (request.previous() > last) {
      return Rejected.OUT_OF_ORDER;
    }
    EntityMessage response =
        request.sequence() <= last
            ? receipts.replay(request)
            : earlierOutcome(call)
                .map(earlier -> repeat(call, earlier))
                .orElseGet(() -> execute(call));
    // Even an outcome without an effect must be stored if a copy may still arrive, or that copy
    // could take effect after the caller has learned that the command had none. Likewise,
    // a copy of a rejected command must not take effect after a command that has passed it.
    if (response instanceof Outcome
        && (request.mayRepeat() || ReceiptTable.isKeyed(request) || call.queued().hasPassed)) {
      draft.requireWrite();
    }
    return response;
  }

  /** Answers a known idempotency key, which needs room for at most a new session. */
  private EntityMessage repeat(TimedCommand call, Outcome earlier) {
    if (!fits(EntityMetadata.ELEMENT_BYTES, Draft.MAX_BYTES)) {
      return full();
    }
    draft.receipts.record(call.request(), call.deadline(), earlier, false);
    return earlier;
  }

  private EntityMessage execute(TimedCommand call) {
    Optional<Failed> obstacle = obstacle(call);
    if (obstacle.isPresent()) {
      return record(call, obstacle.get(), Optional.empty());
    }
    Command command = call.request().command();
    return handle(command.payload())
        .fold(
            transition -> {
              Handled response = transition.response();
              if (command.needsReply() && response.reply().isEmpty()) {
                String reason = entity + " has no reply to this command; send it with tell";
                return record(call, new Failed(Failure.Kind.REFUSED, reason), Optional.empty());
              }
              boolean keepsReply =
                  response.isError()
                      || command.needsReply()
                      || ReceiptTable.isKeyed(call.request());
              Handled outcome = keepsReply ? response.of(command) : Handled.NO_REPLY;
              return record(call, outcome, Optional.of(transition).filter(draft::hasEffect));
            },
            failure -> record(call, Failed.of(failure), Optional.empty()));
  }

  /** Applies an effect and remembers its outcome, if both fit. */
  private EntityMessage record(TimedCommand call, Outcome outcome, Optional<Transition> effect) {
    long added = effect.map(draft::growth).orElse(0L);
    long cost = ReceiptTable.cost(call.request(), outcome, effect.isPresent());
    long growth = added + cost;
    if (growth > Draft.MAX_CALLER_BYTES) {
      return record(call, tooLarge(growth), Optional.empty());
    }
    boolean isKeyed = ReceiptTable.isKeyed(call.request());
    if (isKeyed && draft.receipts.keyedBytes() + cost > MAX_KEYED_BYTES) {
      return draft.receipts.settledKeyedBytes() + cost <= MAX_KEYED_BYTES
          ? ARCHIVE_PENDING
          : new Rejected(
              Failure.Kind.OVERLOADED,
              entity + " remembers too many idempotency keys; retry in some minutes");
    }
    int limit = added > 0 || isKeyed ? Draft.MAX_CALLER_BYTES : Draft.MAX_BYTES;
    if (!fits(growth, limit)) {
      return fits(growth - draft.receipts.receiptBytes(), limit) ? REPLIES_PENDING : full();
    }
    effect.ifPresent(draft::apply);
    draft.receipts.record(call.request(), call.deadline(), outcome, effect.isPresent());
    return outcome;
  }

  private Result<Transition> handle(Bytes command) {
    return handler.handle(draft.state(), command);
  }

  private boolean fits(long growth, int limit) {
    return growth <= 0 || draft.bytes() + growth <= limit;
  }

  private Rejected full() {
    return new Rejected(
        Failure.Kind.OVERLOADED,
        "%s stores %d bytes of undelivered messages, timers and recent replies, and has no room"
                .formatted(entity, draft.bytes())
            + " for more");
  }

  static Failed tooLarge(long bytes) {
    return new Failed(
        Failure.Kind.TOO_LARGE,
        "the messages, timers and reply of the command take %d bytes; the maximum is %d"
            .formatted(bytes, Draft.MAX_CALLER_BYTES));
  }
}
