package io.kringle.pubsub.internal.anycast;

import io.kringle.AnycastOptions;
import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.pubsub.messages.MessageId;
import io.kringle.pubsub.messages.TreeMessage.Look;
import io.kringle.pubsub.messages.TreeMessage.Looked;
import io.kringle.pubsub.messages.TreeMessage.Offer;
import io.kringle.pubsub.messages.TreeMessage.Refused;
import io.kringle.pubsub.messages.TreeMessage.RootAt;
import io.kringle.pubsub.messages.TreeMessage.Taken;
import io.kringle.ring.BackOff;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One anycast or manycast, at the node that it comes from, which asks node by node. It first
 * <em>looks</em> at a node, which has no effects, so a node that is dead is passed by; then it
 * <em>offers</em> to the node's subscribers. A {@link TreeWalk} chooses the next node.
 *
 * <p>Invariant: those that accepted, those that may have, and those that are being asked are
 * together at most as many as are wanted. An offer whose answer fails to come counts for ever as
 * one that may have been accepted: so no more than are wanted ever handle a message. Only when it
 * was declared idempotent is another subscriber asked instead.
 *
 * <p>Invariant: {@code NO_ACCEPTOR} is answered only after a look at a root that has been the root
 * for a while. A root that has only just taken over does not know all of its children yet, and
 * while the root changes no node knows the whole tree; so the walk enters the tree again and again,
 * as looks have no effects, until then or until the deadline.
 *
 * <p>{@code done} is called once: each look and each offer ends by the deadline, and the last one
 * ends the whole.
 */
public final class Anycast {
  private static final Duration FIRST_REST = Duration.ofMillis(50);

  /** How many join retries it takes until all children of the last root have joined the new one. */
  private static final int JOINS_TO_A_NEW_ROOT = 3;

  private final TopicsContext context;
  private final Asking asking;
  private final Request request;
  private final AnycastOptions options;
  private final TreeWalk walk;
  private final long deadline;
  private final AnycastOutcome outcome;
  private final Consumer<AnycastOutcome> done;
  private final BackOff rests;
  private boolean rootDue = true;

  /** Whether the nodes looked at lead to every subscriber in the tree. */
  private boolean isWhole;

  private int looking;
  private int offering;
  private int number;

  /**
   * What is offered.
   *
   * @param wanted how many are to take it
   */
  public record Request(String topic, MessageId id, Bytes payload, int wanted) {}

  /**
   * One that is about to begin.
   *
   * @param done called once
   */
  public Anycast(
      TopicsContext context,
      Asking asking,
      Request request,
      AnycastOptions options,
      Consumer<AnycastOutcome> done) {
    this.context = context;
    this.asking = asking;
    this.request = request;
    this.options = options;
    this.walk = walk(context, options.order());
    this.deadline = context.world().now() + options.timeout().toNanos();
    this.outcome = new AnycastOutcome(request.topic(), request.wanted());
    this.done = done;
    this.rests =
        new BackOff(FIRST_REST, context.config().tree().joinRetry(), context.world().random());
  }

  private static TreeWalk walk(TopicsContext context, AnycastOptions.Order order) {
    return switch (order) {
      case NEAR_AND_IDLE -> new NearFirst(context.self().id(), context.routing()::roundTripNanos);
      case RANDOM -> DepthFirst.atRandom(context.world().random());
      case ROUND_ROBIN -> DepthFirst.inTurn();
    };
  }

  public void start() {
    if (options.order() == AnycastOptions.Order.NEAR_AND_IDLE) {
      look(context.self());
    } else {
      next();
    }
  }

  private Duration left() {
    return Duration.ofNanos(Math.max(1, deadline - context.world().now()));
  }

  private boolean isLate() {
    return deadline - context.world().now() <= 0;
  }

  /** How many more may be offered it now. */
  private int open() {
    int taken = outcome.accepted() + offering;
    return request.wanted() - taken - (options.idempotent() ? 0 : outcome.unknown());
  }

  private void next() {
    boolean goesOn = true;
    while (goesOn && looking == 0 && open() > 0 && !isLate()) {
      goesOn = step();
    }
    if (looking > 0 || offering > 0) {
      return;
    }
    if (open() > 0 && !isLate() && !isWhole) {
      rest();
    } else {
      outcome.ended(isLate(), open() > 0);
      done.accept(outcome);
    }
  }

  /**
   * All known subscribers were asked. The tree may soon have more, so the walk begins anew after a
   * rest.
   */
  private void rest() {
    context
        .world()
        .after(
            shorter(rests.next(), left()),
            () -> {
              rootDue = true;
              walk.again();
              outcome.again();
              next();
            });
  }

  /** Looks at the next nodes, or offers to the next subscriber; false if there are neither. */
  private boolean step() {
    Iterable<Peer> looks = walk.toLook();
    looks.forEach(this::look);
    if (looking > 0) {
      return true;
    }
    if (rootDue && walk.needsRoot()) {
      lookAtRoot();
      return true;
    }
    Optional<TreeWalk.Candidate> candidate = walk.poll();
    candidate.ifPresent(this::offer);
    return candidate.isPresent();
  }

  // ---- looking

  private void lookAtRoot() {
    rootDue = false;
    looking++;
    long begun = context.world().now();
    context
        .routing()
        .ask(
            Id.ofKey(request.topic()),
            new Look(request.topic()),
            timeout(),
            answer -> {
              if (answer instanceof Result.Ok<Message> ok && ok.value() instanceof RootAt named) {
                looking--;
                lookAtRoot(named.root());
              } else {
                lookedAtRoot(answer, begun);
              }
            });
  }

  /** It is not where its key leads. */
  private void lookAtRoot(Peer root) {
    looking++;
    long begun = context.world().now();
    asking.ask(root, new Look(request.topic()), timeout(), answer -> lookedAtRoot(answer, begun));
  }

  private void lookedAtRoot(Result<Message> answer, long begun) {
    if (answer instanceof Result.Failed<Message> failed) {
      outcome.rootFailed(failed.failure());
    } else {
      outcome.rootFound();
    }
    looked(answer, begun);
  }

  /** How long one node may take to answer, so that time is left for the others. */
  private AskOptions timeout() {
    return AskOptions.within(shorter(context.config().timeouts().offer(), left()));
  }

  private void look(Peer peer) {
    looking++;
    long begun = context.world().now();
    asking.ask(
        peer,
        new Look(request.topic()),
        timeout(),
        answer -> {
          if (!answer.isOk()) {
            outcome.unreached();
          }
          looked(answer, begun);
        });
  }

  private static Duration shorter(Duration some, Duration other) {
    return some.compareTo(other) < 0 ? some : other;
  }

  private void looked(Result<Message> answer, long begun) {
    looking--;
    if (answer instanceof Result.Ok<Message> ok && ok.value() instanceof Looked below) {
      long settled = context.config().tree().joinRetry().toMillis() * JOINS_TO_A_NEW_ROOT;
      isWhole |= below.rootMillis() >= settled;
      walk.looked(below, context.world().now() - begun);
    }
    next();
  }

  // ---- offering

  private void offer(TreeWalk.Candidate candidate) {
    offering++;
    Duration timeout =
        options.idempotent() ? shorter(context.config().timeouts().offer(), left()) : left();
    Offer offer =
        new Offer(
            request.topic(),
            request.id(),
            number++,
            candidate.life(),
            timeout.toMillis(),
            request.payload());
    asking.ask(
        candidate.node(),
        offer,
        AskOptions.within(timeout),
        answer -> offered(candidate.node(), answer));
  }

  private void offered(Peer node, Result<Message> answer) {
    offering--;
    if (answer instanceof Result.Failed<Message> failed) {
      failed(failed.failure());
    } else if (((Result.Ok<Message>) answer).value() instanceof Taken taken) {
      outcome.accepted(taken.reply());
      outcome.refused(taken.refused());
    } else if (((Result.Ok<Message>) answer).value() instanceof Refused some) {
      outcome.refused(some.count());
      walk.exhausted(node);
    } else {
      failed(Failure.of(Failure.Kind.INVALID, node + " answered something else"));
    }
    next();
  }

  /** Too many requests of this node are under way: then this one has not been sent. */
  private void failed(Failure failure) {
    if (failure.kind() == Failure.Kind.OVERLOADED) {
      outcome.notSent(failure);
    } else {
      outcome.unknown(failure);
    }
  }

  /** Asks a node, this one included. */
  @FunctionalInterface
  public interface Asking {
    void ask(Peer peer, Message request, AskOptions options, Consumer<Result<Message>> done);
  }
}
