package io.kringle.entities.protocol;

import io.kringle.DurationText;
import io.kringle.common.BackOff;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Cancel;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.InDoubt;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.entities.messages.EntityMessage.Locate;
import io.kringle.entities.messages.EntityMessage.NotOwner;
import io.kringle.entities.messages.EntityMessage.Owner;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's commands to one entity in order, and retries them until they are answered. They
 * are pipelined: each attempt names its predecessor, and the host rejects it unless that has
 * arrived.
 *
 * <p>Invariants: a call has at most one attempt that it waits for. A call without one has a timer
 * for its deadline, and the queue is paused. A call fails with a kind that means "no effect" only
 * if all its attempts were rejected, or the entity has stored that outcome.
 */
final class SendQueue {
  private static final Duration MIN_PAUSE = Duration.ofMillis(5);
  private static final Duration MAX_PAUSE = Duration.ofMillis(200);
  private static final Duration MAX_EXPECTED_ATTEMPT = Duration.ofMillis(1_500);

  /** Short, so that a dead node on the route delays the search only briefly. */
  private static final AskOptions LOCATE =
      new AskOptions(Duration.ofSeconds(1), Duration.ofMillis(250));

  private final EntityClient client;
  private final EntityId entity;
  private final Id position;
  private final long session;
  private final Deque<PendingCommand> calls = new ArrayDeque<>(2);

  /** Whether a timer or the search for the owner will call {@link #resume}. */
  private boolean isPaused;

  /**
   * The calls up to this one were waiting when an earlier one was rejected for overload. They share
   * that rejection, or each would need another round to become the first and get its own.
   */
  private long lastBehindOverload;

  private String overload = "";
  private Duration pause = MIN_PAUSE;
  private String obstacle = "its node was not found";

  private static final class PendingCommand {
    final long sequence;
    final Command command;
    final Duration timeout;
    final long deadline;
    final Consumer<Result<Handled>> done;

    /** The destination of the current attempt; null while the call waits, and after its end. */
    @Nullable Peer destination;

    int attempts;
    long sentAt;
    boolean isInDoubt;
    boolean isCancelled;

    /** The sum of its pauses for lack of a host. A slow or changing owner uses up none of them. */
    Duration awaitedHost = Duration.ZERO;

    Timer expiry = Timer.NONE;

    PendingCommand(
        long sequence,
        Command command,
        Duration timeout,
        long now,
        Consumer<Result<Handled>> done) {
      this.sequence = sequence;
      this.command = command;
      this.timeout = timeout;
      this.deadline = now + timeout.toNanos();
      this.done = done;
    }
  }

  SendQueue(EntityClient client, EntityId entity, long session) {
    this.client = client;
    this.entity = entity;
    this.position = entity.position();
    this.session = session;
  }

  /** Returns the action that cancels the call. */
  Runnable add(long sequence, Command command, Duration timeout, Consumer<Result<Handled>> done) {
    if (calls.size() >= Activation.MAX_MESSAGES) {
      done.accept(
          Result.failed(
              Failure.Kind.OVERLOADED,
              entity + " has not answered " + calls.size() + " commands of this node"));
      return () -> {};
    }
    long previous = calls.isEmpty() ? 0 : calls.getLast().sequence;
    PendingCommand call = new PendingCommand(sequence, command, timeout, client.world.now(), done);
    calls.add(call);
    Optional<Peer> owner = isPaused ? Optional.empty() : client.owners.find(position);
    if (owner.isPresent()) {
      send(call, previous, owner.get());
    } else {
      hold(call);
      if (!isPaused) {
        locate();
      }
    }
    return () -> cancel(call);
  }

  /** The call stays in the queue while an attempt may be handled, which keeps the order. */
  private void cancel(PendingCommand call) {
    call.isCancelled = true;
    if (call.destination != null) {
      Cancel request = new Cancel(entity, session, call.sequence);
      client.routing.ask(call.destination, request, AskOptions.within(left(call)), ignored -> {});
    } else if (!call.isInDoubt && calls.contains(call)) {
      end(call, Result.failed(CallWindows.CANCELLED));
    }
  }

  private void send(PendingCommand call, long previous, Peer owner) {
    call.expiry.cancel();
    call.destination = owner;
    call.sentAt = client.world.now();
    int attempt = ++call.attempts;
    Duration left = left(call);
    Invoke request =
        new Invoke(
            entity,
            call.command,
            session,
            call.sequence,
            previous,
            calls.getFirst().sequence,
            call.isInDoubt,
            left.toMillis());
    client.routing.ask(
        owner,
        request,
        AskOptions.within(left).atMostOnce(),
        result -> {
          if (call.attempts == attempt && call.destination != null) {
            answered(call, owner, result);
          }
        });
  }

  private Duration left(PendingCommand call) {
    return Duration.ofNanos(Math.max(1_000_000, call.deadline - client.world.now()));
  }

  private void answered(PendingCommand call, Peer owner, Result<Message> result) {
    if (result instanceof Result.Failed<Message> failed) {
      failed(call, owner, failed.failure());
      return;
    }
    Message response = ((Result.Ok<Message>) result).value();
    if (response instanceof Handled handled) {
      pause = MIN_PAUSE;
      end(call, Result.ok(handled));
    } else if (response instanceof Failed failed) {
      end(call, Result.failed(failed.kind(), failed.reason()));
    } else if (response.equals(Rejected.OUT_OF_ORDER) && call.sequence <= lastBehindOverload) {
      rejected(call, Failure.Kind.OVERLOADED, overload);
    } else if (response instanceof Rejected rejected) {
      if (rejected.kind() == Failure.Kind.OVERLOADED) {
        lastBehindOverload = calls.getLast().sequence;
        overload = rejected.reason();
      }
      rejected(call, rejected.kind(), rejected.reason());
    } else if (response instanceof NotOwner) {
      client.owners.remove(owner);
      retry(call, "it is moving to another node");
    } else {
      call.isInDoubt = true;
      retry(call, response instanceof InDoubt doubt ? doubt.reason() : "unexpected response");
    }
  }

  private void failed(PendingCommand call, Peer owner, Failure failure) {
    switch (failure.kind()) {
      case TIMEOUT -> {
        client.owners.remove(owner);
        end(call, timedOut(call, ""));
      }
      case UNAVAILABLE, OUTCOME_UNKNOWN -> {
        client.owners.remove(owner);
        call.isInDoubt = true;
        retry(call, failure.message());
      }
      default -> rejected(call, failure.kind(), failure.message());
    }
  }

  /** A call in doubt outlasts the rejections that may pass, because only its entity can tell. */
  private void rejected(PendingCommand call, Failure.Kind kind, String reason) {
    boolean mayPass = kind == Failure.Kind.OVERLOADED || kind == Failure.Kind.NO_SERVICE;
    if (kind == Failure.Kind.UNAVAILABLE && !call.isInDoubt && !hasTimeToRetry(call)) {
      end(call, unavailable(reason));
    } else if (kind == Failure.Kind.UNAVAILABLE
        || (call.isInDoubt && mayPass)
        || (kind == Failure.Kind.NO_SERVICE && mayAwaitHost(call))) {
      retry(call, reason);
    } else {
      end(call, Result.failed(call.isInDoubt ? Failure.Kind.OUTCOME_UNKNOWN : kind, reason));
    }
  }

  private boolean mayAwaitHost(PendingCommand call) {
    call.awaitedHost = call.awaitedHost.plus(pause);
    return call.awaitedHost.compareTo(Hosts.MAX_WAIT) <= 0
        && left(call).compareTo(pause.multipliedBy(2)) > 0
        && hasTimeToRetry(call);
  }

  /** An attempt that the deadline cuts short would turn a definite failure into a timeout. */
  private boolean hasTimeToRetry(PendingCommand call) {
    long needed = Math.min(2 * (client.world.now() - call.sentAt), MAX_EXPECTED_ATTEMPT.toNanos());
    return left(call).toNanos() > pause.toNanos() + needed;
  }

  private Result<Handled> unavailable(String reason) {
    return Result.failed(Failure.Kind.UNAVAILABLE, entity + " is unavailable: " + reason);
  }

  /** Gives up the attempts at a dead node. */
  void abandon(Peer node) {
    for (PendingCommand call : calls) {
      if (call.destination != null && call.destination.id().equals(node.id())) {
        call.isInDoubt = true;
        retry(call, "node " + node + " does not respond");
      }
    }
  }

  private void retry(PendingCommand call, String reason) {
    if (call.isCancelled && !call.isInDoubt) {
      end(call, Result.failed(CallWindows.CANCELLED));
      return;
    }
    if (calls.getFirst() == call) {
      obstacle = reason;
    }
    hold(call);
    if (!isPaused) {
      backOff();
    }
  }

  private void hold(PendingCommand call) {
    call.destination = null;
    call.expiry = client.world.after(left(call), () -> expire(call));
  }

  private void expire(PendingCommand call) {
    end(call, call.isInDoubt ? timedOut(call, ": " + obstacle) : unavailable(obstacle));
  }

  private Result<Handled> timedOut(PendingCommand call, String detail) {
    return Result.failed(
        Failure.Kind.TIMEOUT,
        entity + " did not respond within " + DurationText.of(call.timeout) + detail);
  }

  private void backOff() {
    isPaused = true;
    client.world.after(pause, () -> resume(client.owners.find(position)));
    pause = BackOff.grow(pause, 2, MAX_PAUSE);
  }

  private void resume(Optional<Peer> owner) {
    isPaused = false;
    if (owner.isEmpty()) {
      if (!calls.isEmpty()) {
        locate();
      }
      return;
    }
    long previous = 0;
    for (PendingCommand call : List.copyOf(calls)) {
      if (call.destination == null && call.deadline - client.world.now() <= 0) {
        expire(call);
        continue;
      }
      if (call.destination == null) {
        send(call, previous, owner.get());
      }
      previous = call.sequence;
    }
  }

  private void locate() {
    isPaused = true;
    client.routing.ask(
        position,
        new Locate(),
        LOCATE,
        result -> {
          if (result instanceof Result.Ok<Message> ok && ok.value() instanceof Owner owner) {
            client.owners.add(owner);
            resume(Optional.of(owner.node()));
          } else {
            backOff();
          }
        });
  }

  private void end(PendingCommand call, Result<Handled> result) {
    call.destination = null;
    call.expiry.cancel();
    calls.remove(call);
    if (calls.isEmpty()) {
      client.emptied(entity);
    }
    call.done.accept(result);
  }
}
