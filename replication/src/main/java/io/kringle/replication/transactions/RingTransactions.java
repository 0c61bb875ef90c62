package io.kringle.replication.transactions;

import io.kringle.WriteCondition;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Transactions;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.WriteOutcome.Written;
import io.kringle.replication.records.RecordServer;
import io.kringle.replication.records.RecordWrites;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.requests.OperationServer;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Executes the reads and commits of this node's transactions, and recovers abandoned ones. */
public final class RingTransactions implements Transactions {
  /** The maximum number of commits that have intents. Further commits fail. */
  private static final int MAX_COMMITS = 10_000;

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

  private final OperationClient client;
  private final IntentRequests requests;

  private final Tickets tickets = new Tickets();

  private final List<Runnable> whenDrained = new ArrayList<>();
  private Optional<IntentRecovery> recovery = Optional.empty();
  private int commits;

  public RingTransactions(OperationClient client, RecordWrites writes) {
    this.client = client;

    this.requests = new IntentRequests(client, writes);
  }

  /** Registers the leader and the requests, after those of records. */
  public void register(RecordServer records) {
    OperationServer server = client.server();
    KnownIntents intents = new KnownIntents(client.node.world);
    recovery = Optional.of(new IntentRecovery(server.node, server.groups, intents, requests));
    records.onIntent(intents::note);
    server.groups.subjects.addDuty(leader -> new TransactionLeader(leader, intents, tickets));
    server.onLeader(
        TransactionMessage.Observe.class,
        read -> Id.ofKey(read.key()),
        TransactionLeader.class,
        TransactionLeader::observe);
    server.onLeader(
        TransactionMessage.Validate.class,
        read -> Id.ofKey(read.key()),
        TransactionLeader.class,
        TransactionLeader::validate);
    server.onLeader(
        TransactionMessage.WriteAtomically.class,
        request -> Id.ofKey(request.first().key()),
        TransactionLeader.class,
        (here, request, reply) -> {
          String token = server.payer(request.first().token());
          client.node.callers.claim(token);
          here.writer.write(request, token, reply);
        });
  }

  @Override
  public void read(
      String key,
      Optional<TurnRequest> turn,
      Duration timeout,
      Consumer<Result<Observation>> done) {
    client.call(
        Id.ofKey(key),
        new TransactionMessage.Observe(key, turn),
        timeout,
        TransactionMessage.Observed.class,
        reply -> {
          tickets.observed(reply.lastTicket());
          return new Observation(key, reply.record().versioned(), reply.index());
        },
        done);
  }

  @Override
  public long nextTicket() {
    return tickets.next();
  }

  @Override
  public void commit(
      List<Observation> reads,
      List<Write> writes,
      long turn,
      Duration timeout,
      Consumer<Result<Optional<List<Written>>>> done) {
    Map<String, Observation> onlyRead = new LinkedHashMap<>();
    reads.forEach(read -> onlyRead.put(read.key(), read));
    List<Write> conditional = new ArrayList<>();
    for (Write write : writes) {
      Observation read = onlyRead.remove(write.key());
      conditional.add(
          write.with(
              read == null ? WriteCondition.NONE : WriteCondition.version(read.record().version()),
              write.edit()));
    }
    if (writes.isEmpty()) {
      commitReads(reads, turn, timeout, done);
    } else if (writes.size() == 1 && onlyRead.isEmpty() && writes.get(0).once().isEmpty()) {
      // With an idempotency key, a conflict would be remembered, and could not be retried.
      Write only = conditional.get(0);
      requests
          .writes()
          .send(only, turn, timeout, it -> done.accept(it.map(RingTransactions::alone)));
    } else if (commits >= MAX_COMMITS) {
      String reason = " transactions are already committing; retry later";
      client.fail(done, Failure.Kind.OVERLOADED, MAX_COMMITS + reason);
    } else {
      commits++;
      long id = client.node.world.random().nextLong();
      AtomicCommit.Plan plan =
          new AtomicCommit.Plan(id, turn, conditional, List.copyOf(onlyRead.values()));
      new AtomicCommit(requests, plan, timeout, done, this::finished).begin();
    }
  }

  private static Optional<List<Written>> alone(WriteOutcome outcome) {
    return outcome instanceof Written written ? Optional.of(List.of(written)) : Optional.empty();
  }

  /** A single read is linearizable by itself. */
  private void commitReads(
      List<Observation> reads,
      long turn,
      Duration timeout,
      Consumer<Result<Optional<List<Written>>>> done) {
    Optional<List<Written>> committed = Optional.of(List.of());
    if (reads.size() <= 1) {
      reads.forEach(read -> release(read.key(), turn));
      client.later(done, Result.ok(committed));
    } else {
      requests.validate(
          reads,
          turn,
          timeout,
          result -> done.accept(result.map(isValid -> committed.filter(same -> isValid))));
    }
  }

  @Override
  public void release(String key, long turn) {
    if (turn != 0) {
      requests.validate(
          List.of(new Observation(key, Versioned.NEVER, 0)), turn, RELEASE_TIMEOUT, ignored -> {});
    }
  }

  @Override
  public void drain(Runnable done) {
    if (commits == 0) {
      done.run();
    } else {
      whenDrained.add(done);
      client.node.world.after(DRAIN_TIMEOUT, this::drained);
    }
  }

  private void finished() {
    if (--commits == 0) {
      drained();
    }
  }

  private void drained() {
    List<Runnable> waiting = List.copyOf(whenDrained);
    whenDrained.clear();
    waiting.forEach(Runnable::run);
  }

  /**
   * Starts to recover the overdue intents of the arcs that this node leads. Called twice a second.
   */
  public void recoverOverdue() {
    recovery.ifPresent(IntentRecovery::check);
  }

  @Override
  public long recovered() {
    return recovery.isPresent() ? recovery.get().recovered() : 0;
  }

  @Override
  public List<StuckIntent> stuckIntents() {
    return recovery.isPresent() ? recovery.get().stuck() : List.of();
  }
}
