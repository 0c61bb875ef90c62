package io.kringle.pubsub.runtime;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.UnfinishedException;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.IndexMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers an application's share of the messages of a consumer group. The member rejoins after a
 * restart of the node; unacknowledged messages are then redelivered to it or to another member.
 */
final class LiveMembership implements GroupMembership {
  private static final Logger LOG = LoggerFactory.getLogger(LiveMembership.class);

  private final CallQueue calls;
  private final Executor lane;
  private final Consumer<Throwable> logFailure;
  private final String topic;
  private final String group;
  private final TopicHandler handler;
  private final GroupOptions options;
  private final Consumer<LiveMembership> over;
  private volatile TopicOperations.@Nullable Membership current;
  private volatile boolean closed;

  /** Creates a member; {@code over} runs when its membership ends. */
  LiveMembership(
      CallQueue calls,
      Handlers handlers,
      String topic,
      String group,
      TopicHandler handler,
      GroupOptions options,
      Consumer<LiveMembership> over) {
    this.calls = calls;
    String name = "a member of '" + group + "' of '" + topic + "'";
    this.lane = handlers.inOrder(name);
    this.logFailure = thrown -> handlers.failed(name, thrown);
    this.topic = topic;
    this.group = group;
    this.handler = handler;
    this.options = options;
    this.over = over;
  }

  KringleFuture<GroupMembership> open() {
    return calls
        .<TopicOperations.Membership>ask(
            (stack, done) ->
                TopicsLayer.topics(stack)
                    .join(
                        topic,
                        group,
                        new Inbox(stack),
                        options,
                        TopicsLayer.admin(stack)
                            .index()
                            .addConsumer(IndexMessage.Kind.GROUP, topic, group, done)))
        .thenApply(this::opened);
  }

  private GroupMembership opened(TopicOperations.Membership membership) {
    current = membership;
    if (closed) {
      var unused = leave();
    }
    return this;
  }

  /** Rejoins on a new stack. This may take a while, because the node must find its ring first. */
  void reopen() {
    open()
        .whenComplete(
            (membership, failure) -> {
              if (failure != null) {
                notReopened(ApiFailures.of(failure));
              }
            });
  }

  /** If the new stack has failed too, the next one rejoins. */
  private void notReopened(KringleException failure) {
    LOG.warn("cannot rejoin group '{}' of topic '{}': {}", group, topic, failure.getMessage());
    KringleException.Kind kind = failure.kind();
    if (kind == KringleException.Kind.TIMEOUT && !closed) {
      reopen();
    } else if (kind != KringleException.Kind.OUTCOME_UNKNOWN && !closed) {
      closed = true;
      over.accept(this);
      lane.execute(() -> handler.ended(failure));
    }
  }

  @Override
  public KringleFuture<Void> leave() {
    closed = true;
    over.accept(this);
    TopicOperations.Membership ending = current;
    current = null;
    return ending == null
        ? calls.expose(CompletableFuture.completedFuture(null))
        : calls
            .<Boolean>cleanUp((stack, done) -> ending.leave(() -> done.accept(Result.ok(true))))
            .thenApply(left -> null);
  }

  /**
   * Protects a slow handler from redeliveries: a message is queued once, and is skipped if an
   * earlier delivery has succeeded meanwhile.
   */
  private final class Inbox implements TopicOperations.Member {
    private static final long NONE = -1;

    private final ProtocolStack stack;
    private final Map<Long, Runnable> waiting = new ConcurrentHashMap<>();
    private final AtomicBoolean hasProgressed = new AtomicBoolean();

    /** The message for which the handler is being called. */
    private volatile long running = NONE;

    Inbox(ProtocolStack stack) {
      this.stack = stack;
    }

    @Override
    public void deliver(TopicOperations.Event event, Consumer<Boolean> handled) {
      long sequence = event.sequence();
      Consumer<Boolean> answer =
          well -> {
            if (well) {
              waiting.remove(sequence);
            }
            hasProgressed.set(true);
            calls.enter(stack, () -> handled.accept(well));
          };
      TopicMessage message =
          new TopicMessage(
              event.topic(), event.sequence(), event.payload().array(), event.delivery());
      if (waiting.put(sequence, () -> handle(message, answer)) == null) {
        lane.execute(() -> run(sequence));
      }
    }

    private void run(long sequence) {
      running = sequence;
      try {
        Optional.ofNullable(waiting.remove(sequence)).ifPresent(Runnable::run);
      } finally {
        running = NONE;
      }
    }

    /** A handler that hangs makes no progress, so its messages still pass to other members. */
    @Override
    public List<Long> delayed() {
      if (!hasProgressed.getAndSet(false)) {
        return List.of();
      }
      List<Long> delayed = new ArrayList<>(waiting.keySet());
      long next = running;
      if (next != NONE) {
        delayed.add(next);
      }
      return delayed;
    }
  }

  private void handle(TopicMessage message, Consumer<Boolean> answer) {
    Handlers.call(
        () ->
            take(message)
                .whenComplete(
                    (done, failure) -> {
                      if (failure != null) {
                        logFailure.accept(failure);
                      }
                      answer.accept(failure == null);
                    }),
        error -> answer.accept(false));
  }

  // Justification for the broad catch: a failure of the application gives the message back, and
  // must not end the node.
  @SuppressWarnings("IllegalCatch")
  private CompletionStage<?> take(TopicMessage message) {
    try {
      return closed
          ? CompletableFuture.failedFuture(UnfinishedException.notStarted("it has left"))
          : Objects.requireNonNull(handler.accept(message), "it returned null");
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }
}
