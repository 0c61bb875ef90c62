package io.kringle.replication.records;

import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Indexes;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Outboxes;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Transactions;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Versioned;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.ArcHealthCheck;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Validates and executes this node's reads and writes of replicated key-value records. */
public final class RingRecords implements Records {
  private final RequestContext node;
  private final OperationClient client;
  private final StaleReads staleReads;
  private final Optional<RecordServer> server;
  private final RecordWrites writes;
  private final Transactions transactions;
  private final Supplier<Indexes> indexes;
  private final BiFunction<WatchTarget, WatchListener, Result<Watch>> watches;

  /** The number of unanswered requests in batches. */
  private int batched;

  /** A client has no {@code server}. {@code watches} opens a watch whose target is valid. */
  public RingRecords(
      OperationClient client,
      Optional<RecordServer> server,
      RecordWrites writes,
      Transactions transactions,
      Supplier<Indexes> indexes,
      BiFunction<WatchTarget, WatchListener, Result<Watch>> watches) {
    this.indexes = indexes;
    this.node = client.node;
    this.client = client;
    this.server = server;
    this.staleReads = new StaleReads(client, server);
    this.writes = writes;
    this.transactions = transactions;
    this.watches = watches;
  }

  @Override
  public void read(String key, Duration timeout, Consumer<Result<Versioned>> done) {
    if (passes(ofKey(key), done)) {
      client.call(
          Id.ofKey(key),
          new RecordMessage.Read(key),
          timeout,
          DataReply.ReadReply.class,
          DataReply.ReadReply::versioned,
          done);
    }
  }

  @Override
  public void readStale(String key, Duration timeout, Consumer<Result<Versioned>> done) {
    if (passes(ofKey(key), done)) {
      staleReads.read(key, timeout, done);
    }
  }

  @Override
  public void write(Write write, Duration timeout, Consumer<Result<WriteOutcome>> done) {
    send(write, Optional.empty(), timeout, DataReply.WriteReply::outcome, done);
  }

  @Override
  public void update(
      Write write,
      UpdateAttempt attempt,
      Duration timeout,
      Consumer<Result<UpdateAttempt.Outcome>> done) {
    send(
        write,
        Optional.of(attempt),
        timeout,
        reply ->
            new UpdateAttempt.Outcome(
                reply.outcome(), reply.current().map(DataReply.ReadReply::versioned)),
        done);
  }

  private <T> void send(
      Write write,
      Optional<UpdateAttempt> update,
      Duration timeout,
      Function<DataReply.WriteReply, T> value,
      Consumer<Result<T>> done) {
    if (passes(violation(write), done)) {
      writes.send(write, update, 0, timeout, value, done);
    }
  }

  /** Members enforce the rule for clients too, but this tells the caller the way out at once. */
  private Optional<Failure> violation(Write write) {
    if (write.isInternal() && !write.isSpare() && node.self().isClient()) {
      return Optional.of(
          Failure.of(
              Failure.Kind.INVALID,
              "a client cannot change access tokens or other records below "
                  + Names.INTERNAL
                  + "; do that through a member"));
    }
    return ofWrite(write);
  }

  @Override
  public void readAll(
      List<String> keys, Duration timeout, Consumer<Result<List<Result<Versioned>>>> done) {
    all(
        keys,
        RingRecords::ofKey,
        RecordMessage.Read::new,
        timeout,
        (key, reply) ->
            OperationClient.as(DataReply.ReadReply.class, DataReply.ReadReply::versioned, reply),
        done);
  }

  @Override
  public void writeAll(
      List<Write> batch, Duration timeout, Consumer<Result<List<Result<WriteOutcome>>>> done) {
    List<RecordMessage.WriteRequest> begun = new ArrayList<>();
    all(
        batch,
        this::violation,
        write -> {
          RecordMessage.WriteRequest request = writes.session.begin(write, Optional.empty(), 0);
          begun.add(request);
          return request;
        },
        timeout,
        RecordWrites::outcome,
        results -> {
          begun.forEach(writes.session::end);
          done.accept(results);
        });
  }

  /** Executes the valid requests, and returns all results in input order. */
  private <Q, T> void all(
      List<Q> inputs,
      Function<Q, Optional<Failure>> violation,
      Function<Q, RecordMessage.ByKey> request,
      Duration timeout,
      BiFunction<Q, ClientMessage.Reply, Result<T>> answer,
      Consumer<Result<List<Result<T>>>> done) {
    if (!passes(ofCount(inputs.size()), done)) {
      return;
    }
    List<Optional<Failure>> violations = inputs.stream().map(violation).toList();
    List<RecordMessage.ByKey> valid =
        IntStream.range(0, inputs.size())
            .filter(i -> violations.get(i).isEmpty())
            .mapToObj(i -> request.apply(inputs.get(i)))
            .toList();
    Function<List<Result<ClientMessage.Reply>>, List<Result<T>>> merge =
        replies -> {
          Iterator<Result<ClientMessage.Reply>> next = replies.iterator();
          List<Result<T>> results = new ArrayList<>();
          for (Q input : inputs) {
            Optional<Failure> failure = violations.get(results.size());
            results.add(
                failure.isPresent()
                    ? Result.failed(failure.get())
                    : next.next().then(reply -> answer.apply(input, reply)));
          }
          return results;
        };
    if (passes(ofBytes(valid), done)) {
      executeAll(valid, timeout, all -> done.accept(all.map(merge)));
    }
  }

  /** Executes only reads or only writes; {@code done} runs once, by about the timeout. */
  private void executeAll(
      List<? extends RecordMessage.ByKey> requests,
      Duration timeout,
      Consumer<Result<List<Result<ClientMessage.Reply>>>> done) {
    int count = requests.size();
    if (count == 0) {
      client.later(done, Result.ok(List.of()));
      return;
    }
    if (batched + count > OperationClient.MAX_OPERATIONS) {
      client.fail(
          done,
          Failure.Kind.OVERLOADED,
          "too many batched operations are pending on this node; retry later");
      return;
    }
    batched += count;
    BatchOperation batch =
        new BatchOperation(
            client,
            requests,
            node.deadline(timeout),
            results -> {
              batched -= count;
              client.later(
                  done,
                  Result.ok(results),
                  results.stream().mapToLong(OperationClient::bytes).sum());
            });
    if (requests.get(0) instanceof ClientMessage.Mutation) {
      batch.begin();
    } else {
      client.whenRoom(batch::begin);
    }
  }

  @Override
  public void scan(KeyScan scan, Duration timeout, Consumer<Result<KeyScan.Page>> done) {
    if (passes(ofScan(scan), done)) {
      new KeyCollector(client, new KeyPages(scan, false), timeout, done).collect();
    }
  }

  @Override
  public void count(String prefix, String from, Duration timeout, Consumer<Result<Long>> done) {
    KeyScan scan = new KeyScan(prefix, from, KeyScan.MAX_LIMIT, true);
    if (passes(ofScan(scan), done)) {
      new ScanRounds(client, new KeyPages(scan, true), () -> node.deadline(timeout), record -> {})
          .countAll(done);
    }
  }

  @Override
  public Result<Watch> watch(WatchTarget what, WatchListener listener) {
    Optional<Failure> violation =
        what.isPrefix()
            ? FieldRanges.validatePrefix(what.text()).map(RingRecords::invalid)
            : ofKey(what.text());
    return violation
        .<Result<Watch>>map(Result::failed)
        .orElseGet(() -> watches.apply(what, listener));
  }

  @Override
  public void readAttached(
      String key, Parts parts, Duration timeout, Consumer<Result<Attached>> done) {
    if (passes(ofKey(key), done)) {
      client.call(
          Id.ofKey(key),
          new RecordMessage.ReadAttached(key, parts),
          timeout,
          RecordMessage.AttachedReply.class,
          RecordMessage.AttachedReply::attached,
          done);
    }
  }

  @Override
  public void onAlarm(AlarmListener listener) {
    if (server.isPresent()) {
      server.get().alarmListener = listener;
    }
  }

  @Override
  public Transactions transactions() {
    return transactions;
  }

  @Override
  public Outboxes outboxes() {
    return new RingOutboxes(client, server);
  }

  @Override
  public Indexes indexes() {
    return indexes.get();
  }

  @Override
  public void locate(String key, Duration timeout, Consumer<Result<ArcStatus>> done) {
    if (passes(ofKey(key), done)) {
      Id id = Id.ofKey(key);
      client.call(
          id,
          new ClientMessage.Locate(id, Optional.empty()),
          timeout,
          ClientMessage.Located.class,
          ClientMessage.Located::status,
          done);
    }
  }

  @Override
  public List<ArcStatus> arcs() {
    return groups().map(group -> ArcHealthCheck.status(group, 0)).toList();
  }

  @Override
  public List<ArcStatus> countedArcs() {
    return groups().map(ArcHealthCheck::status).toList();
  }

  private Stream<RaftGroup> groups() {
    return client.isMember() ? client.server().groups.all().stream() : Stream.empty();
  }

  // Validation.

  /** Whether there is no violation; otherwise the caller gets the failure. */
  private <T> boolean passes(Optional<Failure> violation, Consumer<Result<T>> done) {
    if (violation.isPresent()) {
      client.later(done, Result.failed(violation.get()));
    }
    return violation.isEmpty();
  }

  private static Optional<Failure> ofKey(String key) {
    return FieldRanges.validateKey(key).map(RingRecords::invalid);
  }

  private static Optional<Failure> ofScan(KeyScan scan) {
    return FieldRanges.validatePrefix(scan.prefix())
        .or(() -> FieldRanges.validateStart(scan.from()))
        .map(RingRecords::invalid);
  }

  private Optional<Failure> ofWrite(Write write) {
    int bytes = FieldRanges.bytes(write);
    return ofKey(write.key())
        .or(() -> ofSize("key and value", bytes, ReplicationConfig.MAX_RECORD_BYTES))
        .or(() -> FieldRanges.validateTtl(write.timeToLive()).map(RingRecords::invalid));
  }

  private static Optional<Failure> ofCount(int count) {
    return count <= MAX_BATCH
        ? Optional.empty()
        : Optional.of(invalid("the call has " + count + " keys; the maximum is " + MAX_BATCH));
  }

  private static Optional<Failure> ofBytes(List<RecordMessage.ByKey> requests) {
    long bytes = requests.stream().mapToLong(RecordMessage.ByKey::bytes).sum();
    return ofSize("keys and values", bytes, MAX_BATCH_BYTES);
  }

  private static Optional<Failure> ofSize(String what, long bytes, long max) {
    if (bytes <= max) {
      return Optional.empty();
    }
    String message = what + " have " + bytes + " bytes; the maximum is " + max;
    return Optional.of(Failure.of(Failure.Kind.TOO_LARGE, message));
  }

  private static Failure invalid(String message) {
    return Failure.of(Failure.Kind.INVALID, message);
  }
}
