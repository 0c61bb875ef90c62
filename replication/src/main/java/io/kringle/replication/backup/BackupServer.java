package io.kringle.replication.backup;

import io.kringle.replication.Reads;
import io.kringle.replication.backup.BackupMessage.DismissLoss;
import io.kringle.replication.backup.BackupMessage.ReportLoss;
import io.kringle.replication.backup.BackupMessage.SnapshotLost;
import io.kringle.replication.backup.BackupMessage.TakeStep;
import io.kringle.replication.backup.BackupMessage.WriteRows;
import io.kringle.replication.backup.CutMessage.Pause;
import io.kringle.replication.backup.CutMessage.ReadDecision;
import io.kringle.replication.backup.CutMessage.TakeSnapshot;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.requests.OperationServer;
import io.kringle.replication.service.collections.CollectionHandlers;
import io.kringle.ring.Id;
import java.util.function.Consumer;

/** Registers backup and restore with this node's Raft groups, and receives their requests. */
public final class BackupServer {
  private final OperationServer server;
  private final BackupSnapshots snapshots;

  public BackupServer(OperationServer server) {
    this.server = server;
    this.snapshots = new BackupSnapshots(server.node, server.groups);
  }

  /** Registers the leader and the requests, after those of all other subjects. */
  public void register(CollectionHandlers handlers) {

    server.groups.subjects.addDuty(leader -> new BackupLeader(leader, handlers));
    server.onLeader(TakeStep.class, TakeStep::at, BackupLeader.class, BackupLeader::restoreStep);
    server.onLeader(WriteRows.class, WriteRows::at, BackupLeader.class, BackupLeader::restoreRows);
    server.onLeader(
        DismissLoss.class,
        DismissLoss::at,
        BackupLeader.class,
        (here, request, reply) -> here.restore.dismissLoss(request, reply));
    server.onLeader(
        ReportLoss.class,
        ReportLoss::at,
        BackupLeader.class,
        (here, request, reply) -> here.restore.reportLoss(request, reply));
    server.on(BackupMessage.ReadPage.class, this::readPage);
    server.onLeader(
        Pause.class, pause -> pause.range().from(), BackupLeader.class, BackupLeader::pause);
    server.onLeader(
        TakeSnapshot.class, take -> take.range().from(), BackupLeader.class, this::takeSnapshot);
    server.on(ReadDecision.class, this::readDecision);
    server.on(CutMessage.Renew.class, (request, reply) -> reply.accept(snapshots.renew(request)));
    server.on(BackupMessage.CreateEmpty.class, new EmptyArcs(server.node, server.groups)::create);
  }

  /** A former leader still serves the snapshots that it has taken. */
  private void readPage(BackupMessage.ReadPage request, Consumer<Reply> reply) {
    if (request.after().isEmpty()) {
      reply.accept(new CutMessage.CutRequired());
    } else if (!snapshots.resume(request.backup(), request.after().get(), reply)) {
      reply.accept(
          server.leads(request.at()) ? new SnapshotLost() : server.elsewhere(request.at()));
    }
  }

  private void takeSnapshot(BackupLeader here, TakeSnapshot request, Consumer<Reply> reply) {
    here.snapshot(
        (replica, done) ->
            done.accept(
                here.pause.end(request.token())
                    ? snapshots.take(replica, request)
                    : new SnapshotLost()),
        reply);
  }

  private void readDecision(ReadDecision request, Consumer<Reply> reply) {
    Reads row = Reads.record(Id.ofKey(request.primary()), request.primary());
    if (!server.node.waiting.inAnyOrder(0, row, () -> reply.accept(snapshots.decision(request)))) {
      reply.accept(new ClientMessage.Busy());
    }
  }

  /** Returns the number of storage snapshots that backups hold on this node. */
  public int openSnapshots() {
    return snapshots.size();
  }
}
