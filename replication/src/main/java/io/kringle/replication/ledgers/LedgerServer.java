package io.kringle.replication.ledgers;

import io.kringle.common.Async;
import io.kringle.common.Callbacks;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Reads;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.requests.OperationServer;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.function.Consumer;

/** Adds ledgers to a node's replicas and leaders, and receives the requests for them. */
final class LedgerServer {
  final LedgerListeners listeners = new LedgerListeners();

  private final ReplicationContext node;
  private final OperationServer server;

  LedgerServer(OperationServer server) {
    this.node = server.node;
    this.server = server;
  }

  void register() {
    node.onLeadershipChanged(listeners::onLeadershipChanged);
    server.groups.subjects.addMachine(LedgerMachine::new);
    server.groups.subjects.addDuty(leader -> new LedgerLeader(leader, listeners));
    server.onWrite(LedgerMessage.Add.class, this::add);
    server.onWrite(LedgerMessage.AddAll.class, this::addAll);
    server.onLeader(
        LedgerMessage.Retain.class,
        LedgerMessage.Retain::ledger,
        LedgerLeader.class,
        LedgerLeader::retain);
    server.onLeader(
        LedgerMessage.ReadLedger.class,
        LedgerMessage.ReadLedger::ledger,
        LedgerLeader.class,
        LedgerLeader::readLedger);
    server.onLeader(
        LedgerMessage.DescribeLedger.class,
        LedgerMessage.DescribeLedger::ledger,
        LedgerLeader.class,
        LedgerLeader::describeLedger);
  }

  private void add(
      Optional<String> token, LedgerMessage.Add add, Consumer<ClientMessage.Reply> reply) {
    node.callers.claim(add.token());
    LedgerMessage.Add charged = add.chargedTo(token.orElse(add.token()));
    Runnable append =
        () ->
            server
                .leading(add.ledger(), LedgerLeader.class, reply)
                .ifPresent(at -> at.add(charged, reply));
    Optional<Async<Boolean>> check = listeners.validation(add.name(), add.payloads());
    if (check.isEmpty()) {
      append.run();
    } else if (server.leading(add.ledger(), LedgerLeader.class, reply).isPresent()) {
      Runnable refuse = () -> reply.accept(add.refusal());
      Runnable accept = node.callers.bind(append);
      Consumer<Boolean> decide = isValid -> (isValid ? accept : refuse).run();
      check.get().start(it -> it.proceed(failed -> reply.accept(new ClientMessage.Busy()), decide));
    }
  }

  private void addAll(
      Optional<String> token, LedgerMessage.AddAll all, Consumer<ClientMessage.Reply> reply) {
    Callbacks.gather(
        all.adds(),
        (LedgerMessage.Add add, Consumer<ClientMessage.Reply> done) -> add(token, add, done),
        each ->
            reply.accept(LedgerMessage.AddAllReply.of(each.toArray(ClientMessage.Reply[]::new))));
  }

  /** Reads a page from the local replica; empty if there is none, or it is corrupt. */
  Optional<Ledgers.Page> ledgerPage(Id ledger, long after) {
    return server
        .replica(ledger)
        .filter(here -> !here.watermark().isRestoring())
        .flatMap(here -> new LedgerReader(here).page(ledger, after));
  }

  /** Runs an action once a {@link #ledgerPage} is in memory; never, if too many requests wait. */
  boolean prefetchLedger(Id ledger, long after, Runnable then) {
    Reads page =
        from ->
            server
                .replica(ledger)
                .ifPresent(here -> LedgerReader.dryRun(here, from).page(ledger, after));
    return node.waiting.inAnyOrder(0, page, then);
  }
}
