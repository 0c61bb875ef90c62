package io.kringle.pubsub.protocol.durable;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.Attempts;
import io.kringle.pubsub.RemoteSubscriber.Client;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.Commit;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.ReadConsumer;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.pubsub.protocol.support.ConfirmationDeadline;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Acquires a durable subscription for one subscriber, commits its offset, and detects a takeover.
 *
 * <p>Guarantees:
 *
 * <ol>
 *   <li>The offset is committed before the confirmation (but see {@link #assumeTakeover}), after
 *       every {@value #COMMIT_THRESHOLD} acknowledged messages, once a second if it has advanced,
 *       and on cancellation.
 *   <li>The next subscriber, on any node, starts after the committed offset. After a crash, later
 *       messages are redelivered in order. Only messages that are no longer retained are lost, and
 *       they are reported.
 *   <li>The last subscriber to acquire the subscription holds it, and the former holder is
 *       notified. If that notice is lost, the former holder finds out at its next commit, or within
 *       {@value #POLL_INTERVAL} seconds if idle. Until then, both receive messages.
 *   <li>A request that a client has abandoned may still take over from its later one. The former
 *       holder then gets no notice, and its next commit tells it to reconnect.
 *   <li>A client that reconnects does not take the subscription back from its successor.
 *   <li>A seek acts as a takeover by the same client, so the subscriber reconnects to its offset.
 * </ol>
 *
 * <p>Invariants: the committed offset never exceeds the acknowledged messages. One write is in
 * flight at a time, except for the final one and an assumed takeover.
 */
public final class DurableSubscription {
  private static final int COMMIT_THRESHOLD = 256;
  private static final int POLL_INTERVAL = 30;

  /** Replaces the interval of polls while a message is unacknowledged. */
  private static final int REPORT_INTERVAL = 5;

  private static final Duration TICK = Duration.ofSeconds(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /** Differs from every offset, so that the next tick commits. */
  private static final long UNKNOWN = -1;

  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final IndexEntry consumer;
  private final long subscriber;
  private final boolean isReconnecting;
  private final Owner owner;
  private final ConfirmationDeadline deadline;
  private Timer timer = Timer.NONE;

  /** The holder that this subscriber has last heard of. */
  private long holder = ConsumerMessage.NOBODY;

  private long committed;

  private int idleTicks;

  /** Whether a commit that replaces another subscriber was sent, and has met no conflict. */
  private boolean mayHaveTakenOver;

  private boolean isHeld;
  private boolean isWriting;
  private boolean isClosed;

  /** The subscriber for which the subscription is held. */
  public interface Owner {
    /** Returns the sequence number up to which all messages are acknowledged. */
    long settled();

    /** Returns the topic's epoch, to which that number refers. */
    int epoch();

    /** Returns its filter. */
    String keyPrefix();

    /** Returns the oldest unacknowledged message. */
    Optional<Attempts> current();

    /** Reports that the subscription is taken over, deleted, denied or cannot be acquired. */
    void cutOff(Failure reason);

    /** Replaces {@link #cutOff} if the subscription still belongs to this client. */
    void superseded(Client client, Failure reason);
  }

  /**
   * Creates a subscription that is not acquired yet.
   *
   * @param client the client, if it has an id
   */
  public DurableSubscription(
      TopicsContext context,
      DurableSubscriptions durables,
      IndexEntry consumer,
      Optional<Client> client,
      Owner owner) {
    this.context = context;
    this.durables = durables;
    this.consumer = consumer;
    long random = 1 + context.world().random().nextLong(Long.MAX_VALUE);
    this.subscriber = client.map(known -> ofClient(known.number(), random)).orElse(random);
    this.isReconnecting = client.filter(Client::isReconnecting).isPresent();
    this.owner = owner;
    this.deadline = new ConfirmationDeadline(context.world());
  }

  /** The upper half of a subscriber's number names its client. */
  private static long ofClient(int client, long random) {
    return (long) (client & Integer.MAX_VALUE) << Integer.SIZE | random >>> Integer.SIZE | 1;
  }

  /** Returns another number of the same client; of no client for {@link ConsumerMessage#NOBODY}. */
  public static long sibling(long subscriber, long random) {
    long next = ofClient(clientOf(subscriber), random);
    return next == subscriber ? next ^ 2 : next;
  }

  private static int clientOf(long subscriber) {
    return (int) (subscriber >>> Integer.SIZE);
  }

  /** Whether two subscribers' numbers are those of attempts of one client. */
  public static boolean isSameClient(long one, long other) {
    return clientOf(one) == clientOf(other);
  }

  /**
   * Acquires the subscription, retrying until it succeeds or this object is closed.
   *
   * @param seek moves the subscriber to the committed offset, and then runs its second argument. It
   *     is called again if another subscriber or a deletion intervenes
   */
  public void acquire(BiConsumer<Optional<CommittedOffset>, Runnable> seek, Runnable acquired) {
    Runnable retry = () -> acquire(seek, acquired);
    call(
        new ReadConsumer(consumer),
        state -> {
          holder = state.holder();
          seek.accept(
              state.offset(),
              () -> {
                if (state.offset().filter(this::isOfSuccessor).isPresent()) {
                  lose();
                } else {
                  take(state.offset().isPresent(), acquired, retry);
                }
              });
        },
        () -> again(retry));
  }

  /** The holder of an earlier epoch may be a predecessor that a restore has brought back. */
  private boolean isOfSuccessor(CommittedOffset stored) {
    return isReconnecting
        && !isSameClient(holder, ConsumerMessage.NOBODY)
        && !isSameClient(holder, subscriber)
        && stored.epoch() == owner.epoch();
  }

  private void take(boolean exists, Runnable acquired, Runnable onConflict) {
    mayHaveTakenOver = exists && holder != ConsumerMessage.NOBODY;
    Commit commit = request();
    call(
        commit,
        result -> {
          if (isHeld) {
            return;
          }
          if (result.holder() == subscriber) {
            holder = subscriber;
            hold(commit.offset());
            acquired.run();
          } else {
            // The position may be beyond the offset that the other subscriber has committed.
            mayHaveTakenOver = false;
            onConflict.run();
          }
        },
        () -> again(() -> take(exists, acquired, onConflict)));
  }

  /**
   * Treats an unanswered takeover as successful, and returns whether there is one. It may have
   * ended the former holder, so to give up could leave the subscription without a subscriber. The
   * periodic commits complete the takeover, or find that it has failed.
   */
  public boolean assumeTakeover() {
    if (mayHaveTakenOver) {
      hold(UNKNOWN);
    }
    return mayHaveTakenOver;
  }

  private void hold(long committedOffset) {
    isHeld = true;
    committed = committedOffset;
    durables.held.put(subscriber, this);
    timer = context.after(TICK, this::tick);
  }

  private Commit request() {
    return new Commit(
        consumer.topic(),
        consumer.name(),
        context.self(),
        subscriber,
        holder,
        owner.settled(),
        owner.epoch(),
        owner.current(),
        owner.keyPrefix());
  }

  private void again(Runnable attempt) {
    context.after(
        RETRY_DELAY,
        () -> {
          if (!isClosed && !isHeld) {
            attempt.run();
          }
        });
  }

  /** Called after each acknowledgement. */
  public void progress() {
    if (owner.settled() - committed >= COMMIT_THRESHOLD) {
      commit();
    }
  }

  /** A commit of an unchanged offset writes nothing, and only asks for the holder. */
  private void tick() {
    timer = context.after(TICK, this::tick);
    if (owner.settled() != committed
        || ++idleTicks >= POLL_INTERVAL
        || (idleTicks >= REPORT_INTERVAL && owner.current().isPresent())) {
      commit();
    }
  }

  private void commit() {
    if (!isHeld || isWriting || isClosed) {
      return;
    }
    isWriting = true;
    idleTicks = 0;
    Commit commit = request();
    call(
        commit,
        result -> {
          isWriting = false;
          committed = commit.offset();
          holder = result.holder();
          if (holder != subscriber) {
            lose();
          }
        },
        () -> isWriting = false);
  }

  /** Handles the notice of a takeover, a deletion or a seek. */
  void dismissed(TakenOver notice) {
    holder = notice.holder();
    lose();
  }

  private void lose() {
    stop();
    if (isSameClient(holder, subscriber)) {
      String reason =
          "the subscription was moved, or another stream of this subscriber has taken over";
      owner.superseded(
          new Client(clientOf(subscriber), true), Failure.of(Failure.Kind.UNAVAILABLE, reason));
    } else {
      String reason =
          "the durable subscription '%s' to '%s' was taken over by another subscriber, or deleted";
      owner.cutOff(
          Failure.of(Failure.Kind.REFUSED, reason.formatted(consumer.name(), consumer.topic())));
    }
  }

  private void stop() {
    isClosed = true;
    durables.held.remove(subscriber);
    timer.cancel();
  }

  /** Commits the final offset, and runs {@code done} whether or not that succeeded. */
  public void close(Runnable done) {
    if (!isClosed && isHeld && (owner.settled() != committed || owner.current().isPresent())) {
      context.call(consumer, request()).start(result -> done.run());
    } else {
      context.later(done);
    }
    stop();
  }

  /** Sends a request. Its result is ignored once this object is closed, which a denial does. */
  private <R extends Message> void call(
      LeaderRequest<R> request, Consumer<R> then, Runnable otherwise) {
    context
        .call(consumer, request)
        .start(result -> {
          if (isClosed) {
            return;
          }
          if (result instanceof Result.Failed<R> failed) {
            onFailure(failed.failure(), otherwise);
          } else if (result instanceof Result.Ok<R> ok) {
            then.accept(ok.value());
          }
        });
  }

  private void onFailure(Failure failure, Runnable retry) {
    if (isHeld ? ConfirmationDeadline.isFinal(failure) : deadline.endsWith(failure)) {
      stop();
      owner.cutOff(failure);
    } else {
      retry.run();
    }
  }
}
