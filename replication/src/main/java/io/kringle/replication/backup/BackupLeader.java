package io.kringle.replication.backup;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.service.collections.CollectionHandlers;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Lets backups read a key range that this node leads, and restores write to it. */
public final class BackupLeader implements LeaderDuty {
  final CommitPause pause;

  final ArcRestore restore;

  private final ArcLeader leader;
  private boolean wasRestoring;

  BackupLeader(ArcLeader leader, CollectionHandlers handlers) {
    this.leader = leader;
    this.pause = new CommitPause(leader.replica.node.world, leader.leadership);
    this.restore = new ArcRestore(leader, handlers);
    this.wasRestoring = leader.replica.marks().isClosed();
  }

  /** Lets a backup read the replica at a moment when it has every acknowledged write. */
  void snapshot(
      BiConsumer<Replica, Consumer<ClientMessage.Reply>> read, Consumer<ClientMessage.Reply> done) {
    leader.readIndex(leader.unlessClosed(reply -> read.accept(leader.replica, reply)), done);
  }

  /** Pauses commits for a backup. */
  void pause(CutMessage.Pause request, Consumer<ClientMessage.Reply> done) {
    if (leader.isClosed()) {
      done.accept(new ClientMessage.Restoring());
    } else if (leader.leadership.mayPropose()) {
      OptionalLong token = pause.begin(request.isLong());
      done.accept(
          token.isPresent() ? new CutMessage.Paused(token.getAsLong()) : new ClientMessage.Busy());
    } else {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    }
  }

  void restoreRows(BackupMessage.WriteRows request, Consumer<ClientMessage.Reply> done) {
    leader.inAnyOrder(
        ReplicationConfig.MAX_RECORD_BYTES,
        from -> restore.rows.dryRun(from, request),
        () -> restore.write(request, done),
        done);
  }

  /** Takes a step of a restore, as {@link ArcRestore#step} does. */
  void restoreStep(BackupMessage.TakeStep request, Consumer<ClientMessage.Reply> done) {
    leader.inAnyOrder(
        0, from -> restore.dryRun(from, request.step()), () -> restore.step(request, done), done);
  }

  @Override
  public void replied(List<DecodedRow> rows) {
    if (wasRestoring != leader.replica.marks().isClosed()) {
      wasRestoring = !wasRestoring;
      leader.reset();
    }
  }
}
