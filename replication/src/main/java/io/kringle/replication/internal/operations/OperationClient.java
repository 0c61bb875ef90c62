package io.kringle.replication.internal.operations;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.leading.WatchHub;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.CollectionMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.WatchMessage;
import io.kringle.ring.Deadlines;
import io.kringle.ring.DeferredCalls;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The origin's side of operations: those that are under way, and what they know together.
 * Operations go to the leader in one hop; only the search for the leader is routed. So a refusal is
 * proof that a write was not begun, which a message that may have taken two ways could not give.
 */
public final class OperationClient {
  private static final int MAX_OPERATIONS = 65_536;
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

  /** For what the leader may hold for a while before it answers. */
  private static final Duration LONG_POLL_ATTEMPT_TIMEOUT = ATTEMPT_TIMEOUT.plus(WatchHub.HOLD);

  final ReplicationContext node;
  final OperationServer server;
  final LeaderCache leaders = new LeaderCache();

  /** An operation that ends leaves at once, so that one that waits long holds up no other. */
  final Deadlines inFlight;

  private final DeferredCalls answers;

  /** How many requests of batches have no answer yet. */
  private int batched;

  public OperationClient(ReplicationContext node, OperationServer server) {
    this.node = node;
    this.server = server;
    this.inFlight = new Deadlines(node.world);
    this.answers = new DeferredCalls(node.world);
  }

  /**
   * Carries out one request; {@code done} is called once, in a later step, by the end of {@code
   * timeout}.
   */
  void execute(
      Id id, ClientMessage request, Duration timeout, Consumer<Result<ClientMessage.Reply>> done) {
    execute(id, request, node.deadline(timeout), done);
  }

  /** The same, by a {@code deadline} on the world's clock. */
  void execute(
      Id id, ClientMessage request, long deadline, Consumer<Result<ClientMessage.Reply>> done) {
    if (inFlight.size() >= MAX_OPERATIONS) {
      later(done, Result.failed(Failure.Kind.OVERLOADED, "too many operations under way here"));
      return;
    }
    begin(id, request, deadline, done).begin();
  }

  /** Answers in a step of its own: no caller is called back before its call has returned. */
  <T> void later(Consumer<Result<T>> done, Result<T> answer) {
    answers.add(() -> done.accept(answer));
  }

  /**
   * Carries out many requests, all of them reads or all writes.
   *
   * @param done called once, a moment after {@code timeout} at the latest: what became of each
   */
  void executeAll(
      List<? extends RecordMessage.ByKey> requests,
      Duration timeout,
      Consumer<Result<List<Result<ClientMessage.Reply>>>> done) {
    int count = requests.size();
    if (count == 0) {
      later(done, Result.ok(List.of()));
      return;
    }
    if (batched + count > MAX_OPERATIONS) {
      later(
          done,
          Result.failed(Failure.Kind.OVERLOADED, "too many operations in batches under way here"));
      return;
    }
    batched += count;
    new BatchOperation(
            this,
            requests,
            node.deadline(timeout),
            results -> {
              batched -= count;
              later(done, Result.ok(results));
            })
        .begin();
  }

  /**
   * Goes on with a request that was tried in vain together with others. It is not turned away, as
   * the batch has counted it.
   *
   * @param maybeAppended whether it may have taken effect by that
   * @param unreachable the node that was asked and did not answer
   */
  void resume(
      Id id,
      ClientMessage request,
      boolean maybeAppended,
      Optional<Id> unreachable,
      long deadline,
      Consumer<Result<ClientMessage.Reply>> done) {
    begin(id, request, deadline, done).resume(maybeAppended, unreachable);
  }

  private ClientOperation begin(
      Id id, ClientMessage request, long deadline, Consumer<Result<ClientMessage.Reply>> done) {
    ClientOperation operation = new ClientOperation(this, id, request, deadline, done);
    inFlight.set(operation, deadline - node.world.now());
    return operation;
  }

  /** The leader of an id, as far as this node knows. */
  Optional<LeaderCache.Known> known(Id id) {
    return server.known(id).or(() -> leaders.find(id));
  }

  /** How far the records of an id have come, at the least. */
  long applied(Id id) {
    long remembered = leaders.find(id).map(LeaderCache.Known::applied).orElse(0L);
    return Math.max(server.applied(id), remembered);
  }

  /** Asks a node once, which may be this one. */
  void send(Peer peer, ClientMessage request, long deadline, Consumer<Result<Message>> done) {
    if (node.isSelf(peer)) {
      server.serve(request, reply -> done.accept(Result.ok(reply)));
    } else {
      node.routing.ask(peer, request, attemptOptions(deadline), done);
    }
  }

  /** For one try of what is to be answered by {@code deadline}. */
  AskOptions attemptOptions(long deadline) {
    return attemptOptions(deadline, ATTEMPT_TIMEOUT);
  }

  /** As {@link #attemptOptions(long)}, of a request that the leader may hold. */
  AskOptions attemptOptions(long deadline, ClientMessage request) {
    boolean isHeld =
        request instanceof WatchMessage.WatchRequest
            || (request instanceof CollectionMessage.CollectionRequest ask && ask.held());
    return attemptOptions(deadline, isHeld ? LONG_POLL_ATTEMPT_TIMEOUT : ATTEMPT_TIMEOUT);
  }

  private AskOptions attemptOptions(long deadline, Duration perTry) {
    long left = Math.max(1, deadline - node.world.now());
    Duration once = Duration.ofNanos(Math.min(left, perTry.toNanos()));
    return new AskOptions(once, once);
  }

  /** Takes the answer that belongs to a question; any other would be a bug of the leader's. */
  static <R extends ClientMessage.Reply, T> Result<T> as(
      Class<R> type, Function<R, T> value, ClientMessage.Reply reply) {
    return type.isInstance(reply)
        ? Result.ok(value.apply(type.cast(reply)))
        : Result.failed(
            Failure.Kind.REFUSED, "the leader answered by " + reply.getClass().getSimpleName());
  }
}
