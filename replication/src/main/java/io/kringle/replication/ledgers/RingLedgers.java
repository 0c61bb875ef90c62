package io.kringle.replication.ledgers;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Reads;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.ledgers.LedgerMessage.AddAllReply;
import io.kringle.replication.ledgers.LedgerMessage.AddChunk;
import io.kringle.replication.ledgers.LedgerMessage.ChangeHold;
import io.kringle.replication.ledgers.LedgerMessage.ReadChunk;
import io.kringle.replication.ledgers.LedgerMessage.ReadLedger;
import io.kringle.replication.ledgers.LedgerMessage.Retain;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.DataReply.Added;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StoredRetention;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.requests.LeaderCache;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.requests.OperationServer;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets callers on this node use replicated append-only logs, and receives the requests for them.
 */
public final class RingLedgers implements Ledgers {
  private final OperationClient client;
  private final OperationServer server;
  private final List<Listener> listeners = new ArrayList<>();
  private final Set<LedgerBacklogs> backlogs = new LinkedHashSet<>();
  private final AppendBundler bundler;
  private final AppendQueue queue;
  private final long session;
  private long operations;

  public RingLedgers(OperationClient client) {
    this.client = client;
    this.server = client.server();
    this.bundler = new AppendBundler(client);
    this.queue = new AppendQueue(client, bundler);
    this.session = client.node.world.random().nextLong();
    client.sendVia(LedgerMessage.Add.class, bundler::send);
  }

  /** Registers the leader and the requests. */
  public void register() {
    server.node.onLeadershipChanged(() -> listeners.forEach(Listener::onLeadershipChanged));
    server.groups.subjects.addMender(
        (range, batch) -> LedgerMender.mend(server.node, range, batch));
    server.groups.subjects.addDuty(leader -> new LedgerLeader(leader, listeners, backlogs));
    server.on(LedgerMessage.Add.class, this::add);
    server.on(
        LedgerMessage.AddNext.class,
        (next, reply) -> addAfter(next.add(), Optional.of(next.previous()), reply));
    server.on(LedgerMessage.AddAll.class, this::addAll);
    server.on(AddChunk.class, this::receiveChunk);
    server.onLeader(
        ReadChunk.class, ReadChunk::ledger, LedgerLeader.class, LedgerLeader::readChunk);
    server.onLeader(ChangeHold.class, ChangeHold::ledger, LedgerLeader.class, LedgerLeader::hold);
    server.onLeader(Retain.class, Retain::ledger, LedgerLeader.class, LedgerLeader::retain);
    server.onLeader(
        ReadLedger.class, ReadLedger::ledger, LedgerLeader.class, LedgerLeader::readLedger);
    server.onLeader(
        LedgerMessage.DescribeLedger.class,
        LedgerMessage.DescribeLedger::ledger,
        LedgerLeader.class,
        LedgerLeader::describeLedger);
  }

  private void add(LedgerMessage.Add add, Consumer<Reply> reply) {
    addAfter(add, Optional.empty(), reply);
  }

  private void addAfter(LedgerMessage.Add add, Optional<OpId> previous, Consumer<Reply> reply) {
    client.node.callers.claim(add.token());
    LedgerMessage.Add charged = add.chargedTo(server.payer(add.token()));
    server
        .leading(add.ledger(), LedgerLeader.class, reply)
        .ifPresent(at -> at.add(charged, previous, reply));
  }

  private void addAll(LedgerMessage.AddAll all, Consumer<Reply> reply) {
    Callbacks.gather(
        all.adds(), this::add, each -> reply.accept(AddAllReply.of(each.toArray(Reply[]::new))));
  }

  private void receiveChunk(AddChunk add, Consumer<Reply> reply) {
    client.node.callers.claim(add.token());
    String payer = server.payer(add.token());
    server
        .leading(add.ledger(), LedgerLeader.class, reply)
        .ifPresent(at -> at.addChunk(add, payer, reply));
  }

  private OpId nextOperation() {
    return new OpId(session, operations++);
  }

  @Override
  public void append(
      LedgerName ledger, NewItem item, Duration timeout, Consumer<Result<Appended>> done) {
    Optional<String> key =
        item.position()
            .map(position -> position.sender() + "/" + position.cursor().message())
            .or(item::key);
    OpId operation = key.isPresent() ? OpId.named(ledger.id(), key.get()) : nextOperation();
    int max = ReplicationConfig.MAX_RECORD_BYTES;
    if (item.payload().size() > max) {
      String reason =
          "the item to append has " + item.payload().size() + " bytes; the maximum is " + max;
      client.fail(done, Failure.Kind.TOO_LARGE, reason);
    } else {
      queue.add(
          ledger,
          operation,
          item,
          timeout,
          result -> done.accept(result.then(reply -> appended(reply, item))));
    }
  }

  private static Result<Appended> appended(Reply reply, NewItem item) {
    if (!(reply instanceof DataReply.NotNext rejection)) {
      return OperationClient.as(
          Added.class, added -> new Appended(added.sequence(), added.audience()), reply);
    } else if (rejection.isKeyReused()) {
      return Result.failed(Failure.Kind.INVALID, RequestKey.REUSED);
    } else if (item.upload() != LedgerMessage.Add.NO_UPLOAD) {
      return Result.failed(Failure.Kind.UNAVAILABLE, "the chunks of the item have expired; retry");
    } else if (item.position().isPresent()) {
      return Result.failed(Failure.Kind.UNAVAILABLE, "a later version of the outbox is being sent");
    }
    return Result.failed(
        Failure.Kind.REFUSED, "the ledger (append-only log) has used up its numbers");
  }

  @Override
  public void addChunk(
      LedgerName ledger,
      long upload,
      int number,
      Bytes chunk,
      Duration timeout,
      Consumer<Result<Integer>> done) {
    String token =
        client.node.callers.ofRequest.apply(
            new AddChunk(ledger, upload, number, chunk, FairShare.ANONYMOUS));
    client.call(
        ledger.id(),
        new AddChunk(ledger, upload, number, chunk, token),
        timeout,
        LedgerMessage.ChunkAdded.class,
        LedgerMessage.ChunkAdded::chunks,
        done);
  }

  @Override
  public void readChunk(
      LedgerName ledger,
      long upload,
      int number,
      Duration timeout,
      Consumer<Result<Optional<Bytes>>> done) {
    client.call(
        ledger.id(),
        new ReadChunk(ledger, upload, number),
        timeout,
        LedgerMessage.ChunkReply.class,
        LedgerMessage.ChunkReply::chunk,
        done);
  }

  @Override
  public void hold(
      LedgerName ledger, Hold hold, Duration timeout, Consumer<Result<HoldResult>> done) {
    client.call(
        ledger.id(),
        new ChangeHold(ledger, hold),
        timeout,
        LedgerMessage.HoldReply.class,
        LedgerMessage.HoldReply::result,
        done);
  }

  @Override
  public List<Backlog> notableBacklogs() {
    return backlogs.stream().flatMap(LedgerBacklogs::notable).toList();
  }

  @Override
  public void read(LedgerName ledger, long after, Duration timeout, Consumer<Result<Page>> done) {
    client.call(
        ledger.id(),
        new ReadLedger(ledger, after),
        timeout,
        LedgerMessage.LedgerPage.class,
        page -> page.page(after),
        done);
  }

  @Override
  public void describe(LedgerName ledger, Duration timeout, Consumer<Result<Summary>> done) {
    client.call(
        ledger.id(),
        new LedgerMessage.DescribeLedger(ledger),
        timeout,
        LedgerMessage.LedgerSummary.class,
        reply -> decoded(reply.summary()),
        done);
  }

  private static Summary decoded(Summary sent) {
    return new Summary(
        sent.firstStored(),
        sent.first(),
        sent.last(),
        sent.bytes(),
        StoredRetention.decode(sent.retention()),
        sent.audience(),
        sent.epochs(),
        sent.backlog());
  }

  @Override
  public void trim(
      LedgerName ledger,
      long before,
      Retention retention,
      Duration timeout,
      Consumer<Result<Retention>> done) {
    client.call(
        ledger.id(),
        new Retain(nextOperation(), ledger, StoredRetention.encode(retention), before),
        timeout,
        LedgerMessage.Retained.class,
        reply -> StoredRetention.decode(reply.retention()),
        done);
  }

  @Override
  public boolean leads(Id ledger) {
    return server.groups.settled(ledger).isPresent();
  }

  @Override
  public Duration ledFor(Id ledger) {
    return server
        .groups
        .settled(ledger)
        .map(leader -> leader.leadership.settledFor())
        .orElse(Duration.ZERO);
  }

  @Override
  public Optional<Peer> leader(Id ledger) {
    return server.known(ledger).map(LeaderCache.Known::leader);
  }

  @Override
  public Optional<Page> readLocal(Id ledger, long after) {
    return server
        .groups
        .at(ledger)
        .filter(group ->
            group.consistency.holds()
                || group.leadership().filter(Leadership::isSettled).isPresent())
        .map(group -> group.replica)
        .filter(here -> !here.marks().isClosed())
        .flatMap(here -> new LedgerReader(here).page(ledger, after));
  }

  @Override
  public boolean prefetchLocal(Id ledger, long after, Runnable then) {
    Reads page =
        from ->
            server
                .replica(ledger)
                .ifPresent(here -> LedgerReader.dryRun(here, from).page(ledger, after));
    return server.node.waiting.inAnyOrder(0, page, then);
  }

  @Override
  public void listen(Listener listener) {
    listeners.add(listener);
  }
}
