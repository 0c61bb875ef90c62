package io.kringle.replication.ledgers;

import io.kringle.common.Callbacks;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.requests.OperationServer;
import java.util.function.Consumer;

/** Registers append-only logs (ledgers) with this node's Raft groups, and receives requests. */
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
    server.on(LedgerMessage.Add.class, this::add);
    server.on(LedgerMessage.AddAll.class, this::addAll);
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

  private void add(LedgerMessage.Add add, Consumer<ClientMessage.Reply> reply) {
    node.callers.claim(add.token());
    LedgerMessage.Add charged = add.chargedTo(server.payer(add.token()));
    server.leading(add.ledger(), LedgerLeader.class, reply).ifPresent(at -> at.add(charged, reply));
  }

  private void addAll(LedgerMessage.AddAll all, Consumer<ClientMessage.Reply> reply) {
    Callbacks.gather(
        all.adds(),
        this::add,
        each ->
            reply.accept(LedgerMessage.AddAllReply.of(each.toArray(ClientMessage.Reply[]::new))));
  }
}
