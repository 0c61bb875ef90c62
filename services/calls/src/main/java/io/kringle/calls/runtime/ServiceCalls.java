package io.kringle.calls.runtime;

import io.kringle.KringleClock;
import io.kringle.calls.runtime.CallMessage.CancelRequest;
import io.kringle.calls.runtime.CallMessage.Expired;
import io.kringle.calls.runtime.CallMessage.Misdirected;
import io.kringle.calls.runtime.CallMessage.NoHost;
import io.kringle.calls.runtime.CallMessage.ServiceRefused;
import io.kringle.calls.runtime.CallMessage.ServiceRequest;
import io.kringle.calls.runtime.CallMessage.ServiceStopping;
import io.kringle.common.Failure;
import io.kringle.common.LostWork;
import io.kringle.common.Result;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's requests to services. A request goes to the owner of its key, unless {@link
 * OverloadedPeers} lists the owner. Then a node near the key substitutes, if the service allows
 * that, or the request is rejected locally. A stopping node names the next owners of the key, and
 * the first of them that is not stopping takes over. A request for a member goes to no other node.
 * Used in steps of the node.
 *
 * <p>Invariants: apart from stopping nodes, a request goes to the owner and at most three others,
 * once each. It goes to the next node only after the previous one has reported that it did nothing,
 * and only if {@link RetryBudget} allows. A call fails as {@code OVERLOADED} only if every
 * addressed boot id has rejected it.
 */
final class ServiceCalls {
  private static final int MAX_OTHERS = 3;

  /** Twice the redirects of a call that contacts each of its nodes for the first time. */
  private static final int MAX_MISDIRECTED = 2 * (1 + MAX_OTHERS);

  /** Bounds the detours of one call while many nodes stop at once. */
  private static final int MAX_DETOURS = 8;

  private static final long MIN_PAUSE_MILLIS = 5;
  private static final long MAX_PAUSE_MILLIS = 200;
  private static final Result<Message> CANCELLED =
      Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "the call was cancelled");

  private final KringleClock clock;
  private final CallQueue calls;
  private final LongSupplier nanos;
  private final OverloadedPeers refusals;
  private final RetryBudget budget;
  private final BootIds bootIds = new BootIds();
  private long lastNumber;

  ServiceCalls(NodeContext context) {
    clock = context.loopClock();
    calls = context.calls();
    nanos = clock::nanos;
    refusals = new OverloadedPeers(nanos);
    budget = new RetryBudget(context.meters());
  }

  /** Returns a number for a new request. */
  long nextNumber() {
    return ++lastNumber;
  }

  /**
   * Sends a request to the service on the owner of an id.
   *
   * @param request has the caller's timeout, and the time of its call as {@code sentNanos}
   * @param retryAfter receives the retry delay before {@code done} receives an overload failure
   * @return an action that withdraws the request, unless its handler has started
   */
  Runnable call(
      ProtocolStack stack,
      Id id,
      ServiceRequest request,
      Consumer<Duration> retryAfter,
      Consumer<Result<Message>> done) {
    PendingCall call = new PendingCall(stack, id, request, retryAfter, done);
    call.begin();
    return call::cancel;
  }

  /** The state of one request, until a node has handled it. */
  private final class PendingCall {
    private final ProtocolStack stack;
    private final Id key;
    private final ServiceRequest request;
    private final Duration timeout;
    private final Consumer<Duration> retryAfter;
    private final Consumer<Result<Message>> done;

    /** The remaining candidates, nearest to the key first. */
    private final List<Peer> untried = new ArrayList<>();

    /** Boot ids for which another node has replied: they may have handled the request. */
    private final List<Long> unconfirmed = new ArrayList<>();

    /** The boot id addressed by the current attempt. */
    private long addressee;

    /** The destination of the current attempt, until it is answered. */
    private Optional<Id> destination = Optional.empty();

    private boolean isCancelled;
    private int misdirected;

    /** Nodes that are stopping or could not be reached: no detour leads to them. */
    private final List<Peer> unavailable = new ArrayList<>();

    private int detours;

    /** The sum of the pauses in which the call has waited for a host. */
    private Duration waited = Duration.ZERO;

    /** Whether an owner was lost after it may have received the request. */
    private boolean isPossiblyHandled;

    /** Whether a host was lost after it may have received the request. */
    private boolean isHostLost;

    private int hostsLost;

    /** Whether the addressed member was known not to run when the call began. */
    private boolean wasAbsent;

    /** The owner's latest rejection, cached or new. Only the first populates {@code untried}. */
    private Optional<OverloadedPeers.Refused> ofOwner = Optional.empty();

    PendingCall(
        ProtocolStack stack,
        Id key,
        ServiceRequest request,
        Consumer<Duration> retryAfter,
        Consumer<Result<Message>> done) {
      this.stack = stack;
      this.key = key;
      this.request = request;
      this.timeout = Duration.ofMillis(request.withinMillis());
      this.retryAfter = retryAfter;
      this.done = done;
    }

    void begin() {
      Duration left = left();
      if (left.isNegative() || left.isZero()) {
        endTimedOut();
        return;
      }
      Optional<Peer> owner = nearOwner();
      // A client may not know all of its neighbours.
      wasAbsent =
          request.isForMember()
              && (stack.ring().isFailed(key)
                  || (!stack.ring().self().isClient()
                      && owner.filter(node -> !node.id().equals(key)).isPresent()));
      refusals.of(owner.map(Peer::id).orElse(key), request).ifPresent(this::plan);
      Optional<Peer> best = ofOwner.flatMap(any -> refusals.best(untried, request));
      if (ofOwner.isPresent() && best.isEmpty()) {
        giveUp();
      } else {
        budget.earn(request.service());
        best.ifPresentOrElse(node -> ask(node, left), () -> askOwner(owner, left));
      }
    }

    void cancel() {
      isCancelled = true;
      destination.ifPresent(id -> stack.routing().route(id, new CancelRequest(request.number())));
    }

    /** The owner of the key, if it is among the leaves. */
    private Optional<Peer> nearOwner() {
      LeafSet leaves = stack.ring().leafSet();
      return leaves.covers(key) ? Optional.of(leaves.closest(key)) : Optional.empty();
    }

    private void plan(OverloadedPeers.Refused refused) {
      ofOwner = Optional.of(refused);
      Peer owner = refused.refusal().by();
      List<Peer> named = request.isForMember() ? List.of() : refused.refusal().others();
      LeafSet leaves = stack.ring().leafSet();
      // A cached rejection was for another key, and may name nodes that have since left.
      List<Peer> near =
          !named.isEmpty() && leaves.covers(key) ? leaves.closest(key, MAX_OTHERS + 1) : named;
      untried.add(owner);
      near.stream()
          .filter(node -> !node.id().equals(owner.id()))
          .distinct()
          .limit(MAX_OTHERS)
          .filter(node -> refusals.mayStandIn(node, request.service()))
          .forEach(untried::add);
    }

    private void ask(Peer node, Duration left) {
      untried.remove(node);
      if (node.equals(ofOwner.orElseThrow().refusal().by())) {
        askOwner(nearOwner().or(() -> Optional.of(node)), left);
      } else {
        askStandIn(node, left);
      }
    }

    private void askStandIn(Peer node, Duration left) {
      askDirectly(node, left, result -> standInAnswered(node, result));
    }

    private void askDirectly(Peer node, Duration left, Consumer<Result<Message>> answered) {
      addressee = bootIds.of(node);
      send(Optional.of(node), left, false, answered);
    }

    private void askOwner(Optional<Peer> owner, Duration left) {
      addressee = owner.map(bootIds::of).orElse(BootIds.UNKNOWN);
      long askedAt = nanos.getAsLong();
      send(
          Optional.empty(),
          left,
          false,
          result -> {
            if (reply(result) instanceof NoHost || reply(result) instanceof ServiceStopping) {
              isPossiblyHandled |= mayBeRerouted(owner, askedAt);
            }
            ownerAnswered(result);
          });
    }

    /** The router resends a request to the next owner, which cannot speak for the one before. */
    private boolean mayBeRerouted(Optional<Peer> owner, long askedAt) {
      boolean isResent = nanos.getAsLong() - askedAt >= AskOptions.DEFAULT.tryTimeout().toNanos();
      return owner.filter(first -> stack.ring().isFailed(first.id())).isPresent()
          || (isResent && (owner.isEmpty() || !owner.equals(nearOwner())));
    }

    /** Sends one attempt, to a node or else to the owner of the key. */
    private void send(
        Optional<Peer> node, Duration left, boolean resetsClock, Consumer<Result<Message>> then) {
      if (isCancelled) {
        done.accept(CANCELLED);
        return;
      }
      ServiceRequest attempt = request.to(addressee, left, nanos.getAsLong(), resetsClock);
      destination = Optional.of(node.map(Peer::id).orElse(key));
      Consumer<Result<Message>> answered =
          result -> {
            destination = Optional.empty();
            if (!(reply(result) instanceof Expired)) {
              then.accept(result);
            } else if (resetsClock || left().toMillis() <= 0) {
              endTimedOut();
            } else {
              send(node, left(), true, then);
            }
          };
      node.ifPresentOrElse(
          peer -> stack.routing().ask(peer, attempt, AskOptions.within(left), answered),
          () -> stack.routing().ask(key, attempt, AskOptions.within(left), answered));
    }

    private void ownerAnswered(Result<Message> result) {
      if (reply(result) instanceof ServiceRefused refusal) {
        OverloadedPeers.Refused refused = refusals.remember(refusal.by().id(), request, refusal);
        if (!stack.ring().leafSet().covers(key)) {
          // The owner of a far key is not known before it answers, so the key stands for it.
          refusals.remember(key, request, refusal);
        }
        if (ofOwner.isEmpty()) {
          plan(refused);
        }
        ofOwner = Optional.of(refused);
        untried.remove(refusal.by());
        goOn();
      } else if (reply(result) instanceof Misdirected other) {
        redirect(other, left -> askOwner(Optional.of(other.reached()), left));
      } else if (reply(result) instanceof ServiceStopping stopping) {
        bypass(stopping);
      } else if (reply(result) instanceof NoHost absence) {
        awaitHost(absence);
      } else if (request.isForMember() && result.hasFailed(Failure.Kind.NOT_FOUND)) {
        isPossiblyHandled |= !wasAbsent;
        endUnserved("member " + key + " is not running");
      } else {
        end(result);
      }
    }

    /** Asks the owner again after a pause, so that no member has to hold the request. */
    private void awaitHost(NoHost absence) {
      noteDoubt(absence);
      if (absence.isMisdirected()) {
        markUnconfirmed();
      }
      if (absence.isInDoubt() && LostWork.isSuspect(++hostsLost)) {
        String reason =
            "the call has lost two hosts while they handled it, and is not repeated, because it may"
                + " be what ends them; the last: ";
        done.accept(Result.failed(Failure.Kind.OUTCOME_UNKNOWN, reason + absence.reason()));
        return;
      }
      long pauseMillis = Math.max(MIN_PAUSE_MILLIS, Math.min(waited.toMillis(), MAX_PAUSE_MILLIS));
      Duration pause = Duration.ofMillis(pauseMillis);
      waited = waited.plus(pause);
      // An attempt that the deadline cuts short would hide the reason behind a timeout.
      if (waited.compareTo(Hosts.MAX_WAIT) <= 0 && left().compareTo(pause.multipliedBy(2)) > 0) {
        clock.after(pause, () -> calls.enter(stack, this::resume));
      } else if (isPossiblyHandled) {
        endInDoubt(absence.reason());
      } else {
        end(Result.failed(Failure.Kind.NO_SERVICE, absence.reason()));
      }
    }

    private void noteDoubt(NoHost absence) {
      isHostLost |= absence.isInDoubt();
      isPossiblyHandled |= isHostLost;
    }

    private void resume() {
      Duration left = left();
      if (isCancelled) {
        done.accept(CANCELLED);
      } else if (left.toMillis() <= 0) {
        endTimedOut();
      } else {
        askOwner(nearOwner(), left);
      }
    }

    private void bypass(ServiceStopping stopping) {
      noteStopping(stopping);
      Optional<Peer> next =
          stopping.nextOwners().stream().filter(node -> !unavailable.contains(node)).findFirst();
      if (next.isPresent() && !request.isForMember()) {
        detour(left -> askNextOwner(next.get(), left));
      } else {
        endUnserved("node " + stopping.by() + " is stopping, and no other node can take over");
      }
    }

    private void noteStopping(ServiceStopping stopping) {
      unavailable.add(stopping.by());
      if (addressee != stopping.bootId()) {
        markUnconfirmed();
      }
    }

    private void detour(Consumer<Duration> askAgain) {
      Duration left = left();
      if (left.toMillis() <= 0) {
        endTimedOut();
      } else if (++detours > MAX_DETOURS) {
        endUnserved("the nodes that could handle requests for this key are stopping");
      } else {
        askAgain.accept(left);
      }
    }

    private void askNextOwner(Peer node, Duration left) {
      askDirectly(node, left, result -> nextOwnerAnswered(node, result));
    }

    /** If the next owner is lost, the request is routed to the key again. */
    private void nextOwnerAnswered(Peer node, Result<Message> result) {
      if (reply(result) instanceof Misdirected other) {
        redirect(other, left -> askNextOwner(node, left));
      } else if (result.hasFailed(Failure.Kind.UNAVAILABLE)) {
        unavailable.add(node);
        isPossiblyHandled = true;
        markUnconfirmed();
        detour(left -> askOwner(nearOwner(), left));
      } else {
        ownerAnswered(result);
      }
    }

    private void endUnserved(String reason) {
      if (isPossiblyHandled || !unconfirmed.isEmpty()) {
        endInDoubt(reason);
      } else {
        boolean isClosing = unavailable.contains(stack.ring().self());
        end(Result.failed(isClosing ? Failure.Kind.CLOSED : Failure.Kind.UNAVAILABLE, reason));
      }
    }

    private void markUnconfirmed() {
      if (addressee != BootIds.UNKNOWN) {
        unconfirmed.add(addressee);
      }
    }

    private void redirect(Misdirected other, Consumer<Duration> askAgain) {
      markUnconfirmed();
      bootIds.learn(other);
      Duration left = left();
      if (left.toMillis() <= 0) {
        endTimedOut();
      } else if (unconfirmed.contains(other.bootId()) || ++misdirected > MAX_MISDIRECTED) {
        endInDoubt("the node that owns the key keeps changing");
      } else {
        askAgain.accept(left);
      }
    }

    private void standInAnswered(Peer node, Result<Message> result) {
      if (reply(result) instanceof ServiceRefused refusal) {
        refusals.remember(node.id(), request, refusal);
        goOn();
      } else if (reply(result) instanceof Misdirected other) {
        redirect(other, left -> askStandIn(node, left));
      } else if (reply(result) instanceof ServiceStopping stopping) {
        noteStopping(stopping);
        goOn();
      } else if (reply(result) instanceof NoHost absence) {
        noteDoubt(absence);
        standInFailed(node, Failure.of(Failure.Kind.NO_SERVICE, absence.reason()));
      } else if (result instanceof Result.Failed<Message> failed) {
        standInFailed(node, failed.failure());
      } else {
        end(result);
      }
    }

    private void standInFailed(Peer node, Failure failure) {
      switch (failure.kind()) {
        case NO_SERVICE -> {
          markUnconfirmed();
          refusals.failedToStandIn(node, request.service());
          goOn();
        }
        case TIMEOUT -> {
          refusals.failedToStandIn(node, request.service());
          end(Result.failed(failure));
        }
        case UNAVAILABLE -> {
          // The connection may have been lost after the request had arrived.
          refusals.failedToStandIn(node, request.service());
          end(Result.failed(Failure.Kind.OUTCOME_UNKNOWN, failure.message()));
        }
        default -> end(Result.failed(failure));
      }
    }

    private void goOn() {
      untried.removeIf(node -> unconfirmed.contains(bootIds.of(node)));
      Optional<Peer> next = refusals.best(untried, request);
      Duration left = left();
      if (next.isPresent() && left.toMillis() > 0 && budget.spend(request.service())) {
        ask(next.get(), left);
      } else {
        giveUp();
      }
    }

    private void giveUp() {
      OverloadedPeers.Refused refused = ofOwner.orElseThrow();
      long closed = Math.max(0, refused.closedUntil() - nanos.getAsLong());
      // Rounded up, so that the owner is open again by then.
      long millis = Duration.ofNanos(closed).toMillis() + 1;
      if (unconfirmed.isEmpty() && !isHostLost) {
        retryAfter.accept(Duration.ofMillis(millis));
      }
      end(
          Result.failed(
              Failure.Kind.OVERLOADED,
              "node %s is overloaded and rejected a request to '%s': %s. Try again in %d ms"
                  .formatted(
                      refused.refusal().by(),
                      request.service(),
                      refused.refusal().reason(),
                      millis)));
    }

    private Duration left() {
      return timeout.minusNanos(nanos.getAsLong() - request.sentNanos());
    }

    private void end(Result<Message> result) {
      if ((isHostLost || !unconfirmed.isEmpty())
          && result instanceof Result.Failed<Message> failed
          && failed.failure().kind() == Failure.Kind.OVERLOADED) {
        endInDoubt(failed.failure().message());
      } else {
        done.accept(result);
      }
    }

    private void endTimedOut() {
      end(Result.failed(Failure.Kind.TIMEOUT, "no response within " + timeout.toMillis() + " ms"));
    }

    private void endInDoubt(String reason) {
      done.accept(
          Result.failed(
              Failure.Kind.OUTCOME_UNKNOWN,
              "a node that did not respond may have handled the request, and " + reason));
    }
  }

  private static @Nullable Message reply(Result<Message> result) {
    return result instanceof Result.Ok<Message> ok ? ok.value() : null;
  }
}
