package io.kringle.replication.requests;

import io.kringle.common.Deadlines;
import io.kringle.common.DeferredCalls;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Sends this node's requests to the leaders for their ids, which it remembers. An operation goes to
 * the leader in one hop; only the leader lookup is routed. So a rejection proves that a write was
 * not started, which a message that may have taken two routes could not prove.
 */
public final class OperationClient {
  /** The maximum time for which a leader holds a long poll. */
  public static final Duration MAX_HOLD = Duration.ofSeconds(2);

  public static final int MAX_OPERATIONS = 65_536;
  private static final long MAX_ANSWER_BYTES = 8 << 20;
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

  /** For requests that the leader may hold. */
  private static final Duration LONG_POLL_ATTEMPT_TIMEOUT = ATTEMPT_TIMEOUT.plus(MAX_HOLD);

  public final RequestContext node;

  public final LeaderCache leaders = new LeaderCache();
  public final LocalRequests local;
  final LeaderLookups lookups;
  private final Map<Class<?>, Sender<ClientMessage>> senders = new HashMap<>();

  /** A finished operation is removed immediately, so a slow one delays no other. */
  final Deadlines inFlight;

  private final DeferredCalls answers;
  private final Supplier<OperationServer> server;
  private final boolean isMember;

  /** The size of the values that have not reached their callers yet. */
  private long answerBytes;

  /** {@code server} is not asked for reads and writes of a node that stores no replicas. */
  public OperationClient(RequestContext node, Supplier<OperationServer> server) {
    this.isMember = !node.self().isClient();
    this.node = node;
    this.server = server;
    this.lookups = new LeaderLookups(node.routing, leaders);
    this.inFlight = new Deadlines(node.world);
    this.answers = new DeferredCalls(node.world);
    this.local = new LocalRequests(server, answers, this::whenRoomFor);
  }

  /** Whether this node is a member, which may store replicas. */
  public boolean isMember() {
    return isMember;
  }

  /** Returns the server of this node. That of a client has no replicas, and gets no requests. */
  public OperationServer server() {
    return server.get();
  }

  /** Executes a request; {@code done} is called once, in a later step, within the timeout. */
  public void execute(
      Id id, ClientMessage request, Duration timeout, Consumer<Result<ClientMessage.Reply>> done) {
    execute(id, request, node.deadline(timeout), done);
  }

  /** Executes a request with a deadline on the world's clock. */
  public void execute(
      Id id, ClientMessage request, long deadline, Consumer<Result<ClientMessage.Reply>> done) {
    execute(id, request, deadline, () -> false, done);
  }

  /** Executes a request that is not retried once its caller has abandoned it. */
  public void execute(
      Id id,
      ClientMessage request,
      long deadline,
      BooleanSupplier isAbandoned,
      Consumer<Result<ClientMessage.Reply>> done) {
    execute(id, request, deadline, isAbandoned, UnaryOperator.identity(), done);
  }

  /** Executes a request that {@code toAttempt} may wrap before each attempt. */
  public void execute(
      Id id,
      ClientMessage request,
      long deadline,
      BooleanSupplier isAbandoned,
      UnaryOperator<ClientMessage> toAttempt,
      Consumer<Result<ClientMessage.Reply>> done) {
    if (inFlight.size() >= MAX_OPERATIONS) {
      fail(
          done,
          Failure.Kind.OVERLOADED,
          "too many operations are pending on this node; retry later");
      return;
    }
    ClientOperation operation = begin(id, request, deadline, done);
    operation.isAbandoned = isAbandoned;
    operation.toAttempt = toAttempt;
    whenRoomFor(request, operation::begin);
  }

  /** Starts a write now, and anything else {@linkplain #whenRoom when there is room}. */
  private void whenRoomFor(ClientMessage request, Runnable start) {
    if (request.isWrite()) {
      start.run();
    } else {
      whenRoom(start);
    }
  }

  /** Replies in a later step, so that no callback runs before its call has returned. */
  public <T> void later(Consumer<Result<T>> done, Result<T> answer) {
    answers.add(() -> done.accept(answer));
  }

  /** Replies in a later step, and counts the size of the reply's values until then. */
  public <T> void later(Consumer<Result<T>> done, Result<T> answer, long bytes) {
    answers.add(counting(bytes, () -> done.accept(answer)));
  }

  /** Counts the size of a reply's values until the returned delivery runs. */
  public Runnable counting(long bytes, Runnable delivery) {
    answerBytes += bytes;
    return () -> {
      answerBytes -= bytes;
      delivery.run();
    };
  }

  /**
   * Starts a read, now or once the results of earlier ones have reached their callers. A local
   * replica answers at once, so the reads of a single step could fill the heap.
   */
  public void whenRoom(Runnable read) {
    if (answerBytes < MAX_ANSWER_BYTES) {
      read.run();
    } else {
      answers.add(() -> whenRoom(read));
    }
  }

  /** Fails a call in a later step. */
  public <T> void fail(Consumer<Result<T>> done, Failure.Kind kind, String reason) {
    later(done, Result.failed(kind, reason));
  }

  /** Returns the approximate size of the values in a result. */
  public static long bytes(Result<ClientMessage.Reply> result) {
    return result instanceof Result.Ok<ClientMessage.Reply> ok ? ok.value().valueBytes() : 0;
  }

  /**
   * Retries a request that failed within a batch. It is never rejected, as the batch counts it.
   *
   * @param maybeAppended whether the failed attempt may have taken effect
   * @param unreachable the node that did not reply
   */
  public void resume(
      Id id,
      ClientMessage request,
      boolean maybeAppended,
      Optional<Id> unreachable,
      long deadline,
      Consumer<Result<ClientMessage.Reply>> done) {
    begin(id, request, deadline, done).resume(maybeAppended, unreachable);
  }

  /** Executes a request, and extracts the value of its reply. */
  public <R extends ClientMessage.Reply, T> void call(
      Id id,
      ClientMessage request,
      Duration timeout,
      Class<R> type,
      Function<R, T> value,
      Consumer<Result<T>> done) {
    execute(
        id,
        request,
        timeout,
        node.world.guard(result -> done.accept(result.then(r -> as(type, value, r)))));
  }

  private ClientOperation begin(
      Id id, ClientMessage request, long deadline, Consumer<Result<ClientMessage.Reply>> done) {
    ClientOperation operation = new ClientOperation(this, id, request, deadline, done);
    inFlight.set(operation, deadline - node.world.now());
    return operation;
  }

  public Optional<LeaderCache.Known> known(Id id) {
    Optional<LeaderCache.Known> followed = isMember ? server().known(id) : Optional.empty();
    return followed.isPresent() ? followed : leaders.find(id).filter(this::isWorthAsking);
  }

  /**
   * A client's cached leader may have died long ago. A write to it would count as possibly
   * appended, and might then end with an unknown outcome.
   */
  private boolean isWorthAsking(LeaderCache.Known cached) {
    return !node.self().isClient() || !node.ring.isFailed(cached.leader().id());
  }

  /** Returns a lower bound of the applied index of an id's arc. */
  public long applied(Id id) {
    long remembered = leaders.find(id).map(LeaderCache.Known::applied).orElse(0L);
    return isMember ? Math.max(server().applied(id), remembered) : remembered;
  }

  /** Sends one attempt of a request to another node. */
  public interface Sender<M> {
    void send(Peer leader, M request, long deadline, Consumer<Result<Message>> done);
  }

  /** Lets a sender carry the attempts of a type of request, for example to combine them. */
  public <M extends ClientMessage> void sendVia(Class<M> type, Sender<M> sender) {
    senders.put(
        type,
        (leader, request, deadline, done) ->
            sender.send(leader, type.cast(request), deadline, done));
  }

  void sendAttempt(
      Peer leader, ClientMessage request, long deadline, Consumer<Result<Message>> done) {
    Sender<ClientMessage> sender = senders.get(request.getClass());
    if (sender != null) {
      sender.send(leader, request, deadline, done);
    } else {
      AskOptions options =
          request.isLongPoll()
              ? attemptOptions(deadline, LONG_POLL_ATTEMPT_TIMEOUT).asLongPoll()
              : attemptOptions(deadline);
      node.routing.ask(leader, request, options, done);
    }
  }

  /** Sends one attempt to a node, possibly this one. */
  public void send(
      Peer peer, ClientMessage request, long deadline, Consumer<Result<Message>> done) {
    if (isMember && server().node.isSelf(peer)) {
      local.send(request, reply -> done.accept(Result.ok(reply)));
    } else {
      node.routing.ask(peer, request, attemptOptions(deadline), done);
    }
  }

  /**
   * Returns the options of an attempt, which is not repeated while it waits in a leader's queue.
   */
  public AskOptions attemptOptions(long deadline) {
    long spare = deadline - node.world.now() - ATTEMPT_TIMEOUT.toNanos();
    return attemptOptions(deadline, ATTEMPT_TIMEOUT)
        .extendedByUpTo(Duration.ofNanos(Math.max(0, spare)));
  }

  public AskOptions attemptOptions(long deadline, Duration perTry) {
    long left = Math.max(1, deadline - node.world.now());
    Duration once = Duration.ofNanos(Math.min(left, perTry.toNanos()));
    return new AskOptions(once, once);
  }

  /** Extracts the value of a reply. A reply of another type is a bug of the leader. */
  public static <R extends ClientMessage.Reply, T> Result<T> as(
      Class<R> type, Function<R, T> value, ClientMessage.Reply reply) {
    return type.isInstance(reply)
        ? Result.ok(value.apply(type.cast(reply)))
        : Result.failed(
            Failure.Kind.REFUSED,
            "unexpected reply from the leader: " + reply.getClass().getSimpleName());
  }
}
