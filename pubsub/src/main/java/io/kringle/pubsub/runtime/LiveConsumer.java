package io.kringle.pubsub.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.MissedMessages;
import io.kringle.MissedMessagesException;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.observe.HandlerCall;
import io.kringle.pubsub.Rejection;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.DeadLetterNote;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Connects a handler of the application to a topic, as a subscriber or as a member of a group, and
 * connects it again after a restart of the node.
 *
 * <p>Invariant: {@link #ended} completes however the consumer ends, and fails unless the
 * application has closed the consumer or stopped the node.
 */
abstract class LiveConsumer {
  private static final Logger LOG = Logs.get(LiveConsumer.class);

  final CallQueue calls;
  final String topic;
  final TopicHandler handler;

  /** Runs the handler's calls in order, including those of a previous stack. */
  final Executor lane;

  private final LiveTopics topics;
  final String name;
  private volatile @Nullable Connection current;
  private volatile boolean closed;

  /** Why the consumer has ended, if it has failed. The handler may not have been told yet. */
  private volatile @Nullable KringleException ending;

  /** Whether the handler gets no further notice. Guarded by this, like {@link #ended}. */
  private boolean isOver;

  /** Created on demand, because a node may have very many consumers. */
  private @Nullable CompletableFuture<Void> ended;

  /** The subscription or the membership on one stack. */
  interface Registration {
    void close(Runnable done);
  }

  private record Connection(ProtocolStack stack, Registration registration) {
    /** A stack that was replaced has ended the registration, and would never call back. */
    void close(ProtocolStack running, Runnable done) {
      if (running.equals(stack)) {
        registration.close(done);
      } else {
        done.run();
      }
    }
  }

  LiveConsumer(LiveTopics topics, String topic, TopicHandler handler, String name) {
    this.topics = topics;
    this.calls = topics.calls();
    this.topic = topic;
    this.handler = handler;
    this.name = name;
    this.lane = topics.handlers().forListener(name);
  }

  /** Subscribes or joins, in a step of the node. */
  abstract void connect(ProtocolStack stack, Consumer<Result<Registration>> done);

  /** Returns whether the node must close this consumer before it stops. */
  abstract boolean commitsOnClose();

  /** Returns whether the options ask to go on after a gap, whatever the handler is. */
  abstract boolean allowsGaps();

  /** Returns whether a message comes again after its handler has failed. */
  abstract boolean retries();

  /** Starts no further messages that another process can handle, because the node stops. */
  void drain() {}

  /** Hands back the messages that another process can handle. Completes within seconds. */
  CompletionStage<Void> reclaim() {
    return CompletableFuture.completedFuture(null);
  }

  final KringleFuture<Void> open() {
    return connect().onLoop().thenRun(this::register);
  }

  /** The handler may run, and meet a gap, before the confirmation. */
  private void register() {
    topics.consumers().add(this);
    if (closed) {
      topics.consumers().remove(this);
    }
  }

  public final KringleFuture<Void> ended() {
    return calls.expose(outcome());
  }

  private synchronized CompletableFuture<Void> outcome() {
    if (ended == null) {
      ended = new CompletableFuture<>();
    }
    return ended;
  }

  /** Returns whether the handler could still be notified until now. */
  private synchronized boolean markOver() {
    boolean wasOver = isOver;
    isOver = true;
    return !wasOver;
  }

  private KringleFuture<Void> connect() {
    return calls
        .<Connection>ask("subscribe", this::connectOnce)
        .onLoop()
        .thenAccept(this::connected);
  }

  private void connectOnce(ProtocolStack stack, Consumer<Result<Connection>> done) {
    Connection known = current;
    if (known != null && stack.equals(known.stack())) {
      done.accept(Result.ok(known));
    } else {
      connect(stack, result -> done.accept(result.map(opened -> new Connection(stack, opened))));
    }
  }

  private void connected(Connection connection) {
    current = connection;
    if (closed) {
      var _ = release();
    }
  }

  /** Connects again, after the protocol has ended the registration. */
  final void reconnect() {
    current = null;
    if (!closed) {
      reopen();
    }
  }

  /** Connects on a new stack. This may take a while, because the node must find its ring first. */
  final void reopen() {
    if (ending != null) {
      return;
    }
    long startedAt = calls.nanos();
    connect()
        .onLoop()
        .whenComplete((connected, failure) -> {
          if (failure != null) {
            notReopened(ApiFailures.of(failure), Duration.ofNanos(calls.nanos() - startedAt));
          }
        });
  }

  /** If the new stack has failed too, the next one connects. */
  private void notReopened(KringleException failure, Duration elapsed) {
    LOG.warn("cannot resume {}: {}", name, failure.getMessage());
    KringleException.Kind kind = failure.kind();
    // A rejection by a leader comes shortly before the timeout, and one by this node at once.
    boolean hasTimedOut =
        kind == KringleException.Kind.TIMEOUT
            || (kind == KringleException.Kind.UNAVAILABLE
                && elapsed.compareTo(TopicsConfig.SUBSCRIBE_TIMEOUT.dividedBy(2)) > 0);
    boolean isInDoubt = kind == KringleException.Kind.OUTCOME_UNKNOWN;
    if (kind == KringleException.Kind.OVERLOADED && !closed) {
      after(TopicsConfig.JOIN_RETRY, this::reopen);
    } else if ((hasTimedOut || (isInDoubt && calls.isConnected())) && !closed) {
      reopen();
    } else if (!isInDoubt && !closed) {
      end(failure);
    }
  }

  /** Sets a timer that ends with the current stack. */
  final void after(Duration delay, Runnable task) {
    calls.prepare(stack -> stack.layer(TopicsLayer.class).topics().after(delay, task));
  }

  /** Notifies the handler of the end, after the messages that are already queued. */
  final void end(KringleException reason) {
    noteEnd(reason);
    lane.execute(this::finish);
  }

  /** Ends before the queued messages, which lie beyond one that the handler cannot get. */
  private void abort(KringleException reason) {
    noteEnd(reason);
    var _ = release();
    lane.execute(this::finish);
  }

  /** Notifies the handler outside its lane, which a node that has failed no longer runs. */
  final void nodeFailed(KringleException reason) {
    noteEnd(reason);
    closed = true;
    topics.handlers().run(name, this::finish);
  }

  private synchronized void noteEnd(KringleException reason) {
    if (!closed && ending == null) {
      ending = reason;
      LOG.warn("{} has ended: {}", name, reason.getMessage());
    }
  }

  private void finish() {
    closed = true;
    topics.consumers().remove(this);
    KringleException reason = ending;
    try {
      if (reason != null && markOver()) {
        handler.ended(reason);
      }
    } finally {
      completeEnded();
    }
  }

  private void completeEnded() {
    KringleException reason = ending;
    if (reason == null) {
      outcome().complete(null);
    } else {
      outcome().completeExceptionally(reason);
    }
  }

  /** Ends without a call of the handler, because the application has stopped the node. */
  final void nodeStopped() {
    closed = true;
    markOver();
    completeEnded();
  }

  final KringleFuture<Void> disconnect() {
    markOver();
    KringleFuture<Void> released = release();
    topics.consumers().remove(this);
    completeEnded();
    return released;
  }

  private KringleFuture<Void> release() {
    closed = true;
    Connection open = current;
    current = null;
    return open == null
        ? calls.expose(CompletableFuture.completedFuture(null))
        : calls
            .<Boolean>cleanUp(
                (stack, done) -> open.close(stack, () -> done.accept(Result.ok(true))))
            .onLoop()
            .thenApply(ended -> null);
  }

  final boolean isClosed() {
    return closed;
  }

  /** Calls the handler on its lane; {@code handled} learns why it has failed, if it has. */
  final void handle(TopicOperations.Event event, Consumer<Optional<Rejection>> handled) {
    if (closed) {
      handled.accept(Optional.of(new Rejection(Rejection.Kind.DECLINED, "its member was closed")));
      return;
    }
    Handlers.call(
        () ->
            call(message(event), this::accept)
                .whenComplete((value, failure) -> handled(event, failure, handled)),
        error -> handled.accept(Optional.of(rejection(error))));
  }

  private void handled(
      TopicOperations.Event event,
      @Nullable Throwable failure,
      Consumer<Optional<Rejection>> handled) {
    if (failure != null
        && ApiFailures.cause(failure) instanceof UndecodableMessageException undecodable
        && undecodable.isAbout(event)
        && !retries()
        && !allowsGaps()) {
      abort(undecodable);
    }
    handled.accept(Optional.ofNullable(failure).map(this::rejection));
  }

  /** Like {@link #handle}, for a notice of missed messages. A closed consumer ignores it. */
  final void report(MissedMessages gap, Consumer<Optional<Rejection>> handled) {
    if (!closed) {
      Handlers.call(
          () ->
              Handlers.stageOf(() -> handler.acceptMissed(gap).thenRun(() -> {}))
                  .whenComplete((none, failure) -> reported(gap, failure, handled)),
          error -> handled.accept(Optional.of(rejection(error))));
    }
  }

  private Rejection rejection(Throwable thrown) {
    return topics.handlers().isInterrupted()
        ? new Rejection(Rejection.Kind.DECLINED, "its member has stopped")
        : Rejection.of(thrown);
  }

  private void reported(
      MissedMessages gap, @Nullable Throwable failure, Consumer<Optional<Rejection>> handled) {
    if (failure == null) {
      handled.accept(Optional.empty());
    } else if (!(ApiFailures.cause(failure) instanceof MissedMessagesException unwanted)) {
      topics.handlers().failed(name, "the notice of " + gap, failure);
      handled.accept(Optional.of(rejection(failure)));
    } else if (allowsGaps()) {
      handled.accept(Optional.empty());
    } else {
      abort(unwanted);
      handled.accept(Optional.of(new Rejection(Rejection.Kind.DECLINED, "its member has ended")));
    }
  }

  // Justification: the result of the stage is never read.
  @SuppressWarnings("unchecked")
  private CompletionStage<Object> accept(TopicMessage message) {
    return (CompletionStage<Object>) handler.accept(message);
  }

  /** Returns the name of the consumer group; empty for a subscriber. */
  String group() {
    return "";
  }

  /** Calls a method of the handler within its span, and logs its failure. */
  final <T> CompletionStage<T> call(
      TopicMessage message, Function<TopicMessage, CompletionStage<T>> method) {
    HandlerCall call =
        HandlerCall.ofMessage(
            topic,
            group(),
            Long.toString(message.sequence()),
            message.delivery(),
            message.headers());
    return Handlers.stageOf(() ->
            calls
                .tracing()
                .callAsync(
                    call, () -> Objects.requireNonNull(method.apply(message), "it returned null")))
        .whenComplete((value, failure) -> {
          if (failure != null && Rejection.of(failure).kind() != Rejection.Kind.DECLINED) {
            topics.handlers().failed(name, call.describe(), failure);
          }
        });
  }

  static TopicMessage message(TopicOperations.Event event) {
    Envelope opened = Envelope.open(event.payload());
    return new TopicMessage(
        event.topic(),
        event.sequence(),
        opened.payload(),
        event.delivery(),
        Instant.ofEpochMilli(event.time()),
        opened.headers(),
        DeadLetterNote.decode(opened.annotation()));
  }
}
