package io.kringle.pubsub.protocol.anycast;

import io.kringle.AnycastOptions;
import io.kringle.common.BackOff;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.MessageId;
import io.kringle.pubsub.messages.TreeMessage.Accepted;
import io.kringle.pubsub.messages.TreeMessage.AskClient;
import io.kringle.pubsub.messages.TreeMessage.Branch;
import io.kringle.pubsub.messages.TreeMessage.Declined;
import io.kringle.pubsub.messages.TreeMessage.Offer;
import io.kringle.pubsub.messages.TreeMessage.ProbeRequest;
import io.kringle.pubsub.messages.TreeMessage.ProbeResponse;
import io.kringle.pubsub.messages.TreeMessage.RootRedirect;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs on the sending node to find one subscriber (anycast) or several (manycast) to accept a
 * message. It first <em>probes</em> a node, which has no side effects, so that dead nodes can be
 * skipped. It then <em>offers</em> the message to the node's subscribers. A {@link TreeWalk}
 * chooses the next node.
 *
 * <p>Invariant: accepted, unknown and pending offers together never exceed the requested number. An
 * unanswered offer counts as possibly accepted for good, unless the message is idempotent. It is
 * then soon <em>overdue</em>: the search goes on, but a late acceptance still counts, as with the
 * hedged requests of Dean and Barroso (The Tail at Scale, 2013).
 *
 * <p>Invariant: {@code NO_ACCEPTOR} is reported only after probing a root that has been root for a
 * while. A new root does not know all its children yet, and during a change of root no node knows
 * the whole tree. The walk is therefore repeated until then, or until the deadline.
 *
 * <p>{@code done} is called once: every probe and offer ends by the deadline, and the last one
 * completes the anycast, unless enough subscribers have accepted before.
 */
final class Anycast {
  private static final Duration INITIAL_RETRY_DELAY = Duration.ofMillis(50);

  /**
   * The number of join retries after which all children of the old root have joined the new one.
   */
  private static final int JOINS_TO_A_NEW_ROOT = 3;

  private final TopicsContext context;
  private final AnycastRequests requester;
  private final Request request;
  private final AnycastOptions options;
  private final TreeWalk walk;
  private final long deadline;
  private final AnycastOutcome outcome;
  private final Consumer<AnycastOutcome> done;
  private final BackOff backOff;

  /** The parents of the clients that the probes have found, except for this node. */
  private final Map<Id, Peer> parents = new HashMap<>();

  private boolean rootDue = true;

  /** Whether the probed nodes lead to every subscriber in the tree. */
  private boolean isWhole;

  /** The numbers of the unanswered offers that are not overdue. */
  private final Set<Integer> awaited = new HashSet<>();

  private int probing;

  /** All unanswered offers. */
  private int offering;

  private int number;
  private boolean isPaused;
  private boolean isDone;

  /** The message to offer, and the number of subscribers that should accept it. */
  record Request(String topic, MessageId id, Bytes payload, int wanted) {}

  Anycast(
      TopicsContext context,
      AnycastRequests requester,
      Request request,
      AnycastOptions options,
      Consumer<AnycastOutcome> done) {
    this.context = context;
    this.requester = requester;
    this.request = request;
    this.options = options;
    this.walk = walk(context, options.order());
    this.deadline = context.world().now() + options.timeout().toNanos();
    this.outcome = new AnycastOutcome(request.topic(), request.wanted());
    this.done = done;
    this.backOff =
        new BackOff(INITIAL_RETRY_DELAY, TopicsConfig.JOIN_RETRY, context.world().random());
  }

  private static TreeWalk walk(TopicsContext context, AnycastOptions.Order order) {
    return switch (order) {
      case NEAR_AND_IDLE ->
          new NearFirstWalk(context.self().id(), context.routing()::roundTripNanos);
      case RANDOM -> DepthFirstWalk.atRandom(context.world().random());
      case ROUND_ROBIN -> DepthFirstWalk.inTurn();
    };
  }

  void start() {
    if (options.order() == AnycastOptions.Order.NEAR_AND_IDLE) {
      probe(context.self());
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

  private int open() {
    int taken = outcome.accepted() + awaited.size();
    return request.wanted() - taken - (options.idempotent() ? 0 : outcome.unknown());
  }

  private void next() {
    if (outcome.accepted() == request.wanted()) {
      finish();
    }
    if (isDone || isPaused) {
      return;
    }
    boolean proceeds = true;
    while (proceeds && probing == 0 && open() > 0 && !isLate()) {
      proceeds = step();
    }
    if (probing > 0 || !awaited.isEmpty()) {
      return;
    }
    if (open() > 0 && !isLate() && !isWhole && !outcome.isDenied()) {
      retryLater();
    } else if (offering == 0) {
      finish();
    }
  }

  private void finish() {
    if (!isDone) {
      isDone = true;
      outcome.ended(isLate(), open() > 0);
      done.accept(outcome);
    }
  }

  /** Restarts the walk after a delay: all known subscribers were tried, but more may join soon. */
  private void retryLater() {
    isPaused = true;
    context.after(
        shorter(backOff.next(), left()),
        () -> {
          isPaused = false;
          rootDue = true;
          walk.again();
          outcome.again();
          next();
        });
  }

  /** Probes the next nodes or makes the next offer. Returns false if there is nothing to do. */
  private boolean step() {
    walk.toProbe().forEach(this::probe);
    if (probing > 0) {
      return true;
    }
    if (rootDue && walk.needsRoot()) {
      probeRoot();
      return true;
    }
    Optional<TreeWalk.Candidate> candidate = walk.poll();
    candidate.ifPresent(this::offer);
    return candidate.isPresent();
  }

  private void probeRoot() {
    rootDue = false;
    probing++;
    long begun = context.world().now();
    context
        .routing()
        .ask(
            Id.ofKey(request.topic()),
            new ProbeRequest(request.topic()),
            timeout(),
            answer -> {
              if (answer instanceof Result.Ok<Message> ok
                  && ok.value() instanceof RootRedirect named) {
                probing--;
                probeRoot(named.root());
              } else {
                onRootProbed(answer, begun);
              }
            });
  }

  /** Probes a root that is not the owner of the topic's key. */
  private void probeRoot(Peer root) {
    probing++;
    long begun = context.world().now();
    requester.ask(
        root, new ProbeRequest(request.topic()), timeout(), answer -> onRootProbed(answer, begun));
  }

  private void onRootProbed(Result<Message> answer, long begun) {
    answer.ifOkOrElse(found -> outcome.rootFound(), outcome::rootFailed);
    onProbed(answer, begun);
  }

  /** Returns the timeout for one node, which leaves time for the others. */
  private AskOptions timeout() {
    return AskOptions.within(shorter(TopicsConfig.OFFER_TIMEOUT, left()));
  }

  private void probe(Peer peer) {
    probing++;
    long begun = context.world().now();
    ask(
        peer,
        Optional.empty(),
        timeout(),
        answer -> {
          if (!answer.isOk()) {
            outcome.unreached();
          }
          onProbed(answer, begun);
        });
  }

  /** Sends an offer, or else a probe. A client gets it through its parent. */
  private void ask(
      Peer peer, Optional<Offer> offer, AskOptions timeout, Consumer<Result<Message>> answered) {
    Peer parent = parents.get(peer.id());
    if (parent == null) {
      Message body = offer.isPresent() ? offer.get() : new ProbeRequest(request.topic());
      requester.ask(peer, body, timeout, answered);
    } else {
      requester.ask(parent, new AskClient(request.topic(), peer.id(), offer), timeout, answered);
    }
  }

  private void noteClients(ProbeResponse response) {
    for (Branch child : response.children()) {
      Id id = child.node().id();
      if (child.node().isClient() && !context.isSelf(id) && !context.isSelf(response.node().id())) {
        parents.put(id, response.node());
      }
    }
  }

  private static Duration shorter(Duration some, Duration other) {
    return some.compareTo(other) < 0 ? some : other;
  }

  private void onProbed(Result<Message> answer, long begun) {
    probing--;
    if (answer instanceof Result.Ok<Message> ok && ok.value() instanceof ProbeResponse below) {
      long settled = TopicsConfig.JOIN_RETRY.toMillis() * JOINS_TO_A_NEW_ROOT;
      isWhole |= below.rootMillis() >= settled;
      noteClients(below);
      walk.onProbed(below, context.world().now() - begun);
    }
    next();
  }

  private void offer(TreeWalk.Candidate candidate) {
    offering++;
    Duration timeout = left();
    Offer offer =
        new Offer(
            request.topic(),
            request.id(),
            number++,
            candidate.bootId(),
            timeout.toMillis(),
            request.payload());
    awaited.add(offer.number());
    Timer patience =
        options.idempotent()
            ? context.after(TopicsConfig.OFFER_TIMEOUT, () -> overdue(offer))
            : Timer.NONE;
    ask(
        candidate.node(),
        Optional.of(offer),
        AskOptions.within(timeout),
        answer -> {
          patience.cancel();
          awaited.remove(offer.number());
          offered(candidate.node(), answer);
        });
  }

  private void overdue(Offer offer) {
    awaited.remove(offer.number());
    next();
  }

  private void offered(Peer node, Result<Message> answer) {
    offering--;
    if (!isDone) {
      answer.ifOkOrElse(response -> decided(node, response), outcome::offerFailed);
      next();
    }
  }

  private void decided(Peer node, Message response) {
    if (response instanceof Accepted taken) {
      outcome.accepted(taken.reply());
      outcome.refused(taken.refused());
    } else if (response instanceof Declined some) {
      outcome.refused(some.count());
      walk.exhausted(node);
    } else {
      outcome.offerFailed(Failure.of(Failure.Kind.INVALID, node + " sent an unexpected response"));
    }
  }
}
